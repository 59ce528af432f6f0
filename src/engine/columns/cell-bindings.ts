/** Finds the columns of a columnar file that equal a program's parsed fields, so that they can replace its parser. */

import type { Column } from "../batches/batch.js";
import { isTimeCanonical, RECORD_TIME, withCanonicalFields } from "../formats/canonical/canonical-fields.js";
import { unreadZoneKeysOf } from "../formats/canonical/zone-keys.js";
import { escapedName } from "../formats/model/escaped-names.js";
import { neededNames, outputsOf } from "../formats/model/field-dependencies.js";
import type { Format, KeyedField } from "../formats/model/format.js";
import { FINAL_TYPES } from "../formats/model/guessed-types.js";
import { IGNORED_LINE, keysOf, normalizedName, type Source } from "../formats/model/pick.js";
import { resolveField } from "../formats/model/synonyms.js";
import type { BatchProgram } from "../pipeline/batch-program.js";
import { MAX_CELL_SECONDS, type TypedColumn } from "./columnar-file.js";

export interface CellBinding {
  readonly target: Column;
  readonly source: TypedColumn;
  /** The index of `source` in the file's columns. */
  readonly index: number;
  /** The binding holds only for rows that have a value in these columns. */
  readonly required: readonly number[];
}

/** The cells in [least, limit) become microseconds when they are multiplied by 10 ^ `exponent`. */
export interface TimeUnit {
  readonly least: bigint;
  readonly limit: bigint;
  readonly exponent: number;
}

/** The integers that `timeOfText` accepts. */
const EPOCH_UNITS: readonly TimeUnit[] = [0, 3, 6, 9].map((digits) => {
  const least = 10n ** BigInt(9 + digits);
  return { least, limit: 5n * least, exponent: 6 - digits };
});

/** Returns the units in which a column's cells can be times. */
export const timeUnitsOf = ({ type, digits }: TypedColumn): readonly TimeUnit[] =>
  type === "i64" ? EPOCH_UNITS : [{ least: 0n, limit: MAX_CELL_SECONDS * 10n ** BigInt(digits), exponent: 6 - digits }];

type CellSource = Pick<CellBinding, "index" | "required">;

function sourceOfField(field: KeyedField, columns: readonly TypedColumn[]): CellSource | undefined {
  const { path, others = [], conversion, guessed } = field;
  const paths = [path, ...others].filter(({ length }) => length === 1).flat();
  const [column, other] = columns.filter(({ name }) => paths.includes(escapedName(name)));
  if (column?.type !== conversion.type || other !== undefined || guessed === undefined) return undefined;
  const isPlain = conversion.type === "timestamp" ? conversion.layout === "iso" : Object.keys(conversion).length === 1;
  // The values of other strings may widen their type.
  const isFinal = conversion.type !== "string" || FINAL_TYPES.has(guessed);
  return isPlain && isFinal ? { index: columns.indexOf(column), required: [] } : undefined;
}

/** Takes the first source that the file has. If it has a time in every row, the others and the sample checks have no effect. */
function sourceOfTime(
  format: Format,
  sources: readonly Source[],
  columns: readonly TypedColumn[],
): CellSource | undefined {
  const names = columns.map(({ name }) => escapedName(name));
  if (format.zone !== undefined || unreadZoneKeysOf(format).some((key) => names.includes(key))) return undefined;
  for (const source of sources) {
    if (!("key" in source)) return undefined;
    if (source.inAnySpelling && names.map(normalizedName).includes(normalizedName(source.key))) return undefined;
    const required = keysOf(source).map((key) => names.indexOf(key));
    if (required.includes(-1)) continue;
    const index = names.indexOf(source.key);
    const isTime = columns[index]?.type === "i64" || columns[index]?.type === "timestamp";
    // Other values, such as NaN, can be null in JSON.
    const areNullsKnown = required.every((at) => columns[at]?.type !== undefined && columns[at].type !== "f64");
    return isTime && areNullsKnown && source.fraction === undefined ? { index, required } : undefined;
  }
  return undefined;
}

/** Returns undefined unless the parser would yield exactly these columns, without a failure or a finding. */
export function bindCells(program: BatchProgram, columns: readonly TypedColumn[]): readonly CellBinding[] | undefined {
  const { plans, fields, names } = program.parts;
  const format = withCanonicalFields(program.parts.format);
  const [record] = format.required;
  if (record?.kind !== "json" || (format.cleanup ?? program.needle) !== undefined || isTimeCanonical(format))
    return undefined;
  if (plans.some(({ code, unnests, ofUnparsed }) => (code ?? unnests) !== undefined || ofUnparsed)) return undefined;
  const needed = neededNames(format, new Set(names.map((name) => resolveField(format.fields, name)?.name ?? name)));
  const sources = new Map(
    record.fields.filter(({ field }) => needed.has(field)).map((one) => [one.field, sourceOfField(one, columns)]),
  );
  // A key has only one slot in the parser, so two fields that read it affect each other.
  if (new Set([...sources.values()].map((source) => source?.index)).size < sources.size) return undefined;
  for (const step of format.derivations) {
    if (step.kind === "copy" || !outputsOf(step).some((name) => needed.has(name))) continue;
    if (step.kind !== "pick" || step.field !== RECORD_TIME) return undefined;
    sources.set(RECORD_TIME, sourceOfTime(format, step.sources, columns));
  }
  const bindings: CellBinding[] = [];
  for (const [name, found] of sources) {
    const [target, source] = [fields.find(name), found && columns[found.index]];
    if (found === undefined || target === undefined || source === undefined) return undefined;
    bindings.push({ ...found, target, source });
  }
  const isFilled = (name: string): boolean =>
    name === IGNORED_LINE || fields.isUniform(name) || bindings.some(({ target }) => target === fields.find(name));
  return names.every(isFilled) ? bindings : undefined;
}
