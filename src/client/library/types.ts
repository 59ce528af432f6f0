/** The public types of the library. */

import type { Pattern } from "../../analysis/patterns/pattern-model.js";
import type { WhyResult } from "../../analysis/series/why-model.js";

export interface QueryOptions {
  /**
   * Files, globs and directories relative to the working directory, or cluster sources such as `web:access.log`. Not
   * needed if the query has `FROM '…'`.
   */
  readonly files?: string | readonly string[];
  /** The gRPC address of any node of the cluster to query, such as `10.0.0.5:7401`. */
  readonly node?: string;
  /** A format name, an nginx or Apache template, or `re:REGEX`. By default, the format is detected. */
  readonly format?: string;
  /** Reads only rows at or after this time: a date, or a string as for `--since`, such as `24h`. */
  readonly since?: string | Date;
  /** Reads only rows before this time. */
  readonly until?: string | Date;
  /** Time zone for day boundaries and displayed times: `Europe/Berlin`, `+02:00` or `local`. The default is UTC. */
  readonly tz?: string;
  /** Time zone of the timestamps in the logs that have none, as for `--log-tz`. By default, it is inferred for each log. */
  readonly logTz?: string;
  /** The values to hide, as for `--mask`: for example `secrets,emails`. By default, nothing is masked. */
  readonly mask?: string;
  /** Path of an `.mmdb` database for `country()`. The default is the built-in table. */
  readonly countries?: string;
  /** Number of scan threads. The default is one per CPU. */
  readonly threads?: number;
  /** Memory limit, such as `512MB`. Above it, groups spill to temporary files. */
  readonly memory?: string;
  /** Returns a partial result if some input is unavailable. `summary.missing` lists that input. */
  readonly allowIncomplete?: boolean;
  /** Cancels the query. Reading the result then throws the signal's reason. */
  readonly signal?: AbortSignal;
}

export interface Column {
  readonly name: string;
  readonly type: "i64" | "f64" | "bool" | "string" | "timestamp";
}

/**
 * An `i64` is a number, or a bigint beyond 2^53. A `timestamp` is an ISO 8601 string in UTC or with the offset of `tz`.
 */
export type Value = number | bigint | string | boolean | null;

/** Values by column name. */
export type Row = Readonly<Record<string, Value>>;

export interface Summary {
  readonly lines: number;
  readonly bytes: number;
  /** Lines that were skipped because they did not parse. */
  readonly unparsed: number;
  /** Fields that could not be converted to their type, and are null. */
  readonly malformedFields: number;
  /** Input that was not read. Empty unless `allowIncomplete` is set. */
  readonly missing: readonly string[];
  /** Warnings, such as a file with an unknown format. */
  readonly notes: readonly string[];
}

/** The rows, which can be iterated once. The query starts when the first row or the columns are requested. */
export interface Answer extends AsyncIterable<Row> {
  readonly columns: Promise<readonly Column[]>;
  /** Available after the last row has been read. */
  readonly summary: Summary | undefined;
}

export interface SearchOptions extends Omit<QueryOptions, "files"> {
  /** Files, globs, directories or cluster sources. The default is every source that the user may read. */
  readonly files?: string | readonly string[];
  /** Returns only this many of the newest matches, up to 1,000,000. The default is all matches. */
  readonly limit?: number;
  /** The `cursor` of an earlier search's summary, to get the next page of older matches. Requires `limit`. */
  readonly cursor?: string;
  /** The number of context records from the same file before each match, up to 10,000. */
  readonly before?: number;
  /** The number of context records after each match. */
  readonly after?: number;
  /** True finds the start time by binary search, as `--seek` does. False also reads files with an old modification time. */
  readonly seek?: boolean;
}

