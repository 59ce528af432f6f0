/** Runs a search as a series of SQL queries, over local files or a cluster's sources. */

import { hasRange, type Match } from "../../analysis/search/matches.js";
import { withPredicate } from "../../analysis/search/with-predicate.js";
import { messageOf } from "../../base/message-of.js";
import {
  checkSearch,
  fieldTestsOf,
  type LogRecord,
  lineCondition,
  regexReadingOf,
  respelledSearch,
} from "../../engine/front/search.js";
import { type Extent, extentOf } from "../../job/extent.js";
import type { Note } from "../../job/note.js";
import { seekTo } from "../../job/request.js";
import { halfOfMemory } from "../../runtime/memory-size.js";
import { isJournalName } from "../../sources/journal/journal-name.js";
import { withDefaultInputs } from "../default-inputs.js";
import { CommandError, EXIT, ignoreOperationalError, refusalReasonOf, usageError } from "../exit-codes.js";
import { seekNotes } from "../explain-result.js";
import { openClient } from "../open-client.js";
import type { ClientOptions, InputScreen, Snapshot, TimeRange } from "../query-client.js";
import { allSelection, streamAllMatches } from "./all-matches.js";
import { MatchContext } from "./context.js";
import { cursorOf } from "./cursor.js";
import { emptyRangeNotes } from "./empty-range.js";
import { fieldNotes, shadowedFieldNotes, withoutNeedlessPlain } from "./field-notes.js";
import { countMatches, countsOf, type MatchCount } from "./histogram.js";
import { MatchQuery, matchSql, type SearchCoverage } from "./match-query.js";
import { type MatchingFile, matchingFiles } from "./matching-files.js";
import { newestMatches, newestSelection } from "./newest-matches.js";
import { withRecentStart } from "./recent-start.js";
import type { RecordColumns } from "./record-columns.js";
import { respellingNotes } from "./respelling-notes.js";
import type { SearchRequest } from "./search-request.js";
import { conversionNotes, rangeZoneNotes } from "./time-zone-notes.js";
import { missingUnitNotes } from "./unit-notes.js";

export interface SearchEvents {
  /**
   * Receives the records in order. With context, each call has consecutive records of one file, and `continues` is true if they
   * follow those of the previous call.
   */
  onRecords(records: readonly LogRecord[], continues?: boolean): Promise<void> | void;
  /** If given, may receive all matches of a search without a limit or context, instead of `onRecords`. */
  readonly onColumns?: ((table: RecordColumns) => Promise<void>) | undefined;
  /** Called before the first record. `paths` are the local files, and empty on a cluster. */
  onStart?(paths: readonly string[]): void;
  /** If given, receives the files with a match in the time range. The request's `limit` must be 0. */
  readonly onFiles?: ((files: readonly MatchingFile[]) => void) | undefined;
  /** If given, receives the counts over time, unless that would scan a large input without a start time. */
  readonly onCounts?: ((counts: readonly MatchCount[]) => void) | undefined;
}

export interface SearchSummary extends SearchCoverage {
  /** The number of matches that were returned. */
  readonly matches: number;
  /** Continues the search with older matches. Null if there are none. */
  readonly cursor: string | null;
}

const CHANGED_INPUT_RETRIES = 2;
/** How far outside the time range a source that omits records still has context. */
const CONTEXT_MARGIN_MS = 3_600_000;
/** Without a start time, larger inputs are not scanned just to count their matches. */
const MAX_COUNTED_BYTES = 256 * 1024 * 1024;

/**
 * Passes the matching records to `events`, oldest first. Unavailable nodes and unreadable files do not fail the search:
 * `status` in the result names them. Throws what a query throws.
 */
export async function searchLogs(
  given: ClientOptions,
  request: SearchRequest,
  events: SearchEvents,
): Promise<SearchSummary> {
  const options = { ...given, caller: given.caller ?? { isAdmitted: false } };
  // Mistakes in the search are reported before any input is opened.
  checkSearch(request.search);
  const { readsJournal = options.inputs.some(isJournalName) } = request;
  const hasOlder = async (recent: SearchRequest): Promise<boolean> =>
    (await runSearch({ ...options, observer: undefined }, recent, { onRecords: () => undefined })).cursor !== null;
  const recent = readsJournal && !request.countsAll ? await withRecentStart(request, hasOlder) : request;
  if (recent.sinceMs === request.sinceMs) return await runSearch(options, request, events);
  // Counts would cover only the recent period, although the user gave no start time.
  return await runSearch(options, recent, {
    onRecords: (records, continues) => events.onRecords(records, continues),
    onStart: (paths) => events.onStart?.(paths),
  });
}

