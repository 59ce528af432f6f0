/**
 * The one way to run a query. Commands, reports and the library get a {@link QueryClient} from `open-client.ts` and do not
 * depend on whether it reads local files (`local/`) or a cluster's sources (`remote/`).
 */

import type { AnalysisRequest, AnalysisResult } from "../analysis/run-query.js";
import type { RowFormat } from "../engine/front/execution.js";
import type { ActorOrigins, CanonicalOrigins, ColumnExample } from "../engine/front/formats.js";
import type { SearchScope } from "../engine/front/search.js";
import type { FollowResponse, TailQuery } from "../generated/logmr/v1/tail.js";
import type { AbsentMember } from "../job/absent-member.js";
import type { Extent } from "../job/extent.js";
import type { Note } from "../job/note.js";
import type { JobCode, JobPriority, Seek } from "../job/request.js";
import type { LazyResultTable, ResultTable } from "../job/result.js";
import type { JobStatus } from "../job/status.js";
import type { FormatTraits } from "../sources/model/format-fields.js";
import type { Caller } from "./caller.js";

export interface QueryClient {
  /** gRPC addresses of the cluster, separated by commas. Undefined for local files. */
  readonly node: string | undefined;
  /**
   * Runs a query and passes its result to `consume`. Rows are streamed: they are produced as `consume` iterates over them,
   * and are valid only until it returns. A remote client buffers them first, so that it can fail over to another node.
   */
  query<Output>(request: QueryRequest, consume: (result: QueryResult) => Promise<Output>): Promise<Output>;
  /** Returns the plan of a query and the files that it would read, without running it. */
  explain(request: QueryRequest): Promise<ResultTable>;
  /** Scans each input file and returns its format and columns. */
  detect(): Promise<readonly DetectedFile[]>;
  /**
   * Freezes the inputs while `use` runs, so that several queries read the same bytes. `title` labels a cluster's jobs. `extent`
   * overrides the client's.
   */
  snapshot<Output>(title: string, use: (snapshot: Snapshot) => Promise<Output>, extent?: Extent): Promise<Output>;
  /** Returns a token that changes when the inputs may have changed. Later snapshots follow log rotation. */
  poll(): Promise<string>;
  /**
   * Follows the inputs from their current ends, and passes on the records that match. Runs until the process exits or
   * standard input ends. Nothing more is read until a handler has finished.
   */
  follow(request: FollowRequest, events: FollowEvents): Promise<void>;
}

/** The text of a search, and the number of context records on each side of a match. */
export interface FollowRequest extends Pick<TailQuery, "search" | "before" | "after" | "columns"> {
  /** The identities of the local files to which the records are written. They are not followed. */
  readonly outputs?: ReadonlySet<string> | undefined;
}

export interface FollowEvents {
  /** Receives the starting positions, then the list of feeds, and then batches of records. See tail.proto. */
  onResponse(response: FollowResponse): Promise<void>;
  /** Called repeatedly while no node of a cluster responds. */
  onDisconnected(): Promise<void>;
}

/** What a file must have to be needed. */
export type InputScreen =
  /** A line that satisfies this SQL condition on `_raw`. */
  | { readonly lineCondition: string }
  /** Text that this does not skip. */
  | { readonly seek: Seek };

/** Settings that apply to all queries of a client. */
export interface ClientOptions {
  /** Files, directories, globs, `-`, or sources such as `web:access.log`. Empty if the query's FROM names the inputs. */
  readonly inputs: readonly string[];
  readonly node?: string | undefined;
  /** Overrides format detection. */
  readonly format?: string | undefined;
  /** If some of the inputs are access logs, skips the others. */
  readonly accessLogsOnly?: boolean | undefined;
  /** False to read the files that a substring index rules out too. */
  readonly usesIndexes?: boolean | undefined;
  readonly allowIncomplete?: boolean | undefined;
  /** Whether the user named the inputs. If so, a source without files gets a note. */
  readonly hasNamedInputs?: boolean | undefined;
  readonly maxResultBytes?: number | undefined;
  readonly observer?: QueryObserver | undefined;
  /** The times that the queries of a snapshot need. A single query needs only its own time range. */
  readonly extent?: Extent | undefined;
  /** The `seek` of most queries of a snapshot. A cluster then lists the files only once. */
  readonly usualSeek?: Seek | undefined;
  /** No query names a field, so a cluster need not search the files for rare keys. */
  readonly needsNoKeys?: boolean | undefined;
  /**
   * The function that uses a snapshot has no effect before its first query has returned. A cluster may then guess the fields,
   * which saves a request to each holder, and call the function again if the guess was wrong.
   */
  readonly mayRepeatUse?: boolean | undefined;
  /** Later snapshots will run the same queries, which should then read only the appended lines. */
  readonly repeats?: boolean | undefined;
  /** With `allowIncomplete`, answers without a node that fails during a query, instead of waiting until the deadline. */
  readonly dropsHolders?: boolean | undefined;

