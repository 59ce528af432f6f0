/** Notes on how the files of a query were read. They are the same for local and cluster queries. */

import { nameList } from "../base/name-list.js";
import { isDetected, shortName } from "../engine/front/formats.js";
import { showsAllColumns, tablesOfQuery } from "../engine/front/sql.js";
import { limitSimilarNotes, type Note, type NoteCode, noteOf } from "../job/note.js";
import { hasTime } from "../sources/model/format-fields.js";
import { canonicalNotes, isCanonicalEnough } from "./canonical-notes.js";
import { joinedTables } from "./joined-tables.js";
import { hasDeclaredColumns, type QueryState } from "./query-state.js";

export interface NotedFiles {
  /** Returns the name of a file as the user knows it. */
  readonly nameOf: (file: number) => string;
  /** Whether the sample of a JSON, logfmt or CSV file is not valid UTF-8. */
  readonly hasInvalidUtf8: (file: number) => boolean;
}

type Applies = (format: string, file: number) => boolean;

const namesWhere = (
  { formats, traitsOf }: QueryState,
  nameOf: NotedFiles["nameOf"],
  applies: Applies,
): readonly string[] => [
  ...new Set(formats.flatMap((format, file) => (applies(format, file) && !traitsOf(file).isEmpty ? nameOf(file) : []))),
];

/** Returns the notes that depend on the query, and so do not apply to another query over the same files. */
export function queryNotes(state: QueryState, nameOf: NotedFiles["nameOf"]): readonly Note[] {
  const { request, traitsOf } = state;
  const hasTimeRange = request.sinceMs !== undefined || request.untilMs !== undefined;
  const hasStar = showsAllColumns(request.sql) && !hasDeclaredColumns(request);
  const sampled = namesWhere(state, nameOf, (_, file) => hasStar && traitsOf(file).hasUnlistedKeys);
  const filtersByTime = hasTimeRange || TIME_FILTER.test(request.sql);
  const offsetOf = (file: number): number | undefined => traitsOf(file).offsetMinutes;
  const suggested = new Set(state.formats.flatMap((_, file) => (traitsOf(file).isEmpty ? [] : (offsetOf(file) ?? 0))));
  const mergesZones = suggested.size > 1 && TIME_ORDER.test(request.sql);
  const offsets = filtersByTime || mergesZones ? [...suggested].filter((minutes) => minutes !== 0) : [];
  const tables = joinedTables(request.sql, state.filesByFrom, (file) =>
    traitsOf(file).isEmpty ? undefined : state.formats[file],
  );
  const joined = new Set(tablesOfQuery(request.sql).flatMap((from) => state.filesByFrom?.get(from) ?? []));
  return [
    ...offsets.map((minutes) =>
      zoneNote(
        minutes,
        namesWhere(state, nameOf, (_, file) => offsetOf(file) === minutes),
        filtersByTime ? "The time filter may select the wrong lines." : "They may not line up with the other files.",
      ),
    ),
    ...canonicalNotes(state, (applies) =>
      namesWhere(state, nameOf, (format, file) => !tables.has(file) && applies(format, file)),
    ),
    ...listed(
      "range-skips-table",
      namesWhere(state, nameOf, (format, file) => hasTimeRange && tables.has(file) && hasTime(format)),
      (names) =>
        `--since and --until do not apply to ${names}, which is joined as a table rather than a log. To limit its times, compare them in ON.`,
    ),
    ...listed(
      "range-limits-join",
      namesWhere(state, nameOf, (_, file) => hasTimeRange && joined.has(file) && !tables.has(file)),
      (names) =>
        `--since and --until also apply to the joined log ${names}. To join all of it, put the time range in WHERE instead.`,
    ),
    ...listed(
      "sampled-columns",
      sampled,
      (names) =>
        `SELECT * may omit columns: it shows only the keys sampled from ${names}. Name other keys to read them.`,
    ),
  ];
}

const READ_AS_PLAIN =
  "has no known format and is read as plain: the whole line is in _raw, and any time or level found is in _time and _level.";

const NOT_UTF8 =
  'is not UTF-8, so some characters appear as \ufffd. Convert it from its encoding: iconv -f ENCODING -t UTF-8 FILE | logmr query "…" -';

export function formatNotes(state: QueryState, { nameOf, hasInvalidUtf8 }: NotedFiles): readonly Note[] {
  const plain = namesWhere(
    state,
    nameOf,
    (format) =>
      isDetected(state.request.format) &&
      shortName(format) === "plain" &&
      !isCanonicalEnough(state.request.sql, format),
  );
  const invalid = namesWhere(state, nameOf, (_, file) => hasInvalidUtf8(file));
  return [
    ...queryNotes(state, nameOf),
    ...limitSimilarNotes(plain.map((name) => noteOf("read-as-plain", `"${name}" ${READ_AS_PLAIN}`, [name]))),
    ...limitSimilarNotes(invalid.map((name) => noteOf("not-utf8", `"${name}" ${NOT_UTF8}`, [name]))),
  ];
}

/** Matches a comparison of a timestamp column with a bound. */
const TIME_FILTER = /\b(?:_?time|timestamp|ts)"?\s*(?:<[^>]|>|BETWEEN\b)|\bnow\(\)/i;
/** Matches a query that compares the times of different files, as a report or a search does. */
const TIME_ORDER = /\b(?:min|max)\(_time\)|\bORDER\s+BY\s+_time\b/i;

function zoneNote(minutes: number, names: readonly string[], effect: string): Note {
  const [hours, rest] = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60].map((part) =>
    String(part).padStart(2, "0"),
  );
  const offset = `${minutes < 0 ? "-" : "+"}${hours}:${rest}`;
  const text =
    `The timestamps in ${nameList(names)} have no time zone and were read as UTC, but the modification time suggests ${offset}. ` +
    `${effect} Pass --log-tz ${offset}, or the name of the zone.`;
  return noteOf("zone-suggested", text, names, { offset });
}

const listed = (code: NoteCode, names: readonly string[], text: (list: string) => string): readonly Note[] =>
  names.length === 0 ? [] : [noteOf(code, text(nameList(names)), names)];
