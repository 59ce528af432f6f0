/** Measures searches and rules in a burst, a surge, and beside a starved node. Exits with code 1 if an answer is wrong. Needs cgroups. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { packageRoot } from "../../src/base/package-root.js";
import { MINUTE_MS } from "../../src/base/time-units.js";
import { Cgroup, whyNoCgroups } from "../../test/support/cgroups.js";
import { onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { LiveCluster } from "./live/live-cluster.js";
import { ACTIONS, LiveLogs } from "./live/live-logs.js";
import { ConsoleSearches, OUTCOMES, type Search } from "./overload/console-searches.js";

const HELP = `Usage: npm run tool -- bench-overload [options]

  --only LIST    the parts to run (default burst,surge,starved)
  --surge N      the load of the surge, as a multiple of the capacity (default 4)
  --seconds N    the length of the surge and of the starvation (default 60)
  --build DIR    another built checkout to measure
`;

const NODES = 3;
/** The quotas apply after the burst. */
const CORES = { node: 0.5, starved: 0.1 };
const LOGS = { rate: 40, idleFiles: 0, historyMs: 5 * MINUTE_MS };
const BURST = 30;
const CAPACITY = { clients: 4, ms: 20_000 };
const RECOVERY_MS = 30_000;
const RULE_POLL_MS = 5_000;

function secondsAt(searches: readonly Search[], share: number): string {
  const timesMs = searches.map(({ startMs, endMs }) => endMs - startMs).sort((left, right) => left - right);
  const ms = timesMs[Math.ceil(share * timesMs.length) - 1];
  return ms === undefined ? "none" : `${(ms / 1000).toFixed(1)} s`;
}

function print(phase: string, searches: readonly Search[], ...more: readonly string[]): void {
  const ending = (...wanted: readonly Search["outcome"][]): readonly Search[] =>
    searches.filter(({ outcome }) => wanted.includes(outcome));
  const answers = ending("complete", "incomplete");
  const figures = [
    OUTCOMES.map((outcome) => `${ending(outcome).length} ${outcome}`).join(", "),
    `answers: p50 ${secondsAt(answers, 0.5)}, p99 ${secondsAt(answers, 0.99)}`,
    `refusals: p99 ${secondsAt(ending("refused"), 0.99)}`,
  ];
  console.log(`${phase}: ${[...figures, ...more].join("; ")}`);
}

const completeBetween = (searches: readonly Search[], fromMs: number, untilMs: number): number =>
  searches.filter(({ outcome, endMs }) => outcome === "complete" && endMs >= fromMs && endMs < untilMs).length;

/** Sends 30 searches at once to an idle node, as requests and then as commands. */
async function burst(cluster: LiveCluster, consoles: ConsoleSearches): Promise<void> {
  print("a burst of requests", await Promise.all(Array.from({ length: BURST }, () => consoles.search(0))));
  const id = cluster.machines[0]?.records.findLast(({ source }) => source === "system")?.id ?? "";
  const command = async (): Promise<Search> => {
    const startMs = performance.now();
    const output = await cluster.logmr(["search", id, "--since", "5m"]).catch(() => undefined);
    if (output?.includes(id) === false) throw new ScriptError(`a search for ${id} found nothing`);
    return { startMs, endMs: performance.now(), outcome: output === undefined ? "failed" : "complete" };
  };
  print("a burst of commands", await Promise.all(Array.from({ length: BURST }, command)));
}

/** Returns the complete answers per second to clients that each wait for theirs. */
async function capacityOf(consoles: ConsoleSearches): Promise<number> {
  const [searches, startMs] = [[] as Search[], performance.now()];
  const client = async (): Promise<void> => {
    while (performance.now() < startMs + CAPACITY.ms) searches.push(await consoles.search());
  };
  await Promise.all(Array.from({ length: CAPACITY.clients }, client));
  return (1000 * completeBetween(searches, startMs, startMs + CAPACITY.ms)) / CAPACITY.ms;
}

