/**
 * Fields inside text that a query names. Detection never looks for them. The planner adds those that it has found to the format
 * string, as in `embedded([["invoice","i64"]]):monolog`, and a scan widens their types like those of JSON.
 */

import { withCanonicalFields } from "../canonical/canonical-fields.js";
import { recordOperationOf } from "../canonical/sampled-keys.js";
import type { FieldSpec, Format, KeyedField } from "../model/format.js";
import type { EmbeddedColumn, EmbeddedKey } from "../model/format-spec.js";
import { valueTypeOf } from "../model/guessed-types.js";
import { parseSpec, printSpec } from "../model/spec-syntax.js";
import { resolveField } from "../model/synonyms.js";
import { supplyOf } from "./mixed-formats.js";
import { conversionOf } from "./record-formats.js";

export const embeddedKeysOf = (format: string): readonly EmbeddedKey[] =>
  parseSpec(format).prefixes.flatMap((prefix) => (prefix.kind === "embedded" ? prefix.keys : []));

/** Returns the format string with these keys instead of its own. A zone stays the first prefix. */
export function withEmbeddedKeys(format: string, keys: readonly EmbeddedKey[]): string {
  const spec = parseSpec(format);
  const others = spec.prefixes.filter(({ kind }) => kind !== "embedded");
  const position = others[0]?.kind === "zone" ? 1 : 0;
  return printSpec({ ...spec, prefixes: others.toSpliced(position, 0, { kind: "embedded", keys }) });
}

/** Whether any records of a format have free text. Those of an access log consist of its fields. */
export const hasFreeText = (format: Format): boolean =>
  recordOperationOf(format) !== undefined || supplyOf(format) !== "records";

/** The records of an access log's other formats have columns too, in `FROM records()`. */
const supplyingFormats = ({ others }: Format): readonly Format[] =>
  others === undefined || others.supply === "details" ? [] : others.formats;

/** Returns the column of that name in a less common format of a mixed file, as `status` is in its access log lines. */
export const columnOfOtherFormat = (format: Format, name: string): FieldSpec | undefined =>
  supplyingFormats(format).flatMap((other) => resolveField(withCanonicalFields(other).fields, name) ?? [])[0];

const lacks = (format: Format, name: string): boolean =>
  resolveField(withCanonicalFields(format).fields, name) === undefined;

/** Whether a format has records of text that lack a column, and so may have it as a field inside. */
export function mayEmbed(format: Format, name: string): boolean {
  if (!hasFreeText(format)) return false;
  // The names of an entry's own fields are in uppercase.
  if (format.joins?.entries !== undefined) return /[a-z]/.test(name) && lacks(format, name);
  return supplyingFormats(format).length > 0 || (recordOperationOf(format) === undefined && lacks(format, name));
}

/** Gives the key of a JSON or logfmt format the type of a column, whatever its few sampled records suggested. */
function withKeyType(format: Format, { name, type, isInferred }: EmbeddedColumn): Format {
  const record = recordOperationOf(format);
  if (record === undefined || record.kind === "csv") return format;
  const isRetyped = (key: KeyedField): boolean =>
    key.field === name && key.guessed !== undefined && key.conversion.type !== valueTypeOf(type);
  if (!record.fields.some(isRetyped)) return format;
  const retyped = ({ guessed: _, ...key }: KeyedField): KeyedField => ({
    ...key,
    conversion: conversionOf(type),
    ...(isInferred && { guessed: type }),
  });
  const keys = record.fields.map((key) => (isRetyped(key) ? retyped(key) : key));
  return {
    ...format,
    required: format.required.with(-1, { ...record, fields: keys }),
    fields: format.fields.map((field) => (field.name === name ? { ...field, type: valueTypeOf(type) } : field)),
  };
}

/** Adds each of the columns that a format lacks. The other formats of a mixed file supply all of them. */
export function embeddingFormat(format: Format, columns: readonly EmbeddedColumn[]): Format {
  if (columns.length === 0) return format;
  const extended = (one: Format): Format => ({
    ...one,
    embedded: [...(one.embedded ?? []), ...columns.filter(({ name }) => lacks(one, name))],
  });
  const { others } = format;
  const typed = columns.filter(({ typesOthers }) => typesOthers);
  const formats = supplyingFormats(format).map((other) => extended(typed.reduce(withKeyType, other)));
  if (others === undefined || formats.length === 0) return extended(format);
  const names = columns.map(({ name }) => name.replace(/\W/g, "\\$&")).join("|");
  const supplied = new RegExp(`${others.columns.source}|^(?:${names})$`);
  return {
    ...extended(format),
    others: { ...others, formats, columns: supplied, typed: typed.map(({ name }) => name) },
  };
}
