import type { RecordPosition, Search } from "../../engine/front/search.js";
import type { TimeRange } from "../query-client.js";

/** The newest matches are held in memory. */
export const MAX_LIMIT = 1_000_000;
export const MAX_CONTEXT = 10_000;

export interface SearchRequest extends Omit<TimeRange, "seek"> {
  readonly search: Search;
  /** Keeps only the newest matches. By default, all are returned. */
  readonly limit?: number | undefined;
  /** Keeps only the matches that precede this position. Requires `limit`. */
  readonly cursor?: RecordPosition | undefined;
  /** The number of context records from the same file on each side of a match. */
  readonly before?: number | undefined;
  readonly after?: number | undefined;
  /** Whether the files may be assumed to be in time order, so that old parts can be skipped. The default is true. */
  readonly seeks?: boolean | undefined;
  /** Whether the inputs include a journal, whose old entries are costly to read. By default, their names decide. */
  readonly readsJournal?: boolean | undefined;
  /** Makes `onCounts` receive all matches in the time range, whatever the size of the input and the cursor. */
  readonly countsAll?: boolean | undefined;
  /** False to omit the notes on a time range without records, which costs further queries, and on skipped text. */
  readonly explainsRange?: boolean | undefined;
  /** Columns of the logs to return in `LogRecord.values`. */
  readonly columns?: readonly string[] | undefined;
  /** Omits the level and message, which saves parsing. */
  readonly isRawOnly?: boolean | undefined;
}