  // Local queries only.
  /** Set to false if no query of a snapshot shows notes on guesses about its canonical columns. */
  readonly findsDoubts?: boolean | undefined;
  /** Lets a snapshot omit files, and their columns. */
  readonly screen?: InputScreen | undefined;
  readonly threads?: number | undefined;
  readonly memoryBytes?: number | undefined;

  // Cluster queries only; see JobRequest.
  readonly caller?: Caller | undefined;
  /** Idempotency key. Submitting the same request with the same key returns the same job. */
  readonly clientKey?: string | undefined;
  readonly deadlineMs?: number | undefined;
  readonly durability?: number | undefined;
  readonly expectHolders?: number | undefined;
  readonly priority?: JobPriority | undefined;
  /** How long to wait for any missing node. By default, only restarting nodes are waited for. */
  readonly waitMs?: number | undefined;
  /** Fills in `stats.threads`, which costs another call. */
  readonly countsThreads?: boolean | undefined;
  /** On SIGINT, cancels the running job and then exits the process. */
  readonly cancelsOnInterrupt?: boolean | undefined;
}

export interface QueryObserver {
  /** A running query waits for nodes that are slow, have failed or are restarting. */
  readonly onBlocked?: ((note: Note) => void) | undefined;
  /** `totalBytes` is undefined for standard input. */
  onProgress?:
    | ((doneBytes: number, totalBytes: number | undefined, activity?: Pick<JobStatus, "phase" | "slowestNode">) => void)
    | undefined;
  /** The inputs are a cluster's sources. Called for each client that is opened. */
  onCluster?(): void;
  /** The cluster is waiting for missing nodes before it accepts the job. */
  onWaiting?(members: readonly AbsentMember[]): void;
  /** The cluster has accepted a job for the query. */
  onJob?(jobId: string): void;
  /** The wait or the scan has ended, successfully or not. */
  onIdle?(): void;
  /** A note that is not part of a query result. */
  onNote?(note: string): void;
  /** The notes of a result that the caller does not receive, such as the search that precedes a live tail. */
  onNotes?(notes: readonly Note[]): void;
}

export interface TimeRange {
  /** Inclusive, in milliseconds since 1970 UTC. The fraction holds microseconds. */
  readonly sinceMs?: number;
  /** Exclusive. */
  readonly untilMs?: number;
  /** Time zone for day boundaries and displayed times. The default is UTC. */
  readonly timeZone?: string;
  /** See `JobRequest.returnsUtc`. */
  readonly returnsUtc?: boolean;
  /** See `JobRequest.rangeLacksZone`. */
  readonly rangeLacksZone?: boolean;
  /** Lets the query skip the old parts of the files without counting their lines. */
  readonly seek?: Seek;
}

export interface QueryRequest extends AnalysisRequest, TimeRange {
  /**
   * Cancels the query, which then rejects with the signal's reason. A local scan occupies the calling thread, so abort it
   * from `onProgress`, or run it in a child process as the library does.
   */
  readonly signal?: AbortSignal;
  /** Receives the rows of the finished part, from time to time while a job on a cluster is slow. */
  readonly onPreview?: ((table: ResultTable) => void) | undefined;
  /** Adds notes on the records that the filter almost matches. See job/near-miss-notes.ts. */
  readonly countsNearMisses?: boolean | undefined;
  /** The only values of `_file` that `sql` can match. A local snapshot then plans the query over these files alone. */
  readonly onlyFiles?: ReadonlySet<string>;
  /** The paths of the only local files that must be read. Unlike with `onlyFiles`, the others still supply their columns. */
  readonly readFiles?: ReadonlySet<string>;
  /** User code, whose `map` receives the rows of `sql`. See `run/run-job.ts`. */
  readonly code?: JobCode;
  /** Allows a local scan to write rows, without a footer, to a file descriptor. `isWritten` in the result says whether it did. */
  readonly writing?: { readonly format: RowFormat; readonly descriptor: number };
}

