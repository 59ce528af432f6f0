import { describe, expect, it } from "vitest";
import { buildCharts, type ChartOptions } from "../../../../src/charts/build-charts.js";
import type { Cell, ChartInput, FigureChart, TimeChart } from "../../../../src/charts/chart-model.js";
import { chartShape } from "../../../../src/charts/chart-shape.js";
import { stacked } from "../../../../src/charts/time-chart.js";
import { valueAxis, valueText } from "../../../../src/charts/units.js";
import type { ResultColumn } from "../../../../src/job/result.js";
import { terminalCharts } from "../../../../src/report/terminal/terminal-chart.js";

const MINUTE = 60_000;
const T = "time_bucket('1 minute', _time) AS t";
const TYPES: Readonly<Record<string, ResultColumn["type"]>> = { t: "timestamp", k: "string" };

/** A column named `t` is a time, `k` is text, and the others are numbers. */
function inputOf(sql: string, names: string, rows: readonly (readonly Cell[])[] = []): ChartInput {
  const table = { columns: names.split(" ").map((name) => ({ name, type: TYPES[name] ?? "f64" })), rows };
  return { shape: chartShape(sql, table), table };
}

const chartOf = (input: ChartInput, options?: ChartOptions) =>
  buildCharts(input, options).charts[0] as TimeChart & Omit<FigureChart, "kind">;
const valuesOf = ({ series }: Pick<TimeChart, "series">) =>
  Object.fromEntries(series.map(({ name, values }) => [name, values]));

it.each([
  ["2 hours", "2025-03-30T00:00+01:00", "2025-03-30T03:00+02:00"],
  ["2 hours", "2025-03-30T03:00+02:00", "2025-03-30T04:00+02:00"],
  ["6 hours", "2025-03-30T00:00+01:00", "2025-03-30T06:00+02:00"],
  ["6 hours", "2025-10-26T00:00+02:00", "2025-10-26T06:00+01:00"],
  ["1 day", "2025-10-26T00:00+02:00", "2025-10-27T00:00+01:00"],
])("the last bucket of %s from %s ends by the zone's clock", (width, start, end) => {
  const isSummer = (ms: number): boolean => ms >= Date.UTC(2025, 2, 30, 1) && ms < Date.UTC(2025, 9, 26, 1);
  const sql = `SELECT time_bucket('${width}', _time) AS t, count(*) AS n GROUP BY 1`;
  const { intervals } = chartOf(inputOf(sql, "t n", [[Date.parse(start), 1]]), {
    kind: "bars",
    offsetMs: (ms) => (isSummer(ms) ? 120 : 60) * MINUTE,
  });
  expect(intervals).toMatchObject([{ sinceMs: Date.parse(start), untilMs: Date.parse(end) }]);
});

