/** Notes for a query that uses a canonical column whose values are missing or guessed in some of its files. */

import { logList } from "../base/log-names.js";
import {
  canonicalOrigins,
  type Doubt,
  formatByName,
  guessedDoubt,
  isDetected,
  isInferred,
  LEVEL_SCALE,
  parseSpec,
  shortName,
} from "../engine/front/formats.js";
import { type QueryFacts, queryFactsOf, showsAllColumns } from "../engine/front/sql.js";
import { withoutMasks } from "../job/masks.js";
import { type Note, noteOf } from "../job/note.js";
import { type MissingTime, type Remedy, sentencesOf, type WordedCode } from "../job/note-wording.js";
import { computedNamesIn } from "./columns/computed-fields.js";
import { isFileColumn } from "./columns/query-containers.js";
import type { NamesWhere, NotedState, QueryState } from "./columns/query-state.js";
import { missedColumnNotes, missedColumnsIn } from "./missed-column-notes.js";

/** A query that has every note on the canonical columns of a file. */
export const FULLY_NOTED_SQL = "SELECT _raw, _level, _message, _time < now()";

const MISSING_TIMES: readonly MissingTime[] = ["no-date", "ambiguous-date", "no-column"];

/** The notes on timestamps that are present, but may be wrong. */
const TIME_DOUBTS: readonly (readonly [Doubt, WordedCode])[] = [
  ["year", "year-guessed"],
  ["misread", "time-misread"],
  ["time-key", "time-key"],
  ["date-order", "date-order"],
  ["zone", "zone-conflict"],
  ["local-time", "zone-local"],
  ["abbreviation", "zone-ambiguous"],
];

/** The notes on which lines form a row. */
const ROW_DOUBTS: typeof TIME_DOUBTS = [
  ["joined", "lines-joined"],
  ["repeated-header", "repeated-header"],
  ["title", "csv-title"],
];

/** The columns of an inferred access log that can be a guess, each with those that derive from it. */
const GUESSED_COLUMNS: Readonly<Record<string, readonly string[]>> = {
  status: ["_level"],
  remote_addr: ["client_addr", "_client"],
  request_time: [],
  bytes: [],
  referer: [],
  user_agent: [],
};

/** Returns a note on the files, or none if there are no files. */
export function wordedNote(code: WordedCode, files: readonly string[], parameters: Note["parameters"] = {}): Note[] {
  if (files.length === 0) return [];
  return [noteOf(code, sentencesOf(code, logList(files), parameters, files.length > 1).join(" "), files, parameters)];
}

/** Whether {@link canonicalNotes} may report doubts for a request. If not, the samples need not be checked for them. */
export function mayReportDoubts(request: Pick<QueryState["request"], "sql" | "sinceMs" | "untilMs">): boolean {
  if (request.sinceMs !== undefined || request.untilMs !== undefined) return true;
  const { columns, takesExtremeOfTime } = queryFactsOf(request.sql);
  return takesExtremeOfTime || ["_time", "_level", "_message", "_client", "_user"].some((name) => columns.has(name));
}

export function canonicalNotes(state: NotedState, facts: QueryFacts, namesWhere: NamesWhere): readonly Note[] {
  const { request, traitsOf, formats } = state;
  const isComputed = (name: string, file: number): boolean => computedNamesIn(state, file).includes(name);
  const hasTimeRange = request.sinceMs !== undefined || request.untilMs !== undefined;
  // Commands such as `search` select these columns from `records()` only to show them, and have notes of their own.
  const uses = (name: string): boolean => !facts.readsRecords && facts.columns.has(name);
  const [usesTime, usesLevel, usesMessage] = [hasTimeRange || uses("_time"), uses("_level"), uses("_message")];
  const usesRows = usesTime || usesLevel || usesMessage;
  const note = (
    code: WordedCode,
    isUsed: boolean,
    applies: Parameters<NamesWhere>[0],
    parameters: Note["parameters"] = {},
  ): readonly Note[] => {
    const noted = new Set<string>();
    const names = isUsed ? namesWhere((format, file) => applies(format, file) && noted.add(format).size > 0) : [];
    return wordedNote(code, names, { ...parameters, remedy: commonRemedy([...noted]) });
  };
  const has = (doubt: Doubt, file: number): boolean => traitsOf(file).doubts?.includes(doubt) === true;
  const whyNoTime = (format: string, file: number): MissingTime | undefined => {
    if (has("no-date", file)) return "no-date";
    if (has("ambiguous-date", file)) return "ambiguous-date";
    return lacks("_time", format) ? "no-column" : undefined;
  };
  const lacksLevels = (format: string, file: number): boolean =>
    (has("no-level", file) || lacks("_level", format)) && !isComputed("_level", file);
  const missesLevel = (file: number): boolean =>
    missedColumnsIn(state, facts, file).some(({ column }) => column === "_level");
  const range = hasTimeRange ? { excludedBy: "--since" } : {};
  return [
    ...MISSING_TIMES.flatMap((cause) =>
      note("no-time", usesTime, (format, file) => whyNoTime(format, file) === cause, { cause, ...range }),
    ),
    ...note("partial-time", usesTime, (format, file) => has("no-time", file) && !whyNoTime(format, file), range),
    ...TIME_DOUBTS.flatMap(([doubt, code]) =>
      note(code, usesTime && !(doubt === "year" && namesMonth(withoutMasks(request.format))), (_, file) =>
        has(doubt, file),
      ),
    ),
    ...missedColumnNotes(state, facts, namesWhere),
    ...note(
      "no-level",
      usesLevel,
      (format, file) => lacksLevels(format, file) && !isLevelOptional(format) && !missesLevel(file),
    ),
    ...note("level-optional", usesLevel, (format, file) =>
      lacksLevels(format, file) ? isLevelOptional(format) : has("details", file) && !isComputed("_level", file),
    ),
    ...note("two-levels", usesLevel, (_, file) => has("two-levels", file) && !isComputed("_level", file)),
    ...Object.entries(GUESSED_COLUMNS).flatMap(([column, derived]) =>
      note(
        "column-guessed",
        [column, ...derived].some((name) => facts.columns.has(name)),
        (_, file) =>
          traitsOf(file).doubts?.includes(guessedDoubt(column)) === true &&
          [column, ...derived].some((name) => facts.columns.has(name) && !isComputed(name, file)),
        { column },
      ),
    ),
    ...hiddenTimeNotes(facts.takesExtremeOfTime ? namesWhere((_, file) => has("time-in-text", file)) : []),
    ...note("message-cut", usesMessage, (_, file) => has("cut", file) && !isComputed("_message", file)),
    ...ROW_DOUBTS.flatMap(([doubt, code]) =>
      note(code, usesRows, (format, file) => has(doubt, file) && !isJournal(format)),
    ),
    ...note("lines-split", usesRows, (format, file) => has("split", file) && !isSystemLog(format)),
    ...note("detail-rows", usesRows, (format, file) =>
      has("split", file) ? isSystemLog(format) : has("details", file),
    ),
    ...note("only-requests", usesLevel || usesMessage, (format) => supplyOf(format) === "records"),
    ...note(
      "mixed-formats",
      isDetected(request.format) && formats.some(isMixed) && readsOwnFields(request.sql, facts),
      (format) => isMixed(format) && readsOwnFields(request.sql, facts, (name) => isFileColumn(format, name)),
      { format: shortName(formats.find(isMixed) ?? "") },
    ),
  ];
}

