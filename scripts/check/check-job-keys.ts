/**
 * Runs a job with millions of keys under a memory budget. Verifies every key, and reports the peak memory of all its
 * processes. Needs Linux.
 *
 *     npm run tool -- check-job-keys --keys 1000000
 */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { formatByteSize } from "../../src/base/byte-size.js";
import { builtFile } from "../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { byteSize, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run tool -- check-job-keys [options]

  --keys N       number of distinct keys (default 5000000)
  --memory SIZE  value of --memory (default 512MiB)
`;

const SAMPLE_MS = 250;
const LINES_PER_WRITE = 100_000;
const JOB = 'export default { rows: "SELECT _raw", map: (row, emit) => emit(row._raw, 1), reduce: (a, b) => a + b };';

const keyOf = (index: number): string => `user-${String(index).padStart(10, "0")}`;

/** Writes each key twice, half a file apart. */
function writeKeys(path: string, keys: number): void {
  for (let first = 0; first < 2 * keys; first += LINES_PER_WRITE) {
    const length = Math.min(LINES_PER_WRITE, 2 * keys - first);
    writeFileSync(path, Array.from({ length }, (_, line) => `${keyOf((first + line) % keys)}\n`).join(""), {
      flag: "a",
    });
  }
}

/** Returns the resident memory of a process and its children. Pages that they share, such as Node's code, count in each. */
function residentBytes(pid: string): number {
  const kibs = execFileSync("ps", ["-o", "rss=", "-p", pid, "--ppid", pid], { encoding: "utf8" }).split("\n");
  return kibs.reduce((sum, kib) => sum + 1024 * Number(kib), 0);
}

await run("check-job-keys", async () => {
  const flags = readFlags(HELP, {
    keys: { type: "string", default: "5000000" },
    memory: { type: "string", default: "512MiB" },
  });
  const [keys, memoryBytes] = [wholeNumber("--keys", flags.keys, 1), byteSize("--memory", flags.memory)];
  const directory = temporaryDirectory("job-keys");
  try {
    const [job, log] = [join(directory, "job.ts"), join(directory, "keys.log")];
    writeFileSync(job, JOB);
    writeKeys(log, keys);
    const startedMs = performance.now();
    const args = [builtFile("bin/logmr.js"), "run", job, log, "--format", "plain", "--memory", flags.memory, "--stats"];
    const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
    let [peakBytes, found, wrong] = [0, 0, 0];
    const sampler = setInterval(() => {
      peakBytes = Math.max(peakBytes, residentBytes(String(child.pid)));
    }, SAMPLE_MS);
    child.once("exit", () => clearInterval(sampler));
    createInterface(child.stdout).on("line", (line) => {
      if (line !== `{"key":"${keyOf(found++)}","value":2}`) wrong += 1;
    });
    const [code] = await once(child, "close");
    if (code !== 0 || found !== keys || wrong > 0)
      throw new ScriptError(`exit code ${code}, ${found} keys, ${wrong} wrong`);
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
    process.stdout.write(
      `${keys} keys in ${seconds} s; peak ${formatByteSize(peakBytes)} of ${formatByteSize(memoryBytes)}\n`,
    );
    if (peakBytes > memoryBytes) throw new ScriptError("the job exceeded --memory");
  } finally {
    removeDirectory(directory);
  }
});