describe("the columns of a result", () => {
  it.each([
    [`SELECT ${T}, count(*) AS n GROUP BY 1`, "t n", "bars", 0],
    [`SELECT ${T}, round(sum(bytes) / 60, 1) AS n GROUP BY 1`, "t n", "bars", 0],
    [`SELECT * FROM (SELECT ${T}, count_if(x > 1) AS n GROUP BY 1)`, "t n", "bars", 0],
    [`WITH c(t, m) AS (SELECT ${T}, count(*) GROUP BY 1) SELECT t, m AS n FROM c`, "t n", "bars", 0],
    [`SELECT ${T}, count(*) AS n GROUP BY 1 HAVING n > 5`, "t n", "bars", null],
    [`SELECT ${T}, count(*) AS n GROUP BY 1 ORDER BY n DESC LIMIT 2`, "t n", "bars", null],
    [`SELECT ${T}, count(*) AS n GROUP BY 1 LIMIT 3`, "t n", "bars", 0],
    [`SELECT ${T}, count(DISTINCT u) AS n GROUP BY 1`, "t n", "line", 0],
    [`SELECT ${T}, p95(x) AS n GROUP BY 1`, "t n", "line", null],
    [`SELECT ${T}, sum(x) / count(*) AS n GROUP BY 1`, "t n", "line", null],
    [`SELECT ${T}, sum(count(*)) OVER (ORDER BY t) AS n GROUP BY 1`, "t n", "line", null],
    ["SELECT _time AS t, x AS value", "t value", "line", undefined],
  ])("decide the chart and the value of a missing interval: %s", (sql, names, kind, missing) => {
    const chart = chartOf(
      inputOf(sql, names, [
        [2 * MINUTE, 9],
        [0, 7],
      ]),
    );
    expect(chart.kind).toBe(kind);
    expect(chart.series[0]?.values).toEqual(missing === undefined ? [7, 9] : [7, missing, 9]);
  });

  it.each([
    ["SELECT status, count(*) AS n GROUP BY 1", "status n", [[200, 1]], "bar"],
    ["SELECT count(*) AS n, avg(x) AS m", "n m", [[1, 2]], "stat"],
    ["SELECT k, count(*) AS n, avg(x) AS m GROUP BY 1", "k n m", [["a", 1, 2]], "table"],
    ["SELECT _time AS t, x", "t x", [[0, 1]], "table"],
    [
      `SELECT ${T}, count(*) AS n GROUP BY 1, k`,
      "t n",
      [
        [0, 1],
        [0, 2],
      ],
      "table",
    ],
    [
      `SELECT ${T}, count(*) AS n GROUP BY 1`,
      "t n",
      [
        [0, 1],
        [60_000 * MINUTE, 2],
      ],
      "table",
    ],
  ])("decide the kind: %s", (sql, names, rows, kind) => {
    expect(buildCharts(inputOf(sql, names, rows)).kind).toBe(kind);
  });

  it.each([
    ["p95(duration_ms)", "n", "ms"],
    ["round(avg(request_time), 2)", "n", "s"],
    ["sum(body_bytes_sent)", "n", "bytes"],
    ["max(responseTimeUs)", "n", "us"],
    ["avg(duration_ms) / 1000", "n", "number"],
    ["avg(request_time) * 1000", "took_ms", "ms"],
    ["count(duration_ms)", "over_500_ms", "count"],
    ["count(*) / 60", "lines_per_s", "number"],
    ["100.0 * count_if(status >= 500) / count(*)", "n", "percent"],
    ["100 * avg(x) / 7", "n", "number"],
  ])("give %s AS %s the unit %s", (expression, name, unit) => {
    expect(inputOf(`SELECT ${expression} AS ${name}`, name).shape.measurements[0]?.unit).toBe(unit);
  });

  it("get one chart per unit, and two counts are not stacked", () => {
    const sql = `SELECT ${T}, count(*) AS n, p95(a_ms) AS p, count_if(_level = 'error') AS e GROUP BY 1`;
    const charts = buildCharts(inputOf(sql, "t n p e", [[0, 9, 8, 7]])).charts as readonly TimeChart[];
    expect(charts.map((chart) => [chart.kind, valuesOf(chart)])).toEqual([
      ["line", { n: [9], e: [7] }],
      ["line", { p: [8] }],
    ]);
    expect(charts[0]?.series.map(({ color }) => color)).toEqual([0, "error"]);
  });
});

