/** `import { run } from "logmr"`: the library equivalent of `logmr run`. */

import { fileURLToPath } from "node:url";
import { decodeValue } from "../../engine/front/code.js";
import { EXIT } from "../exit-codes.js";
import type { JobKey } from "./define-job.js";
import { LogmrError } from "./logmr-error.js";
import { ProcessAnswer } from "./process-answer.js";
import type { QueryOptions, Summary } from "./types.js";

/** The pairs in key order, which can be iterated once. The job starts when the first one is requested. */
export interface JobResult<Value, Key> extends AsyncIterable<{ readonly key: Key; readonly value: Value }> {
  /** Available after the last pair has been read. */
  readonly summary: Summary | undefined;
}

/**
 * Runs a job file, given its path or `file:` URL, on log files or a cluster. The type arguments are not checked. If the job
 * fails, reading the result throws a {@link LogmrError}.
 */
export function run<Value = unknown, Key extends JobKey = JobKey>(
  jobFile: string | URL,
  options: QueryOptions = {},
): JobResult<Value, Key> {
  if (typeof jobFile !== "string" && !(jobFile instanceof URL)) {
    throw new LogmrError(
      "usage",
      EXIT.usage,
      "run takes the path of a job file, because the job runs in other processes",
    );
  }
  const path = String(jobFile).startsWith("file:") ? fileURLToPath(jobFile) : String(jobFile);
  const answer = new ProcessAnswer({ kind: "run", path }, options);
  return {
    get summary() {
      return answer.summary;
    },
    async *[Symbol.asyncIterator]() {
      for await (const { key, value } of answer) {
        yield { key: decodeValue(String(key)) as Key, value: decodeValue(String(value)) as Value };
      }
    },
  };
}
