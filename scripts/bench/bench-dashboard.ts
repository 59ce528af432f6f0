/**
 * Measures the first load and a refresh of a dashboard. It has eight panels over six hours, on local files and on three
 * nodes. The first load is compared with that of the slowest panel alone, and the refresh follows one more minute of logs.
 * Exits with code 1 if the first load takes more than twice the time of that panel, or if a refresh is wrong. Needs Linux.
 */

import { appendFileSync, cpSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatByteSize } from "../../src/base/byte-size.js";
import { HOUR_MS, MINUTE_MS } from "../../src/base/time-units.js";
import type { PanelsEvent, PanelsRequest } from "../../src/console/dashboards/model.js";
import { type RunningConsole, startConsole, startSecuredCluster } from "../../test/support/console-process.js";
import { SHOP_DASHBOARD, shopLines } from "../../test/support/logs/shop-logs.js";
import { Processes } from "../../test/support/node-process.js";
import { childrenOf, cpuSecondsOf, readBytesOf } from "../../test/support/process-usage.js";
import { onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { median } from "./local/measure.js";

const HELP = `Usage: npm run tool -- bench-dashboard [options]

  --logs DIR     copy HOST/api/api.json* from this directory, instead of generating 24 hours of logs. They need the
                 fields level, version, tenant, route, status and duration_ms
  --lines N      the generated lines per host and hour (default 10000)
  --runs N       the runs of each measurement, of which the median counts (default 3)
  --only PLACE   local or cluster
`;

const flags = readFlags(HELP, {
  logs: { type: "string" },
  lines: { type: "string", default: "10000" },
  runs: { type: "string", default: "3" },
  only: { type: "string" },
});
const linesPerHour = wholeNumber("--lines", flags.lines, 60);
const runs = wholeNumber("--runs", flags.runs, 1);
const MAX_RATIO = 2;
const APPENDED_LINES = 100;

interface Cost {
  readonly elapsedMs: number;
  readonly cpuMs: number;
  /** Includes the samples of the files, and the bytes from sockets and pipes. */
  readonly readBytes: number;
}

/** Returns what a process and its descendants have used. */
function usageOf(pid: number | string): Omit<Cost, "elapsedMs"> {
  const { own, children } = cpuSecondsOf(pid);
  return sumOf([
    { cpuMs: Math.round((own + children) * 1000), readBytes: readBytesOf(pid) },
    ...childrenOf(pid).map(usageOf),
  ]);
}

const sumOf = (usages: readonly Omit<Cost, "elapsedMs">[]): Omit<Cost, "elapsedMs"> => ({
  cpuMs: usages.reduce((sum, { cpuMs }) => sum + cpuMs, 0),
  readBytes: usages.reduce((sum, { readBytes }) => sum + readBytes, 0),
});

const medianOf = (costs: readonly Cost[]): Cost => ({
  elapsedMs: median(costs.map(({ elapsedMs }) => elapsedMs)),
  cpuMs: median(costs.map(({ cpuMs }) => cpuMs)),
  readBytes: median(costs.map(({ readBytes }) => readBytes)),
});

/** Returns the directory of each host's logs, by host. */
function prepareLogs(directory: string): ReadonlyMap<string, string> {
  const hosts = flags.logs === undefined ? ["web-1", "web-2", "web-3"] : readdirSync(flags.logs);
  const directories = new Map(hosts.map((host) => [host, join(directory, host, "api")]));
  const endMs = Date.now() - 10 * MINUTE_MS;
  for (const [host, api] of directories) {
    mkdirSync(api, { recursive: true });
    if (flags.logs !== undefined)
      cpSync(join(flags.logs, host, "api"), api, { recursive: true, preserveTimestamps: true });
    else writeFileSync(join(api, "api.json"), shopLines(endMs - 24 * HOUR_MS, endMs, 24 * linesPerHour));
  }
  return directories;
}

async function load(ui: RunningConsole, pids: readonly number[], request: PanelsRequest) {
  const [before, startMs] = [sumOf(pids.map(usageOf)), performance.now()];
  const text = await (await ui.call("dashboards/panels", request)).text();
  const [elapsedMs, after] = [performance.now() - startMs, sumOf(pids.map(usageOf))];
  const events: readonly PanelsEvent[] = JSON.parse(`[${text.trim().replaceAll("\n", ",")}]`);
  const panels = events.filter((event) => event.type === "panel");
  if (panels.length !== request.dashboard.panels.length) throw new ScriptError(`a panel failed: ${text.slice(-500)}`);
  const { logsEndMs = null } = events.find((event) => event.type === "range") ?? {};
  const cost = { elapsedMs, cpuMs: after.cpuMs - before.cpuMs, readBytes: after.readBytes - before.readBytes };
  return { ...cost, logsEndMs, panels };
}

function print(label: string, { elapsedMs, cpuMs, readBytes }: Cost): void {
  const figures = [`${elapsedMs.toFixed(0)} ms`, `${cpuMs.toFixed(0)} ms of CPU`, `${formatByteSize(readBytes)} read`];
  console.log(`  ${label.padEnd(48)}${figures.map((figure) => figure.padStart(18)).join("")}`);
}

/** Returns whether the first load meets its target. */
async function measure(ui: RunningConsole, pids: readonly number[], logs: readonly string[]): Promise<boolean> {
  const { variables: _variables, markers: _markers, ...bare } = SHOP_DASHBOARD;
  const dashboards = [SHOP_DASHBOARD, ...bare.panels.map((panel) => ({ ...bare, panels: [panel] }))];
  let loads = 0;
  // A filter that excludes nothing but differs each time bypasses the caches.
  const uncached = (dashboard = SHOP_DASHBOARD): PanelsRequest => {
    loads += 1;
    return { dashboard, filter: `-status:${1000 + loads}` };
  };
  for (let warmUps = 0; warmUps < 4; warmUps += 1) await load(ui, pids, uncached());
  const costs = dashboards.map((): Cost[] => []);
  for (let round = 0; round < runs; round += 1) {
    for (const [index, dashboard] of dashboards.entries())
      costs[index]?.push(await load(ui, pids, uncached(dashboard)));
  }
  const [whole, ...alone] = costs.map(medianOf);
  const slowest = alone.reduce((found, cost) => (cost.elapsedMs > found.elapsedMs ? cost : found));
  if (whole === undefined) return false;
  print(`slowest panel alone (${bare.panels[alone.indexOf(slowest)]?.title})`, slowest);
  print("first load, with two variables and markers", whole);
  const request = uncached();
  let last = await load(ui, pids, request);
  const refreshes: Cost[] = [];
  // The first refresh of a node also divides the ends of files that were idle.
  for (let round = 0; round <= runs; round += 1) {
    const sinceMs = last.logsEndMs ?? Date.now() - MINUTE_MS;
    for (const log of logs) appendFileSync(log, shopLines(sinceMs, sinceMs + MINUTE_MS, APPENDED_LINES));
    last = await load(ui, pids, request);
    if (round > 0) refreshes.push(last);
  }
  print(`refresh after ${APPENDED_LINES} new lines per host`, medianOf(refreshes));
  const [sinceMs = 0, untilMs = 0] = [last.panels[0]?.range.sinceMs, last.panels[0]?.range.untilMs];
  const range = { since: new Date(sinceMs).toISOString(), until: new Date(untilMs).toISOString() };
  const fresh = await load(ui, pids, { ...uncached(), ...range });
  const tablesOf = ({ panels }: typeof fresh): string => JSON.stringify(panels.map(({ table }) => table));
  if (tablesOf(fresh) !== tablesOf(last))
    throw new ScriptError("a refresh differs from a first load of the same range");
  const [ratio, cpuRatio] = [
    whole.elapsedMs / slowest.elapsedMs,
    whole.cpuMs / Math.max(...alone.map(({ cpuMs }) => cpuMs)),
  ];
  console.log(`  first load / slowest panel: ${ratio.toFixed(2)} in time, ${cpuRatio.toFixed(2)} in CPU time`);
  return ratio <= MAX_RATIO;
}

await run("bench-dashboard", async () => {
  const processes = new Processes();
  onSignals((code) => void processes.close().then(() => process.exit(code)));
  try {
    const root = join(processes.directory, "logs");
    const directories = [...prepareLogs(root)];
    const logs = directories.map(([, api]) => join(api, "api.json"));
    const sizes = directories.flatMap(([, api]) => readdirSync(api).map((name) => statSync(join(api, name)).size));
    console.log(`${sizes.length} files, ${formatByteSize(sizes.reduce((sum, size) => sum + size, 0))} as stored`);
    const outcomes: boolean[] = [];
    if (flags.only !== "cluster") {
      console.log("local files");
      const ui = await startConsole(processes, [root]);
      outcomes.push(await measure(ui, [ui.pid], logs));
      await ui.stop();
    }
    if (flags.only !== "local") {
      console.log(`${directories.length} nodes`);
      const nodeFlags = directories.map(([host, api]) => [host, ["--logs", `api=${api}`]]);
      const cluster = await startSecuredCluster(processes, Object.fromEntries(nodeFlags));
      const ui = await startConsole(
        processes,
        [],
        await cluster.signIn("ada", "--roles", "submit", "--sources", "api"),
      );
      const pids = Object.values(cluster.nodes).map((node) => node.process.pid ?? 0);
      outcomes.push(await measure(ui, [ui.pid, ...pids], logs));
    }
    if (outcomes.includes(false))
      throw new ScriptError(`a first load took more than ${MAX_RATIO} times its slowest panel`);
  } finally {
    await processes.close();
  }
});