export interface LogRecord {
  /** ISO 8601 in UTC. Null if the record has no timestamp. */
  readonly time: string | null;
  /** `trace`, `debug`, `info`, `warn`, `error`, `fatal` or null. */
  readonly level: string | null;
  /** The human-readable text, or else the whole record. */
  readonly message: string;
  /** The original text, including continuation lines. */
  readonly raw: string;
  /** Null for a local file or a shared source. */
  readonly node: string | null;
  readonly file: string;
  /** These three are present only for the log of a Kubernetes pod. A Docker container has `container`, and its Compose project as `namespace`. */
  readonly namespace?: string;
  readonly pod?: string;
  readonly container?: string;
  /** The offset of the record's first byte in the decompressed file. */
  readonly offset: number;
  /** False for a context record. */
  readonly match: boolean;
}

export interface SearchSummary {
  readonly matches: number;
  /** The decompressed size of the text that was searched. */
  readonly bytes: number;
  /** The stored size of the text that was skipped by time. */
  readonly skippedBytes: number;
  /** Continues the search with older matches. Null if there are none. */
  readonly cursor: string | null;
  /** Files that could not be read. If there are any, matches may be missing. */
  readonly missing: readonly string[];
  /** The names of the nodes that did not respond. */
  readonly missingNodes: readonly string[];
  readonly notes: readonly string[];
}

/** The records, which can be iterated once. The search starts when the first one is requested. */
export interface SearchResult extends AsyncIterable<LogRecord> {
  /** Available after the last record has been read. */
  readonly summary: SearchSummary | undefined;
}

export interface PatternOptions extends Omit<SearchOptions, "limit" | "cursor" | "before" | "after"> {
  /** Reads only the records that match this search text. */
  readonly search?: string;
}

export type { Pattern };

export interface PatternResult extends Pick<SearchSummary, "missing" | "missingNodes" | "notes"> {
  /** New patterns first, then by level and by count. */
  readonly patterns: readonly Pattern[];
  /** The sum of their `lines`. */
  readonly lines: number;
  /** The buckets of `counts`, in milliseconds since 1970 UTC. Null without timestamps. */
  readonly timeline: { readonly startMs: number; readonly bucketMs: number; readonly buckets: number } | null;
}

export interface TailOptions extends Omit<SearchOptions, "until" | "cursor" | "limit" | "allowIncomplete"> {
  /** How many of the newest earlier matches to return first. The default is 0, or all of them if `since` is given. */
  readonly limit?: number;
  /** Called when following has begun, before the first item. Every line written after that is delivered. */
  readonly onStart?: () => void;
}

/** An interruption of a tail. */
export interface TailGap {
  readonly gap: true;
  /**
   * - `unreachable`, `resumed`: a node is not being followed, or is being followed again.
   * - `left`: a node has left the cluster, or no longer offers the source.
   * - `truncated`, `removed`, `unreadable`, `split`, `joined`: lines of a file may be missing.
   */
  readonly kind: string;
  /** Whether lines may be missing for good. Otherwise they are only delayed. */
  readonly lost: boolean;
  readonly node: string | null;
  readonly file: string | null;
  readonly message: string;
}

export interface WhyOptions extends Omit<SearchOptions, "limit" | "cursor" | "before" | "after"> {
  /** Selects the records to explain, in the syntax of `logmr search`. The default is errors. */
  readonly search?: string;
  /** Explains slow requests. A string names the field with their duration. */
  readonly slow?: boolean | string;
  /** Compares the matches from this time on, instead of finding the onset. */
  readonly from?: string | Date;
  /** Compares only the matches before this time. Requires `from`. */
  readonly to?: string | Date;
  /** What the matches are compared with. By default, this is chosen for each value. */
  readonly baseline?: "same-time" | "before";
  /** Healthy logs, named like `files`. Their errors are normal, and all others are an incident. */
  readonly baselineInput?: string | readonly string[];
}

/** `Untimed` is null with `baselineInput`, because the logs may then lack timestamps. */
export interface WhyAnswer<Untimed = never>
  extends WhyResult<Untimed>,
    Pick<SearchSummary, "missing" | "missingNodes" | "notes"> {}
