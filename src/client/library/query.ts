/** `import { query } from "logmr"`: the library equivalent of `logmr query`. */

import { ProcessAnswer } from "./process-answer.js";
import type { Answer, QueryOptions } from "./types.js";

export { defineJob, type Job, type JobKey, type JobRow } from "./define-job.js";
export { LogmrError } from "./logmr-error.js";
export { patterns } from "./patterns.js";
export { type JobResult, run } from "./run.js";
export { search } from "./search.js";
export { tail } from "./tail.js";
export type {
  Answer,
  Column,
  LogRecord,
  Pattern,
  PatternOptions,
  PatternResult,
  QueryOptions,
  Row,
  SearchOptions,
  SearchResult,
  SearchSummary,
  Summary,
  TailGap,
  TailOptions,
  Value,
  WhyAnswer,
  WhyOptions,
} from "./types.js";
export { why } from "./why.js";

/** Queries log files or a cluster. If the query fails, reading the result throws a {@link LogmrError}. */
export function query(sql: string, options: QueryOptions = {}): Answer {
  return new ProcessAnswer({ kind: "query", sql }, options);
}
