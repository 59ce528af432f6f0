/** Measures searches and rules in a burst, a surge, and beside a starved node. Exits with code 1 if an answer is wrong. Needs cgroups. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";
import { MINUTE_MS } from "../../src/base/time-units.js";
import { Cgroup, whyNoCgroups } from "../../test/support/cgroups.js";
import { onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { LiveCluster } from "./live/live-cluster.js";
import { ACTIONS, LiveLogs } from "./live/live-logs.js";
import { clockMs, type Search } from "./overload/console-search.js";
import { ConsoleSearches } from "./overload/console-searches.js";
import { capacityOf, LOAD, openLoop, phaseText, STARVED_CORES, searchesText } from "./overload/phases.js";

const HELP = `Usage: npm run tool -- bench-overload [options]

  --only LIST    the parts to run (default burst,surge,starved)
  --surge N      the load of the surge, as a multiple of the capacity (default ${LOAD.surge})
  --seconds N    the length of the surge and of the starvation (default 60)
  --build DIR    another built checkout to measure
`;

const NODES = 3;
/** Each node's quota, which applies after the burst. */
const NODE_CORES = 0.5;
const LOGS = { rate: 40, idleFiles: 0, historyMs: 5 * MINUTE_MS };
const BURST = 30;
const CAPACITY_MS = 20_000;
const RECOVERY_MS = 30_000;

const print = (name: string, searches: readonly Search[]): void => console.log(`${name}: ${searchesText(searches)}`);

/** Sends 30 searches at once to an idle node, as requests and then as commands. */
async function burst(cluster: LiveCluster, consoles: ConsoleSearches): Promise<void> {
  print("a burst of requests", await Promise.all(Array.from({ length: BURST }, () => consoles.search(0))));
  const id = cluster.machines[0]?.records.findLast(({ source }) => source === "system")?.id ?? "";
  const command = async (): Promise<Search> => {
    const startMs = clockMs();
    const output = await cluster.logmr(["search", id, "--since", "5m"]).catch(() => undefined);
    if (output?.includes(id) === false) throw new ScriptError(`a search for ${id} found nothing`);
    return { startMs, endMs: clockMs(), outcome: output === undefined ? "failed" : "complete" };
  };
  print("a burst of commands", await Promise.all(Array.from({ length: BURST }, command)));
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
    surge: { type: "string", default: `${LOAD.surge}` },
    seconds: { type: "string", default: "60" },
    build: { type: "string", default: packageRoot() },
  });
  const [parts, surge] = [flags.only.split(","), wholeNumber("--surge", flags.surge, 1)];
  const phaseMs = 1000 * wholeNumber("--seconds", flags.seconds, 10);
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
    await capacityOf(consoles, CAPACITY_MS);
    for (const [index, pid] of cluster.pids.entries()) groups[index]?.add(pid);
    for (const group of groups) group.limitCpu(NODE_CORES);
    const capacity = await capacityOf(consoles, CAPACITY_MS);
    if (capacity === 0) throw new ScriptError("no search was complete");
    console.log(`capacity: ${capacity.toFixed(2)} searches per second`);
    const printed: Promise<void>[] = [];
    const runPhase = async (name: string, durationMs: number, load: number): Promise<void> => {
      const { ended } = await openLoop(consoles, { durationMs, load, capacity });
      printed.push(ended.then((phase) => console.log(`${name}: ${phaseText(phase)}`)));
    };
    if (parts.includes("surge")) {
      await runPhase("surge", phaseMs, surge);
      await runPhase("after the surge", RECOVERY_MS, LOAD.calm);
    }
    if (parts.includes("starved")) {
      groups.at(-1)?.limitCpu(STARVED_CORES);
      await runPhase("a starved node", phaseMs, LOAD.calm);
      groups.at(-1)?.limitCpu(NODE_CORES);
      await runPhase("after the starvation", RECOVERY_MS, LOAD.calm);
    }
    await Promise.all(printed);
  } finally {
    await close();
  }
});
