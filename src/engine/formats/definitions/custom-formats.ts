/**
 * User-defined formats, encoded as format strings. `own:shop:re:(?<time>…) …` is a format named shop.
 * `own:worker?time=ts,ms&level=lvl:json` is JSON whose key `ts`, in milliseconds, is also the field `time`.
 */

import type { Conversion, Derivation, FieldOperation, FieldSpec, Format, KeyedField } from "../model/format.js";
import { COMMON_FIELDS, fieldNamed } from "../model/format.js";
import { FormatError } from "../model/format-error.js";

/** Units per second. */
export const TIME_UNITS = { s: 1, ms: 1000, us: 1_000_000 } as const;
export type TimeUnit = keyof typeof TIME_UNITS;

/** Maps a key of the file to a standard field. */
export interface FieldSource {
  readonly field: string;
  readonly from: string;
  readonly unit?: TimeUnit;
}

export interface CustomFormat {
  readonly name: string;
  readonly sources: readonly FieldSource[];
  /** Any other format. */
  readonly inner: string;
}

export const CUSTOM_NAME = /^[a-z][a-z0-9_-]*$/;

export const isCustom = (outer: string): boolean => outer.startsWith("own:");

/** Returns the display name of an `outer` string. */
export const customName = (outer: string): string => /^own:([^?]*)/.exec(outer)?.[1] ?? outer;

export function customFormatString({ name, sources, inner }: CustomFormat): string {
  const parameters = sources.map(({ field, from, unit }) =>
    [field, [from, ...(unit === undefined ? [] : [unit])].map(encodeURIComponent).join(",")].join("="),
  );
  return `own:${name}${parameters.length === 0 ? "" : `?${parameters.join("&")}`}:${inner}`;
}

/** `outer` is the format string up to the colon before the inner format. Throws a {@link FormatError}. */
export function customFormat(outer: string, inner: Format): Format {
  const mapped = customSources(outer).reduce(addField, inner);
  return { ...mapped, name: `${outer}:${inner.name}`, description: `${customName(outer)}, a user-defined format` };
}

/** Parses the field mappings of an `outer` string. Throws a {@link FormatError}. */
export function customSources(outer: string): readonly FieldSource[] {
  const [, parameters = ""] = /^[^?]*\?(.*)$/s.exec(outer) ?? [];
  return parameters.split("&").flatMap((parameter) => sourceOf(outer, parameter));
}

function sourceOf(outer: string, parameter: string): readonly FieldSource[] {
  if (parameter === "") return [];
  const [, field = "", from = "", unit] = /^(\w+)=([^,]+)(?:,(\w+))?$/.exec(parameter) ?? [];
  if (field === "" || (unit !== undefined && !isTimeUnit(unit))) {
    throw new FormatError("bad-text", `"${outer}" names no field in "${parameter}"`);
  }
  return [{ field, from: decodeURIComponent(from), ...(unit === undefined ? {} : { unit }) }];
}

export const isTimeUnit = (text: unknown): text is TimeUnit =>
  typeof text === "string" && Object.hasOwn(TIME_UNITS, text);

/** Adds a mapped field. The source field remains available as a string. */
function addField(format: Format, source: FieldSource): Format {
  const known = format.fields.find(({ name }) => name === source.from);
  if (known === undefined) return format;
  const field = fieldNamed(source.field);
  const text: FieldSpec = { name: known.name, type: "string", description: known.description, holds: "numbers" };
  const isText = known.type === "string";
  const { conversion } = conversionOf(field, source.unit);
  const derivation: Derivation =
    conversion === undefined
      ? { kind: "copy", from: source.from, field: field.name }
      : { kind: "convert", from: source.from, field: field.name, conversion };
  const others = format.fields.filter(
    ({ name }) => name !== field.name && !COMMON_FIELDS.some((own) => own.name === name),
  );
  return {
    ...format,
    required: format.required.map((operation) => asText(operation, source.from, field.name)),
    derivations: [...format.derivations, derivation],
    fields: [field, ...others.map((other) => (other === known && !isText ? text : other)), ...COMMON_FIELDS],
  };
}

function conversionOf(
  { type }: FieldSpec,
  unit: TimeUnit | undefined,
): { readonly conversion?: Exclude<Conversion, { readonly type: "string" }> } {
  const perSecond = unit === undefined ? undefined : TIME_UNITS[unit];
  if (type === "timestamp") {
    return { conversion: { type, layout: perSecond === undefined ? "any" : { epoch: perSecond } } };
  }
  if (type === "f64") return { conversion: { type, ...(perSecond === undefined ? {} : { divisor: perSecond }) } };
  return type === "i64" || type === "bool" ? { conversion: { type } } : {};
}

/** Reads the source key as a string, and drops any key that has the new field's name. */
function asText(operation: FieldOperation, from: string, field: string): FieldOperation {
  if (operation.kind !== "json" && operation.kind !== "logfmt") return operation;
  const fields = operation.fields
    .filter((key) => key.field !== field)
    .map(({ guessed, ...key }): KeyedField => {
      if (key.field === from) return { ...key, conversion: { type: "string" } };
      return guessed === undefined ? key : { ...key, guessed };
    });
  return { ...operation, fields };
}