export interface QueryResult<Table extends LazyResultTable = LazyResultTable> {
  readonly table: Table;
  readonly also: AnalysisResult["also"];
  readonly status: Pick<JobStatus, "state" | "coverage" | "isMissingSizeUnknown" | "missing"> &
    Partial<
      Pick<JobStatus, "absentHolders" | "hasUnreadableInput" | "hasSeveralAccessLogs" | "countsNearMisses" | "sources">
    >;
  /** `skippedBytes` are the stored bytes that `seek` has ruled out. */
  readonly stats: Readonly<Record<"threads" | "groups" | "spilledBytes" | "skippedBytes", number>> & {
    /** The decompressed size of the files that an index ruled out. Absent if there are none. */
    readonly ruledOutBytes?: number;
  };
  /** Warnings for the user, such as a file with an unknown format. */
  readonly notes: readonly Note[];
  /** Undefined if all lines parsed, or if the query reads `unparsed()`. */
  readonly leftOut: UnparsedLines | undefined;
  /** The inputs as the arguments or FROM name them. */
  readonly patterns: readonly string[];
  /** The local files that were read. */
  readonly paths: readonly string[];
  /** Whether the rows were written as {@link QueryRequest.writing} allows. If so, `table` has no rows. */
  readonly isWritten: boolean;
}

/** Lines that were skipped because they did not parse. */
export interface UnparsedLines {
  readonly unparsed: number;
  /** All lines read. A job's status does not have this count. */
  readonly lines?: number;
  /** Undefined on a cluster, and if only a child process could read the line. */
  readonly first: FirstUnparsedLine | undefined;
}

export interface FirstUnparsedLine {
  readonly path: string;
  /** For example, `line 7`. */
  readonly place: string;
  /** The short name of the format, as in `logmr detect`. */
  readonly format: string;
  readonly reason: string;
}

export interface DetectedFile {
  readonly file: string;
  /** The short name of the format, such as `json`. */
  readonly format: string;
  readonly lines: number;
  readonly parsed: number;
  /** Why this format was chosen. */
  readonly reason: string;
  /** The zone of timestamps without an offset, and why. Undefined if the timestamps need none. */
  readonly zone: { readonly name: string; readonly reason: string } | undefined;
  /** Whether `reason` counts other lines than `lines` and `parsed` do. */
  readonly hasOtherSampleCounts: boolean;
  /** The notes that a query of the canonical columns would have. */
  readonly notes: readonly Note[];
  readonly columns: readonly Pick<ColumnExample, "name" | "type" | "holds" | "example" | "isInText">[];
  readonly canonical: CanonicalOrigins & ActorOrigins;
  readonly leftOut: UnparsedLines | undefined;
}

/** Runs a query and buffers its rows. */
export type BufferedQuery = (request: QueryRequest) => Promise<QueryResult<ResultTable>>;

export type SnapshotTraits = FormatTraits & Pick<SearchScope, "hasNodes" | "hasOneFormat">;

/** The inputs of a client at one point in time. */
export interface Snapshot {
  /** The input arguments, without those that were skipped entirely. */
  readonly names: readonly string[];
  /** The local files that were found. */
  readonly paths: readonly string[];
  /** The arguments with which `logmr query` reads the same files in the same way. */
  readonly equivalent: Pick<ClientOptions, "inputs" | "format" | "accessLogsOnly">;
  /** The columns that the samples of the logs have, including hidden ones. */
  readonly fields: ReadonlySet<string>;
  readonly traits: SnapshotTraits;
  readonly bytes: number;
  /** The number of listings that a cluster makes of the files: one per node for a private source. */
  readonly holders?: number;
  /** The number of files on a cluster, if it is known. */
  readonly files?: number | undefined;
  /** What was read to find the files that satisfy `InputScreen.lineCondition`, if the others are omitted. */
  readonly screened?: { readonly lines: number; readonly bytes: number; readonly ruledOutBytes: number } | undefined;
  /** The stored size of the files that were omitted because of `InputScreen.seek`. */
  readonly skippedBytes?: number | undefined;
  readonly query: BufferedQuery;
  /** Like `query`, but streams the rows as {@link QueryClient.query} does. */
  readonly stream: QueryClient["query"];
  /** Runs a cheap query for the first rows. It may read only the first file. */
  readonly peek: BufferedQuery;
  /** Maps a value of `_file` to the name that the user gave. */
  nameOfFile(path: string): string;
  /** Returns a sample spread over large inputs, with the fraction of bytes in it, or undefined if sampling does not pay. */
  sample(): { readonly query: BufferedQuery; readonly share: number } | undefined;
}

/** Of a pipe, an object or a compressed file, only this much text is read again to explain an empty result. */
export const MAX_REREAD_BYTES = 64 * 2 ** 20;
