/** Measures the CPU time and memory of nodes whose logs grow. Exits with code 1 if an answer is wrong. Needs Linux. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { packageRoot } from "../../src/base/package-root.js";
import { MINUTE_MS } from "../../src/base/time-units.js";
import { keptDirectory } from "../../src/keep/keep-settings.js";
import { nodeDirectory } from "../../src/keep/stores/segment-store.js";
import { podHistory, requestIdOf } from "../../test/sim/keeper/pod-history.js";
import { onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { Figures } from "./live/figures.js";
import { LiveCluster, type Usage } from "./live/live-cluster.js";
import { ACTIONS, LiveLogs, type LiveRecord } from "./live/live-logs.js";
import { overload } from "./live/overload.js";

const HELP = `Usage: npm run tool -- bench-live [options]

  --only LIST      the phases after "idle" and "keeping" (default rules,search,jobs); "overload" adds 200 concurrent searches to the rules
  --nodes N        the size of the cluster (default 3)
  --rate N         lines per second and node, in 50 logs (default 200)
  --idle-files N   further logs that do not grow (default 0)
  --old-pods N     pods that came and went in the last 30 days (default 0)
  --memory SIZE    the nodes' --memory (default 512MB)
  --runs N         runs, each with new nodes; the medians follow (default 1)
  --build DIR      another built checkout to measure
`;

const TICK_MS = 30_000;
const WINDOW_MS = 5 * MINUTE_MS;
const SEARCHES = 12;

const figures = new Figures();

function check(what: string, actual: number, expected: number): void {
  if (actual !== expected) throw new ScriptError(`${what}: got ${actual}, but expected ${expected}`);
}

const countOf = ({ machines }: LiveCluster, matches: (record: LiveRecord) => boolean): number =>
  machines.reduce((sum, { records }) => sum + records.filter(matches).length, 0);

/** Applies sixteen searches and four SQL rules. `measure` starts between two ticks, and must take two more. */
async function withRules(cluster: LiveCluster, measure: () => Promise<void>): Promise<void> {
  const searches = ["pods", "system"].flatMap((source) => ACTIONS.map((action) => ({ source, action })));
  const rules = [
    ...searches.map(({ source, action }) => ({ sources: [source], search: `${action} level:error` })),
    ...["avg", "max", "min", "p99"].map((name) => ({
      sources: ["pods"],
      sql: `SELECT action, ${name}(took) GROUP BY action`,
    })),
  ].map((rule, index) => ({ ...rule, name: `rule${index}`, every: "30s", window: "5m", above: 1e9 }));
  const path = join(cluster.processes.directory, "rules.yaml");
  writeFileSync(path, JSON.stringify({ rules }));
  await cluster.logmr(["alerts", "apply", path]);
  await sleep(1.5 * TICK_MS - (Date.now() % TICK_MS));
  const lastTickMs = Date.now() + 2 * TICK_MS - (Date.now() % TICK_MS);
  const measuring = measure();
  // The rules are listed before the next tick, so one that is late has no value.
  await sleep(2 * TICK_MS);
  const listed: { name: string; state: string; recent: { time: string; value: number }[] }[] = JSON.parse(
    await cluster.logmr(["alerts", "list", "--output", "json"]),
  );
  await measuring;
  check("healthy rules", listed.filter(({ state }) => state === "ok").length, rules.length);
  for (const [index, { source, action }] of searches.entries()) {
    const { recent = [] } = listed.find(({ name }) => name === `rule${index}`) ?? {};
    for (const tickMs of [lastTickMs - TICK_MS, lastTickMs]) {
      const isCounted = (record: LiveRecord): boolean =>
        record.timeMs >= tickMs - WINDOW_MS &&
        record.timeMs < tickMs &&
        record.source === source &&
        record.action === action &&
        record.level === "error";
      check(
        `rule${index}`,
        recent.find(({ time }) => Date.parse(time) === tickMs)?.value ?? -1,
        countOf(cluster, isCounted),
      );
    }
  }
  for (const { name } of rules) await cluster.logmr(["alerts", "delete", name]);
}

const rulesPhase = (cluster: LiveCluster): Promise<void> =>
  withRules(cluster, async () => figures.add("20 rules", await cluster.measure(() => sleep(2 * TICK_MS))));

/** Afterward, every line must be there, also those of the pods that were deleted during the load. */
async function overloadPhase(cluster: LiveCluster): Promise<void> {
  await withRules(cluster, async () => figures.add("overload", ...(await overload(cluster, MINUTE_MS))));
  const untilMs = Date.now();
  const sql = "SELECT count(*) AS n FROM logs";
  const [{ n }] = JSON.parse(
    await cluster.logmr([
      "query",
      sql,
      "pods:",
      "system:",
      "--until",
      new Date(untilMs).toISOString(),
      "--output",
      "json",
    ]),
  );
  check(
    "lines",
    n,
    countOf(cluster, ({ timeMs }) => timeMs < untilMs),
  );
}

async function findOnce(cluster: LiveCluster, id: string, flags: readonly string[], turn = 0): Promise<number> {
  const output = await cluster.logmr(["search", id, "--lines", "50", ...flags], turn);
  return output.split("\n").filter((line) => line.includes(id)).length;
}

async function findNewest(cluster: LiveCluster, turn = 0): Promise<void> {
  const id = cluster.machines[0]?.records.at(-1)?.id ?? "";
  check(`lines with ${id}`, await findOnce(cluster, id, ["--since", "15m"], turn), 1);
}

