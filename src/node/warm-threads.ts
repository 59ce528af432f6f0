/**
 * Scans a few synthetic lines on each thread before the node reports ready, so that the threads load their code and V8
 * compiles it. Otherwise a node that joins a running job is slow on its first spans, for seconds under a low CPU quota.
 */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { compileQuery } from "../engine/front/sql.js";
import { type Executor, type ScanTask, WARM_UP_WORK } from "../ports/executor.js";
import { fieldsOfFormats } from "../sources/model/format-fields.js";
import { fileLocator } from "../sources/reading/open-reader.js";

const FORMAT = "combined";
const LINES = 2_000;
/** Exercises common operations: grouping, sums, quantiles and string functions that have no kernel. */
const QUERY = `SELECT status, url, count(*), sum(bytes), p99(bytes), max(length(split_part(_raw, ' ', 7)))
  WHERE status < 900 GROUP BY status, url`;
const FILE = "warm-up.log";

/** Resolves when every thread has scanned. Never throws: a node with a full disk still starts, but is slow at first. */
export async function warmThreads(pool: Executor, directory: string): Promise<void> {
  const path = join(directory, FILE);
  try {
    const lines = warmUpLines();
    writeFileSync(path, lines);
    const task = taskOf(path, Buffer.byteLength(lines));
    await Promise.all(Array.from({ length: pool.threads }, () => scanned(pool, task)));
  } catch {
    // A persistent problem will be reported by the first real task.
  } finally {
    rmSync(path, { force: true });
  }
}

/** Generates access log lines with few distinct values. */
export function warmUpLines(): string {
  return Array.from({ length: LINES }, (_, line) => {
    const address = `10.0.${line % 7}.${line % 251}`;
    const request = `GET /page/${line % 97}?id=${line} HTTP/1.1`;
    const end = `${line % 11 === 0 ? 404 : 200} ${line * 37} "https://example.org/" "Mozilla/5.0 (X11; Linux x86_64)"`;
    return `${address} - - [10/Oct/2024:13:55:${String(line % 60).padStart(2, "0")} +0000] "${request}" ${end}\n`;
  }).join("");
}

function taskOf(path: string, size: number): ScanTask {
  const { map } = compileQuery(QUERY, { nowMs: 0, fields: fieldsOfFormats([FORMAT]) });
  const range = { locator: fileLocator(path), format: FORMAT, start: 0, end: size, scanSize: size };
  return { work: WARM_UP_WORK, map, ranges: [{ ...range, fileName: FILE, nodeName: null, fileIndex: 0 }] };
}

const scanned = (pool: Executor, task: ScanTask): Promise<void> =>
  new Promise((resolve, reject) => {
    pool.scan(task, { onDone: () => resolve(), onFailed: reject });
  });
