/** Notes on how the files of a query were read. They are the same for local and cluster queries. */

import { logList } from "../base/log-names.js";
import {
  arrayDoubt,
  hasUnlistedKeys,
  isDetected,
  NO_ROWS,
  NO_ZONE,
  shortName,
  unitDoubt,
} from "../engine/front/formats.js";
import { type QueryFacts, queryFactsOf, showsAllColumns, tablesOfQuery } from "../engine/front/sql.js";
import { limitSimilarNotes, type Note, type NoteCode, noteOf } from "../job/note.js";
import { fieldsOfFormats, hasTime } from "../sources/model/format-fields.js";
import { hidesPodColumn, POD_COLUMNS } from "../sources/model/pod-columns.js";
import { ambiguousNameNotes } from "./ambiguous-name-notes.js";
import { canonicalNotes, isCanonicalEnough, levelScaleNotes, wordedNote } from "./canonical-notes.js";
import { containerNotes } from "./columns/query-containers.js";
import { podNotes } from "./columns/query-pods.js";
import type { NamesWhere, NotedState } from "./columns/query-state.js";
import { hasDeclaredColumns } from "./columns/query-state.js";
import { unitNotes } from "./columns/unit-notes.js";
import { joinedTables } from "./joined-tables.js";
import { maskNotes } from "./mask-notes.js";
import { otherOffsetNotes } from "./other-offset-notes.js";

export interface NotedFiles {
  /** Returns the name of a file as the user knows it. */
  readonly nameOf: (file: number) => string;
  /** Whether the sample of a file is in another encoding than UTF-8. */
  readonly hasInvalidUtf8: (file: number) => boolean;
}

const MEASURES = ["duration", "size"] as const;

type Applies = Parameters<NamesWhere>[0];

const namesIn =
  ({ formats, traitsOf }: NotedState, nameOf: NotedFiles["nameOf"]): NamesWhere =>
  (applies) => [
    ...new Set(
      formats.flatMap((format, file) => (applies(format, file) && !traitsOf(file).isEmpty ? nameOf(file) : [])),
    ),
  ];

/** Returns the notes that depend on the query, and so do not apply to another query over the same files. */
export function queryNotes(state: NotedState, nameOf: NotedFiles["nameOf"]): readonly Note[] {
  const { request, traitsOf } = state;
  const namesWhere = namesIn(state, nameOf);
  const hasTimeRange = request.sinceMs !== undefined || request.untilMs !== undefined;
  const hasStar = showsAllColumns(request.sql) && !hasDeclaredColumns(request);
  const wide = namesWhere((format) => hasStar && hasUnlistedKeys(format, true));
  const facts = queryFactsOf(request.sql);
  const filtersByTime = hasTimeRange || facts.filtersByTime;
  const lacksZone: Applies = (_, file) => traitsOf(file).doubts?.includes(NO_ZONE) === true;
  const mergesZones =
    facts.ordersByTime && state.formats.some((format, file) => !lacksZone(format, file) && !traitsOf(file).isEmpty);
  const convertsTime =
    (request.timeZone ?? "UTC") !== "UTC" && (facts.columns.has("_time") || facts.columns.has("time"));
  const needsZone = filtersByTime || mergesZones || convertsTime;
  const tables = joinedTables(request.sql, state.filesByFrom, (file) =>
    traitsOf(file).isEmpty ? undefined : state.formats[file],
  );
  const joined = new Set(tablesOfQuery(request.sql).flatMap((from) => state.filesByFrom?.get(from) ?? []));
  return [
    ...zoneNotes(state, namesWhere, (format, file) => needsZone && lacksZone(format, file) && !tables.has(file)),
    ...otherOffsetNotes(state, namesWhere),
    ...canonicalNotes(state, facts, (applies) =>
      namesWhere(
        (format, file) => !tables.has(file) && !traitsOf(file).doubts?.includes(NO_ROWS) && applies(format, file),
      ),
    ),
    ...levelScaleNotes(state, facts, namesWhere),
    ...dialectNotes(state, facts, namesWhere),
    ...unitNotes(facts, (column) =>
      MEASURES.find((measure) =>
        state.formats.some((_, file) => traitsOf(file).doubts?.includes(unitDoubt(column, measure))),
      ),
    ),
    ...ambiguousNameNotes(facts, (doubt) => namesWhere((_, file) => traitsOf(file).doubts?.includes(doubt) === true)),
    ...podNotes(state),
    ...maskNotes(state, (format) => namesWhere((other) => other === format)),
    ...containerNotes(state),
    ...hiddenPodColumnNotes(state, facts, namesWhere),
    ...listed(
      "range-skips-table",
      namesWhere((format, file) => hasTimeRange && tables.has(file) && hasTime(format)),
      (names) =>
        `--since and --until do not apply to ${names}, which is joined as a table rather than a log. To limit its times, compare them in ON.`,
    ),
    ...listed(
      "range-limits-join",
      namesWhere((_, file) => hasTimeRange && joined.has(file) && !tables.has(file)),
      (names) =>
        `--since and --until also apply to the joined log ${names}. To join all of it, put the time range in WHERE instead.`,
    ),
    ...listed(
      "sampled-columns",
      wide,
      (names) =>
        `SELECT * may omit columns: it shows only about 1,000 of the keys in ${names}. Name other keys to read them.`,
    ),
  ];
}

