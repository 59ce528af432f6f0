/**
 * User-defined formats, encoded as format strings. `own:shop:re:(?<time>…) …` is a format named shop.
 * `own:worker?time=ts,ms&level=lvl:json` is JSON whose key `ts`, in milliseconds, is also the field `time`.
 */

import { layoutOf } from "../../time/date-layouts.js";
import type {
  Conversion,
  Derivation,
  FieldOperation,
  FieldSpec,
  Format,
  KeyedField,
  RecordOperation,
} from "../model/format.js";
import { COMMON_FIELDS, fieldNamed } from "../model/format.js";
import { type FieldSource, TIME_UNITS } from "../model/format-spec.js";
import { withPrefix } from "../model/spec-syntax.js";

export interface CustomFormat {
  readonly name: string;
  readonly sources: readonly FieldSource[];
  /** The keys that its computed fields read. Detection requires one of them. */
  readonly reads?: readonly string[];
  /** Any other format. */
  readonly inner: string;
}

export const CUSTOM_NAME = /^[a-z][a-z0-9_-]*$/;

export const customFormatString = ({ inner, ...custom }: CustomFormat): string =>
  withPrefix({ kind: "custom", ...custom }, inner);

export const customFormat = (name: string, sources: readonly FieldSource[], inner: Format): Format => ({
  ...sources.reduce(addField, inner),
  name: customFormatString({ name, sources, inner: inner.name }),
  description: `${name}, a user-defined format`,
  isPlain: false,
});

/** Adds a mapped field. The source field remains available as a string. */
function addField(format: Format, source: FieldSource): Format {
  const known = format.fields.find(({ name }) => name === source.from);
  if (known === undefined) return format;
  const record = format.required.at(-1);
  if (source.layout !== undefined && record !== undefined && hasKeys(record)) {
    const { time: _time, epochKey: _epoch, clockKey: _clock, otherLayout: _other, ...others } = record.roles ?? {};
    const roles = { ...others, dateKey: source.from, layout: source.layout };
    return { ...format, required: format.required.with(-1, { ...record, roles }) };
  }
  const field = fieldNamed(source.field);
  const text: FieldSpec = { name: known.name, type: "string", description: known.description, holds: "numbers" };
  const isText = known.type === "string";
  const { conversion } = conversionOf(field, source);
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
    derivations: [...format.derivations, ...withOwnUnits(derivation)],
    fields: [field, ...others.map((other) => (other === known && !isText ? text : other)), ...COMMON_FIELDS],
  };
}

const hasKeys = (operation: FieldOperation): operation is RecordOperation =>
  operation.kind === "json" || operation.kind === "logfmt" || operation.kind === "csv";

/** A duration that names its unit, such as `2.5s`, keeps it. The declared unit applies to bare numbers. */
function withOwnUnits(step: Derivation): readonly Derivation[] {
  if (step.kind !== "convert" || step.conversion.type !== "f64") return [step];
  const { from, field } = step;
  const [bare, named] = [`${field} without a unit`, `${field} with a unit`];
  return [
    { kind: "match", from, pattern: "(.*[^smh])$", field: `${bare} as text` },
    { kind: "match", from, pattern: "(.*[smh])$", field: `${named} as text` },
    { ...step, from: `${bare} as text`, field: bare },
    {
      ...step,
      from: `${named} as text`,
      field: named,
      conversion: { type: "f64", hasUnits: true },
    },
    { kind: "either", from: bare, other: named, field },
  ];
}

function conversionOf(
  { type }: FieldSpec,
  { unit, layout }: FieldSource,
): { readonly conversion?: Exclude<Conversion, { readonly type: "string" }> } {
  const perSecond = unit === undefined ? undefined : TIME_UNITS[unit];
  if (layout !== undefined) return { conversion: { type: "timestamp", layout: layoutOf(layout) } };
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
