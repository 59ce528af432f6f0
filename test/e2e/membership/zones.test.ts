/** Real nodes in two zones: the `_zone` column, and large aggregations that are merged within a zone first. */

import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TailProcess } from "../../support/clusters/tail-cluster.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const LINES = 3000;
const processes = new Processes();
const pathOf = (...names: string[]): string => join(processes.directory, ...names);
const nodes = new Map<string, NodeProcess>();
const address = (): string => nodes.get("a")?.grpc ?? "";

async function start(name: string, zone: string): Promise<void> {
  const seed = nodes.get("a")?.listen;
  const flags = ["--name", name, "--zone", zone, "--threads", "1", "--data-dir", pathOf(`data-${name}`)];
  flags.push("--logs", `web=${pathOf(name)}`, ...(seed === undefined ? [] : ["--join", seed]));
  nodes.set(name, await processes.node([...flags, "--part-size", "64KiB"]));
}

async function rowsOf(...args: string[]): Promise<unknown> {
  const { stdout, stderr } = await runClient([...args, "--output", "json"]);
  return stdout === "" ? stderr : JSON.parse(stdout);
}

const untilZones = (expected: string): Promise<true> =>
  eventually(async () => {
    const members = (await rowsOf("members", "--node", address())) as { name: string; zone: string; state: string }[];
    const alive = members.filter(({ state }) => state === "alive");
    const seen = alive
      .map(({ name, zone }) => `${name}=${zone}`)
      .sort()
      .join(" ");
    return seen === expected ? { found: true, seen } : { seen };
  });

const linesByZone = (): Promise<unknown> =>
  rowsOf("query", "SELECT _zone, count(*) AS n FROM 'web:app.log' GROUP BY 1 ORDER BY 1", "--node", address());

beforeAll(async () => {
  for (const [index, name] of ["a", "b", "c", "d"].entries()) {
    mkdirSync(pathOf(name));
    const lineOf = (_: unknown, line: number): string =>
      `{"user":${line + 500 * index},"took":${(line * 7919 + index) % 1000}}\n`;
    writeFileSync(pathOf(name, "app.log"), Array.from({ length: LINES }, lineOf).join(""));
    await start(name, index < 2 ? "east" : "west");
  }
  await untilZones("a=east b=east c=west d=west");
});

afterAll(() => processes.close());

test.each([
  "SELECT user, avg(took) AS took FROM logs GROUP BY 1 HAVING count(*) = 4 ORDER BY 2 DESC, 1 LIMIT 5",
  "SELECT user, sum(took) AS took FROM logs GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 5",
  "SELECT count(DISTINCT user) AS users FROM logs",
])("%s has the result of a local query", async (sql) => {
  const local = await rowsOf("query", sql, ...[...nodes.keys()].map((name) => pathOf(name, "app.log")));
  expect(local).toEqual(expect.arrayContaining([expect.any(Object)]));
  expect(await rowsOf("query", sql, "web:app.log", "--node", address())).toEqual(local);
});

test("zone: selects records in a search and in a tail", async () => {
  const found = await runClient(["search", "zone:west user:1500", "web:", "--node", address(), "--output", "ndjson"]);
  expect(
    found.stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line).node),
  ).toEqual(["c", "d"]);
  expect(found.stderr).not.toMatch(/not a field|none of the zones/);
  const misspelled = await runClient(["search", "zone:wset", "web:", "--node", address()]);
  expect(misspelled.stderr).toMatch(/zone:wset matches none of the zones with records: east.* west/);
  const excluded = await runClient(["search", "user:1500 NOT zone:wset", "web:", "--node", address()]);
  expect(excluded.stderr).toMatch(/zone:wset matches none of the zones/);
  for (const name of ["a", "c"]) writeFileSync(pathOf(name, "live.log"), "");
  const tail = new TailProcess(["zone:west OR last", "web:live.log", "--node", address()]);
  processes.adopt(tail.process);
  await tail.started();
  for (const name of ["a", "c"]) appendFileSync(pathOf(name, "live.log"), `first of ${name}\nlast of ${name}\n`);
  await tail.until(() => tail.lines.filter((line) => line.startsWith("last")).length === 2);
  expect([...tail.lines].sort()).toEqual(["first of c", "last of a", "last of c"]);
  await tail.interrupt();
});

test("_zone follows a node that moves to another zone, although its partials are cached", async () => {
  expect(await linesByZone()).toEqual([
    { _zone: "east", n: 2 * LINES },
    { _zone: "west", n: 2 * LINES },
  ]);
  nodes.get("d")?.process.kill("SIGTERM");
  await nodes.get("d")?.ended;
  await start("d", "east");
  await untilZones("a=east b=east c=west d=east");
  expect(await linesByZone()).toEqual([
    { _zone: "east", n: 3 * LINES },
    { _zone: "west", n: LINES },
  ]);
});

test("in a local file, _zone is NULL or the log's own key, and zone: is a field or text", async () => {
  writeFileSync(pathOf("own.log"), '{"_zone":"mine","zone":"dns"}\n');
  writeFileSync(pathOf("text.log"), "limited by zone:one\nnot limited\n");
  expect(await rowsOf("query", "SELECT _zone", pathOf("own.log"))).toEqual([{ _zone: "mine" }]);
  expect(await rowsOf("query", "SELECT DISTINCT _zone", pathOf("text.log"))).toEqual([{ _zone: null }]);
  const search = async (text: string, file: string) => (await runClient(["search", text, pathOf(file)])).stdout;
  expect(await search("zone:dns", "own.log")).toContain("mine");
  expect((await search("zone:one", "text.log")).trim().split("\n")).toEqual([expect.stringContaining("zone:one")]);
});
