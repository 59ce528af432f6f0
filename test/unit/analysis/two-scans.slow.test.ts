/** How much `why` reads of large logs, and that its samples lose no incident. */

import { expect, test } from "vitest";
import { sharedScans } from "../../../src/analysis/run-named.js";
import { drawSamples } from "../../../src/analysis/series/draw-samples.js";
import { explainWhy } from "../../../src/analysis/why/explain-why.js";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { analyzeLogs } from "../../../src/client/analyze-logs.js";
import { json, logsOf, timeOf, why } from "./scripted-logs.js";

const msAt = (second) => Date.parse(timeOf(second));
const times = (count, make) => Array.from({ length: count }, (_, index) => make(index));

/** Runs an analysis. `bytes` has what each of its queries scanned. */
async function measured(logs, analyze) {
  const bytes = [];
  const { value } = await analyzeLogs(logs, { title: "test" }, (run) =>
    analyze(async (request) => {
      const result = await run(request);
      bytes.push(result.table.counters.bytes);
      return result;
    }),
  );
  return { value, bytes };
}

test("A storm of errors is explained in two scans, with exact figures", async () => {
  const random = new SeededRandom(1);
  let [failed, ofAcme] = [0, 0];
  const logs = logsOf(600, (second) =>
    times(200, () => {
      const tenant = ["acme", "globex", "hooli", "initech"][random.next() % 4];
      const fails = second >= 400 && random.next() % 100 < (tenant === "acme" ? 95 : 5);
      failed += Number(fails);
      ofAcme += Number(fails && tenant === "acme");
      const fields = { tenant, method: random.next() % 2 ? "GET" : "POST" };
      return json("api", second, fails ? "error" : "info", fails ? "order was lost" : "order was taken", fields);
    }),
  );
  const { value, bytes } = await measured(logs, (run) => explainWhy(run, {}));
  expect(value.incidents).toHaveLength(1);
  expect(value.window).toMatchObject({ from: timeOf(400), matches: failed });
  expect(value.findings[0]).toMatchObject({ field: "tenant", value: "acme", matches: ofAcme });
  expect(value.notDifferent).toContain("method");
  expect(bytes.reduce((sum, own) => sum + own) / Math.max(...bytes)).toBeLessThan(2.25);
});

test("A rise that a steady flood of errors hides is found, with exact figures", async () => {
  const random = new SeededRandom(2);
  const logs = logsOf(3600, (second) => [
    ...times(45, () => json("api", second, "error", "cache miss", { tenant: `shop-${random.next() % 3}` })),
    ...times(10, () => json("api", second, "info", "served", { tenant: "acme" })),
    ...times(second >= 3000 ? 4 : 0, () => json("api", second, "error", "cache miss", { tenant: "acme" })),
  ]);
  const { incidents } = await why(logs);
  expect(incidents).toMatchObject([
    { onset: timeOf(3000), scope: [{ field: "tenant", value: "acme" }], perMinute: 240, window: { matches: 4 * 600 } },
  ]);
});

test.each([
  { name: "one large file", files: 1, readsBlocks: true },
  { name: "files whose blocks all precede the records", files: 30, readsBlocks: false },
])("A sample of $name has its size, and covers its period", async ({ files, readsBlocks }) => {
  const logs = logsOf(1000, (second) =>
    times(180, (at) => json(`pod-${at % files}`, second, "info", "served", { at })),
  );
  const window = { fromMs: msAt(880), untilMs: msAt(1000) };
  const stratum = { condition: "true", window, records: 120 * 180, size: 600 };
  const { value, bytes } = await measured(logs, (run) => drawSamples(run, [stratum], ["epoch_ms(_time)"]));
  const timesMs = value[0].map(([ms]) => Number(ms));
  expect(bytes).toHaveLength(readsBlocks ? 1 : 2);
  expect(timesMs.length).toBeGreaterThan(450);
  expect(Math.min(...timesMs)).toBeGreaterThanOrEqual(window.fromMs);
  expect(Math.max(...timesMs) - Math.min(...timesMs)).toBeGreaterThan(80_000);
});

test("Shared scans remember their results, and divide more queries than a job can have", async () => {
  const logs = logsOf(150, (second) => [json("api", second, "info", "served", { second })]);
  const queries = times(150, (limit) => `SELECT count(*) FROM records() WHERE second < ${limit}`);
  const { value, bytes } = await measured(logs, async (run) => {
    const ask = sharedScans(run);
    return [await ask(queries), await ask(queries)];
  });
  expect(bytes).toHaveLength(2);
  for (const answers of value) expect(answers.map(({ table }) => Number(table.rows[0][0]))).toEqual(times(150, Number));
});
