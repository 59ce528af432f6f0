/** The public types of the library. */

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
