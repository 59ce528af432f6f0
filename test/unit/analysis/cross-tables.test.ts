import { expect, test } from "vitest";
import { crossTables, valueCountsOf } from "../../../src/analysis/causes/count-values.js";
import { sharedScans } from "../../../src/analysis/run-named.js";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { analyzeLogs } from "../../../src/client/analyze-logs.js";
import { json, logsOf, timeOf } from "./scripted-logs.js";

const FIELDS = ["a", "b", "c", "d", "e", "f"];
const VALUES = ["v0", "v1", "v2", "v3", "v4", "v5"];
const candidates = FIELDS.map((field) => ({ dimension: { field, sql: field, search: String }, values: VALUES }));
const msAt = (second: number): number => Date.parse(timeOf(second));
const selection = {
  condition: "_level = 'error'",
  baselineMs: msAt(0),
  window: { fromMs: msAt(60), untilMs: msAt(100) },
};

test.each([
  { name: "correlated values in one table", isIndependent: false, areCorrelated: true, tables: 1, scans: 1 },
  { name: "independent values in several tables", isIndependent: true, areCorrelated: false, tables: 2, scans: 1 },
  {
    name: "values that were wrongly taken as correlated",
    isIndependent: true,
    areCorrelated: true,
    tables: 2,
    scans: 2,
  },
])("Counts are exact for $name", async ({ isIndependent, areCorrelated, tables, scans }) => {
  const random = new SeededRandom(1);
  const records = Array.from({ length: 25_000 }, (_, index) => {
    const draw = (): number => (isIndependent ? random.next() : index) % 8;
    const values = FIELDS.map(draw).map((value) => (value === 7 ? undefined : `v${value}`));
    return { second: Math.floor(index / 250), level: index % 3 === 0 ? "error" : "info", values };
  });
  const logs = logsOf(1, () =>
    records.map(({ second, level, values }) =>
      json("api", second, level, "served", Object.fromEntries(FIELDS.map((field, at) => [field, values[at]]))),
    ),
  );
  let calls = 0;
  const { value: found } = await analyzeLogs(logs, { title: "test" }, (run) => {
    const ask = sharedScans((request) => {
      calls += 1;
      return run(request);
    });
    return crossTables(ask, candidates, selection, areCorrelated);
  });
  expect([found.length, calls]).toEqual([tables, scans]);
  for (const [at, own] of candidates.entries()) {
    const count = (level: string, has: (value: string | undefined) => boolean): readonly number[] =>
      [false, true].map(
        (isLater) =>
          records.filter((one) => one.level === level && one.second >= 60 === isLater && has(one.values[at])).length,
      );
    const countsOf = (has: (value: string | undefined) => boolean) => ({
      matches: count("error", has),
      others: count("info", has),
    });
    expect(valueCountsOf(own, found)).toMatchObject(
      VALUES.map((value) => ({ value, ...countsOf((one) => one === value), withField: countsOf(Boolean) })),
    );
  }
});
