/**
 * The guard rejects nothing that an honest node produces. A full and a restricted node read the same generated logs, whose listings,
 * partials, footers, batches and reports pass through the guard. `LOGMR_SEED` selects other logs.
 */

import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { oddContainer, oddLogs } from "../../support/logs/odd-logs.js";
import { CLIENT_FILE } from "../../support/node-process.js";
import { eventually, until } from "../../support/polling.js";
import { RandomStream } from "../../support/random-stream.js";

const SEED = Number(process.env.LOGMR_SEED ?? 1);
const random = new RandomStream(SEED, "odd logs");
const logs = oddLogs(random);

const cluster = new MixedCluster();
afterAll(() => cluster.processes.close());
afterEach(() => expect(cluster.nodes.a.log(), `seed ${SEED}`).not.toContain("invalid reply"));

const SOURCES = ["app", "wide"];
const KEEP = [
  ...SOURCES.flatMap((name) => ["--keep", `${name}=1d`]),
  "--keep-delay",
  "200ms",
  "--keep-min-free",
  "0%",
  "--keep-in",
];

function append(path: string, text: string): void {
  for (const node of ["a", "edge"]) cluster.append(node, `app/${path}`, text);
}

beforeAll(async () => {
  for (const { path, text } of logs) {
    append(path, text);
    if (path.endsWith("-json.log")) append(`${dirname(path)}/config.v2.json`, oddContainer(random));
  }
  append("short.log", "first\n");
  const columns = Array.from({ length: 2_100 }, (_, index) => `c${index}`);
  cluster.append("edge", "wide/table.csv", `${columns}\n${`${columns.map(() => 1)}\n`.repeat(3)}`);
  cluster.append("edge", "wide/app.log", "ordinary\n");
  await cluster.addFull("a", SOURCES, [...KEEP, cluster.path("bucket")]);
  await cluster.addRestricted("edge", SOURCES, [...KEEP, "cluster"]);
  await cluster.members();
});

const rowsIn = (ndjson: string) =>
  ndjson
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line));

/** Returns the records per file on each node. */
async function countsOf(command = "query") {
  const sql = "SELECT _node, _file, count(*) AS n, min(_time) AS first FROM records('app:') GROUP BY ALL ORDER BY 2";
  const wait = command === "submit" ? ["--wait"] : [];
  const { stdout, stderr } = await cluster.run([command, sql, ...wait]);
  const [full, edge] = ["a", "edge"].map((node) =>
    rowsIn(stdout).flatMap(({ _node, ...row }) => (_node === node ? row : [])),
  );
  expect(full.length, stderr).toBe(logs.length + 1);
  return { full, edge, stderr };
}

test.each(["query", "submit"])("%s reads the same records on both nodes", async (command) => {
  const { full, edge, stderr } = await countsOf(command);
  expect(edge, stderr).toEqual(full);
});

test.each(logs.filter(({ path }) => /keys?\/|units|types/.test(path)).map(({ path }) => path))(
  "Its partials have the same values for %s",
  async (path) => {
    const { code, stdout, stderr } = await cluster.run(["query", `SELECT _node, * FROM 'app:${path}'`]);
    expect(code, stderr).toBe(0);
    const rowsOf = (node: string) => rowsIn(stdout).flatMap(({ _node, ...row }) => (_node === node ? row : []));
    expect(rowsOf("edge")).toEqual(rowsOf("a"));
    expect(rowsOf("edge")).not.toEqual([]);
  },
);

test("Its reports are accepted", async () => {
  for (const command of [["sources"], ["forget", "odd", "app:", "--dry-run"]]) {
    const { stdout, stderr } = await cluster.run(command);
    expect(stdout, stderr).toContain("edge");
  }
  const { keeping } = JSON.parse((await cluster.run(["doctor", "--output", "json"])).stdout);
  expect(keeping.map(({ node }) => node)).toEqual(["a", "a", "edge", "edge"]);
});

test("A table that is too wide is named, and hides no other log", async () => {
  const { code, stdout, stderr } = await cluster.run(["search", "ordinary", "wide:"]);
  expect([code, stdout, stderr]).toEqual([
    4,
    expect.stringContaining("ordinary"),
    expect.stringContaining("table.csv"),
  ]);
});

test("A tail receives each of very many short lines, and the lines of the odd logs", async () => {
  const words = ["tail", "-n", "0", "node:edge", "app:", "--output", "raw", "--data-dir", cluster.path("a")];
  const tail = spawn(process.execPath, [CLIENT_FILE, ...words]);
  cluster.processes.adopt(tail);
  let [stdout, stderr] = ["", ""];
  tail.stdout.on("data", (data) => (stdout += data));
  tail.stderr.on("data", (data) => (stderr += data));
  await until(
    () => stderr.includes("Following"),
    () => stderr,
  );
  for (const { path, text } of logs) if (/times|docker|name/.test(path)) append(path, text);
  append("short.log", `${"\nx\n".repeat(45_000)}last\n`);
  await until(
    () => stdout.includes("\nlast\n"),
    () => stderr + cluster.nodes.edge.log(),
  );
  tail.kill();
  expect(stdout.match(/^x$/gm)?.length).toBe(45_000);
  expect(stderr).not.toContain("invalid");
});

test("Its segments are accepted, and a stand-in reads the same records", async () => {
  const directories = SOURCES.map((source) => cluster.path("bucket", source, `edge%40${cluster.nodes.edge.id}`));
  await until(() => directories.every((directory) => existsSync(directory)), cluster.nodes.edge.log);
  expect(await cluster.stop("edge", "SIGTERM")).toBe(0);
  expect(cluster.nodes.edge.log()).not.toContain("refused");
  expect(await cluster.run(["members", "retire", "edge", "--yes"])).toMatchObject({ code: 0 });
  await eventually(async () => {
    const seen = await countsOf();
    return { found: seen.edge.length === seen.full.length || undefined, seen };
  });
  const { full, edge, stderr } = await countsOf();
  expect(edge, stderr).toEqual(full);
});
