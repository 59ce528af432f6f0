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

test("A sample covers a failing machine whose log is too small for blocks", async () => {
  const logs = logsOf(600, (second) => [
    ...times(250, (at) =>
      json("big", second, second >= 400 && at % 4 === 0 ? "error" : "info", "served", { zone: "a" }),
    ),
    ...times(8, () => json("small", second, second >= 400 ? "error" : "info", "served", { zone: "b" })),
  ]);
  const { value, bytes } = await measured(logs, (run) => explainWhy(run, {}));
  expect(value.findings).toContainEqual(expect.objectContaining({ value: "small", matches: 1600 }));
  expect(value.notDifferent).not.toContain("zone");
  expect(bytes.reduce((sum, own) => sum + own) / Math.max(...bytes)).toBeLessThan(2.5);
});

test("A sample is drawn again if the blocks miss a burst", async () => {
  const logs = logsOf(1000, (second) => times(60, () => json("api", second, "info", "served")));
  const window = { fromMs: msAt(0), untilMs: msAt(1000) };
  const part = { file: `${logs.inputs[0]}/api/out.log`, firstMs: window.fromMs, lastMs: window.untilMs, bytes: 4e6 };
  const stratum = { condition: "_offset % 262144 > 200000", window, records: 14_000, size: 600 };
  const { value, bytes } = await measured(logs, (run) => drawSamples(run, [part], [stratum], ["_offset"]));
  expect(bytes).toHaveLength(2);
  expect(bytes[0]).toBeLessThan(bytes[1] / 8);
  expect(value[0].length).toBeGreaterThan(450);
});

test("The errors of a far smaller incident are not counted in a concurrent one", async () => {
  const logs = logsOf(1800, (second) => [
    ...times(3, (at) =>
      json(
        "api",
        second,
        second >= 1200 && at > 0 ? "error" : "info",
        second >= 1200 && at > 0 ? "order was lost" : "served",
      ),
    ),
    json("mailer", second, "info", "sent"),
    second >= 720 && second % 12 === 0 && json("mailer", second, "error", "template missing"),
  ]);
  const { incidents } = await why(logs);
  expect(incidents.map(({ window }) => window.matches).sort((a, b) => b - a)).toEqual([1200, 90]);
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
