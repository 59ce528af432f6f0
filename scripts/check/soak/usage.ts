/** Reads the resource usage of a node from /proc and from its metrics. */

import { readdirSync } from "node:fs";
import { get } from "node:https";
import { text } from "node:stream/consumers";
import type { Credential } from "../../../src/credentials/certificates.js";
import { cpuSecondsOf, memoryBytesOf, readBytesOf } from "../../../test/support/process-usage.js";

export interface Usage {
  /** Resident memory without mapped files. */
  readonly privateBytes: number;
  readonly peakBytes: number;
  readonly openFiles: number;
  readonly cacheBytes: number;
  /** The estimated bytes of each in-memory cache. */
  readonly memoryCaches: Readonly<Record<string, number>>;
  /** The used heap of the main thread, and the size of its young generation. */
  readonly heapBytes: number;
  readonly youngBytes: number;
  /** The age of the oldest kept line of the source `web`. */
  readonly keptMs: number;
  /** The size of its segments. */
  readonly keptBytes: number;
  /** The jobs that it stores. */
  readonly jobs: number;
  /** The remaining fields count from the node's start. */
  readonly cpuSeconds: number;
  readonly readBytes: number;
  readonly scannedBytes: number;
  /** The small queries that have entered at this node, and those of them that continued as jobs. */
  readonly smallQueries: number;
  readonly promotedQueries: number;
}

/** A node's certificate has the cluster's name instead of its address, so only the issuer is checked. */
export const scrape = (address: string, { certificate, key, issuer }: Credential): Promise<string> =>
  new Promise((resolve, reject) => {
    const options = {
      cert: certificate,
      key,
      ca: issuer,
      checkServerIdentity: () => undefined,
      agent: false,
      signal: AbortSignal.timeout(30_000),
    };
    get(`https://${address}/metrics`, options, (response) => resolve(text(response))).on("error", reject);
  });

/** `scraped` is the node's `/metrics`. */
export function usageOf(pid: number | undefined, scraped: string): Usage {
  const metrics = scraped.split("\n");
  /** Adds up the series of a metric. With labels, `name` selects one series. */
  const metric = (name: string): number =>
    metrics
      .filter((line) => line.startsWith(`${name} `) || line.startsWith(`${name}{`))
      .reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(" "))), 0);
  return {
    privateBytes: memoryBytesOf(pid, "RssAnon"),
    peakBytes: memoryBytesOf(pid, "VmHWM"),
    openFiles: readdirSync(`/proc/${pid}/fd`).length,
    cacheBytes: metric('logmr_store_bytes{content="vertices"}'),
    memoryCaches: Object.fromEntries(
      metrics.flatMap((line) => {
        const [, name, bytes] = /^logmr_cache_bytes\{cache="(.+)"\} (.+)/.exec(line) ?? [];
        return name === undefined ? [] : [[name, Number(bytes)]];
      }),
    ),
    heapBytes: metric("nodejs_heap_size_used_bytes"),
    youngBytes: metric('nodejs_heap_space_size_total_bytes{space="new"}'),
    keptMs: metric('logmr_keep_oldest_age_seconds{source="web"}') * 1000,
    keptBytes: metric("logmr_keep_stored_bytes"),
    jobs: metric("logmr_jobs"),
    cpuSeconds: cpuSecondsOf(pid).own,
    readBytes: readBytesOf(pid),
    scannedBytes: metric("logmr_scanned_bytes_total"),
    smallQueries: metric("logmr_small_queries_total"),
    promotedQueries: metric('logmr_small_queries_total{outcome="job"}'),
  };
}
