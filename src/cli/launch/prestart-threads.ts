/**
 * Predicts from the command line, before the client is loaded, which worker threads a query will need. A wrong guess
 * only starts an idle thread or starts a thread later.
 */

import { statSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { orElse } from "../../base/or-else.js";
import { availableCpus } from "../../runtime/cgroup-limits.js";
import {
  HELPER_OPTIONS,
  MIN_BYTES_PER_THREAD,
  type PrestartedKind,
  type PrestartedThreads,
} from "../../runtime/prestarted-threads.js";

/** Commands that scan local files. */
const SCANNING = ["query", "report", "search"];
/** A compressed file is scanned by one thread and decompressed by another. */
const COMPRESSED = /\.(?:gz|tgz|zst|xz|bz2)$/;
/** A zstd file of this size is worth compiling the decoder for in advance. */
const MIN_WARM_UP_BYTES = 4 * 1024 * 1024;
/** With more arguments, the total size is estimated from a sample. */
const MAX_STAT_CALLS = 100;
/** Flags with which no local file is scanned. */
const NO_LOCAL_SCAN = /^--(?:explain|node|help)$/;
/** This flag must be parsed before threads start, because they inherit its value. */
const IDENTITY = /^--age-identity/;
/** Flags with which a search usually reads little, once its files have time summaries. */
const SEEKING = /^(?:-n|--lines|--since)/;

/** Starts the predicted threads from the bundles in `directory`. They do not keep the process alive. */
export function prestartThreads(arguments_: readonly string[], directory: string): PrestartedThreads {
  const threads = new Map<PrestartedKind, Worker>();
  if (needsDecoder(arguments_)) {
    const workerData = arguments_.find((path) => path.endsWith(".zst") && fileBytes(path) >= MIN_WARM_UP_BYTES);
    threads.set("decode", new Worker(join(directory, "decoder.js"), { workerData }));
  }
  if (needsScanHelper(arguments_) && availableCpus() > 1) {
    threads.set("scan", new Worker(join(directory, "worker.js"), HELPER_OPTIONS));
  }
  for (const worker of threads.values()) worker.unref();
  return threads;
}

/** Checks whether the named files are large enough for a second scan thread. */
export function needsScanHelper([command = "", ...rest]: readonly string[]): boolean {
  if (!isScanning(command, rest) || rest.includes("--threads=1")) return false;
  if (rest[rest.indexOf("--threads") + 1] === "1") return false;
  const step = Math.ceil(rest.length / MAX_STAT_CALLS);
  const bytes = rest.map((argument, at) => (at % step > 0 || COMPRESSED.test(argument) ? 0 : fileBytes(argument)));
  return step * bytes.reduce((sum, size) => sum + size, 0) >= 2 * MIN_BYTES_PER_THREAD;
}

/** Checks whether the command line names a compressed file. */
export function needsDecoder([command = "", ...rest]: readonly string[]): boolean {
  return isScanning(command, rest) && rest.some((argument) => COMPRESSED.test(argument) && fileBytes(argument) > 0);
}

function isScanning(command: string, rest: readonly string[]): boolean {
  const seeks = rest.some((argument) => (command === "search" ? SEEKING.test(argument) : argument === "--seek"));
  return (
    SCANNING.includes(command) &&
    !seeks &&
    !rest.some((argument) => NO_LOCAL_SCAN.test(argument) || IDENTITY.test(argument))
  );
}

/** Returns 0 for an argument that is not a file, such as a query, a flag or a glob. */
function fileBytes(path: string): number {
  const info = orElse(() => statSync(path, { throwIfNoEntry: false }), undefined);
  return info?.isFile() === true ? info.size : 0;
}
