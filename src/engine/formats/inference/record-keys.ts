/**
 * Keys of JSON and logfmt records that a file's sample does not contain. Every record names its own keys, so the columns
 * inferred from the sample are only a subset.
 */

import { CACHES } from "../../../base/cache-limits.js";
import { getOrCreate } from "../../../base/get-or-create.js";
import { RecoveringCache } from "../../../base/recovering-cache.js";
import type { GuessedType, RecordKey } from "../../plan.js";
import { extendLike, withCanonicalFields } from "../canonical/canonical-fields.js";
import { unlabeledStatusOf } from "../canonical/embedded-columns.js";
import { adaptiveFormat } from "../definitions/adaptive-formats.js";
import { embeddedKeysOf, embeddingFormat, hasFreeText, mayEmbed } from "../definitions/embedded-keys.js";
import { formatByName, innermostLines } from "../definitions/formats.js";
import { mayHavePair, withLatePairs } from "../definitions/late-pairs.js";
import { columnName, recordSpecOf, withRecordSpec } from "../definitions/record-formats.js";
import type { Format, KeyedField } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { EMBEDDED_PREFIX, pathsOf } from "../model/pick.js";
import type { RecordColumn, RecordSpec } from "../model/record-spec.js";
import { parseSpec } from "../model/spec-syntax.js";
import { resolveField, synonymsOf } from "../model/synonyms.js";
import { inferColumns, MAX_COLUMNS, textOfKey } from "./infer-records.js";
import { isRetyped, ownColumnOf, ownTypeOf, scannedColumnOf } from "./own-columns.js";
import { retyped, retypedInText } from "./unify-types.js";

type KeyedSpec = RecordSpec & { readonly kind: "json" | "logfmt" };

/** Returns the spec of the JSON or logfmt format inside any wrappers, or undefined for other formats. */
export function keyedSpecOf(format: string): KeyedSpec | undefined {
  const spec = recordSpecOf(format);
  return spec === undefined || spec.kind === "csv" ? undefined : { ...spec, kind: spec.kind };
}

/** Whether a file may have keys that its format does not list. `isFullySampled`: inference saw all of its records. */
export function hasUnlistedKeys(format: string, isFullySampled: boolean): boolean {
  const spec = keyedSpecOf(format);
  return spec !== undefined && (!isFullySampled || spec.columns.length >= MAX_COLUMNS);
}

/** Appends the columns whose names the format does not have yet. */
export function withColumns(format: string, columns: readonly RecordColumn[]): string {
  const spec = keyedSpecOf(format);
  const known = new Set(spec?.columns.map(columnName));
  const added = columns.filter((column) => !known.has(columnName(column)));
  if (spec === undefined || added.length === 0) return format;
  return withRecordSpec(format, { ...spec, columns: [...spec.columns, ...added] });
}

/** Infers up to `maxColumns` columns from lines taken from anywhere in a file of the given format. */
export function columnsInLines(
  format: string,
  lines: readonly Uint8Array[],
  maxColumns = MAX_COLUMNS,
): readonly RecordColumn[] {
  const kind = keyedSpecOf(format)?.kind;
  if (kind === undefined) return [];
  return inferColumns(kind, innermostLines(format, lines).lines.map(latin1Of), maxColumns);
}

/** Appends the keys of consecutive lines to a format. With `hasPartialLine`, a wrapper has split a record whose end is missing. */
export function withAllKeys(
  format: string,
  outer: readonly Uint8Array[],
): { readonly extended: string; readonly hasPartialLine: boolean } {
  const kind = keyedSpecOf(format)?.kind;
  const { lines, hasPartialLine } = innermostLines(format, outer);
  const columns = kind === undefined ? [] : inferColumns(kind, lines.map(latin1Of), 2 * MAX_COLUMNS);
  return { extended: withColumns(format, columns), hasPartialLine };
}

/** Whether more lines can change the type of a column that `extended` adds to `format`, even if they lack its key. */
export function mayChangeTypes(format: string, extended: string, outer: readonly Uint8Array[]): boolean {
  const spec = keyedSpecOf(extended);
  const added = spec?.columns.slice(keyedSpecOf(format)?.columns.length) ?? [];
  if (spec === undefined || added.length === 0) return false;
  const texts = added.map(({ path }) => latin1Of(new TextEncoder().encode(textOfKey(spec.kind, path.at(-1) ?? ""))));
  const lines = innermostLines(format, outer).lines.map(latin1Of);
  return lines.some((line) => texts.some((text) => line.includes(text)));
}

/** Every search plans and scans with the same few of these. */
const keyedFormats = new RecoveringCache<string, Format>({
  ...CACHES.keyedFormats,
  bytesOf: (_, key) => 8_000 + 16 * key.length,
});

/** Returns the format that a scan runs: `text`, extended to look up each of `keys` in every record. */
export function formatWithKeys(text: string, keys: readonly RecordKey[] = [], isAdaptive = false): Format {
  const formatOf = isAdaptive ? adaptiveFormat : formatByName;
  if (keys.length === 0) return withCanonicalFields(formatOf(text));
  const key = `${text}\0${JSON.stringify(keys)}\0${isAdaptive}`;
  return getOrCreate(keyedFormats, key, () => buildWithKeys(text, keys, formatOf));
}

/** Gives the columns that vary between logs the types in which the scan reads them. */
function withTypesOfKeys(text: string, keys: readonly RecordKey[]): string {
  const types = new Map(
    keys.flatMap((key) => {
      const own = key.varies && scannedColumnOf(text, key.name);
      return own && own.type !== key.type && isRetyped(own, key) ? [[own.name, key.type] as const] : [];
    }),
  );
  const typeOf = (column: RecordColumn): GuessedType => {
    const name = columnName(column);
    return types.get(name) ?? synonymsOf(name).map((other) => types.get(other))[0] ?? column.type;
  };
  return types.size === 0 ? text : retypedInText(retyped(text, typeOf), typeOf);
}

