/** The fields of a format with what they hold, as some lines show it. */

import { assert } from "../../base/assert.js";
import type { ResultColumn, Value } from "../../job/result.js";
import { COMMON_FIELDS, type FieldSpec, type Format } from "./format.js";
import { runFieldProgram } from "./interpreter/field-program.js";
import type { FieldValue } from "./interpreter/values.js";

/** A value that a field has in the first line that has one; null where none has. */
export interface FieldExample extends FieldSpec {
  readonly type: ResultColumn["type"];
  readonly example: Value;
}

/** The fields that are the format's own, in its order: those that `SELECT *` gives. */
export function fieldExamples(format: Format, lines: readonly Uint8Array[]): readonly FieldExample[] {
  const fields = format.fields.filter(({ name }) => !COMMON_FIELDS.some((common) => common.name === name));
  const names = new Set(fields.map(({ name }) => name));
  const examples = new Map<string, Value>();
  for (const line of lines) {
    if (examples.size === names.size) break;
    for (const [name, value] of runFieldProgram(format, line, names)?.values ?? []) {
      if (value !== null && names.has(name) && !examples.has(name)) examples.set(name, shownValue(value));
    }
  }
  return fields.map((field) => ({ ...field, type: columnType(field), example: examples.get(field.name) ?? null }));
}

function columnType({ name, type }: FieldSpec): ResultColumn["type"] {
  assert(type !== "interval", `no log has intervals, and so no ${name}`);
  return type;
}

const shownValue = (value: FieldValue): Value =>
  value instanceof Uint8Array ? Buffer.from(value).toString("utf8") : value;
