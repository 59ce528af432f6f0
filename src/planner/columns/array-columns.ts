/** What a query needs to know about the keys of JSON logs that hold arrays. A format lists those as strings. */

import { groupBy } from "../../base/group-by.js";
import { arrayDoubt, bracketDoubt, columnName, keyedSpecOf, valueTypeOf } from "../../engine/front/formats.js";
import { columnNamesOf, type FieldName, memberOf, namesPassedTo, splitsOf } from "../../engine/front/sql.js";
import { type Note, noteOf } from "../../job/note.js";
import { queriesOf } from "./computed-fields.js";
import { distinctFormats, filesOf, type QueryState } from "./query-state.js";

/** A message that looks like an array is usually text that a program has printed. */
const MESSAGE = /(?:^|\.)@?(?:message|msg|log)$/;

function jsonColumnsOf(formats: readonly string[]): NonNullable<ReturnType<typeof keyedSpecOf>>["columns"] {
  const specs = formats.flatMap((format) => keyedSpecOf(format) ?? []);
  return specs.flatMap(({ kind, columns }) => (kind === "json" ? columns : []));
}

const hasDoubt = (state: QueryState, file: number, doubt: string): boolean =>
  state.traitsOf(file).doubts?.includes(doubt) === true;

/**
 * Returns the keys, in lowercase, whose values `length` and `contains` read as lists if they are valid arrays. A scan cannot tell
 * an array from a string with the same text, so this omits the keys that are likely to have only such strings.
 */
export function arrayKeysOf(state: QueryState): ReadonlySet<string> {
  const queries = queriesOf(state.request);
  if (!queries.some((sql) => /len|contains/i.test(sql))) return new Set();
  const keys = new Set(jsonColumnsOf([...new Set(state.formats)]).map((column) => columnName(column).toLowerCase()));
  const isSampled = (doubt: string): boolean => state.formats.some((_, file) => hasDoubt(state, file, doubt));
  const mayHoldArrays = (name: string): boolean =>
    !name.startsWith("_") && (isSampled(arrayDoubt(name)) || !(MESSAGE.test(name) || isSampled(bracketDoubt(name))));
  const named = new Set(queries.flatMap(columnNamesOf).map((name) => name.toLowerCase()));
  return new Set([...named].filter((name) => keys.has(name) && mayHoldArrays(name)));
}

/** A column whose parent is an object in some records and an array of objects in others, as `Statement.Effect` is in IAM policies. */
interface MixedMember {
  readonly name: string;
  readonly parent: string;
  /** The rest of the name. */
  readonly path: string;
  /** The files whose samples have such arrays. */
  readonly files: readonly number[];
}

/** Returns those that the query names. A search tests the arrays by itself. */
function mixedMembersOf(state: QueryState, from: string | null): readonly MixedMember[] {
  const queries = queriesOf(state.request);
  const dotted = queries.flatMap(columnNamesOf).filter((name) => name.includes("."));
  if (dotted.length === 0) return [];
  const searched = queries.flatMap((sql) => namesPassedTo(sql, ["any_element"]));
  const named = new Set(dotted.filter((name) => !searched.includes(name)).map((name) => name.toLowerCase()));
  const columns = groupBy(jsonColumnsOf(distinctFormats(state, from)), columnName);
  return [...columns].flatMap(([name, own]): MixedMember | [] => {
    // A key with a dot in its name has no parent.
    if (!named.has(name.toLowerCase()) || own.some(({ path }) => path.some((key) => key.includes(".")))) return [];
    for (const [parent, path] of splitsOf(name).toReversed()) {
      if (columns.get(parent)?.some(({ type }) => valueTypeOf(type) === "string") !== true) continue;
      const files = [...filesOf(state, from)].filter((file) => hasDoubt(state, file, arrayDoubt(parent)));
      if (files.length > 0) return { name, parent, path, files };
    }
    return [];
  });
}

/** Redefines each {@link MixedMember} to read both objects and arrays, so that it can have several values. */
export function throughArrays(
  state: QueryState,
  from: string | null,
  fields: readonly FieldName[],
): readonly FieldName[] {
  const members = state.skipsArrays === true ? [] : mixedMembersOf(state, from);
  if (members.length === 0) return fields;
  return fields.map((field) => {
    const member = members.find(({ name }) => name === field.name);
    if (member === undefined) return field;
    const definition = memberOf({ kind: "field", type: "string", name: member.parent }, member.path, true);
    return { name: field.name, type: "string", holds: "several", definition };
  });
}

/** Returns a note for each column that `QueryState.skipsArrays` would change. */
export function skippedArrayNotes(state: QueryState): readonly Note[] {
  const members = [...(state.filesByFrom?.keys() ?? [null])].flatMap((from) => mixedMembersOf(state, from));
  return members.map(({ name, parent, path, files }) => {
    const problem = `${name} is NULL where ${parent} is an array, because the query needs one value per record.`;
    const text = `${problem} To read both objects and arrays, use x.${path} FROM logs, unnest(${parent}) AS t(x).`;
    return noteOf("array-as-text", text, [...new Set(files.map((file) => state.traitsOf(file).name))]);
  });
}
