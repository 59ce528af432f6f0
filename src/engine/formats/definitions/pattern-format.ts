/**
 * Formats defined by a regular expression, as in `re:(?<time>\S+) (?<level>\w+) (?<message>.*)`. Each named group is a
 * field. Standard names such as `time` and `status` get their standard types, and `(?<took:f64>…)` sets a type
 * explicitly.
 */

import type { ValueType } from "../../plan.js";
import { compileLinePattern, type LinePattern } from "../../regex/line-pattern.js";
import { PatternError, type PatternNode } from "../../regex/pattern.js";
import {
  COMMON_FIELDS,
  type Conversion,
  type Derivation,
  type FieldSpec,
  type Format,
  fieldNamed,
} from "../model/format.js";
import { FormatError } from "../model/format-error.js";
import { requestParts } from "./request-log.js";

const PATTERN_PREFIX = "re:";

const TYPES: ReadonlyMap<string, ValueType> = new Map(
  (["string", "i64", "f64", "bool", "timestamp"] as const).map((type) => [type, type]),
);

/** Throws a {@link FormatError} that quotes the pattern and points at the error. */
export function patternFormat(pattern: string): Format {
  try {
    return formatOf(pattern, compileLinePattern(pattern));
  } catch (cause) {
    if (!(cause instanceof PatternError)) throw cause;
    const caret = " ".repeat(PATTERN_PREFIX.length + cause.position);
    throw new FormatError(
      "bad-template",
      `The format's pattern is invalid: ${cause.message}\n  ${PATTERN_PREFIX}${pattern}\n  ${caret}^`,
    );
  }
}

function formatOf(pattern: string, { names }: LinePattern): Format {
  if (names.length === 0) {
    throw new PatternError(0, "the pattern has no named groups, so it defines no fields; write (?<name>…)");
  }
  const fields: FieldSpec[] = [];
  const derivations: Derivation[] = [];
  const groups = names.map(({ name, index, type, node, position }) => {
    const isTaken = [...fields, ...COMMON_FIELDS].some((field) => field.name === name);
    if (isTaken) throw new PatternError(position, `the field "${name}" is already defined`);
    const wanted = type === undefined ? undefined : TYPES.get(type);
    if (type !== undefined && wanted === undefined) {
      throw new PatternError(position, `unknown type "${type}"; the types are ${[...TYPES.keys()].join(", ")}`);
    }
    const field = fieldNamed(name, wanted);
    const isText = field.type === "string";
    fields.push(isText && wanted === undefined && takesNumbers(node) ? { ...field, holds: "numbers" } : field);
    const conversion = conversionOf(field.type);
    if (conversion === undefined) return { field: name, index };
    const from = `${name} as text`;
    derivations.push({ kind: "convert", from, field: name, conversion });
    return { field: from, index };
  });
  const taken = fields.map(({ name }) => name);
  derivations.push(...requestParts(taken, taken.includes("request"), (name) => fields.push(fieldNamed(name))));
  return {
    name: `${PATTERN_PREFIX}${pattern}`,
    description: "a regular expression",
    required: [{ kind: "pattern", pattern, groups }],
    optional: [],
    derivations,
    fields: [...fields, ...COMMON_FIELDS],
  };
}

/** Summarizes a pattern: `-` and `.` are literal, `d` is digits, `(…)?` is optional, and `?` is anything else. */
function shapeOf(node: PatternNode): string {
  switch (node.kind) {
    case "set": {
      const { ranges } = node;
      if (ranges.every(([first, last]) => first >= 0x30 && last <= 0x39)) return "d";
      const [[first, last] = [0, 0]] = ranges;
      return ranges.length === 1 && first === last ? String.fromCodePoint(first) : "?";
    }
    case "sequence":
      return node.parts.map(shapeOf).join("").replace(/d+/g, "d");
    case "group":
      return shapeOf(node.node);
    case "repeat": {
      const inner = shapeOf(node.node);
      if (node.min > 0) return inner === "d" ? "d" : "?";
      return node.max === 1 ? `(${inner})?` : "?";
    }
    default:
      return "?";
  }
}

/** Tests whether a group matches only numbers, durations such as `9ms` or sizes such as `35MB`, which convert implicitly. */
const takesNumbers = (node: PatternNode): boolean =>
  /^(?:-|\(-\)\?)?d(?:\.d|\(\.d\)\?)?(?:ns|us|ms|s|m|h| ?[kKMGT?]i?B)?$/.test(shapeOf(node));

function conversionOf(type: ValueType): Exclude<Conversion, { readonly type: "string" }> | undefined {
  if (type === "timestamp") return { type, layout: "any" };
  return type === "i64" || type === "f64" || type === "bool" ? { type } : undefined;
}
