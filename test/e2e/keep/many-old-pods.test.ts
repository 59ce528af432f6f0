import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { LINES_PER_POD, podHistory, podPathOf, requestIdOf } from "../../sim/keeper/pod-history.js";
import { KeepCluster, QUICKLY } from "../../support/clusters/keep-cluster.js";

const PODS = 2100;
const cluster = new KeepCluster();

beforeAll(async () => {
  for (const [name, bytes] of await podHistory({ source: "web", node: "a", pods: PODS, days: 1, endMs: Date.now() })) {
    const path = join(cluster.keptIn("a"), "web/a", name);
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileSync(path, bytes);
  }
  for (const name of ["a", "b"]) await cluster.start(name, ["--keep", "web=2d", ...QUICKLY]);
  await cluster.converge();
});
afterAll(() => cluster.close());

async function search(...words: string[]): Promise<string[]> {
  const { code, stdout, stderr } = await cluster.run("b", ["search", ...words]);
  expect(code, stderr).toBe(0);
  return stdout.trim().split("\n");
}

test("a search finds the line of an old pod, and its context, where a query finds them", async () => {
  const found = (await search(requestIdOf(77, 0), "-C", "1", "--output", "ndjson")).map((line) => JSON.parse(line));
  const sql = `SELECT _file AS file, _offset AS "offset", _raw AS raw, pod FROM 'web:${dirname(podPathOf(77))}/*' LIMIT 2`;
  expect(found).toMatchObject(await cluster.rows("b", sql));
  expect(found).toHaveLength(2);
});

test.each([
  ["step", PODS],
  ["namespace:team3", PODS / 7],
  ["pod:job-77", 1],
  ["workload:job*", PODS],
])("a search for %s counts the lines of %d pods", async (text, pods) => {
  expect(await search("-c", text)).toEqual([String(pods * LINES_PER_POD)]);
});

test("a time range without any kept line has no matches, and is no error", async () => {
  const { stdout, stderr } = await cluster.run("b", ["search", "-c", "level:info", "--since", "9d", "--until", "8d"]);
  expect(stdout, stderr).toBe("0\n");
});