async function searchPhase(cluster: LiveCluster, keeping: Usage, oldPods: number): Promise<void> {
  await findNewest(cluster);
  const usage = await cluster.measure(async () => {
    for (let turn = 0; turn < SEARCHES; turn += 1) await Promise.all([findNewest(cluster, turn), sleep(2000)]);
  });
  const cpuSeconds = usage.cpuSeconds - (keeping.cpuSeconds * usage.seconds) / keeping.seconds;
  figures.add("searches", usage, { "ms of CPU time each": (1000 * cpuSeconds) / SEARCHES });
  if (oldPods === 0) return;
  const findOld = async (): Promise<void> =>
    check("old lines", await findOnce(cluster, requestIdOf(oldPods >> 3, 1), []), cluster.machines.length);
  figures.add("a search without a time range", await cluster.measure(findOld));
}

/** Four GROUP BYs with one group per line, a report and a search, all at once. */
async function jobsPhase(cluster: LiveCluster, sinceMs: number): Promise<void> {
  const untilMs = Date.now();
  const range = ["--since", new Date(sinceMs).toISOString(), "--until", new Date(untilMs).toISOString()];
  const group = async (column: string): Promise<void> => {
    const sql = `SELECT count(v) AS n FROM (SELECT request_id, max(${column}) AS v FROM 'pods:shop*/**' GROUP BY 1)`;
    const [{ n }] = JSON.parse(await cluster.logmr(["query", sql, ...range, "--output", "json"]));
    check(
      sql,
      n,
      countOf(cluster, ({ source, timeMs }) => source === "pods" && timeMs < untilMs),
    );
  };
  let search: Usage | undefined;
  const searchMeanwhile = async (): Promise<void> => {
    await sleep(3000);
    search = await cluster.measure(() => findNewest(cluster));
  };
  const usage = await cluster.measure(() =>
    Promise.all([
      ...["_raw", "peer", "took", "action"].map(group),
      cluster.logmr(["report", "pods:", ...range]),
      searchMeanwhile(),
    ]),
  );
  figures.add("large jobs", usage, { "s for a search among them": search?.seconds ?? Number.NaN });
  figures.add("the next minute", await cluster.measure(() => sleep(MINUTE_MS)));
}

async function writeOldPods(dataDir: string, node: string, pods: number): Promise<void> {
  const directory = join(keptDirectory(dataDir), "pods", nodeDirectory(node));
  for (const [name, bytes] of await podHistory({ source: "pods", node, pods, days: 30, endMs: Date.now() })) {
    mkdirSync(dirname(join(directory, name)), { recursive: true, mode: 0o700 });
    writeFileSync(join(directory, name), bytes);
  }
}

interface Settings {
  readonly phases: readonly string[];
  readonly nodes: number;
  readonly oldPods: number;
  readonly memory: string;
  readonly size: ConstructorParameters<typeof LiveLogs>[2];
}

async function measureOnce(cluster: LiveCluster, { phases, nodes, oldPods, memory, size }: Settings): Promise<void> {
  const { directory } = cluster.processes;
  const sinceMs = Date.now() - size.historyMs;
  for (let index = 1; index <= nodes; index += 1) {
    const name = `node${index}`;
    if (oldPods > 0) await writeOldPods(join(directory, name), name, oldPods);
    await cluster.add(name, new LiveLogs(join(directory, `${name}-logs`), index, size), ["--memory", memory]);
  }
  await cluster.settle();
  figures.add("idle", await cluster.measure(() => sleep(20_000)));
  for (const logs of cluster.machines) logs.start();
  await sleep(5000);
  const keeping = await cluster.measure(() => sleep(40_000));
  figures.add("keeping", keeping);
  if (phases.includes("rules")) await rulesPhase(cluster);
  if (phases.includes("search")) await searchPhase(cluster, keeping, oldPods);
  if (phases.includes("overload")) await overloadPhase(cluster);
  if (phases.includes("jobs")) await jobsPhase(cluster, sinceMs);
}

await run("bench-live", async () => {
  const flags = readFlags(HELP, {
    only: { type: "string", default: "rules,search,jobs" },
    nodes: { type: "string", default: "3" },
    rate: { type: "string", default: "200" },
    "idle-files": { type: "string", default: "0" },
    "old-pods": { type: "string", default: "0" },
    memory: { type: "string", default: "512MB" },
    runs: { type: "string", default: "1" },
    build: { type: "string", default: packageRoot() },
  });
  const settings: Settings = {
    phases: flags.only.split(","),
    nodes: wholeNumber("--nodes", flags.nodes, 1),
    oldPods: wholeNumber("--old-pods", flags["old-pods"], 0),
    memory: flags.memory,
    size: {
      rate: wholeNumber("--rate", flags.rate, 20),
      idleFiles: wholeNumber("--idle-files", flags["idle-files"], 0),
      historyMs: 20 * MINUTE_MS,
    },
  };
  const runs = wholeNumber("--runs", flags.runs, 1);
  let cluster: LiveCluster | undefined;
  onSignals((code) => void Promise.resolve(cluster?.close()).then(() => process.exit(code)));
  for (let turn = 0; turn < runs; turn += 1) {
    cluster = new LiveCluster(flags.build);
    try {
      await measureOnce(cluster, settings);
    } finally {
      await cluster.close();
    }
  }
  if (runs > 1) figures.printMedians();
});
