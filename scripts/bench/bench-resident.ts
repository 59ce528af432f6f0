/**
 * Measures the resident memory of a node after it has served a console. The node has default settings and six rules, and
 * some time to settle. Exits with code 1 above 300 MB. Needs Linux.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { packageRoot } from "../../src/base/package-root.js";
import { type RunningConsole, startConsole } from "../../test/support/console-process.js";
import { type NodeProcess, Processes, runClient } from "../../test/support/node-process.js";
import { memoryBytesOf } from "../../test/support/process-usage.js";
import { onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { prepareEverydayLogs } from "./local/everyday-logs.js";

const HELP = `Usage: npm run tool -- bench-resident [options]

  --use N      seconds of console use (default 600)
  --rest N     seconds until the measurement (default 300)
  --logs DIR   the logs of one machine (default: 44 MiB of generated logs in 25 files)
`;

const MAX_MEGABYTES = 300;
const PAUSE_MS = 5000;
const SEARCHES = ["", "level:error", "timeout", "status:>=500", "level:warn"];

const RULES = `rules:
  - {name: errors, sources: [logs], search: "level:error", window: 5m, above: 100}
  - {name: timeouts, sources: [logs], search: timeout, window: 15m, above: 10}
  - {name: failed-requests, sources: [logs], search: "status:>=500", window: 5m, above: 10}
  - {name: deadlocks, sources: [logs], search: deadlock, window: 1h, above: 0}
  - {name: warnings, sources: [logs], search: "level:warn", window: 10m, above: 1000}
  - {name: levels, sources: [logs], sql: "SELECT _level, count(*) GROUP BY ALL HAVING count(*) > 100000", window: 5m}
`;

/** Returns what a person's pages request. Each round has another time range, so that no result is cached. */
function requestsOf(round: number): readonly (readonly [string, object])[] {
  const since = new Date(Date.UTC(2000, 0, 1, 0, round)).toISOString();
  const search = { since, text: SEARCHES[round % SEARCHES.length] };
  const sql = "SELECT time_bucket('5 minutes', _time), _level, count(*), count(DISTINCT _message) GROUP BY ALL";
  const pages = [
    ["explore/why", { since }],
    ["explore/patterns", search],
    ["query", { since, sql }],
  ] as const;
  return [["explore/search", search], pages[round % pages.length] ?? pages[0]];
}

async function use(ui: RunningConsole, untilMs: number): Promise<number> {
  let round = 0;
  for (; Date.now() < untilMs; round += 1) {
    const calls = requestsOf(round).map(async ([route, body]) => {
      const response = await ui.call(route, body);
      const text = await response.text();
      if (!response.ok || /^{"type":"error"/m.test(text)) throw new ScriptError(`${route}: ${text.slice(-500)}`);
    });
    await Promise.all([...calls, setTimeout(PAUSE_MS)]);
  }
  return round;
}

/** Returns a field of proc_pid_status(5) in MB. */
function megabytes({ process: { pid } }: NodeProcess, field: string): number {
  return Math.round(memoryBytesOf(pid, field) / 1e6);
}

const memoryOf = (node: NodeProcess): string =>
  `${megabytes(node, "VmRSS")} MB resident, of which ${megabytes(node, "RssFile")} MB are mapped files`;

await run("bench-resident", async () => {
  const flags = readFlags(HELP, {
    use: { type: "string", default: "600" },
    rest: { type: "string", default: "300" },
    logs: { type: "string" },
  });
  const generated = join(packageRoot(), ".cache/bench/everyday");
  if (flags.logs === undefined) prepareEverydayLogs(generated);
  const processes = new Processes();
  onSignals((code) => void processes.close().then(() => process.exit(code)));
  try {
    const node = await processes.node(["--logs", `logs=${flags.logs ?? join(generated, "machines/web-1")}`]);
    console.log(`at the start: ${memoryOf(node)}`);
    const rules = join(processes.directory, "rules.yaml");
    writeFileSync(rules, RULES);
    const applied = await runClient(["alerts", "apply", rules, "--node", node.grpc]);
    if (applied.code !== 0) throw new ScriptError(applied.stderr);
    const ui = await startConsole(processes, ["--node", node.grpc]);
    const rounds = await use(ui, Date.now() + wholeNumber("--use", flags.use, 1) * 1000);
    console.log(`after ${rounds} rounds of requests: ${memoryOf(node)}; the peak was ${megabytes(node, "VmHWM")} MB`);
    await setTimeout(wholeNumber("--rest", flags.rest, 0) * 1000);
    console.log(`${flags.rest} s later: ${memoryOf(node)}`);
    if (megabytes(node, "VmRSS") > MAX_MEGABYTES) process.exitCode = 1;
  } finally {
    await processes.close();
  }
});
