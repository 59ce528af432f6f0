import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test, vi } from "vitest";
import { expandPanelSql, sourcesOfItem } from "../../../src/analysis/dashboards/panel-sql.js";
import { dashboardsYaml, parseDashboards } from "../../../src/analysis/dashboards/parse-dashboards.js";
import { HOUR_MS, MINUTE_MS } from "../../../src/base/time-units.js";
import { chartShape } from "../../../src/charts/chart-shape.js";
import { openClient } from "../../../src/client/open-client.js";
import { expectedFrame } from "../../../src/console/dashboards/time-frame.js";
import { slidingSql, withCondition } from "../../../src/engine/front/sql.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { SHOP_DASHBOARD, shopLines } from "../../support/logs/shop-logs.js";
import { RandomStream } from "../../support/random-stream.js";
import { plainSql, respelledSql } from "./respelled-sql.js";

const withPanel = (panel: string): string =>
  `dashboards:\n  - name: a\n    panels:\n      - title: b\n        ${panel}\n`;

describe("The format", () => {
  test.each([
    ["dashboard: []", ':1: unknown key "dashboard"; did you mean "dashboards"?'],
    ["dashboards:\n  - title: a", ':2: a dashboard needs "name"'],
    ["dashboards:\n  - name: a\n  - name: a", ':3: two dashboards are named "a"'],
    ["dashboards:\n  - name: a\n    since: soon", ':3: "since" is "soon"'],
    ["views:\n  - name: a\n    sources: [/var/log]", ':3: "/var/log" is not a source'],
    ["views:\n  - name: a\n    search: '(a'", ":3: invalid search"],
    [withPanel("width: 3"), ':4: a panel needs "search", "sql" or "text"'],
    [withPanel("search: a\n        chart: pie"), ':6: "chart" is "pie"'],
    [withPanel("search: a\n        width: 13"), ':6: "width" is "13"; expected a whole number from 1 to 12'],
    [withPanel("sql: SELECT count(*)\n        by: route"), ':6: "by" needs "search"'],
    [withPanel("sql: SELECT $time, count(* GROUP BY ALL"), ":5: invalid sql"],
    [withPanel("sql: SELECT count(*) WHERE tenant = $tenant"), ":5: invalid sql: only $time"],
    [
      withPanel("sql: SELECT count(*) FROM logs JOIN 'db:' USING (id)"),
      ":5: invalid sql: a panel cannot name a second log",
    ],
    [
      withPanel(`search: ${"a ".repeat(20)}\n    title: ${"x".repeat(33_000)}`),
      ":2: this dashboard is larger than 32 KiB",
    ],
    [
      withPanel(`search: a${"\n      - {title: c, search: c}".repeat(40)}`),
      ":45: a dashboard can have at most 40 panels",
    ],
  ])("refuses mistake %#", (yaml, message) => {
    expect(() => parseDashboards("a.yaml", yaml, { isCluster: true })).toThrow(`a.yaml${message}`);
  });

  test("accepts a file as people save it", () => {
    const yaml =
      "\ufeff```yaml\r\ndashboards:\r\n\r\n- name: a\r\n  sources: web, db\r\n  panels: {title: 404, by: url, chart: Bar}\r\n```";
    const panels = [{ title: "404", search: "", by: "url", chart: "bar" }];
    expect(parseDashboards("a.yaml", yaml)).toEqual([
      { kind: "dashboard", definition: { name: "a", sources: ["web", "db"], panels } },
    ]);
  });

  test("reads what it writes", () => {
    const view = { name: "007", title: "<b>: #'\"", search: '"a b" -c', columns: ["a,b", "null"], sort: "-n" };
    const items = [
      { kind: "dashboard", definition: SHOP_DASHBOARD },
      { kind: "view", definition: view },
    ] as const;
    expect(parseDashboards("a.yaml", dashboardsYaml(items))).toEqual(items);
  });

  test("counts the source that a panel's SQL names", () => {
    const panels = [{ title: "a", sql: "SELECT $time, count(*) FROM 'db:*.log' GROUP BY ALL" }];
    expect(sourcesOfItem({ kind: "dashboard", definition: { name: "a", sources: ["web"], panels } })).toEqual([
      "web",
      "db:*.log",
    ]);
  });
});

test.each([
  ["SELECT $time, count(*) GROUP BY $time", "SELECT B AS time, count(*) WHERE c GROUP BY B"],
  ["SELECT $time AS t, '$time' WHERE a OR b -- $x", "SELECT B AS t, '$time' WHERE (a OR b) AND c -- $x"],
  ["SELECT * FROM 'web:' LIMIT 1", "SELECT * FROM logs WHERE c LIMIT 1"],
  ["WITH a AS (SELECT x FROM logs) SELECT x FROM a", "WITH a AS (SELECT x FROM logs WHERE c) SELECT x FROM a"],
  ["SELECT x WHERE x IN (SELECT y FROM logs)", "SELECT x WHERE (x IN (SELECT y FROM logs WHERE c)) AND c"],
])("%s gets a bucket and a filter", (sql, expected) => {
  expect(withCondition(expandPanelSql(sql, MINUTE_MS), "c").replaceAll("time_bucket('60 seconds', _time)", "B")).toBe(
    expected,
  );
});

