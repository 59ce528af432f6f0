/** Counts the work that growing logs cause. Unlike times, these counts hold on any machine. */

import { appendFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { reachOf } from "../../../src/engine/front/formats.js";
import { KeepCluster } from "../../support/clusters/keep-cluster.js";
import { eventually } from "../../support/polling.js";
import { RandomStream } from "../../support/random-stream.js";

const [FILES, HOUR_MS] = [8, 3_600_000];
const cluster = new KeepCluster();
const pathOf = (file: number) => join(cluster.logs("a"), `app${String.fromCharCode(97 + file)}.log`);
const lineAt = (timeMs: number, msg = "paid") =>
  `${JSON.stringify({ time: new Date(timeMs).toISOString(), level: "info", msg, took: 5, pad: "x".repeat(100) })}\n`;
const oldLines = (count: number) =>
  Array.from({ length: count }, (_, n) => lineAt(Date.now() - 2 * HOUR_MS + n)).join("");

beforeAll(async () => {
  for (let file = 0; file < FILES; file += 1) writeFileSync(pathOf(file), oldLines(9500 + file));
  await cluster.start("a");
});
afterAll(() => cluster.close());

async function metric(pattern: string): Promise<number> {
  const text = await (await fetch(`http://${cluster.node("a").http}/metrics`)).text();
  return Number(new RegExp(`^logmr_${pattern} (\\S+)`, "m").exec(text)?.[1] ?? 0);
}
const scans = () => metric('work_duration_seconds_count{\\w+="scan"}');

test("an append does not rewrite the generations", async () => {
  const count = async (id: string) => {
    for (let file = 0; file < FILES; file += 1) appendFileSync(pathOf(file), lineAt(Date.now(), id));
    const sql = `SELECT count(*) AS n FROM 'web:**' WHERE msg = '${id}'`;
    expect(await cluster.rows("a", sql)).toEqual([{ n: FILES }]);
    return statSync(join(cluster.directory, "a/generations.json")).mtimeMs;
  };
  expect(await count("first")).toBe(await count("second"));
});

test("a repeated small search is one scan, and skips the text that the first one has found to be old", async () => {
  const search = async (id: string) => {
    for (let file = 0; file < FILES; file += 1) appendFileSync(pathOf(file), lineAt(Date.now(), id));
    const before = [await scans(), await metric("scanned_bytes_total")];
    expect((await cluster.run("a", ["search", id, "--since", "15m", "--lines", "50"])).stdout).toContain(id);
    return [(await scans()) - before[0], (await metric("scanned_bytes_total")) - before[1]];
  };
  const [firstScans, firstBytes] = await search("order-1");
  const [laterScans, laterBytes] = await search("order-2");
  expect([firstScans, laterScans]).toEqual([2, 1]);
  // An append can complete a crash that began this far from the end, so every search reads these bytes.
  const openBytes = FILES * reachOf('json:[["time","timestamp"]]');
  expect(laterBytes - openBytes).toBeLessThan((firstBytes - openBytes) / 3);
  expect(laterBytes).toBeLessThan(firstBytes);
});

test("rules skip the old parts of growing logs, and still count every line between old ones", async () => {
  const common = { sources: ["web"], every: "2s", window: "10m", above: 1000 };
  const rules = [
    { ...common, name: "text", search: "refund" },
    { ...common, name: "count", sql: "SELECT count(*) AS value WHERE msg = 'refund'" },
    { ...common, name: "sum", sql: "SELECT sum(took) / 5 AS value WHERE msg = 'refund'" },
  ];
  writeFileSync(join(cluster.directory, "rules.yaml"), JSON.stringify({ rules }));
  expect((await cluster.run("a", ["alerts", "apply", join(cluster.directory, "rules.yaml")])).code).toBe(0);
  const untilAll = (expected: number) =>
    eventually(async () => {
      const listed = JSON.parse((await cluster.run("a", ["alerts", "list", "--output", "json"])).stdout);
      const seen = listed.map(({ recent }) => recent.at(-1)?.value);
      return { ...(String(seen) === String(rules.map(() => expected)) && { found: true }), seen };
    });
  const random = new RandomStream(1, "appends");
  const counts = [0, 0];
  const append = (file: number) => {
    const late = lineAt(Date.now() - random.integer(0, 60_000), "refund");
    appendFileSync(pathOf(file), oldLines(random.integer(0, 1000)) + late + oldLines(random.integer(0, 1000)));
    counts[file] += 1;
    return untilAll(counts[0] + counts[1]);
  };
  await append(0);
  const [bytesBefore, scansBefore] = [await metric("scanned_bytes_total"), await scans()];
  for (const file of [1, 0, 1]) await append(file);
  const bytesPerScan = ((await metric("scanned_bytes_total")) - bytesBefore) / ((await scans()) - scansBefore);
  expect(bytesPerScan).toBeLessThan((FILES * statSync(pathOf(2)).size) / 3);
  // The new text has a match where the zone map of the former text has only old lines.
  writeFileSync(pathOf(2), oldLines(100) + lineAt(Date.now(), "refund") + oldLines(10_000));
  await untilAll(5);
});
