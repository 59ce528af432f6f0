/**
 * Keeps many small jobs from many clients running on local nodes. Measures throughput, latency, memory growth and
 * fairness, then submits more jobs than a node accepts. Exits with code 1 if a target is missed.
 *
 *     npm run tool -- load --minutes 1
 */

import { linkSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { formatByteSize } from "../../src/base/byte-size.js";
import { packageRoot } from "../../src/base/package-root.js";
import { protocolWith } from "../../src/cluster/protocol.js";
import { DEFAULT_LOG_OPTIONS } from "../../test/support/logs/generator/log-generator.js";
import { ensureLog } from "../../test/support/logs/generator/write-log.js";
import { WarmCluster } from "../bench/cluster/warm-cluster.js";
import type { Percentiles } from "../bench/local/percentiles.js";
import { textTable } from "../bench/local/text-table.js";
import { byteSize, onSignals, readFlags, refuse, run, wholeNumber } from "../command-line.js";
import { Workspace } from "../demo/lib/workspace.js";
import { type Burst, runBurst } from "./load/burst.js";
import { runLoad } from "./load/clients.js";
import { MemoryWatch } from "./load/memory-watch.js";
import { fairnessOf, Tally } from "./load/tally.js";

const HELP = `Usage: npm run tool -- load [options]

  --minutes N    how long clients submit (default 10)
  --clients N    number of clients, each with its own connection (default 50)
  --jobs N       total number of concurrent jobs (default 200)
  --nodes N      number of nodes, each with one thread (default 3)
  --size SIZE    size of the generated log (default 2MB), cached in .cache/bench
  --json         print one JSON object, with memory over time, instead of tables
`;

const WARM_UP_MS = 60_000;
const MAX_GROWTH = 1.1;
const MAX_STATUS_MS = 500;
/** Deadline for all nodes to be alive after the burst. */
const RECOVERY_MS = 30_000;
const PROGRESS_INTERVAL_MS = 10_000;
/** Number of jobs in the final burst that exceed the node's limit. */
const EXCESS_JOBS = 100;

interface Options {
  readonly minutes: number;
  readonly clients: number;
  readonly jobs: number;
  readonly nodes: number;
  readonly sizeBytes: number;
  readonly json: boolean;
}

function parseOptions(): Options {
  const values = readFlags(HELP, {
    minutes: { type: "string", default: "10" },
    clients: { type: "string", default: "50" },
    jobs: { type: "string", default: "200" },
    nodes: { type: "string", default: "3" },
    size: { type: "string", default: "2MB" },
    json: { type: "boolean", default: false },
  });
  const whole = (flag: "clients" | "jobs" | "nodes"): number => wholeNumber(`--${flag}`, values[flag], 1);
  const minutes = Number(values.minutes);
  if (!(minutes > 0)) refuse(`--minutes ${values.minutes} is not a number above 0`);
  return {
    minutes,
    clients: whole("clients"),
    jobs: whole("jobs"),
    nodes: whole("nodes"),
    sizeBytes: byteSize("--size", values.size),
    json: values.json,
  };
}

interface Outcome {
  readonly tally: Tally;
  readonly seconds: number;
  readonly memory: MemoryWatch;
  readonly burst: Burst;
  /** Number of nodes that are alive after the burst. */
  readonly alive: number;
}

async function measure(options: Options, workspace: Workspace): Promise<Outcome> {
  const log = await ensureLog(
    join(packageRoot(), ".cache/bench"),
    { ...DEFAULT_LOG_OPTIONS, length: { bytes: options.sizeBytes } },
    () => undefined,
  );
  const cluster = new WarmCluster(workspace, "load", 1);
  linkSync(log, join(cluster.logs, "access.log"));
  for (let node = 0; node < options.nodes; node += 1) await cluster.start();
  await cluster.settle();
  const addresses = cluster.nodes.map(({ grpc }) => grpc);
  const memory = new MemoryWatch(cluster.nodes.map(({ pid }) => pid));
  const tally = new Tally(options.clients);
  const startMs = performance.now();
  const progressTimer = setInterval(() => printProgress(tally, startMs), PROGRESS_INTERVAL_MS);
  try {
    const { clients, jobs, minutes } = options;
    await runLoad({ nodes: addresses, clients, jobs, durationMs: minutes * 60_000 }, tally);
    memory.stop();
    const seconds = (performance.now() - startMs) / 1000;
    printProgress(tally, startMs);
    process.stderr.write("submitting more jobs than a node accepts\n");
    const burst = await runBurst(addresses[0] ?? "", protocolWith().activeJobs + EXCESS_JOBS);
    return { tally, seconds, memory, burst, alive: await waitUntilAlive(cluster) };
  } finally {
    clearInterval(progressTimer);
    memory.stop();
    await cluster.kill();
  }
}

/** Waits for all members to be alive, since an overloaded node may be suspected briefly. Returns how many are. */
async function waitUntilAlive(cluster: WarmCluster): Promise<number> {
  const endMs = performance.now() + RECOVERY_MS;
  for (;;) {
    const members = await cluster.client.members();
    const alive = members.filter(({ state }) => state === "alive").length;
    if (alive === cluster.nodes.length || performance.now() > endMs) return alive;
    await pause(RECOVERY_MS / 100);
  }
}

function printProgress(tally: Tally, startMs: number): void {
  const seconds = (performance.now() - startMs) / 1000;
  const { status, submit } = tally.takeRecent();
  const slowest = (calls: Percentiles | undefined): string =>
    calls === undefined ? "-" : `${calls.p99.toFixed(0)} ms`;
  process.stderr.write(
    `${seconds.toFixed(0)} s: ${tally.jobs} jobs done, ${tally.refused} refused, ${tally.errorCount} errors; p99 since: status ${slowest(status)}, submit ${slowest(submit)}\n`,
  );
}

interface Target {
  readonly name: string;
  readonly bar: string;
  readonly figure: string;
  readonly holds: boolean;
}

function targetsOf({ tally, memory, burst, alive }: Outcome, { nodes }: Options): readonly Target[] {
  const statusMs = tally.latencies().status?.p99 ?? Number.NaN;
  const growth = memory.growthSince(WARM_UP_MS);
  const errors = tally.errorCount;
  return [
    { name: "errors other than rejections", bar: "none", figure: `${errors}`, holds: errors === 0 },
    {
      name: "p99 latency of GetStatus",
      bar: `≤ ${MAX_STATUS_MS} ms`,
      figure: `${statusMs.toFixed(0)} ms`,
      holds: statusMs <= MAX_STATUS_MS,
    },
    {
      name: "largest memory growth of a node after the first minute",
      bar: `≤ ${MAX_GROWTH}`,
      figure: Number.isNaN(growth)
        ? "run too short"
        : `${growth.toFixed(2)} (${memory.residentGrowthSince(WARM_UP_MS).toFixed(2)} with file-backed pages)`,
      holds: Number.isNaN(growth) || growth <= MAX_GROWTH,
    },
    {
      name: "excess jobs are rejected and nothing else fails",
      bar: `≥ ${EXCESS_JOBS} refused`,
      figure: `${burst.refused} refused, ${burst.accepted} accepted`,
      holds: burst.refused >= EXCESS_JOBS && burst.errors.length === 0,
    },
    { name: "nodes alive after the burst", bar: `${nodes}`, figure: `${alive}`, holds: alive === nodes },
  ];
}

function report(outcome: Outcome, options: Options, bars: readonly Target[]): string {
  const { tally, seconds, memory, burst } = outcome;
  const { clients, jobs, nodes } = options;
  const ms = (value: number): string => `${value.toFixed(0)} ms`;
  const summary = [
    ["clients, concurrent jobs, nodes", `${clients}, ${jobs}, ${nodes}`],
    ["jobs done", `${tally.jobs}`],
    ["jobs per second", (tally.jobs / seconds).toFixed(1)],
    ["rejected at capacity", `${tally.refused}`],
    ["fairness (Jain's index)", fairnessOf(tally.finished).toFixed(3)],
    ["jobs per client, min and max", `${Math.min(...tally.finished)}, ${Math.max(...tally.finished)}`],
    ["peak private memory of a node", formatByteSize(memory.peakBytes)],
    ["peak resident memory of a node", formatByteSize(memory.peakResidentBytes)],
    ["time to submit the burst", `${burst.submitSeconds.toFixed(0)} s`],
    ["time to cancel the burst", `${burst.cancelSeconds.toFixed(0)} s`],
  ];
  const latencies = Object.entries(tally.latencies()).map(([name, { count, p50, p90, p99, most }]) => [
    name,
    `${count}`,
    ...[p50, p90, p99, most].map(ms),
  ]);
  const errors = [...tally.errors, ...burst.errors].map((message) => `error: ${message}\n`).join("");
  return [
    textTable(["load", ""], summary),
    textTable(["call", "count", "p50", "p90", "p99", "max"], latencies),
    textTable(
      ["", "target", "measured", ""],
      bars.map(({ name, bar, figure, holds }) => [name, bar, figure, holds ? "met" : "missed"]),
    ),
    errors,
  ].join("\n\n");
}

async function main(): Promise<void> {
  const options = parseOptions();
  const cache = join(packageRoot(), ".cache/bench");
  mkdirSync(cache, { recursive: true });
  onSignals();
  const workspace = new Workspace(cache);
  try {
    const outcome = await measure(options, workspace);
    const bars = targetsOf(outcome, options);
    const { tally, seconds, memory, burst } = outcome;
    const figures = {
      ...options,
      seconds,
      jobs: tally.jobs,
      refused: tally.refused,
      latencies: tally.latencies(),
      finished: tally.finished,
      memoryMebibytes: memory.series(),
      burst,
      bars,
    };
    process.stdout.write(
      options.json ? `${JSON.stringify(figures, null, 2)}\n` : `${report(outcome, options, bars)}\n`,
    );
    process.exitCode = bars.every(({ holds }) => holds) ? 0 : 1;
  } finally {
    workspace.clear();
  }
}

await run("load", main);
