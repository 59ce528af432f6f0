/** Runs a job file as a query with user code, on local files or a cluster. */

import { statSync } from "node:fs";
import { basename, extname } from "node:path";
import { CodeProcess } from "../../engine/front/code.js";
import { availableCpus } from "../../runtime/cgroup-limits.js";
import { defaultMemoryBytes } from "../../runtime/memory-size.js";
import { withDefaultInputs } from "../default-inputs.js";
import { CommandError, EXIT, usageError } from "../exit-codes.js";
import { openClient } from "../open-client.js";
import type { ClientOptions, QueryClient, QueryRequest } from "../query-client.js";
import { bundleJob, JOB_EXTENSIONS } from "./bundle-job.js";

const MIB = 2 ** 20;
/** The fixed cost of one process for user code and its relay thread, which the budget for groups must not include. */
const CHILD_BYTES = 128 * MIB;
/** What a local thread needs with its process for user code. */
const THREAD_BYTES = 2 * CHILD_BYTES;
/** The smallest `--memory` that a local job with many keys stays within. */
export const MIN_JOB_BYTES = 512 * MIB;

export interface OpenedJob {
  readonly client: QueryClient;
  readonly options: ClientOptions;
  /** Its result has the columns `key` and `value`, whose text `decodeValue` reads. */
  readonly request: Pick<QueryRequest, "sql" | "code">;
}

/**
 * Bundles a job file, and loads it in a child process to get its `rows` query. `inputsFor` may replace the inputs once that
 * query is known. Throws a {@link CommandError}.
 */
export async function openJob(
  path: string,
  options: ClientOptions,
  inputsFor?: (sql: string) => Promise<readonly string[]>,
): Promise<OpenedJob> {
  if (!JOB_EXTENSIONS.includes(extname(path))) {
    const problem = `the first argument must be a TypeScript or JavaScript job file, not "${path}"`;
    throw usageError(`${problem}: logmr run job.ts access.log`);
  }
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) {
    throw new CommandError(EXIT.input, `cannot find the job file ${path}`);
  }
  const code = { name: basename(path), bundle: bundleJob(path) };
  const sql = rowsQueryOf(code.bundle);
  const { memoryBytes = defaultMemoryBytes(), threads = availableCpus() } = options;
  const affordable = Math.max(1, Math.min(threads, Math.floor(memoryBytes / THREAD_BYTES)));
  const groupBytes = Math.max(memoryBytes - affordable * CHILD_BYTES, Math.min(memoryBytes, CHILD_BYTES));
  const inputs = (await inputsFor?.(sql)) ?? options.inputs;
  const settings = {
    ...(await withDefaultInputs({ ...options, inputs }, sql)),
    threads: affordable,
    memoryBytes: groupBytes,
  };
  return { client: await openClient(settings, sql), options: settings, request: { sql, code } };
}

function rowsQueryOf(bundle: string): string {
  const child = CodeProcess.acquire({ bundle });
  try {
    return child.rowsQuery();
  } catch (error) {
    throw error instanceof Error ? usageError(error.message, error) : error;
  } finally {
    child.close();
  }
}
