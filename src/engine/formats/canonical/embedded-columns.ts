/** Adds the fields inside a format's text to its columns. assembly/embedded-fields.ts defines their syntax. */

import type { Derivation, FieldSpec, Format } from "../model/format.js";
import type { EmbeddedColumn } from "../model/format-spec.js";
import { contentOfType, valueTypeOf } from "../model/guessed-types.js";
import { EMBEDDED_PREFIX, RECORD_TEXT, STATUS_BESIDE_LEVEL, STATUS_IN_MESSAGE } from "../model/pick.js";
import { recordOperationOf } from "./sampled-keys.js";

const WHOLE_TEXT = "text with fields";
/** A name with more dots is not looked up in the values of its prefixes. */
const MAX_NESTED_DOTS = 8;

/** `message` is the field that has the message of a structured record. The new columns are hidden. */
export function withEmbeddedColumns(format: Format, message: string): Format {
  const { embedded = [] } = format;
  if (embedded.length === 0) return format;
  const whole: Derivation[] = [{ kind: "pick", as: "text", sources: [{ field: RECORD_TEXT }], field: WHOLE_TEXT }];
  // The text of a wrapped record has only its first line.
  if (format.joins?.startShapes !== undefined && recordOperationOf(format) === undefined)
    whole.push({ kind: "continued", from: WHOLE_TEXT, field: WHOLE_TEXT });
  return {
    ...format,
    derivations: [...format.derivations, ...whole, ...embedded.flatMap((one) => derivationsOf(format, one, message))],
    fields: [...format.fields, ...embedded.map(fieldOf)],
  };
}

/** Whether the records of a format are XML elements. */
export const isXml = ({ derivations }: Format): boolean =>
  derivations.some((step) => step.kind === "embedded" && step.syntax === "own-xml");

/** Returns the value in which a format finds the status of a request without a label, as in Rails' `Completed 500`. */
export const unlabeledStatusOf = ({ derivations }: Format): string | undefined =>
  [STATUS_IN_MESSAGE, STATUS_BESIDE_LEVEL].find((name) =>
    derivations.some((step) => "field" in step && step.field === name),
  );

function fieldOf({ name, type }: EmbeddedColumn): FieldSpec {
  const holds = contentOfType(type);
  return { name, type: valueTypeOf(type), description: "", isHidden: true, ...(holds && { holds }) };
}

/** Tries the text, and then the value of each prefix of a dotted name, which may be JSON in a string. */
function derivationsOf(format: Format, { name, type, isInferred }: EmbeddedColumn, message: string): Derivation[] {
  const derivations: Derivation[] = [];
  const nextField = (): string => `${name} lookup ${derivations.length}`;
  const isInJson = format.required.slice(0, -1).some(({ kind }) => kind === "json");
  const syntax = isXml(format) ? "xml" : "clauses";
  const find = (from: string, key: string): string => {
    const field = nextField();
    derivations.push({
      kind: "embedded",
      from,
      key,
      field,
      syntax,
      isDecoded: isInJson || syntax === "xml" || from !== WHOLE_TEXT,
      inAllLines: true,
    });
    return field;
  };
  const firstOf = (fields: readonly string[]): string =>
    fields.reduce((from, other) => {
      const field = nextField();
      derivations.push({ kind: "either", from, other, field });
      return field;
    });
  const texts = recordOperationOf(format) === undefined ? [WHOLE_TEXT] : [WHOLE_TEXT, message];
  const findInTexts = (key: string): string => firstOf(texts.map((text) => find(text, key)));
  const key = name.startsWith(EMBEDDED_PREFIX) ? name.slice(EMBEDDED_PREFIX.length) : name;
  const dots = [...key.matchAll(/(?<=.)\.(?=.)/g)].slice(0, MAX_NESTED_DOTS);
  const nested = dots.map(({ index }) => {
    const outer = key.slice(0, index).toLowerCase();
    const column = format.fields.find((field) => field.type === "string" && field.name.toLowerCase() === outer);
    // These columns are not parsed, and a scan provides them only to the plan.
    const isParsed = column !== undefined && !["_raw", "_file", "_node"].includes(column.name);
    return find(isParsed ? column.name : findInTexts(outer), key.slice(index + 1));
  });
  let from = firstOf([findInTexts(key), ...nested]);
  const other = key.toLowerCase() === "status" ? unlabeledStatusOf(format) : undefined;
  if (other !== undefined) {
    const field = nextField();
    derivations.push({ kind: "either", from, other, field });
    from = field;
  }
  const valueType = valueTypeOf(type);
  if (valueType === "string") return [...derivations, { kind: "same", from, field: name }];
  const conversion = valueType === "timestamp" ? ({ type: valueType, layout: "iso" } as const) : { type: valueType };
  return [...derivations, { kind: "convert", from, field: name, conversion, ...(isInferred && { guessed: type }) }];
}
