/**
 * Rules out formats by the text that their lines must contain. Detection tries about a hundred formats on every file,
 * and searching for a substring is much faster than running a field program.
 */

import { getOrCreate } from "../../../base/get-or-create.js";
import { hasShape } from "../lines/line-kinds.js";
import { sampleCache } from "../lines/sample-cache.js";
import type { FieldOperation, Format } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";

type Lines = readonly Uint8Array[];

/** Returns the texts that an operation consumes whenever it accepts or ignores a line, in order. */
function requiredTexts(operation: FieldOperation): readonly string[] {
  switch (operation.kind) {
    case "literal":
      return [operation.text];
    case "until":
    case "value":
    case "integer":
      return operation.mayEnd === true ? [] : [operation.delimiter];
    case "access-head":
      return ["["];
    case "json":
      return ["{"];
    case "quoted":
      return ['"', '"'];
    case "csv": {
      const { delimiter, columns, header, others = [] } = operation;
      const ignored = [header, ...others].filter((line) => line !== "");
      const count = Math.min(columns.length, ...ignored.map((line) => line.split(delimiter).length));
      return Array.from({ length: count - 1 }, () => delimiter);
    }
    default:
      return [];
  }
}

/** After one of these, the program reads other text than the line's, or may ignore the line instead of rejecting it. */
const LAST_OPERATIONS: ReadonlySet<FieldOperation["kind"]> = new Set(["enter", "not", "header"]);

const knownNeedles = new WeakMap<Format, readonly string[]>();

/** Returns the strings that every line of a format contains, in this order. */
function needlesOf(format: Format): readonly string[] {
  return getOrCreate(knownNeedles, format, () => {
    const { required, cleanup, others } = format;
    const last = required.findIndex(({ kind }) => LAST_OPERATIONS.has(kind));
    const operations =
      cleanup === undefined && others === undefined ? required.slice(0, last < 0 ? undefined : last) : [];
    return operations.flatMap(requiredTexts);
  });
}

const knownTexts = sampleCache<Uint8Array, string>();

/** Returns false only if the line is certain to be unparsed in this format. */
export function mayParse(format: Format, line: Uint8Array): boolean {
  const needles = needlesOf(format);
  if (needles.length === 0 || line.length === 0) return true;
  const text = getOrCreate(knownTexts.entries, line, latin1Of);
  let cursor = 0;
  for (const needle of needles) {
    const found = text.indexOf(needle, cursor);
    if (found < 0) return false;
    cursor = found + needle.length;
  }
  return true;
}

/** By the shapes, of which many formats have the same. */
const knownStarts = sampleCache<Lines, Map<string, Lines>>();

/** Returns the lines that have one of a format's start shapes, or all of them if it has none. */
export function recordStarts({ startShapes }: Format, lines: Lines): Lines {
  if (startShapes === undefined) return lines;
  const byShapes = getOrCreate(knownStarts.entries, lines, () => new Map());
  const key = startShapes.join("\n");
  return getOrCreate(byShapes, key, () => lines.filter((line) => hasShape(line, startShapes)));
}
