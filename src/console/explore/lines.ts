/** Prepares records for the rows of a list, and reads them a page at a time. */

import type { Match } from "../../analysis/search/matches.js";
import { isRequestId } from "../../analysis/series/fields.js";
import { isInShortfall, shortfallOf } from "../../analysis/shortfall.js";
import { msOf } from "../../base/time-units.js";
import { noteLines } from "../../client/note-lines.js";
import type { Snapshot } from "../../client/query-client.js";
import { unwrappedRecord } from "../../client/search/container-line.js";
import { cursorOf } from "../../client/search/cursor.js";
import type { MatchQuery, SearchCoverage } from "../../client/search/match-query.js";
import { newestMatches } from "../../client/search/newest-matches.js";
import { fieldsOfRecord } from "../../client/search/record-fields.js";
import { type LogRecord, matchFinder, type Search } from "../../engine/front/search.js";
import { rootCauseOf } from "../../engine/front/traces.js";
import { noteTexts } from "../../job/note.js";
import type { Coverage, Line, LinesEvent } from "./model.js";

/** A row shows less than this, even when it wraps. An open row fetches the whole record. */
const MAX_CHARACTERS = 2000;
const MAX_MARKS = 8;
const MAX_FIELDS = 80;
/** A table has its own columns for the time and the level. */
const RESTATED = /^(?:@?timestamp|time|ts|level|severity)$/i;
/** The client, method, URL and status in a line of an access log, and what follows them. */
const REQUEST = /^(\S+) [^"]*"([A-Z]+ \S+) HTTP\/[\d.]+" (\d{3}) (.*)/;

const cut = (text: string): string => (text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}…` : text);
const lineBreaks = (text: string): number => text.trimEnd().split("\n").length - 1;

/** IDs are long, and would push the operation and the duration out of the row. */
const idsLast = <Field extends { readonly name: string }>(fields: readonly Field[]): readonly Field[] => [
  ...fields.filter(({ name }) => !isRequestId(name)),
  ...fields.filter(({ name }) => isRequestId(name)),
];

function summaryOf(record: LogRecord): Pick<Line, "message" | "details" | "folded"> {
  const [message = ""] = record.message.split("\n", 1);
  const fields = fieldsOfRecord(record);
  const [, client, request, status, rest] = (fields === undefined && REQUEST.exec(message)) || [];
  if (request !== undefined) return { message: `${request} ${status}`, details: `${client} ${rest}`, folded: 0 };
  const short = (fields ?? []).filter(({ value }) => lineBreaks(value) === 0);
  const inFields = (fields ?? []).reduce((sum, { value }) => sum + (lineBreaks(value) && lineBreaks(value) + 1), 0);
  return {
    // Without a message key, the message is the whole record.
    message: fields !== undefined && record.message === record.raw ? "" : message,
    details: idsLast(short)
      .map(({ name, value }) => `${name}=${value}`)
      .join(" "),
    folded: Math.max(lineBreaks(record.raw), lineBreaks(record.message)) + inFields,
  };
}

function exceptionOf({ raw, message }: LogRecord, shown: string): Pick<Line, "exception"> {
  const cause = rootCauseOf(message) ?? rootCauseOf(raw);
  if (cause === undefined || shown.includes(cause.type)) return {};
  return { exception: cut([cause.type, cause.message].filter(Boolean).join(": ")) };
}

/** Returns the columns whose values the rows of a table get. */
export const tableFields = ({ fields }: Snapshot): readonly string[] =>
  [...fields].filter((name) => !name.startsWith("_") && !RESTATED.test(name)).slice(0, MAX_FIELDS);

/** `columns` are the names of `record.values`. The keys of the record add those that the format's sample lacks. */
function fieldsOf(record: LogRecord, columns: readonly string[]): Pick<Line, "fields" | "hasKeys"> {
  const keys = fieldsOfRecord(unwrappedRecord(record));
  const fields = new Map(idsLast(keys ?? []).map(({ name, value }) => [name, value]));
  for (const [index, name] of columns.entries()) {
    const value = record.values?.[index] ?? null;
    if (value !== null && value !== record.message && !fields.has(name)) fields.set(name, String(value));
  }
  const short = [...fields].filter(([, value]) => lineBreaks(value) === 0);
  return { fields: short.map(([name, value]) => [name, cut(value)]), hasKeys: keys !== undefined };
}

/** Returns a function that converts the matches of a search, or the records around them. See {@link fieldsOf} for `columns`. */
export function lineMaker(
  search: Search,
  columns?: readonly string[],
): (match: Pick<Match, "record" | "time">) => Line {
  const find = matchFinder(search);
  return ({ record, time }) => {
    const { node, file, offset, level, container } = record;
    const unwrapped = unwrappedRecord(record);
    const summary = summaryOf(unwrapped);
    const [message, details, raw] = [cut(summary.message), cut(summary.details), cut(record.raw)];
    const found = [message, raw].flatMap((text) => find(text).map(([start, end]) => text.slice(start, end)));
    const marks = [...new Set(found)].slice(0, MAX_MARKS);
    const timeMs = time === null ? null : msOf(time);
    return {
      node,
      file,
      offset,
      timeMs,
      level,
      ...summary,
      message,
      ...exceptionOf(unwrapped, message),
      details,
      raw,
      marks,
      ...(container && { container }),
      ...(columns && fieldsOf(record, columns)),
    };
  };
}

export function coverageOf({ status, bytes, skippedBytes, notes }: Omit<SearchCoverage, "lines">): Coverage {
  const shortfall = shortfallOf(status, notes);
  return {
    ...shortfall,
    bytes,
    skippedBytes,
    notes: noteTexts(notes),
    noteLines: noteLines(notes.filter((note) => !isInShortfall(note, shortfall))),
  };
}

/** Returns the newest matches before the cursor of the request, newest first. See {@link newestMatches} for `recentMs`. */
export async function pageOfLines(query: MatchQuery, limit: number, recentMs?: number): Promise<LinesEvent> {
  // One match more than the limit shows whether there are older ones.
  const matches = (await newestMatches(query, limit + 1, recentMs)).toReversed();
  const last = matches.length > limit ? matches[limit - 1] : undefined;
  const lines = matches.slice(0, limit).map(lineMaker(query.request.search, query.request.columns));
  return {
    type: "lines",
    lines,
    cursor: last === undefined ? null : cursorOf(last),
    coverage: coverageOf(query.coverage),
  };
}

/** Returns the newest of some records that have arrived, without those whose place in time is still unknown. */
export function previewOfLines(
  { request, coverage }: MatchQuery,
  records: readonly LogRecord[],
  limit: number,
): LinesEvent {
  const timed = records.filter(({ time }) => time !== null).slice(0, limit);
  const lines = timed.map((record) => ({ record, time: record.time })).map(lineMaker(request.search, request.columns));
  return { type: "lines", lines, cursor: null, coverage: coverageOf(coverage) };
}