function variedIn(text: string, keys: readonly RecordKey[], pairs: readonly string[]): NonNullable<Format["varied"]> {
  const format = formatByName(text);
  const entries = keys.flatMap(({ name, varies, embedded }) => {
    if (varies === undefined) return [];
    const own = ownColumnOf(text, name);
    const isLacking =
      own === undefined || (own.sampled === "none" && embeddedKeysOf(text).every((key) => key.name !== name));
    const isInText = varies.mayBeInText && isLacking && hasFreeText(format) && !(embedded && mayEmbed(format, name));
    // Another format of a mixed file may have the column by position, and a custom format may rename a key.
    const isSpelled = own === undefined && !format.others && !synonymsOf(name).length && !sourceKeysOf(text).has(name);
    const mayLackLabel = name.toLowerCase() === "status" && unlabeledStatusOf(format) !== undefined;
    const [word] = (isSpelled && !mayLackLabel && !pairs.includes(name) && /[A-Za-z\d]+$/.exec(name)) || [];
    const column = { ownType: ownTypeOf(text, name), ...(isInText && { inText: EMBEDDED_PREFIX + name }) };
    return [[name, { ...column, ...(word && { word }) }] as const];
  });
  return new Map(entries);
}

const spellingsOf = ({ name, aliases = [], varies }: RecordKey): readonly string[] =>
  varies?.isLogSpelling ? aliases : [name];

/** If a format spells a name differently, the query's spelling is an alias of that column, as it is for such a log alone. */
function withOwnSpellings(text: string, keys: readonly RecordKey[]): readonly RecordKey[] {
  const ownNameOf = ({ name, varies }: RecordKey): string =>
    (varies?.marksFindings === true && ownColumnOf(text, name)?.name) || name;
  return keys.flatMap((key) => {
    if (ownNameOf(key) !== key.name) return [];
    const others = keys.flatMap((other) => (other !== key && ownNameOf(other) === key.name ? spellingsOf(other) : []));
    return others.length === 0 ? key : { ...key, aliases: [...(key.aliases ?? []), ...others] };
  });
}

function buildWithKeys(own: string, given: readonly RecordKey[], formatOf: typeof formatByName): Format {
  const pairs =
    formatOf === adaptiveFormat ? given.filter(({ name }) => mayHavePair(own, name)).map(({ name }) => name) : [];
  const varied = variedIn(own, given, pairs);
  const text = withTypesOfKeys(own, given);
  const supplying = given.flatMap((key): RecordKey | [] => {
    const name = varied.get(key.name)?.inText;
    if (name === undefined || given.some((other) => other.name === name)) return [];
    return { name, type: scannedColumnOf(text, key.name)?.type ?? key.type, embedded: "anywhere", isInferred: true };
  });
  const keys = [...withOwnSpellings(own, given), ...supplying];
  const base = formatOf(text);
  const inText = keys.filter(({ name, embedded }) =>
    embedded === "anywhere" ? hasFreeText(base) : embedded === "text" && mayEmbed(base, name),
  );
  const isJournal = base.joins?.entries !== undefined;
  const inRecords = keys.filter((key) => key.embedded !== "anywhere" && !(isJournal && inText.includes(key)));
  const format = withLatePairs(embeddingFormat(withKeyedFields(text, inRecords, formatOf), inText), pairs);
  if (varied.size > 0) return extendLike({ ...format, varied }, base);
  return format === base ? withCanonicalFields(base) : extendLike(format, base);
}

/** Returns the format without its canonical columns, with a field for each of `keys` if it is JSON or logfmt. */
function withKeyedFields(text: string, keys: readonly RecordKey[], formatOf: typeof formatByName): Format {
  const kind = keys.length === 0 ? undefined : keyedSpecOf(text)?.kind;
  if (kind === undefined) return formatOf(text);
  const sampled = withCanonicalFields(formatByName(text));
  const listed = new Set(sampled.fields.map(({ name }) => name));
  const missing = keys.filter(({ name }) => !listed.has(name) && resolveField(sampled.fields, name) === undefined);
  const sourceKeys = sourceKeysOf(text);
  const columns = missing.map(({ name, type }): RecordColumn => {
    const source = sourceKeys.get(name);
    return source === undefined ? { path: [name], type } : { path: [source], type: "string" };
  });
  const format = formatOf(withColumns(text, columns));
  const names = new Set(format.fields.map(({ name }) => name));
  const spellings = new Map(
    keys.map(({ name, aliases = [] }) => {
      const field = names.has(name) ? name : (resolveField(format.fields, name)?.name ?? name);
      return [field, [field, ...[name, ...aliases].filter((spelling) => !names.has(spelling))]];
    }),
  );
  const withPaths = (keyed: KeyedField): KeyedField => {
    const paths = (spellings.get(keyed.field) ?? []).flatMap((name) => (kind === "json" ? pathsOf(name) : [[name]]));
    return { ...keyed, others: [...(keyed.others ?? []), ...paths] };
  };
  // A wrapper such as Docker's is JSON too; the record's own operation comes last.
  const record = format.required.findLast((operation) => operation.kind === kind);
  const required = format.required.map((operation) =>
    operation === record && operation.kind === kind ? { kind, fields: operation.fields.map(withPaths) } : operation,
  );
  return { ...format, required };
}

/** Maps each field that a user-defined format renames to the key that it is read from. */
function sourceKeysOf(format: string): ReadonlyMap<string, string> {
  const custom = parseSpec(format).prefixes.find((prefix) => prefix.kind === "custom");
  return new Map(custom?.sources.map(({ field, from }) => [field, from]));
}