/** Machines may be in different zones, which only the setting of each node can express. */
function zoneNotes(state: NotedState, namesWhere: NamesWhere, applies: Applies): readonly Note[] {
  const first = state.formats.findIndex(applies);
  const source = first < 0 ? undefined : state.traitsOf(first).source;
  return wordedNote("zone-unknown", namesWhere(applies), source === undefined ? {} : { source });
}

/** Controllers log the `namespace` or `pod` that they work on, which is not their own. */
function hiddenPodColumnNotes(state: NotedState, facts: QueryFacts, namesWhere: NamesWhere): readonly Note[] {
  return POD_COLUMNS.filter((name) => facts.columns.has(name)).flatMap((name) => {
    const hiding = new Set([...new Set(state.formats)].filter((format) => hidesPodColumn(format, name)));
    const files = namesWhere((format) => hiding.has(format));
    const text = `Some records have their own key "${name}", which hides the Kubernetes ${name}. For the ${name} that wrote a record, use _${name}.`;
    return files.length === 0 ? [] : noteOf("shadowed-field", text, files, { name });
  });
}

/** Returns the notes on SQL that has another meaning in other databases. */
function dialectNotes(state: NotedState, facts: QueryFacts, namesWhere: NamesWhere): readonly Note[] {
  const reversed =
    "timestamps are instants, so AT TIME ZONE 'UTC' reverses the next conversion; remove it to get local time.";
  const fractional = `x / ${facts.classDivisor} keeps its fraction, so it does not put values in classes. For classes, write floor(x / ${facts.classDivisor}).`;
  return [
    ...(facts.classDivisor === undefined ? [] : [noteOf("fractional-division", fractional)]),
    ...(facts.convertsFromUtc ? [noteOf("zone-reversed", reversed)] : []),
    ...[...new Set(facts.subscripted)].flatMap((column) => subscriptNotes(state, column, namesWhere)),
  ];
}

/** In DuckDB, `trace[1]` is the first character of a string. */
function subscriptNotes(state: NotedState, column: string, namesWhere: NamesWhere): readonly Note[] {
  const { formats, traitsOf } = state;
  const hasArrays = formats.some((_, file) => traitsOf(file).doubts?.includes(arrayDoubt(column)) === true);
  const field = fieldsOfFormats([...new Set(formats)]).find(({ name }) => name.toLowerCase() === column.toLowerCase());
  if (field?.type !== "string" || field.holds === "nothing" || hasArrays) return [];
  const text = `${column}[n] selects an element of a JSON array, and other text is a list of one value. For a character, write substring(${column}, n, 1).`;
  const files = namesWhere(() => true);
  return [noteOf("text-as-list", text, files)];
}

export function formatNotes(state: NotedState, { nameOf, hasInvalidUtf8 }: NotedFiles): readonly Note[] {
  const facts = queryFactsOf(state.request.sql);
  const namesWhere = namesIn(state, nameOf);
  const plain = namesWhere(
    (format) =>
      isDetected(state.request.format) &&
      shortName(format) === "plain" &&
      !isCanonicalEnough(state.request.sql, facts, format),
  );
  const invalid = namesWhere((_, file) => hasInvalidUtf8(file));
  return [
    ...queryNotes(state, nameOf),
    ...limitSimilarNotes(plain.flatMap((name) => wordedNote("read-as-plain", [name]))),
    ...limitSimilarNotes(invalid.flatMap((name) => wordedNote("not-utf8", [name]))),
  ];
}

const listed = (code: NoteCode, names: readonly string[], text: (list: string) => string): readonly Note[] =>
  names.length === 0 ? [] : [noteOf(code, text(logList(names)), names)];