/** Unlike the other guesses, this one also applies to a search for a level. */
export function levelScaleNotes(state: NotedState, facts: QueryFacts, namesWhere: NamesWhere): readonly Note[] {
  const isUsed = facts.filtersByLevel || (!facts.readsRecords && facts.columns.has("_level"));
  const applies = (_: string, file: number): boolean =>
    state.traitsOf(file).doubts?.includes(LEVEL_SCALE) === true && !computedNamesIn(state, file).includes("_level");
  return wordedNote("level-scale", isUsed ? namesWhere(applies) : []);
}

/** Whether a requested format sets the year, as `syslog:2024-11` does. */
function namesMonth(format: string | undefined): boolean {
  const { prefixes = [], base } = format === undefined ? {} : parseSpec(format);
  return [...prefixes, base].some((part) => part !== undefined && "month" in part && Boolean(part.month));
}

function hiddenTimeNotes(files: readonly string[]): readonly Note[] {
  const text = `"time" is the timestamp in ${logList(files)}; for the time: … inside the text, write CAST("_fields.time" AS DOUBLE)`;
  return files.length === 0 ? [] : [noteOf("shadowed-field", text, files, { name: "time" })];
}

/** Whether a query reads only canonical columns, and a format has a time and a level. */
export function isCanonicalEnough(sql: string, facts: QueryFacts, format: string): boolean {
  return !lacks("_time", format) && !lacks("_level", format) && !facts.readsRecords && !readsOwnFields(sql, facts);
}

const readsOwnFields = (
  sql: string,
  { readsRecords, columns }: QueryFacts,
  isOfPath?: (name: string) => boolean,
): boolean =>
  !readsRecords && (showsAllColumns(sql) || [...columns].some((name) => !name.startsWith("_") && !isOfPath?.(name)));

const lacks = (name: "_time" | "_level", format: string): boolean =>
  canonicalOrigins(formatByName(format))[name].length === 0;

/** Returns the short name of a format without its wrappers: `json` for `docker:json`. */
const innerName = (format: string): string => shortName(format).split(":").at(-1) ?? "";

function remedyOf(format: string): Remedy {
  if (isInferred(format)) return "mapping";
  return ["plain", "timed"].includes(innerName(format)) || shortName(format).startsWith("re:") ? "pattern" : "none";
}

function commonRemedy(formats: readonly string[]): Remedy {
  const remedies = formats.map(remedyOf);
  return remedies.includes("none") ? "none" : remedies.includes("mapping") ? "mapping" : "pattern";
}

/** Syslog and the text of `journalctl` have one line per write of any program, with or without a level. */
const isSystemLog = (format: string): boolean => /^(?:syslog|journal)\b/.test(innerName(format));

/** The doubts about a journal are those about its entries, before stack traces are joined. */
const isJournal = (format: string): boolean => parseSpec(format).prefixes.some(({ kind }) => kind === "journal");

const isLevelOptional = (format: string): boolean =>
  isSystemLog(format) || (lacks("_level", format) && remedyOf(format) === "none");

const supplyOf = (format: string): string | undefined =>
  parseSpec(format).prefixes.some(({ kind }) => kind === "mixed") ? formatByName(format).others?.supply : undefined;

const isMixed = (format: string): boolean => supplyOf(format) === "rows";