/** On a cluster, starts over with a new snapshot if a file changes or expires before any record has been passed on. */
async function runSearch(options: ClientOptions, request: SearchRequest, events: SearchEvents): Promise<SearchSummary> {
  let [hasStarted, hasRecords] = [false, false];
  const watched: SearchEvents = {
    onCounts: events.onCounts && ((counts) => events.onCounts?.(counts)),
    onFiles: events.onFiles && ((files) => events.onFiles?.(files)),
    onColumns: events.onColumns && ((table) => events.onColumns?.(table) ?? Promise.resolve()),
    onStart(paths) {
      if (!hasStarted) events.onStart?.(paths);
      hasStarted = true;
    },
    onRecords(records, continues) {
      hasRecords ||= records.length > 0;
      return events.onRecords(records, continues);
    },
  };
  // Records without a timestamp are placed by further queries while the result of the first one is still open.
  const memoryBytes = options.memoryBytes && halfOfMemory(options.memoryBytes);
  const needsNoKeys = request.isRawOnly === true && !/[:<>=]/.test(request.search.text);
  const needs = {
    memoryBytes,
    usualSeek: seekTo(request.sinceMs, request.seeks),
    needsNoKeys,
    findsDoubts:
      request.rangeLacksZone === true ||
      fieldTestsOf(request.search.root).some(({ name }) => /^_(?:client|user)$/i.test(name)),
    mayRepeatUse: true,
    screen: screenFor(request),
  };
  for (let retries = 0; ; retries += 1) {
    try {
      return await withReachableLogs(
        { ...options, ...needs, extent: searchExtent(request) },
        searchLabel("search", request.search.text),
        (snapshot) => searchSnapshot(snapshot, request, watched),
      );
    } catch (error) {
      const cause = error instanceof CommandError ? error.cause : undefined;
      const hasChanged = cause instanceof Error && "causeCode" in cause && cause.causeCode === "INPUT_CHANGED";
      if (!hasChanged || hasRecords || retries === CHANGED_INPUT_RETRIES) throw error;
    }
  }
}

function screenFor(request: SearchRequest): InputScreen | undefined {
  const { search } = request;
  const seek = seekTo(request.sinceMs, request.seeks);
  // Whether another name is a field depends on the formats of all files.
  if (seek !== undefined && fieldTestsOf(search.root).every(({ name }) => name === "level")) return { seek };
  // To suggest another spelling, or to recognize a subscript of a field, the search needs the files that do not match this one.
  const hasOtherReading = (respelledSearch(search, () => false) ?? regexReadingOf(search)) !== undefined;
  const needsAllFiles = hasRange(request) || /\]\S*[:<>]\S/.test(search.text) || hasOtherReading;
  const condition = needsAllFiles ? undefined : lineCondition(search);
  return condition === undefined ? undefined : { lineCondition: condition };
}

/** Context may be outside the time range. */
function searchExtent({ before = 0, after = 0, seeks, ...range }: SearchRequest): Extent | undefined {
  if (seeks === false) return undefined;
  return extentOf(range, before > 0 ? CONTEXT_MARGIN_MS : 0, after > 0 ? CONTEXT_MARGIN_MS : 0);
}

/** A job's title has at most 256 bytes, which must also hold the sources. */
const MAX_LABEL_BYTES = 96;

/** Returns the label for the jobs of a search, such as `search 'level:error'`. */
export function searchLabel(command: string, text: string): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(MAX_LABEL_BYTES));
  return text === "" ? command : `${command} '${text.slice(0, read)}${read < text.length ? "…" : ""}'`;
}

/** Calls `use` with a snapshot whose queries skip unavailable input. `title` labels a cluster's jobs. */
export async function withReachableLogs<Output>(
  options: ClientOptions,
  title: string,
  use: (snapshot: Snapshot) => Promise<Output>,
): Promise<Output> {
  const client = await openSearchClient(options);
  try {
    return await client.snapshot(title, use);
  } catch (error) {
    // A cluster refuses a job if no node with its files is left. For a search, that is an incomplete result too.
    const cause = error instanceof CommandError ? error.cause : undefined;
    throw refusalReasonOf(error) === "HOLDERS_MISSING"
      ? new CommandError(EXIT.incomplete, messageOf(cause), cause)
      : error;
  }
}

/** Returns the SQL of the query that finds the matches. */
export async function explainSearch(options: ClientOptions, request: SearchRequest): Promise<string> {
  const { search, limit } = request;
  const client = await openSearchClient({ ...options, extent: searchExtent(request) });
  return await client.snapshot("search", (snapshot) => {
    const selection = limit === undefined ? allSelection(request, snapshot) : newestSelection(request, limit, snapshot);
    const explain = async (predicate: string): Promise<string> => {
      await snapshot.query({ sql: `SELECT _offset FROM records() WHERE ${predicate} LIMIT 0` });
      return matchSql(request, predicate, selection);
    };
    return withPredicate(search, snapshot, explain, ({ text }) => options.observer?.onNote?.(text));
  });
}

