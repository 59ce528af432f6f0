/** Exact quantiles of groups whose distinct values exceed the memory budget, compared with a sorted array. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("quantiles");
afterAll(() => removeDirectory(directory));

const ROWS = 60_000;
const scrambled = (index: number): number => (index * 7919) % ROWS;

/** One route has most records, and one in seven values occurs twice. The values have both signs, and vary in all 64 bits. */
const RECORDS = Array.from({ length: ROWS }, (_, index) => {
  const seed = scrambled(index % 7 === 0 ? index + 1 : index);
  return {
    route: index % 10 === 0 ? `/rare/${index % 3000}` : index % 10 === 1 ? null : "/cart",
    id: BigInt.asIntN(64, BigInt(seed) * 0x9e37_79b9_7f4a_7c15n),
    ms: Math.sin(seed) * 10 ** (seed % 9),
  };
});
const log = join(directory, "app.json");
writeFileSync(
  log,
  RECORDS.map(({ route, id, ms }) => `{"route":${JSON.stringify(route)},"id":${id},"ms":${ms}}\n`).join(""),
);

const ascending = <Item extends number | bigint>(values: readonly Item[]): readonly Item[] =>
  values.toSorted((left, right) => (left < right ? -1 : Number(left > right)));

const percentile = <Item>(sorted: readonly Item[], percent: number): Item | undefined =>
  sorted[Math.max(0, Math.ceil((sorted.length * percent) / 100) - 1)];

async function spilledRows(sql: string): Promise<readonly unknown[]> {
  const { table, stats } = await runLocalQuery({ sql, files: [log], threads: 1, memoryBytes: 2_000_000 });
  expect(stats.spilledBytes).toBeGreaterThan(1_000_000);
  return [...table.rows];
}

test("the percentiles of a single large group are logged values", async () => {
  const [ids, times] = [ascending(RECORDS.map(({ id }) => id)), ascending(RECORDS.map(({ ms }) => ms))];
  const sql = "SELECT quantile(id, 0), p50(id), p99(id), quantile(id, 1), p90(ms), p95(ms), p999(ms)";
  expect(await spilledRows(sql)).toEqual([
    [
      ...[0, 50, 99, 100].map((percent) => percentile(ids, percent)),
      ...[90, 95, 99.9].map((percent) => percentile(times, percent)),
    ],
  ]);
});

test("large groups, small groups and a NULL key each get their own percentile", async () => {
  const routes = [...new Set(RECORDS.map(({ route }) => route))];
  const expected = routes.map((route) => {
    const times = ascending(RECORDS.filter((record) => record.route === route).map(({ ms }) => ms));
    return [route, percentile(times, 50), percentile(times, 99)];
  });
  const rows = await spilledRows("SELECT route, p50(ms), p99(ms) GROUP BY route");
  expect(new Set(rows)).toEqual(new Set(expected));
});

test("interpolated quantiles are the same as in memory", async () => {
  const sql = "SELECT id > 0 AS sign, median(ms), quantile_cont(ms, [0.1, 0.777]), median(id) GROUP BY 1 ORDER BY 1";
  const { table } = await runLocalQuery({ sql, files: [log], threads: 1 });
  expect(await spilledRows(sql)).toEqual([...table.rows]);
});
