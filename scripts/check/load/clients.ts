/** Simulates clients that submit jobs, poll their status, fetch the results and verify them. */

import { setTimeout as pause } from "node:timers/promises";
import { JobState } from "../../../src/generated/logmr/v1/jobs.js";
import { LoadClient } from "./load-client.js";
import type { Tally } from "./tally.js";

export interface Load {
  /** gRPC addresses of the nodes. Each client connects to one. */
  readonly nodes: readonly string[];
  readonly clients: number;
  /** Total number of concurrent jobs. */
  readonly jobs: number;
  readonly durationMs: number;
}

const STATUS_EVERY_MS = 500;
/** Retry delay after a rejection. */
const REFUSED_MS = 500;

/** A unique predicate changes the plan but not the result, which bypasses the cache. */
const QUERIES: readonly ((predicate: string) => string)[] = [
  (predicate) => `SELECT status, count(*) AS hits, sum(bytes) AS bytes FROM 'web:*' WHERE ${predicate} GROUP BY status`,
  (predicate) =>
    `SELECT url, count(*) AS hits FROM 'web:*' WHERE ${predicate} GROUP BY url ORDER BY hits DESC, url LIMIT 10`,
  (predicate) => `SELECT count(DISTINCT remote_addr) AS clients, p99(bytes) AS p99 FROM 'web:*' WHERE ${predicate}`,
  (predicate) => `SELECT time, url, status FROM 'web:*' WHERE status >= 500 AND ${predicate} LIMIT 20`,
];

/** Resolves when the duration has elapsed and every job has ended. Errors are recorded in the tally. */
export async function runLoad({ nodes, clients, jobs, durationMs }: Load, tally: Tally): Promise<void> {
  const endMs = performance.now() + durationMs;
  const generator = new QueryGenerator();
  const connected = Array.from(
    { length: clients },
    (_, index) => new LoadClient(nodes[index % nodes.length] ?? "", tally),
  );
  await Promise.all(
    Array.from({ length: jobs }, async (_, lane) => {
      const index = lane % clients;
      const client = connected[index];
      if (client === undefined) return;
      for (let turn = lane; performance.now() < endMs; turn += 1) {
        const done = await runQuery(client, generator, turn, tally);
        if (done) tally.finished[index] = (tally.finished[index] ?? 0) + 1;
        else await pause(REFUSED_MS);
      }
    }),
  );
  for (const client of connected) client.close();
}

/** Generates queries and remembers the first result of each kind. */
class QueryGenerator {
  readonly #answers = new Map<number, string>();
  #count = 0;

  next(turn: number): { readonly kind: number; readonly sql: string } {
    this.#count += 1;
    const kind = turn % QUERIES.length;
    return { kind, sql: QUERIES[kind]?.(`status <> ${1000 + this.#count}`) ?? "" };
  }

  matchesFirstResult(kind: number, digest: string): boolean {
    const known = this.#answers.get(kind) ?? digest;
    this.#answers.set(kind, known);
    return known === digest;
  }
}

/** Returns whether the job completed. Rejections and failures are recorded in the tally. */
async function runQuery(client: LoadClient, generator: QueryGenerator, turn: number, tally: Tally): Promise<boolean> {
  const { kind, sql } = generator.next(turn);
  try {
    const digest = await runJob(client, sql, tally);
    if (digest === undefined) return false;
    if (!generator.matchesFirstResult(kind, digest)) tally.failed(new Error(`the result changed for: ${sql}`));
    return true;
  } catch (error) {
    tally.failed(error);
    return false;
  }
}

/** Returns the digest of the result, or undefined if the node was at capacity. */
async function runJob(client: LoadClient, sql: string, tally: Tally): Promise<string | undefined> {
  const startMs = performance.now();
  const jobId = await client.submit(sql);
  if (jobId === undefined) return undefined;
  const result = client.result(jobId);
  let isOver = false;
  result.then(
    () => {
      isOver = true;
    },
    () => {
      isOver = true;
    },
  );
  // Poll while waiting, at least once per job.
  do {
    const status = await client.status(jobId);
    if (status?.state !== JobState.RUNNING) break;
    await Promise.race([pause(STATUS_EVERY_MS), result]);
  } while (!isOver);
  const { digest } = await result;
  tally.recordLatency("job", performance.now() - startMs);
  return digest;
}