/** Without inputs, a search reads every source that the user may read. */
async function openSearchClient(options: ClientOptions): ReturnType<typeof openClient> {
  return await openClient({
    waitMs: 0,
    ...(await withDefaultInputs(options)),
    allowIncomplete: true,
    dropsHolders: true,
  });
}

/** Throws a {@link CommandError} if there is a time range, but no log has timestamps. */
export function checkTimestamps(snapshot: Snapshot, range: TimeRange): void {
  if (hasRange(range) && snapshot.bytes > 0 && !snapshot.fields.has("_time")) {
    const advice = "omit it, or define the timestamp with --format 're:(?<time>…)'";
    throw usageError(`a time range needs timestamps, but these logs have none; ${advice}`);
  }
}

async function searchSnapshot(snapshot: Snapshot, given: SearchRequest, events: SearchEvents): Promise<SearchSummary> {
  checkTimestamps(snapshot, given);
  const { limit, before = 0, after = 0, cursor, sinceMs } = given;
  // Standard input is copied to a file, whose name differs in every run.
  const file = snapshot.paths.find((path) => snapshot.nameOfFile(path) === cursor?.file);
  const request = cursor === undefined || file === undefined ? given : { ...given, cursor: { ...cursor, file } };
  const named = <Item extends { readonly file: string }>(item: Item): Item => {
    const name = snapshot.nameOfFile(item.file);
    return name === item.file ? item : { ...item, file: name };
  };
  const query = new MatchQuery(snapshot, request);
  events.onStart?.(snapshot.paths.map(snapshot.nameOfFile));
  const context = new MatchContext(query);
  let count = 0;
  const onMatches = async (matches: readonly Match[]): Promise<void> => {
    count += matches.length;
    if (before + after > 0) context.add(matches);
    else await events.onRecords(matches.map(({ record }) => named(record)));
  };
  const onColumns = async (table: RecordColumns): Promise<void> => {
    count = table.rows.length;
    await events.onColumns?.(table);
  };
  // One match more than the limit shows whether there are older ones.
  const newest = limit === undefined || limit === 0 ? [] : await newestMatches(query, limit + 1);
  const hasOlder = limit !== undefined && newest.length > limit;
  const oldest = hasOlder ? newest[1] : undefined;
  if (limit === undefined)
    await streamAllMatches(query, onMatches, before + after === 0 ? events.onColumns && onColumns : undefined);
  else await onMatches(newest.slice(Number(hasOlder)));
  await context.stream((records, continues) => events.onRecords(records.map(named), continues));
  let hasMatches = count > 0;
  if (events.onFiles !== undefined) {
    const files = await matchingFiles(query);
    events.onFiles(files.map(named));
    hasMatches ||= files.length > 0;
  }
  if (events.onCounts !== undefined && limit !== undefined) {
    const isCheap = cursor === undefined && (sinceMs !== undefined || snapshot.bytes <= MAX_COUNTED_BYTES);
    const isAll = cursor === undefined && !hasOlder && limit > 0;
    const counts = isAll ? countsOf(newest) : isCheap || request.countsAll ? await countMatches(query) : undefined;
    if (counts !== undefined) events.onCounts(counts);
    hasMatches ||= counts?.some(([, matches]) => matches > 0) === true;
  }
  const isEmpty = count === 0 && limit !== 0 && cursor === undefined;
  const foundNothing = isEmpty || (limit === 0 && request.countsAll === true && !hasMatches);
  const explainsRange = request.explainsRange !== false;
  const hasZoneNote = query.coverage.notes.some(({ code }) => code === "zone-unknown");
  const scope = { ...request, snapshot };
  const advise = async (): Promise<readonly Note[]> => [
    ...(foundNothing && explainsRange ? await emptyRangeNotes(snapshot, request) : []),
    ...(await rangeZoneNotes(snapshot, request)),
    ...(foundNothing ? await shadowedFieldNotes(scope, request.search) : []),
    ...(await respellingNotes(scope, request.search, !foundNothing)),
    ...(foundNothing ? await missingUnitNotes(scope, request.search) : []),
    ...(count > 0 && !hasZoneNote ? await conversionNotes(snapshot, request.timeZone) : []),
    ...(await fieldNotes(scope, request.search, hasMatches)),
  ];
  // The matches are complete, even if a file has since been rotated or a node has stopped.
  const advice = (await advise().catch(ignoreOperationalError)) ?? [];
  const skippedBytes = query.coverage.skippedBytes + (snapshot.skippedBytes ?? 0);
  const notes = [
    ...withoutNeedlessPlain(query.coverage.notes, request.search, snapshot, hasMatches),
    ...advice,
    ...(explainsRange && request.seeks === true ? seekNotes(skippedBytes) : []),
  ];
  const read = { skippedBytes, ...(skippedBytes === 0 && snapshot.screened) };
  const next = oldest === undefined ? null : cursorOf(named(oldest));
  return { ...query.coverage, ...read, notes, matches: count, cursor: next };
}
