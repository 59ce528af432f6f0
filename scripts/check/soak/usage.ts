/** Samples the memory, open files and disk space of a node. */

import { lstatSync, readdirSync } from "node:fs";
import { get } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Credential } from "../../../src/credentials/certificates.js";
import { cpuSecondsOf, memoryBytesOf } from "../../../test/support/process-usage.js";
import { timeFixedTask } from "./machine-speed.js";

export interface Usage {
  readonly atMs: number;
  readonly residentBytes: number;
  /** Resident memory without mapped files. */
  readonly privateBytes: number;
  readonly peakBytes: number;
  /** Since the node started. */
  readonly cpuSeconds: number;
  readonly openFiles: number;
  /** The data directory without the audit log. */
  readonly diskBytes: number;
  /** The same, by entry of the data directory. */
  readonly entries: Readonly<Record<string, number>>;
  readonly cacheBytes: number;
  /** The estimated bytes of each in-memory cache. */
  readonly memoryCaches: Readonly<Record<string, number>>;
  /** The used heap of the main thread, and the size of its young generation. */
  readonly heapBytes: number;
  readonly youngBytes: number;
  /** The age of the oldest kept line of the source `web`. */
  readonly keptMs: number;
  /** Shows how fast the machine was. */
  readonly fixedTaskMs: number;
}

/** Counts allocated blocks, because LMDB's files are sparse. */
function diskBytesOf(path: string): number {
  try {
    const stats = lstatSync(path);
    const names = stats.isDirectory() ? readdirSync(path) : [];
    return names.reduce((sum, name) => sum + diskBytesOf(join(path, name)), stats.blocks * 512);
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return 0;
    throw error;
  }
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
export function usageOf(pid: number | undefined, dataDir: string, scraped: string): Usage {
  const metrics = scraped.split("\n");
  const metric = (series: string): number =>
    Number(metrics.find((line) => line.startsWith(`${series} `))?.slice(series.length));
  const names = readdirSync(dataDir).filter((name) => !name.startsWith("audit."));
  const entries = Object.fromEntries(names.map((name) => [name, diskBytesOf(join(dataDir, name))]));
  return {
    atMs: Date.now(),
    residentBytes: memoryBytesOf(pid, "VmRSS"),
    privateBytes: memoryBytesOf(pid, "RssAnon"),
    peakBytes: memoryBytesOf(pid, "VmHWM"),
    cpuSeconds: cpuSecondsOf(pid).own,
    openFiles: readdirSync(`/proc/${pid}/fd`).length,
    diskBytes: Object.values(entries).reduce((sum, bytes) => sum + bytes, 0),
    entries,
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
    fixedTaskMs: timeFixedTask(),
  };
}
