/** Measures how long `logmr report --live` takes to show an appended line. */

import { spawn } from "node:child_process";
import { appendFileSync, closeSync, copyFileSync, openSync, readFileSync, readSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { builtFile } from "../../../src/base/package-root.js";
import { BenchError } from "./measure.js";

const LINES = 20;
const POLL_MS = 5;
/** Staggers the appends across logmr's polling interval. */
const PAUSE_STEP_MS = 17;
const END_BYTES = 4096;

/**
 * Returns one delay per appended line, in seconds. Works on a copy in `directory`. Throws a {@link BenchError} if logmr
 * exits.
 */
export async function liveDelays(original: string, directory: string): Promise<readonly number[]> {
  const [log, output] = [join(directory, "live.log"), join(directory, "live.json")];
  copyFileSync(original, log);
  const line = lastLine(log);
  const args = [builtFile("bin/logmr.js"), "report", log, "--live", "-o", output];
  const child = spawn(process.execPath, args, { stdio: "inherit" });
  const waitForMoreLines = async (known: number): Promise<number> => {
    while (child.exitCode === null && child.signalCode === null) {
      const lines = linesOf(output);
      if (lines > known) return lines;
      await sleep(POLL_MS);
    }
    throw new BenchError("logmr report --live exited unexpectedly");
  };
  try {
    const delays: number[] = [];
    for (let known = await waitForMoreLines(0); delays.length < LINES; ) {
      await sleep(delays.length * PAUSE_STEP_MS);
      const startedMs = performance.now();
      appendFileSync(log, line);
      known = await waitForMoreLines(known);
      delays.push((performance.now() - startedMs) / 1000);
    }
    return delays;
  } finally {
    child.kill();
  }
}

function linesOf(report: string): number {
  if (statSync(report, { throwIfNoEntry: false }) === undefined) return 0;
  return (JSON.parse(readFileSync(report, "utf8")) as { summary: { lines: number } }).summary.lines;
}

function lastLine(log: string): Buffer {
  const buffer = Buffer.alloc(END_BYTES);
  const descriptor = openSync(log, "r");
  const end = buffer.subarray(
    0,
    readSync(descriptor, buffer, 0, END_BYTES, Math.max(0, statSync(log).size - END_BYTES)),
  );
  closeSync(descriptor);
  return end.subarray(end.lastIndexOf("\n", -2) + 1);
}
