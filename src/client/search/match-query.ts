/** Runs the queries that find the matches of a search, and collects what they report about the input. */

import { allOf, isInRange, type Match } from "../../analysis/search/matches.js";
import { withPredicate } from "../../analysis/search/with-predicate.js";
import { definedOnly } from "../../base/defined-only.js";
import { nameList } from "../../base/name-list.js";
import { sqlName } from "../../base/sql-text.js";
import {
  fieldTestsOf,
  type LogRecord,
  RAW_COLUMNS,
  RECORD_COLUMNS,
  recordOf,
  type Search,
  valueColumns,
} from "../../engine/front/search.js";
import { CONTAINER_NAME, NAMES_SQL } from "../../job/containers.js";
import { nearMissesOf } from "../../job/near-miss-notes.js";
import { type Note, type NoteCode, noteOf } from "../../job/note.js";
import { type Seek, seekTo } from "../../job/request.js";
import type { ResultTable } from "../../job/result.js";
import { COMPLETE, combinedStatus } from "../combined-status.js";
import type { QueryRequest, QueryResult, Snapshot } from "../query-client.js";
import type { SearchRequest } from "./search-request.js";

export interface MatchSelection {
  /** Combined with the search by AND. */
  readonly condition: string;
  /** ORDER BY and LIMIT, or GROUP BY. */
  readonly clauses: string;
  readonly columns?: string;
  readonly seek: Seek;
  readonly onPreview?: QueryRequest["onPreview"];
  /** More aggregate queries for the same scan. Each has a search of its own, made of some of the request's terms. */
  readonly also?: readonly (Omit<MatchSelection, "seek" | "also"> & { readonly search: Search })[];
}

/** What the most recent query reported. `status` also names what earlier queries lacked. */
export interface SearchCoverage extends Pick<QueryResult, "status" | "notes"> {
  readonly lines: number;
  /** The decompressed size of those lines. */
  readonly bytes: number;
  /** Stored bytes that were skipped by time. */
  readonly skippedBytes: number;
  /** The decompressed size of the files that an index ruled out. */
  readonly ruledOutBytes?: number;
}

/** Given a snapshot with Docker's logs, the columns include the names of the containers. */
export const columnsOf = ({ isRawOnly, columns = [] }: SearchRequest, snapshot?: Snapshot): string =>
  isRawOnly === true
    ? RAW_COLUMNS
    : RECORD_COLUMNS +
      valueColumns(columns.map(sqlName)) +
      (snapshot?.fields.has(CONTAINER_NAME) ? `, ${NAMES_SQL}` : "");

export const matchSql = (
  request: SearchRequest,
  predicate: string,
  selection: Omit<MatchSelection, "seek">,
): string => {
  const { columns = columnsOf(request), condition, clauses } = selection;
  return `SELECT ${columns} FROM records() WHERE ${allOf(predicate, condition)} ${clauses}`;
};

export class MatchQuery {
  /** What its `stream` lacks counts toward the coverage. */
  readonly snapshot: Snapshot;
  readonly request: SearchRequest;
  /** The SQL condition of the search in the most recent query. */
  predicate = "true";
  /** Receives the records that have arrived, while a query for records on a cluster is slow. */
  onArrived: ((records: readonly LogRecord[]) => void) | undefined;
  #coverage: SearchCoverage = { lines: 0, bytes: 0, skippedBytes: 0, notes: [], status: COMPLETE };
  /** The files with matches that a time range excluded because they have no timestamp. */
  readonly #undatedFiles = new Set<string>();
  /** Each query may read other records, so of each kind, the note with the highest count is kept. */
  readonly #nearMisses = new Map<NoteCode, Note>();

  constructor(snapshot: Snapshot, request: SearchRequest) {
    this.snapshot = {
      ...snapshot,
      stream: (query, consume) =>
        snapshot.stream(query, (result) => {
          this.#coverage = { ...this.#coverage, status: combinedStatus(this.#coverage.status, result.status) };
          return consume(result);
        }),
    };
    this.request = request;
  }

  get coverage(): SearchCoverage {
    const notes = [...this.#coverage.notes, ...this.#nearMisses.values()];
    if (this.#undatedFiles.size === 0) return { ...this.#coverage, notes };
    const files = [...this.#undatedFiles].map((file) => this.snapshot.nameOfFile(file));
    const text = `matches in ${nameList(files)} have no timestamp and are not shown; omit the time range to see them`;
    return { ...this.#coverage, notes: [...notes, noteOf("undated-matches", text, files)] };
  }

  /** Returns the matches that are within the time range of the request. */
  inRange(matches: readonly Match[]): Match[] {
    return matches.filter((match) => {
      const isKept = isInRange(match, this.request);
      if (!isKept && match.time === null) this.#undatedFiles.add(match.file);
      return isKept;
    });
  }

  /** The rows are valid only until `consume` returns. */
  async stream<Output>(selection: MatchSelection, consume: (result: QueryResult) => Promise<Output>): Promise<Output> {
    const { search, seeks } = this.request;
    const { sinceMs, newestBytes } = selection.seek;
    const seek = newestBytes !== undefined && seeks !== false ? { newestBytes } : seekTo(sinceMs, seeks);
    const onArrived = selection.columns === undefined ? this.onArrived : undefined;
    const { onPreview = onArrived && (({ rows }: ResultTable) => onArrived(rows.map((row) => recordOf(row)))) } =
      selection;
    const run = (predicate: string, predicateOf: (other: Search) => string): Promise<Output> => {
      this.predicate = predicate;
      const sql = matchSql(this.request, predicate, { columns: columnsOf(this.request, this.snapshot), ...selection });
      const also = selection.also?.map((other) => matchSql(this.request, predicateOf(other.search), other));
      const countsNearMisses = fieldTestsOf(search.root).length > 0 || this.request.countsAll;
      return this.snapshot.stream({ sql, ...definedOnly({ seek, also, onPreview, countsNearMisses }) }, (result) => {
        const { table, stats } = result;
        const { status } = this.#coverage;
        // A search for text does not depend on the format.
        const notes = this.#takeNearMisses(result.notes).filter(
          ({ code }) => code !== "read-as-plain" || fieldTestsOf(search.root).length > 0,
        );
        const { lines, bytes } = table.counters;
        const { skippedBytes, ruledOutBytes } = stats;
        this.#coverage = { status, notes, lines, bytes, ...definedOnly({ ruledOutBytes }), skippedBytes };
        return consume(result);
      });
    };
    return await withPredicate(search, this.snapshot, run, (note) => this.addNote(note));
  }

  /** Returns the other notes. */
  #takeNearMisses(notes: readonly Note[]): readonly Note[] {
    for (const note of notes) {
      const known = this.#nearMisses.get(note.code);
      if ((nearMissesOf(note) ?? 0) > ((known && nearMissesOf(known)) ?? 0)) this.#nearMisses.set(note.code, note);
    }
    return notes.filter((note) => nearMissesOf(note) === undefined);
  }

  /** Call this if no rows of the earlier queries are part of the answer. */
  resetStatus(): void {
    this.#nearMisses.clear();
    this.#coverage = { ...this.#coverage, status: COMPLETE };
  }

  /** The note lasts until the next query. */
  addNote(note: Note): void {
    this.#coverage = { ...this.#coverage, notes: [...this.#coverage.notes, note] };
  }

  records(selection: MatchSelection): Promise<LogRecord[]> {
    return this.stream(selection, async ({ table }) => Array.from(table.rows, (row) => recordOf(row)));
  }
}