describe("the series", () => {
  const rows = [
    [0, "a", 5],
    [MINUTE, "a", 5],
    [0, "b", 8],
    [0, null, 1],
    [MINUTE, "c d", 2],
  ];
  const grouped = (measurement: string): ChartInput =>
    inputOf(`SELECT ${T}, k, ${measurement} AS n WHERE status >= 500 GROUP BY ALL`, "t k n", rows);

  it("of a count are the top ones by total, and the sum of the rest", () => {
    const chart = chartOf(grouped("count(*)"), { top: 2 });
    expect(valuesOf(chart)).toEqual({ a: [5, 5], b: [8, 0], "2 others": [1, 2] });
    expect(chart.series.map(({ color, filter }) => [color, filter.terms.join(" ")])).toEqual([
      ["error", "status:>=500 k:a"],
      [0, "status:>=500 k:b"],
      ["rest", "status:>=500 -k:a -k:b"],
    ]);
  });

  it("of a percentile are the top ones by peak, and the rest is only named", () => {
    const chart = chartOf(grouped("p95(x)"), { top: 1 });
    expect(valuesOf(chart)).toEqual({ b: [8, null] });
    expect(chart.rest).toEqual({ names: ["a", "c d", "NULL"], peak: 5, isSummed: false });
  });

  it("cover the range, and a stat is the last complete interval and its earlier value", () => {
    const input = {
      ...inputOf(`SELECT ${T}, count(*) AS n GROUP BY 1`, "t n", [
        [62 * MINUTE, 4],
        [63 * MINUTE, 1],
      ]),
      range: { sinceMs: 60.5 * MINUTE, untilMs: 63.5 * MINUTE },
    };
    const earlierBy = (shiftMs: number) => ({
      ...input,
      earlier: { shiftMs, table: { ...input.table, rows: [[2 * MINUTE, 3]] } },
    });
    const chart = chartOf(earlierBy(60 * MINUTE));
    expect(chart.series).toMatchObject([{ values: [0, 0, 4, 1], earlier: [0, 0, 3, 0] }]);
    expect(chart.intervals.map(({ isComplete }) => isComplete)).toEqual([false, true, true, false]);
    expect(chartOf(earlierBy(60 * MINUTE), { kind: "stat" }).figures).toMatchObject([{ value: 4, earlier: 3 }]);
    expect(chartOf(earlierBy(59.5 * MINUTE)).series).toMatchObject([{ earlier: null }]);
  });

  it.each([
    ["month", ["2026-01-01T00:00+01:00", "2026-05-01T00:00+02:00"], 5],
    ["day", ["2026-03-28T00:00+01:00", "2026-03-31T00:00+02:00"], 4],
  ])("have one interval per %s across a change of the clocks", (unit, times, count) => {
    const sql = `SELECT date_trunc('${unit}', _time) AS t, count(*) AS n GROUP BY 1`;
    expect(
      chartOf(
        inputOf(
          sql,
          "t n",
          times.map((time) => [Date.parse(time), 1]),
        ),
      ).intervals,
    ).toHaveLength(count);
  });

  it("stack away from zero on both sides", () => {
    expect(stacked([[2], [-1], [null], [3]]).map(({ from, to }) => [...from, ...to])).toEqual([
      [0, 2],
      [0, -1],
      [2, 2],
      [2, 5],
    ]);
  });
});

it.each([
  ["500 <= status AND k IN ('A', 'B c')", 'status:>=500 k:(A OR "B c")', true],
  ["k <> 'A'", "k:* -k:A", true],
  ["k = 'a' AND _level = 'warn'", "k:/(?-i)\\Aa\\z/ level:warn", true],
  ["NOT (k IS NULL OR n BETWEEN 1 AND 2)", "k:* n:* -n:[1 TO 2]", true],
  ["k = 'A' AND n = 1 OR k = 'B'", "(k:A n:1 OR k:B)", true],
  ["k = 'A' AND length(k) > 1", "k:A", false],
  ["k = 'a' OR length(k) > 1", "", false],
])("WHERE %s becomes the search %s", (condition, search, isExact) => {
  const { filter } = inputOf(`SELECT count(*) AS n2 WHERE ${condition}`, "n2").shape;
  expect([filter.terms.join(" "), filter.isExact]).toEqual([search, isExact]);
});

it("formats values and axes in their units", () => {
  expect([valueText(1723, "ms"), valueText(0.25, "s"), valueText(1536, "bytes"), valueText(12_345, "count")]).toEqual([
    "1.72 s",
    "250 ms",
    "1.5 KiB",
    "12,345",
  ]);
  const ticksOf = (...given: Parameters<typeof valueAxis>): string =>
    valueAxis(...given)
      .ticks.map(({ text }) => text)
      .join();
  expect(ticksOf(100, 1760, "ms", 4)).toBe("0,0.5 s,1 s,1.5 s,2 s");
  expect(ticksOf(0, 0, "count", 4)).toBe("0,1");
  expect(ticksOf(-19_000, 0, "number", 2)).toBe("-20k,-10k,0");
});

it("draws labels in a terminal as text, within its width", () => {
  const rows = Array.from({ length: 500 }, (_, index) => [index * MINUTE, `\u001b[31m${index % 2}`, index]);
  const { charts } = buildCharts(inputOf(`SELECT ${T}, k, count(*) AS n GROUP BY ALL`, "t k n", rows));
  const text = terminalCharts(charts, { width: 72, colors: false, isAscii: true, zoneName: "UTC", offsetMs: () => 0 });
  expect(text).toMatch(/^n by k {2}per minute, UTC; a column is the highest of 8 intervals\n/);
  expect(text).toMatch(/^o \\u\{1b\}\[31m1 +0 +499 +499$/m);
  expect(text.split("\n").filter((line) => !/^[ -~]{0,72}$/.test(line))).toEqual([]);
});