/** Sends searches at even intervals, whatever becomes of the earlier ones. Resolves after `ms`, with the printing of the figures. */
async function openLoop(
  phase: string,
  consoles: ConsoleSearches,
  { ms, load, capacity }: Readonly<Record<"ms" | "load" | "capacity", number>>,
): Promise<{ readonly printed: Promise<void> }> {
  const startMs = performance.now();
  const searches: Promise<Search>[] = [];
  const delays: Promise<number>[] = [];
  const timer = setInterval(() => delays.push(consoles.ruleDelayMs()), RULE_POLL_MS);
  for (let dueMs = 0; dueMs < ms; dueMs += 1000 / (load * capacity)) {
    await sleep(Math.max(0, startMs + dueMs - performance.now()));
    searches.push(consoles.search());
  }
  clearInterval(timer);
  const report = async (): Promise<void> => {
    const all = await Promise.all(searches);
    const share = completeBetween(all, startMs + ms / 2, startMs + ms) / ((capacity * ms) / 2000);
    const delayMs = Math.max(0, ...(await Promise.all(delays)));
    print(
      phase,
      all,
      `second half: ${share.toFixed(2)} of the capacity`,
      `rules: ${(delayMs / 1000).toFixed(1)} s late`,
    );
  };
  return { printed: report() };
}

async function applyRules(cluster: LiveCluster): Promise<void> {
  const timing = { every: "20s", window: "40s", above: 1e9 };
  const rules = ACTIONS.slice(0, 4).map((name) => ({ name, sources: ["pods"], search: name, ...timing }));
  const path = join(cluster.processes.directory, "rules.yaml");
  writeFileSync(path, JSON.stringify({ rules }));
  await cluster.logmr(["alerts", "apply", path]);
}

await run("bench-overload", async () => {
  const flags = readFlags(HELP, {
    only: { type: "string", default: "burst,surge,starved" },
    surge: { type: "string", default: "4" },
    seconds: { type: "string", default: "60" },
    build: { type: "string", default: packageRoot() },
  });
  const [parts, surge] = [flags.only.split(","), wholeNumber("--surge", flags.surge, 1)];
  const ms = 1000 * wholeNumber("--seconds", flags.seconds, 10);
  const problem = whyNoCgroups();
  if (problem !== undefined) throw new ScriptError(`this benchmark ${problem}`);
  const cluster = new LiveCluster(flags.build);
  const groups = Array.from({ length: NODES }, () => Cgroup.withOneCpu());
  const close = async (): Promise<void> => {
    await cluster.close();
    for (const group of groups.splice(0)) group.remove();
  };
  onSignals((code) => void close().then(() => process.exit(code)));
  try {
    for (let index = 1; index <= NODES; index += 1) {
      const logs = new LiveLogs(join(cluster.processes.directory, `logs${index}`), index, LOGS);
      await cluster.add(`node${index}`, logs, ["--threads", "1"]);
    }
    await cluster.settle();
    for (const logs of cluster.machines) logs.start();
    const consoles = await ConsoleSearches.start(cluster, flags.build);
    if (parts.includes("burst")) await burst(cluster, consoles);
    if (!parts.includes("surge") && !parts.includes("starved")) return;
    await applyRules(cluster);
    await capacityOf(consoles);
    for (const [index, pid] of cluster.pids.entries()) groups[index]?.add(pid);
    for (const group of groups) group.limitCpu(CORES.node);
    const capacity = await capacityOf(consoles);
    if (capacity === 0) throw new ScriptError("no search was complete");
    console.log(`capacity: ${capacity.toFixed(2)} searches per second`);
    const phases = [];
    if (parts.includes("surge")) {
      phases.push(await openLoop("surge", consoles, { ms, load: surge, capacity }));
      phases.push(await openLoop("after the surge", consoles, { ms: RECOVERY_MS, load: 0.5, capacity }));
    }
    if (parts.includes("starved")) {
      groups.at(-1)?.limitCpu(CORES.starved);
      phases.push(await openLoop("a starved node", consoles, { ms, load: 0.5, capacity }));
      groups.at(-1)?.limitCpu(CORES.node);
      phases.push(await openLoop("after the starvation", consoles, { ms: RECOVERY_MS, load: 0.5, capacity }));
    }
    await Promise.all(phases.map(({ printed }) => printed));
  } finally {
    await close();
  }
});
