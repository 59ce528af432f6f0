/**
 * How the previous release types the columns of a job with restricted nodes, which applies while the feature `ownTypes` is off.
 * A declared type does not prevail there: such a column gets a type that fits every log.
 */

import { groupBy } from "../../base/group-by.js";
import { isInferred, resolveField, synonymsOf, TOKEN_CLASS, valueTypeOf } from "../../engine/front/formats.js";
import { call, convertedValue, type FieldName } from "../../engine/front/sql.js";
import type { Expression, MapPlan, TextContent, ValueType } from "../../engine/plan.js";
import type { DeclaredTypes, Finding } from "../../job/findings.js";
import type { FileKind, Manifest } from "../../job/manifest.js";
import { fieldsOfFormats } from "../../sources/model/format-fields.js";
import { withPodColumns } from "../../sources/model/pod-columns.js";
import { withContainerColumns } from "../query-containers.js";
import { podColumnsOf } from "../query-pods.js";
import { distinctFormats, hasDeclaredColumns, type QueryState } from "../query-state.js";

export const withDeclaredTypes = (kinds: readonly FileKind[], declaredTypes: DeclaredTypes): readonly FileKind[] =>
  kinds.map((kind) => ({ ...kind, declaredTypes }));

export const withoutTentativeTypes = (manifest: Manifest): Manifest =>
  manifest.kinds?.[0]?.declaredTypes === "tentative"
    ? { ...manifest, kinds: withDeclaredTypes(manifest.kinds, "widened") }
    : manifest;

/** The numbers that web servers commonly write as strings in JSON, with `-` for none. */
const QUOTED_NUMBERS: ReadonlyMap<string, ValueType> = new Map([
  ["status", "i64"],
  ["bytes", "i64"],
  ["request_time", "f64"],
]);

/**
 * Omits the findings of such strings, if a format declares their usual type. A scan does not report the column of a malformed value,
 * so any malformed request would otherwise turn `status` into text.
 */
export function withoutQuotedNumbers(
  findings: readonly Finding[],
  state: QueryState,
  from: string | null,
): readonly Finding[] {
  if (state.declaredTypes === undefined) return findings;
  const formats = distinctFormats(state, from);
  const hasUsualType = (name: string): boolean => {
    const fieldsIn = (some: readonly string[]): readonly FieldName[] =>
      some.flatMap((format) => resolveField(fieldsOfFormats([format]), name) ?? []);
    const isDeclared = fieldsIn(formats.filter((format) => !isInferred(format))).some(({ isHidden }) => !isHidden);
    return isDeclared && fieldsIn(formats).every(({ type }) => type === QUOTED_NUMBERS.get(name));
  };
  const usual = [...QUOTED_NUMBERS.keys()].filter(hasUsualType);
  const classes: readonly number[] = [TOKEN_CLASS.quantity, TOKEN_CLASS.placeholder];
  return findings.filter(({ field, tokenClass }) => !usual.includes(field) || !classes.includes(tokenClass));
}

/**
 * A key that a log's sample lacks, or a field inside its text, takes its type from the other logs, so it has no format to widen.
 * Returns a manifest that reads such `mismatched` columns as text, or undefined if there are none.
 */
export function withTextColumns(manifest: Manifest, map: MapPlan, mismatched: readonly string[]): Manifest | undefined {
  const { kinds = [], request } = manifest;
  const { declaredTypes, textColumns: known = [] } = kinds[0] ?? {};
  if (declaredTypes === undefined || hasDeclaredColumns(request)) return undefined;
  const keys = [map, ...(map.also ?? [])].flatMap(({ recordKeys = [] }) => recordKeys);
  const typed = new Set(keys.flatMap(({ name, type }) => (valueTypeOf(type) === "string" ? [] : name)));
  const textColumns = [...new Set([...known, ...mismatched.filter((name) => typed.has(name))])];
  if (textColumns.length === known.length) return undefined;
  return { ...manifest, kinds: kinds.map((kind) => ({ ...kind, textColumns })) };
}

/** Redefines each column to which the formats give several types, or whose name also belongs to a column like `_pod`. */
export function withValuesOfAllLogs(
  columns: readonly FieldName[],
  formats: readonly string[],
  state: QueryState,
): readonly FieldName[] {
  if (state.declaredTypes === undefined || formats.length < 2) return columns;
  const byFormat = formats.map((format) => fieldsOfFormats([format]));
  const byName = groupBy(byFormat.flat(), ({ name }) => name);
  const fieldsNamed = (name: string): readonly FieldName[] =>
    synonymsOf(name).length === 0 ? (byName.get(name) ?? []) : byFormat.flatMap((own) => resolveField(own, name) ?? []);
  const ofPods = withPodColumns([], formats, podColumnsOf(state));
  const ofContainers = withContainerColumns(ofPods, [], state);
  const hiddenBy = ({ name, type, isHidden }: FieldName): FieldName | undefined => {
    if (isHidden === true) return undefined;
    // `withPodColumns` has combined the keys that are strings.
    if (!name.startsWith("_")) return type === "string" ? undefined : ofPods.find((one) => one.name === name);
    const found = ofContainers.find((one) => one.name === name.toLowerCase());
    return found && (found.name === name || columns.every((one) => one.name !== found.name)) ? found : undefined;
  };
  return columns.map((column) => {
    const { name, isHidden } = column;
    const types = new Set(fieldsNamed(name).map(({ type }) => type));
    if (state.textColumns?.includes(name)) types.add("string");
    const derived = hiddenBy(column)?.definition;
    if (types.size < 2 && derived === undefined) return column;
    const values = Array.from(types, (type): Expression => ({ kind: "field", type, name }));
    return { ...firstOf(name, values.concat(derived ?? column.definition ?? [])), ...(isHidden && { isHidden }) };
  });
}

/** What values of each type look like as text. SQL converts such text back where it needs the type. */
const CONTENTS: Readonly<Partial<Record<ValueType, TextContent>>> = {
  i64: "numbers",
  f64: "numbers",
  timestamp: "times",
  bool: "truths",
};

/** A field is NULL in the files that give it another type. */
function firstOf(name: string, values: readonly Expression[]): FieldName {
  const contents = values.map(({ type }) => CONTENTS[type]);
  const type = contents.every((content) => content === "numbers") ? "f64" : "string";
  // The content determines the order, and so `min` and `max`.
  const preferred = [...(/^_?time$/.test(name) ? (["times"] as const) : []), ...Object.values(CONTENTS)];
  const holds = type === "string" ? preferred.find((content) => contents.includes(content)) : undefined;
  const converted = values.map((value) => convertedValue(value, type));
  const content = holds && { holds };
  return { name, type, ...content, definition: { ...call("coalesce", type, ...converted), ...content } };
}
