/**
 * Keeps the formats of a restricted node from hiding the values of other machines. Among trusted logs, a declared type prevails, and
 * values of another type are NULL. Here, such a column gets a type that fits every log.
 */

import { groupBy } from "../base/group-by.js";
import { nameOfKeeper } from "../base/ids.js";
import { isFull, type View } from "../cluster/member.js";
import { call, type FieldName } from "../engine/front/sql.js";
import type { Expression, TextContent, ValueType } from "../engine/plan.js";
import type { DeclaredTypes } from "../job/findings.js";
import type { FileKind, Manifest } from "../job/manifest.js";
import { fieldsOfFormats } from "../sources/model/format-fields.js";
import { withPodColumns } from "../sources/model/pod-columns.js";
import { withContainerColumns } from "./query-containers.js";
import { podColumnsOf } from "./query-pods.js";
import type { QueryState } from "./query-state.js";
import type { SourceFile } from "./source-files.js";

type HeldFile = Pick<SourceFile, "holders"> & { readonly description?: SourceFile["description"] | undefined };

/** Whether a restricted node holds any of the files, or has kept one that a stand-in serves. */
export function hasUntrustedFiles(files: readonly HeldFile[], { members }: View): boolean {
  const names = new Set(members.flatMap((member) => (isFull(member) ? [] : member.name)));
  const isRestricted = (keeper: string): boolean => names.has(keeper) || nameOfKeeper(keeper) !== keeper;
  return files.some(({ holders, description }) => !holders.every(isFull) || isRestricted(description?.keptNode ?? ""));
}

export const withDeclaredTypes = (kinds: readonly FileKind[], declaredTypes: DeclaredTypes): readonly FileKind[] =>
  kinds.map((kind) => ({ ...kind, declaredTypes }));

export const withoutTentativeTypes = (manifest: Manifest): Manifest =>
  manifest.kinds?.[0]?.declaredTypes === "tentative"
    ? { ...manifest, kinds: withDeclaredTypes(manifest.kinds, "widened") }
    : manifest;

/** Redefines each column to which the formats give several types, or whose name also belongs to a column like `_pod`. */
export function withValuesOfAllLogs(
  columns: readonly FieldName[],
  formats: readonly string[],
  state: QueryState,
): readonly FieldName[] {
  if (state.declaredTypes === undefined || formats.length < 2) return columns;
  const fields = groupBy(
    formats.flatMap((format) => fieldsOfFormats([format])),
    ({ name }) => name,
  );
  const ofPods = withContainerColumns(withPodColumns([], formats, podColumnsOf(state)), [], state);
  return columns.map((column) => {
    const { name } = column;
    if (column.isHidden === true) return column;
    const types = new Set(fields.get(name)?.map(({ type }) => type));
    const values = Array.from(types, (type): Expression => ({ kind: "field", type, name }));
    const derived = name.startsWith("_") ? ofPods.find((one) => one.name === name)?.definition : undefined;
    const all = values.concat(derived ?? column.definition ?? []);
    return types.size > 1 || derived !== undefined ? firstOf(name, all) : column;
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
  const holds = type === "string" ? Object.values(CONTENTS).find((content) => contents.includes(content)) : undefined;
  const converted = values.map((value) => (value.type === type ? value : call("cast", type, value)));
  const content = holds && { holds };
  return { name, type, ...content, definition: { ...call("coalesce", type, ...converted), ...content } };
}
