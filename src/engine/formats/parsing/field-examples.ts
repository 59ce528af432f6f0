/** Example values for the fields of a format. */

import { assert } from "../../../base/assert.js";
import type { ResultColumn, Value } from "../../../job/result.js";
import { COMMON_FIELDS, type FieldSpec, type Format } from "../model/format.js";
import type { FieldValue } from "./parse-line.js";
import { readRecord } from "./parse-line.js";
import { recordsOfLines } from "./split-records.js";

/** A field with its first non-NULL value in the sample, or null. */
export interface FieldExample extends FieldSpec {
  readonly type: ResultColumn["type"];
  readonly example: Value;
}

/** Returns the format's own fields in order, as `SELECT *` does. */
export function fieldExamples(format: Format, lines: readonly Uint8Array[]): readonly FieldExample[] {
  const fields = format.fields.filter(
    ({ name, isAlias }) => isAlias !== true && !COMMON_FIELDS.some((common) => common.name === name),
  );
  const names = new Set(fields.map(({ name }) => name));
  const examples = new Map<string, Value>();
  for (const record of recordsOfLines(format, lines)) {
    if (examples.size === names.size) break;
    const row = readRecord(format, record, names);
    for (const [name, value] of typeof row === "string" ? [] : row.values) {
      if (value !== null && names.has(name) && !examples.has(name)) examples.set(name, shownValue(value));
    }
  }
  return fields.map((field) => ({ ...field, type: columnType(field), example: examples.get(field.name) ?? null }));
}

/** Returns the values of some string fields in the records of a sample, without NULLs. */
export function textsOfFields(
  format: Format,
  lines: readonly Uint8Array[],
  names: readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const texts = new Map(names.map((name): [string, string[]] => [name, []]));
  const wanted = new Set(names);
  for (const record of names.length === 0 ? [] : recordsOfLines(format, lines)) {
    const row = readRecord(format, record, wanted);
    for (const [name, value] of typeof row === "string" ? [] : row.values) {
      if (value !== null) texts.get(name)?.push(String(shownValue(value)));
    }
  }
  return texts;
}

function columnType({ name, type }: FieldSpec): ResultColumn["type"] {
  assert(type !== "interval", `the field ${name} is not an interval`);
  return type;
}

const shownValue = (value: FieldValue): Value =>
  value instanceof Uint8Array ? Buffer.from(value).toString("utf8") : value;
