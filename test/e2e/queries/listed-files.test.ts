/** Holders that keep the lists of their files, together with one whose few files are in the manifest. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openClient } from "../../../src/client/open-client.js";
import { TailCluster } from "../../support/clusters/tail-cluster.js";
import { runClient } from "../../support/node-process.js";

const cluster = new TailCluster();
const FILES = { one: 20, two: 2, three: 35 };
const LINES = 1500;
/** All records, in the order of the input. */
const records = [];

const run = (...args) => runClient([...args, "--node", cluster.node("one").grpc]);
async function rowsOf(sql: string) {
  const { stdout, ...rest } = await run("query", sql, "web:", "--output", "json");
  expect(rest).toEqual({ code: 0, stderr: "" });
  return JSON.parse(stdout);
}

beforeAll(async () => {
  for (const name of Object.keys(FILES)) await cluster.start(name);
  await cluster.converge();
  for (const name of Object.keys(FILES).sort((left, right) =>
    cluster.node(left).id < cluster.node(right).id ? -1 : 1,
  )) {
    for (let file = 10; file < 10 + FILES[name]; file += 1) {
      const own = Array.from({ length: LINES }, (_, line) => {
        const n = records.length + line;
        const time = new Date(Date.UTC(2026, 0, 1) + n * 1000).toISOString();
        return {
          time,
          n,
          id: `id-${n}-end`,
          cost: name === "three" && file === 30 ? 0.5 : 1,
          user: `user-${(n * 7) % 40_000}`,
        };
      });
      records.push(...own);
      const text = own.map((record) => `${JSON.stringify(record)}\n`).join("");
      writeFileSync(
        join(cluster.logs(name), `app-${file}.log${file % 2 ? ".gz" : ""}`),
        file % 2 ? gzipSync(text) : text,
      );
    }
  }
});
afterAll(() => cluster.close());

test("Rows are in the order of the input, with and without LIMIT", async () => {
  const expected = records.filter(({ n }) => n % 500 === 0).map(({ n }) => ({ n }));
  expect(await rowsOf("SELECT n WHERE n % 500 = 0")).toEqual(expected);
  expect(await rowsOf("SELECT n WHERE n % 500 = 0 LIMIT 120")).toEqual(expected.slice(0, 120));
});

test("Types are unified across holders", async () => {
  expect(await rowsOf("SELECT sum(cost) AS cost")).toEqual([{ cost: records.length - LINES / 2 }]);
});

test("Large partials are merged by hash bucket", async () => {
  const rows = await rowsOf('SELECT "user", min(n) AS n GROUP BY 1 HAVING count(*) = 3 ORDER BY 2');
  expect(rows).toEqual(records.slice(0, records.length - 80_000).map(({ user, n }) => ({ user, n })));
});

test("A subquery may be too large for the pulls", async () => {
  expect(await rowsOf("SELECT count(*) AS n FROM logs WHERE id IN (SELECT id FROM logs WHERE n % 2 = 0)")).toEqual([
    { n: records.length / 2 },
  ]);
});

test("A search finds one line, and the newest lines", async () => {
  expect((await run("search", "id-31234-end", "web:")).stdout.match(/id-\d+-end/g)).toEqual(["id-31234-end"]);
  const newest = (await run("search", "user", "web:", "-n", "3")).stdout.match(/id-\d+-end/g);
  expect(newest.toSorted()).toEqual(records.slice(-3).map(({ id }) => id));
});

test("A result that is too large fails the job", async () => {
  const { code, stderr } = await run("query", "SELECT _raw", "web:", "--max-result", "1MiB");
  expect({ hasFailed: code !== 0, stderr }).toEqual({
    hasFailed: true,
    stderr: expect.stringContaining("--max-result"),
  });
});

test("A snapshot survives the loss of its entry node and the restart of a holder", async () => {
  const entry = await cluster.start("entry");
  await cluster.converge();
  const client = await openClient({ inputs: ["web:"], node: entry.grpc });
  await client.snapshot("test", async ({ query }) => {
    const count = async (least) =>
      Number((await query({ sql: `SELECT count(*) FROM logs WHERE n >= ${least}` })).table.rows[0][0]);
    expect(await count(1)).toBe(records.length - 1);
    await cluster.kill("three");
    const waiting = count(2);
    await expect
      .poll(async () => (await run("jobs", "--output", "json")).stdout, { timeout: 60_000 })
      .toContain("RUNNING");
    await cluster.kill("entry");
    await cluster.start("three");
    expect(await waiting).toBe(records.length - 2);
  });
  await cluster.start("entry");
  await cluster.converge();
});

test("A truncated archive is named", async () => {
  const text = records.slice(0, 20_000).map((record) => `${JSON.stringify(record)}\n`);
  writeFileSync(join(cluster.logs("three"), "cut.log.gz"), gzipSync(text.join("")).subarray(0, -500));
  expect((await run("query", "SELECT count(*)", "web:", "--allow-incomplete")).stderr).toContain("web:cut.log.gz");
});
