/** The note on a canonical column that a query names, and that is NULL in a file which seems to have such values. */

import { logList } from "../base/log-names.js";
import { unrotatedPath } from "../base/rotated-names.js";
import { readableSqlName } from "../base/sql-text.js";
import {
  DEFINABLE_COLUMNS,
  type DefinableColumn,
  type MissedColumn,
  missedColumnsOf,
} from "../engine/front/formats.js";
import type { QueryFacts } from "../engine/front/sql.js";
import { type Note, noteOf } from "../job/note.js";
import { computedNamesIn } from "./columns/computed-fields.js";
import type { NamesWhere, NotedState } from "./columns/query-state.js";

const VALUES: Readonly<Record<DefinableColumn, string>> = {
  _client: "addresses",
  _user: "user names",
  _level: "levels",
};

/** The regular expressions of the example. They take the first address, the word after a sign-in, and the first level. */
const IN_TEXT: Readonly<Record<DefinableColumn, string>> = {
  _client: "([0-9]+(?:[.][0-9]+){3})",
  _user: "(?i)(?:log|sign|auth)[a-z-]* ([^ ]+)",
  _level: "(?i)(debug|info|warn|error|fatal)",
};

/** Returns the columns that a query names and a file misses. Commands select `_level` from `records()` only to show it. */
export const missedColumnsIn = (state: NotedState, facts: QueryFacts, file: number): readonly MissedColumn[] =>
  missedColumnsOf(state.traitsOf(file).doubts).filter(
    ({ column }) =>
      facts.columns.has(column) &&
      !(column === "_level" && facts.readsRecords) &&
      !computedNamesIn(state, file).includes(column),
  );

/** Returns a formats file in one line. */
function exampleOf(file: string, missed: readonly MissedColumn[]): string {
  const name = unrotatedPath(file.replace(/^.*[/\\]|^[\w.-]+:/, ""));
  const fields = missed.map(({ column, key }) => {
    const sql = key === undefined ? `regexp_extract(_raw, '${IN_TEXT[column]}', 1)` : readableSqlName(key);
    return `${column}: { sql: ${JSON.stringify(sql)} }`;
  });
  const files = /^[\w@][\w@.+-]*$/.test(name) ? `files: ${JSON.stringify(name)}, ` : "";
  return `mine: { format: auto, ${files}fields: { ${fields.join(", ")} } }`;
}

/** Returns at most one note. `namesWhere` returns the names of the files to which a condition applies. */
export function missedColumnNotes(state: NotedState, facts: QueryFacts, namesWhere: NamesWhere): readonly Note[] {
  if (!DEFINABLE_COLUMNS.some((column) => facts.columns.has(column))) return [];
  const byFile = state.formats.map((_, file) => missedColumnsIn(state, facts, file));
  const files = namesWhere((_, file) => (byFile[file]?.length ?? 0) > 0);
  const [first] = files;
  if (first === undefined) return [];
  const columns = DEFINABLE_COLUMNS.filter((name) => byFile.some((all) => all.some(({ column }) => column === name)));
  const missed = byFile.find(({ length }) => length > 0) ?? [];
  const example = exampleOf(first, missed);
  const advice = [
    ...(missed.some(({ key }) => key === undefined) ? ["Adapt the regular expression to your lines. "] : []),
    ...(missed.some(({ column }) => column === "_level") ? ["Map values other than level names with CASE. "] : []),
  ];
  const [subject, object] = columns.length === 1 ? ["is", "it"] : ["are", "them"];
  const text =
    `${columns.join(" and ")} ${subject} NULL in the first records of ${logList(files)}, although they seem to have ` +
    `${columns.map((column) => VALUES[column]).join(" and ")}. To define ${object}, pass --formats. ${advice.join("")}An example of the file: ${example}`;
  return [noteOf("missed-column", text, files, { columns: columns.join(", "), example })];
}
