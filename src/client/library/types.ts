/** What programs that import logmr see, beside `query` and its error. */

export interface QueryOptions {
  /** Paths, globs and directories, from the working directory. Not needed where the query says `FROM '…'`. */
  readonly files?: string | readonly string[];
  /** Asks a cluster instead, through the gRPC address of any node: `10.0.0.5:7401`. */
  readonly node?: string;
  /** The format's name, a template of nginx or Apache, or `re:REGEX`. Left out, it is detected. */
  readonly format?: string;
  /** Only rows at or after: a date, or text as `--since` takes it, such as `24h`. */
  readonly since?: string | Date;
  /** Only rows before. */
  readonly until?: string | Date;
  /** Where days begin, and the offset of shown times: `Europe/Berlin`, `+02:00` or `local`; UTC if left out. */
  readonly tz?: string;
  /** Database for `country()`, as `.mmdb`; without one, logmr has a table of its own. */
  readonly countries?: string;
  /** Scanning threads; one a processor if left out. */
  readonly threads?: number;
  /** For groups, such as `512MB`; more go to temporary files. */
  readonly memory?: string;
  /** Takes an answer that lacks files or parts of them: `summary.missing` names these. */
  readonly allowIncomplete?: boolean;
  /** Ends the work when it is aborted; the answer then throws the signal's reason. */
  readonly signal?: AbortSignal;
}

export interface Column {
  readonly name: string;
  readonly type: "i64" | "f64" | "bool" | "string" | "timestamp";
}

/** An `i64` is a number, beyond 2^53 a bigint. A `timestamp` is text in ISO 8601, in UTC or with the offset of `tz`. NULL is null. */
export type Value = number | bigint | string | boolean | null;

/** The values by the names of their columns. */
export type Row = Readonly<Record<string, Value>>;

export interface Summary {
  readonly lines: number;
  readonly bytes: number;
  /** Lines left out, because they do not fit their file's format. */
  readonly unparsed: number;
  /** Fields that could not be read as their type, and are null. */
  readonly malformedFields: number;
  /** What the answer lacks; nothing, unless `allowIncomplete` is set. */
  readonly missing: readonly string[];
  /** Remarks, such as about a file of no known format. */
  readonly notes: readonly string[];
}

/** The rows, to be gone through once. The work begins with the first row, or the columns, that are asked for. */
export interface Answer extends AsyncIterable<Row> {
  readonly columns: Promise<readonly Column[]>;
  /** There once the last row was read. */
  readonly summary: Summary | undefined;
}
