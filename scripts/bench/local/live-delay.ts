/** How long `logmr report --live` takes to show a line that is appended to a log. */

import { spawn } from "node:child_process";
import { appendFileSync, closeSync, copyFileSync, openSync, readFileSync, readSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { builtFile } from "../../../src/base/package-root.js";
import { BenchError } from "./measure.js";

const LINES = 20;
const LOOK_MS = 5;
/** Lines come at all moments between two looks of logmr. */
const PAUSE_STEP_MS = 17;
const END_BYTES = 4096;

/** Seconds for each of some lines. The log is copied to `directory`. Throws a {@link BenchError} if logmr ends. */
export async function liveDelays(original: string, directory: string): Promise<readonly number[]> {
  const [log, output] = [join(directory, "live.log"), join(directory, "live.json")];
  copyFileSync(original, log);
  const line = lastLine(log);
  const args = [builtFile("bin/logmr.js"), "report", log, "--live", "-o", output];
  const child = spawn(process.execPath, args, { stdio: "inherit" });
  const linesBeyond = async (known: number): Promise<number> => {
    while (child.exitCode === null && child.signalCode === null) {
      const lines = linesOf(output);
      if (lines > known) return lines;
      await sleep(LOOK_MS);
    }
    throw new BenchError("logmr report --live has ended");
  };
  try {
    const delays: number[] = [];
    for (let known = await linesBeyond(0); delays.length < LINES; ) {
      await sleep(delays.length * PAUSE_STEP_MS);
      const startedMs = performance.now();
      appendFileSync(log, line);
      known = await linesBeyond(known);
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
  const room = Buffer.alloc(END_BYTES);
  const descriptor = openSync(log, "r");
  const end = room.subarray(0, readSync(descriptor, room, 0, END_BYTES, Math.max(0, statSync(log).size - END_BYTES)));
  closeSync(descriptor);
  return end.subarray(end.lastIndexOf("\n", -2) + 1);
}
