/** How an analysis reads logs. Commands, reports, the console and alert rules each supply their own {@link RunQuery}. */

import type { Note } from "../job/note.js";
import type { ResultTable } from "../job/result.js";

/** `records()` also has the lines that do not parse. */
export type RecordTable = "logs" | "records()";

export interface AnalysisRequest {
  /** Reads `FROM logs` or `FROM records()`, or has no FROM. The queries in `also` must read the same. */
  readonly sql: string;
  /** More aggregate queries to compute in the same scan. */
  readonly also?: readonly string[];
  /** Inclusive, in milliseconds since 1970 UTC. */
  readonly sinceMs?: number;
  /** Exclusive. */
  readonly untilMs?: number;
  /** Lets the runner read only this many bytes at the end of each file. */
  readonly newestBytes?: number;
  /** The only values of `_file` that the queries select. Lets the runner skip the other files. */
  readonly selectedFiles?: ReadonlySet<string>;
  /** Marks a query with LIMIT 0, which is run for its columns or notes. The runner need not open any file. */
  readonly needsNoRows?: boolean;
}

export interface QueryAnswer {
  readonly table: ResultTable;
  /** The number of groups before HAVING and LIMIT. */
  readonly groups: number;
  /** The notes of the scan, which have its gaps. */
  readonly notes?: readonly Note[] | undefined;
}

export interface AnalysisResult extends Pick<QueryAnswer, "notes"> {
  readonly table: ResultTable;
  readonly stats: Pick<QueryAnswer, "groups">;
  /** The results of {@link AnalysisRequest.also}, in order. */
  readonly also: readonly QueryAnswer[];
}

/** @public Runs a query over the inputs of an analysis and buffers its rows. The caller keeps track of notes and coverage. */
export type RunQuery = (request: AnalysisRequest) => Promise<AnalysisResult>;
