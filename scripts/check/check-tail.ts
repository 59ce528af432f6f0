/**
 * Checks that `logmr tail` delivers every line exactly once, despite faults. Three local nodes go through logrotate and
 * `kill -9`, and their memory must stay flat while the client does not read. Exits with code 1 if a target is missed.
 * Needs logrotate.
 *
 *     npm run tool -- check-tail
 */

import { execFile, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { formatByteSize } from "../../src/base/byte-size.js";
import { TailCluster, TailProcess } from "../../test/support/clusters/tail-cluster.js";
import { eventually } from "../../test/support/polling.js";
import { memoryBytesOf } from "../../test/support/process-usage.js";
import { choice, onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { Arrivals, LogWriter } from "./tail/numbered-lines.js";

const HELP = `Usage: npm run tool -- check-tail [options]

  --only NAME    run only "faults" or "stall"
  --rate N       lines per second, over all nodes (default 10000)
  --seconds N    how long lines are written in each check (default 60)
`;

const MAX_MEDIAN_MS = 500;
/** From the first third of the stall to its end. The first third fills the buffers. */
const MAX_GROWTH_BYTES = 16 * 1024 * 1024;
const ROTATE_EVERY_MS = 2_000;
/** Long enough for the unread file to be rotated twice, and thus compressed. */
const DOWN_MS = 5_000;
const NAMES = ["web-1", "web-2", "web-3"];

interface Run {
  readonly cluster: TailCluster;
  readonly tail: TailProcess;
  readonly writers: readonly LogWriter[];
  readonly durationMs: number;
}

/** Returns the lines to print, and whether the check's own target was met. */
type Check = (run: Run) => Promise<{ readonly lines: readonly string[]; readonly isMet: boolean }>;

/** The client is connected to the first node that is killed. */
const faults: Check = async ({ cluster, writers, durationMs }) => {
  const config = join(cluster.directory, "logrotate.conf");
  const paths = writers.map(({ path }) => path).join(" ");
  writeFileSync(config, `${paths} {\n rotate 1000\n create\n compress\n delaycompress\n}\n`, { mode: 0o644 });
  const endMs = performance.now() + durationMs;
  let rotations = 0;
  const rotate = async (): Promise<void> => {
    for (; performance.now() + ROTATE_EVERY_MS < endMs; rotations += 1) {
      await sleep(ROTATE_EVERY_MS);
      await promisify(execFile)("logrotate", ["--force", "--state", `${config}.state`, config]);
      // As after a postrotate script, the writers have used the renamed files until now.
      for (const writer of writers) writer.reopen();
    }
  };
  const killEach = async (): Promise<void> => {
    for (const [index, name] of NAMES.entries()) {
      await sleep(Math.max(0, endMs - (durationMs * (3.5 - index)) / 4 - performance.now()));
      await cluster.kill(name);
      await sleep(DOWN_MS);
      await cluster.start(name);
    }
  };
  await Promise.all([rotate(), killEach(), sleep(durationMs)]);
  return { lines: [`${rotations} rotations of each log, and each node killed for ${DOWN_MS / 1000} s`], isMet: true };
};

const stall: Check = async ({ cluster, tail, durationMs }) => {
  const memory = (): readonly number[] => NAMES.map((name) => privateBytes(cluster.node(name).process.pid));
  tail.pause();
  await sleep(durationMs / 3);
  const early = memory();
  await sleep((2 * durationMs) / 3);
  const late = memory();
  tail.resume();
  const sizes = (bytes: readonly number[]): string => bytes.map((one) => formatByteSize(one)).join(", ");
  return {
    lines: [`memory after a third of the stall: ${sizes(early)}`, `memory at its end: ${sizes(late)}`],
    isMet: late.every((bytes, index) => bytes - (early[index] ?? 0) <= MAX_GROWTH_BYTES),
  };
};

const privateBytes = (pid: number | undefined): number => memoryBytesOf(pid, "RssAnon");

async function runCheck(name: string, check: Check, rate: number, durationMs: number): Promise<boolean> {
  const cluster = new TailCluster();
  onSignals((code) => void cluster.close().then(() => process.exit(code)));
  try {
    for (const node of NAMES) await cluster.start(node);
    await cluster.converge();
    const arrivals = new Arrivals();
    const flags = ["-n", "0", "web:access.log", "--node", cluster.node("web-1").grpc];
    const tail = await cluster.adopt(new TailProcess(flags, (record) => arrivals.add(record.raw))).started();
    const writers = NAMES.map(
      (node) => new LogWriter(join(cluster.logs(node), "access.log"), node, rate / NAMES.length),
    );
    const { lines, isMet } = await check({ cluster, tail, writers, durationMs }).finally(() => {
      for (const writer of writers) writer.stop();
    });
    const written = writers.reduce((sum, { count }) => sum + count, 0);
    const look = async () => ({ ...(arrivals.distinct === written && { found: true }), seen: arrivals.distinct });
    await eventually(look).catch(() => undefined);
    // Duplicates could still be on their way.
    await sleep(2 * ROTATE_EVERY_MS);
    const [median, p90] = [arrivals.delayMs(0.5), arrivals.delayMs(0.9)];
    const report = [
      ...lines,
      `${written} lines written, ${written - arrivals.distinct} lost, ${arrivals.repeated} repeated`,
      ...(name === "faults" ? [`delay: median ${median} ms, 90th percentile ${p90} ms, including the outages`] : []),
      ...tail.gaps.map(({ message }) => `gap: ${message}`),
    ];
    const isExact = arrivals.distinct === written && arrivals.repeated === 0;
    const isPassed = isMet && isExact && (name !== "faults" || median < MAX_MEDIAN_MS);
    process.stdout.write(`${name}: ${isPassed ? "passed" : "FAILED"}\n${report.map((line) => `  ${line}\n`).join("")}`);
    return isPassed;
  } finally {
    await cluster.close();
  }
}

await run("check-tail", async () => {
  const flags = readFlags(HELP, {
    only: { type: "string" },
    rate: { type: "string", default: "10000" },
    seconds: { type: "string", default: "60" },
  });
  const [rate, seconds] = [wholeNumber("--rate", flags.rate, 3), wholeNumber("--seconds", flags.seconds, 30)];
  if (spawnSync("logrotate", ["--version"]).error !== undefined) throw new ScriptError("logrotate is not installed");
  for (const [name, check] of choice("--only", flags.only, Object.entries({ faults, stall }), ([key]) => key)) {
    if (!(await runCheck(name, check, rate, seconds * 1000))) process.exitCode = 1;
  }
});
