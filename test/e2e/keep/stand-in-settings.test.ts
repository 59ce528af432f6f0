/** A stand-in gives the answers of the node that it replaces, whatever its own settings are. */

import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { KeepCluster, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { eventually } from "../../support/polling.js";

const cluster = new KeepCluster();
afterAll(() => cluster.close());

const RANGE = ["--since", "2026-03-02T10:00Z", "--until", "2026-03-02T11:00Z"];
const TEXT = "2026-03-02 19:15:30 INFO an order was paid in tokyo\n";
const JSON_LINE = '{"time":"2026-03-02T10:20:00Z","level":"error","msg":"failed"}\n';

test("A dead node's logs keep their time zone, their latest format and their exclusions", async () => {
  const append = (name: string, text: string): void => appendFileSync(join(cluster.logs("b"), name), text);
  const keep = ["--keep", "web=7d", "--keep-in", join(cluster.directory, "shared"), ...QUICKLY];
  append("long.log", TEXT.repeat(1500));
  append("short.log", '{"time":"2026-03-02T10:20:00Z","msg":"started"}\n'.repeat(50));
  await cluster.start("a", [...keep, "--log-tz", "web=Europe/Berlin", "--exclude", join(cluster.logs("a"), "short*")]);
  await cluster.start("b", [...keep, "--log-tz", "web=Asia/Tokyo"]);
  await cluster.converge();
  await cluster.poll("b");
  append("long.log", JSON_LINE.repeat(1000));
  append("short.log", JSON_LINE.repeat(20));
  const sql = "SELECT count(*) AS n, count_if(_level = 'error') AS errors FROM 'web:'";
  const answers = async (): Promise<unknown> => [
    await cluster.rows("a", sql, RANGE),
    await cluster.rows("a", sql, [...RANGE, "--log-tz", "UTC"]),
  ];
  const expected = [[{ n: 2570, errors: 1020 }], [{ n: 1070, errors: 1020 }]];
  expect(await answers()).toEqual(expected);

  // `forget` returns once everything is uploaded.
  expect((await cluster.run("a", ["forget", "nothing", "web:", "--yes"])).code).toBe(0);
  await cluster.kill("b");
  await eventually(async () => {
    const seen = (await cluster.run("a", ["members"])).stdout;
    return { found: seen.includes("dead") || undefined, seen };
  });
  expect(await answers()).toEqual(expected);
  expect((await cluster.run("a", ["members", "retire", "b", "--yes"])).code).toBe(0);
  expect((await cluster.run("a", ["forget", "tokyo", "web:", ...RANGE, "--yes"])).stdout).toContain(
    "Removed 1,500 records",
  );
});
