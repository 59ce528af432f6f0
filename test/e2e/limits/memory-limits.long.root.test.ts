/** Queries whose groups are larger than the memory of their process, in real cgroups. */

import { spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { builtFile } from "../../../src/base/package-root.js";
import { Cgroup, whyNoCgroups } from "../../support/cgroups.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { environment, freeListeners, nodeFile } from "../../support/spawn-node.js";

const TIMEOUT_MS = 300_000;
const processes = new Processes();
const cgroups: Cgroup[] = [];
afterAll(async () => {
  await processes.close();
  for (const cgroup of cgroups) cgroup.remove();
});

const logs = join(processes.directory, "logs");
const compressed = join(processes.directory, "compressed");
const log = join(logs, "access.log");
const lineOf = (index: number): string =>
  `10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET /${String(index).padStart(8, "0")} HTTP/1.1" 200 7 "-" "${"a".repeat(412)}"`;
/** 500 MB. Only the line numbered `REPEATED` occurs twice. */
const LINES = 1_000_000;
const REPEATED = 777_777;

function writeLog(): void {
  mkdirSync(logs);
  writeFileSync(log, `${lineOf(REPEATED)}\n`);
  mkdirSync(compressed);
  for (let start = 0; start < LINES; start += 10_000) {
    const text = Array.from({ length: 10_000 }, (_, index) => `${lineOf(start + index)}\n`).join("");
    appendFileSync(log, text);
    appendFileSync(join(compressed, "access.log.gz"), gzipSync(text, { level: 1 }));
  }
}

const singleRows = (count: number) => Array.from({ length: count }, (_, index) => ({ _raw: lineOf(index), n: 1 }));
const queriesOver = (from: string) => [
  { sql: `SELECT _raw, count(*) AS n FROM '${from}' GROUP BY _raw LIMIT 10`, rows: singleRows(10) },
  {
    sql: `SELECT _raw, count(*) AS n FROM '${from}' GROUP BY _raw ORDER BY 2 DESC LIMIT 10`,
    rows: [{ _raw: lineOf(REPEATED), n: 2 }, ...singleRows(9)],
  },
  { sql: `SELECT count(DISTINCT _raw) AS n FROM '${from}'`, rows: [{ n: LINES }] },
];

function track(cgroup: Cgroup): Cgroup {
  cgroups.push(cgroup);
  return cgroup;
}

function startNode(cgroup: Cgroup, name: string, flags: readonly string[] = []): Promise<NodeProcess> {
  const listeners = freeListeners();
  const settings = ["--name", name, "--data-dir", join(processes.directory, name), "--logs", `web=${logs}`, ...flags];
  return processes.command("sh", cgroup.shellArguments([nodeFile(), ...listeners, ...settings]));
}

async function stop(node: NodeProcess): Promise<void> {
  node.process.kill("SIGKILL");
  await node.ended;
}

/** Reads a size from /proc/PID/status, in MiB. */
const statusMib = (node: NodeProcess, name: "RssAnon" | "VmHWM"): number =>
  Number(new RegExp(`${name}:\\s+(\\d+)`).exec(readFileSync(`/proc/${node.process.pid}/status`, "utf8"))?.[1]) / 1024;

async function threadsOf(node: NodeProcess): Promise<number> {
  const { stdout } = await runClient(["members", "--node", node.grpc, "--output", "json"]);
  return JSON.parse(stdout)[0].threads;
}

describe("in a cgroup", { timeout: TIMEOUT_MS }, () => {
  const skipReason = whyNoCgroups();
  beforeAll(() => (skipReason === undefined ? writeLog() : undefined), TIMEOUT_MS);
  beforeEach(({ skip }) => skip(skipReason !== undefined, skipReason));

  test.each(queriesOver(log))("a local query answers in 512 MiB with default settings: %$", ({ sql, rows }) => {
    const cgroup = track(Cgroup.withMemory(512));
    const command = cgroup.shellArguments([builtFile("bin/logmr.js"), "query", sql, "--output", "json"]);
    const { status, stdout } = spawnSync("sh", command, { encoding: "utf8", env: environment() });
    expect({ status, oomKills: cgroup.oomKills }).toEqual({ status: 0, oomKills: 0 });
    expect(JSON.parse(stdout)).toEqual(rows);
  });

  test("a node answers in 512 MiB with default settings, and then returns the memory", async () => {
    const cgroup = track(Cgroup.withMemory(512));
    const node = await startNode(cgroup, "default");
    const idleMib = statusMib(node, "RssAnon");
    for (const { sql, rows } of queriesOver("web:*")) {
      const { code, stdout } = await runClient(["query", sql, "--node", node.grpc, "--output", "json"]);
      expect({ code, oomKills: cgroup.oomKills }).toEqual({ code: 0, oomKills: 0 });
      expect(JSON.parse(stdout)).toEqual(rows);
    }
    await eventually(async () => {
      const seen = statusMib(node, "RssAnon") - idleMib;
      return seen < 64 ? { found: true, seen } : { seen };
    });
    await stop(node);
  });

  test("a node answers in 512 MiB over a compressed log, which one thread scans as a whole", async () => {
    const cgroup = track(Cgroup.withMemory(512));
    const node = await startNode(cgroup, "gzip", ["--logs", `old=${compressed}`]);
    const sql = "SELECT _raw, count(*) AS n FROM 'old:*' GROUP BY _raw LIMIT 10";
    const { code, stdout } = await runClient(["query", sql, "--node", node.grpc, "--output", "json"]);
    expect({ code, oomKills: cgroup.oomKills }).toEqual({ code: 0, oomKills: 0 });
    expect(JSON.parse(stdout)).toEqual(singleRows(10));
    await stop(node);
  });

  test("a node uses only as many threads as --memory allows, and refuses a result that does not fit", async () => {
    const node = await startNode(track(Cgroup.withMemory(512)), "small", ["--memory", "256MiB", "--threads", "32"]);
    expect(await threadsOf(node)).toBe(4);
    const query = (sql: string) => runClient(["query", sql, "--node", node.grpc, "--output", "json"]);
    expect(await query("SELECT _raw FROM 'web:*' GROUP BY _raw LIMIT 10")).toMatchObject({ code: 0 });
    const large = await query("SELECT _raw FROM 'web:*' WHERE url < '/001'");
    expect(large.stderr).toMatch(/the result is larger than 32.* raise --memory/);
    expect(statusMib(node, "VmHWM")).toBeLessThan(200 + 256);
    await stop(node);
  });

  test("the default number of threads follows a CPU quota", async () => {
    const node = await startNode(track(Cgroup.withOneCpu()), "quota");
    expect(await threadsOf(node)).toBe(1);
    await stop(node);
  });

  test("a job that got its node OOM-killed fails after the restart, and other jobs run", async () => {
    const flags = ["--memory", "4GiB", "--threads", "1"];
    const first = track(Cgroup.withMemory(400));
    const killed = await startNode(first, "killed", flags);
    const sql = "SELECT _raw, upper(_raw), _raw || _raw, max(_raw) FROM 'web:*' GROUP BY 1, 2, 3 LIMIT 10";
    const job = (await runClient(["submit", sql, "--node", killed.grpc])).stdout.trim();
    await killed.ended;
    expect(first.oomKills).toBe(1);

    const second = track(Cgroup.withMemory(400));
    const node = await startNode(second, "killed", flags);
    const { stderr } = await runClient(["result", job, "--node", node.grpc]);
    expect(stderr).toMatch(/killed ran out of memory \(400.* MiB\) while running this job/);
    const count = await runClient(["query", "SELECT count(*) AS n FROM 'web:*'", "--node", node.grpc, "--output=json"]);
    expect(JSON.parse(count.stdout)).toEqual([{ n: LINES + 1 }]);
    expect(second.oomKills).toBe(0);
    await stop(node);
  });
});