describe("A sliding range", () => {
  const nowMs = Date.UTC(2026, 2, 2, 12, 20, 30);
  const directory = temporaryDirectory("dashboards");
  const log = join(directory, "api.json");
  writeFileSync(log, shopLines(nowMs - 3 * HOUR_MS, nowMs + HOUR_MS, 1000));
  afterAll(() => removeDirectory(directory));

  function slidingAt(sql: string, atMs: number) {
    const { read, held = read, stepMs } = expectedFrame({ since: "1h", nowMs: atMs });
    const exact = expandPanelSql(sql, stepMs);
    return { read, exact, sliding: slidingSql(exact, read, held, stepMs) };
  }

  test.each([
    "SELECT [$time], [route], [avg|mean([duration_ms])] AS a_, [stddev|stddev_samp(status)] AS b_ GROUP BY ALL",
    "SELECT [lower|lcase([route])] AS r_, [count_if|countif([[status] > 200])] AS n_ GROUP BY [lower|lcase(route)]",
    "SELECT [route], [count(*)] AS n_ WHERE [status = 200] OR [status = 500] GROUP BY [1] HAVING [[n_] > [1]] ORDER BY [[sum(status)] * [2]], 1",
  ])("gives the same panel for every spelling of %s", async (template) => {
    const random = new RandomStream(Number(process.env.LOGMR_SEED ?? 1), template);
    const client = await openClient({ inputs: [log], threads: 1 });
    const panelOf = async (sql: string, slides: boolean) => {
      const { read, exact, sliding = "" } = slidingAt(sql, nowMs);
      const { table } = await client.snapshot("", ({ query }) =>
        query(slides ? { sql: sliding } : { sql: exact, ...read }),
      );
      const { time, measurements } = chartShape(exact, table);
      return {
        columns: table.columns,
        rows: table.rows,
        time,
        roles: measurements.map(({ filter: _, ...role }) => role),
      };
    };
    const expected = await panelOf(plainSql(template), false);
    expect(expected.rows.length).toBeGreaterThan(1);
    for (let round = 0; round < 12; round += 1) {
      const sql = respelledSql(template, random);
      expect(await panelOf(sql, true), sql).toEqual(expected);
    }
  });

  test.each([
    "SELECT $time, route, p95(duration_ms) GROUP BY ALL HAVING count(*) > 1 OR route = '/cart' ORDER BY 1 LIMIT 9",
    "SELECT $time, sum(count(*)) OVER (ORDER BY $time) AS so_far GROUP BY 1",
    "SELECT COUNT( * ), countif(status = 500), max(_time) WHERE route = 'none'",
    "SELECT count(*) AS n, Route, lower(tenant) AS who GROUP BY who, Route HAVING n > 1 ORDER BY sum(duration_ms) DESC LIMIT 3",
    "SELECT route, 100.0 * count(*) FILTER (WHERE status >= 500) / count(*) GROUP BY 1 ORDER BY ALL",
  ])("gives the rows of %s, and its next refresh scans nothing", async (sql) => {
    const observer = { onProgress: vi.fn() };
    const client = await openClient({ inputs: [log], threads: 1, repeats: true, observer });
    const other = await openClient({ inputs: [log], threads: 1 });
    for (const atMs of [nowMs, nowMs + 3 * MINUTE_MS]) {
      const { read, exact, sliding = "" } = slidingAt(sql, atMs);
      observer.onProgress.mockClear();
      const { columns, rows } = (await client.snapshot("", ({ query }) => query({ sql: sliding }))).table;
      expect(observer.onProgress.mock.calls.length > 0).toBe(atMs === nowMs);
      expect((await other.snapshot("", ({ query }) => query({ sql: exact, ...read }))).table).toMatchObject({
        columns,
        rows,
      });
    }
  });

  test.each([
    "SELECT route, p95(duration_ms) GROUP BY route",
    "SELECT count(DISTINCT tenant)",
    "SELECT count(*) GROUP BY route",
    "SELECT lower(tenant) AS tenant, count(*) GROUP BY tenant",
    "SELECT $time, count(*) WHERE _time < now() GROUP BY ALL",
    "SELECT route",
  ])("is not used for %s", (sql) => expect(slidingAt(sql, nowMs).sliding).toBeUndefined());
});
