/** Sends nodes more searches than they can answer. The clients share this process, so that the nodes get the CPU time. */

import { setTimeout as sleep } from "node:timers/promises";
import { MINUTE_MS } from "../../../src/base/time-units.js";
import { EXIT, exitCodeOf } from "../../../src/client/exit-codes.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { ScriptError } from "../../command-line.js";
import { median } from "../local/measure.js";
import type { LiveCluster, Usage } from "./live-cluster.js";

const CLIENTS = 200;
const RETRY_MS = 1000;
/** The searches of the load may still be running for this long. */
const RECOVERY_MS = 10_000;
const TIMED_SEARCHES = 9;

/** Searches for the newest line of a service. Resolves with false if the search is refused or incomplete. Throws if it is wrong. */
async function search(cluster: LiveCluster, turn: number): Promise<boolean> {
  const { records = [] } = cluster.machines[turn % cluster.machines.length] ?? {};
  const id = records.findLast(({ source }) => source === "system")?.id ?? "";
  const request = { search: parseSearch(id), sinceMs: Date.now() - 15 * MINUTE_MS, limit: 50, isRawOnly: true };
  const found: string[] = [];
  const onRecords = (batch: readonly { readonly raw: string }[]): void =>
    void found.push(...batch.map(({ raw }) => raw));
  const summary = await searchLogs({ inputs: ["pods:", "system:"], node: cluster.address(turn + 1) }, request, {
    onRecords,
  }).catch((error: unknown) => (exitCodeOf(error) === EXIT.internal ? Promise.reject(error) : undefined));
  if (summary?.status.state !== "COMPLETED") return false;
  if (found.length !== 1 || found[0]?.includes(id) !== true)
    throw new ScriptError(`a search for ${id} found ${found.length} lines`);
  return true;
}

async function medianSearchMs(cluster: LiveCluster): Promise<number> {
  const times: number[] = [];
  for (let turn = 0; turn < TIMED_SEARCHES; turn += 1) {
    const startedMs = performance.now();
    times.push((await search(cluster, turn)) ? performance.now() - startedMs : Number.POSITIVE_INFINITY);
  }
  return median(times);
}

/** Keeps 200 searches open for `durationMs`. Returns the usage of that time, and further figures by unit. */
export async function overload(
  cluster: LiveCluster,
  durationMs: number,
): Promise<readonly [Usage, Record<string, number>]> {
  await medianSearchMs(cluster);
  const beforeMs = await medianSearchMs(cluster);
  const counts = { answers: 0, refusals: 0 };
  const endMs = Date.now() + durationMs;
  const client = async (first: number): Promise<void> => {
    for (let turn = first; Date.now() < endMs; turn += 1) {
      const isAnswered = await search(cluster, turn);
      if (Date.now() < endMs) counts[isAnswered ? "answers" : "refusals"] += 1;
      if (!isAnswered) await sleep(RETRY_MS);
    }
  };
  const clients = Promise.all(Array.from({ length: CLIENTS }, (_, first) => client(first)));
  const usage = await cluster.measure(() => Promise.race([sleep(durationMs), clients]));
  await sleep(RECOVERY_MS);
  const afterMs = await medianSearchMs(cluster);
  await clients;
  return [usage, { ...counts, "ms per search before": beforeMs, "ms per search 10 s later": afterMs }];
}
