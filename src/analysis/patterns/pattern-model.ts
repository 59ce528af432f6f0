/** Part of the library's public types, so it imports nothing. */

/** The records of one message template, level and exception. */
export interface Pattern {
  /** The template, with `<*>` for each variable. */
  readonly pattern: string;
  /** Identifies the exception, as in `KeyError in product (shop.py)`. Absent without a stack trace. */
  readonly signature?: string;
  /** The root cause in the stack trace of the earliest record. Absent without a stack trace. */
  readonly exception?: { readonly type: string; readonly message: string };
  readonly level: string | null;
  /** The number of records in the time range. */
  readonly lines: number;
  /** ISO 8601 in UTC, or null without timestamps. It can be up to 24 hours before `since`. */
  readonly firstSeen: string | null;
  readonly lastSeen: string | null;
  readonly new: boolean;
  /** The number of records in each bucket of the timeline. */
  readonly counts: readonly number[];
  /** The earliest record, with up to 1,000 characters of its text. Null for the remainder. */
  readonly first: {
    readonly node: string | null;
    readonly file: string;
    readonly offset: number;
    readonly raw: string;
  } | null;
  /** Search text that finds the records. Null for the remainder. */
  readonly search: string | null;
  /** Marks the last entry if there are too many patterns. It counts the records of the rarest ones. */
  readonly remainder?: true;
}
