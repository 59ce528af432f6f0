/** From a number to its lines: each selection is run, and must find as many lines as the number says. */

import { mkdirSync, renameSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { buildCharts } from "../../../src/charts/build-charts.js";
import { type ChartInput, isTimeChart } from "../../../src/charts/chart-model.js";
import { type LineSelection, selectionOf } from "../../../src/charts/line-selection.js";
import type { LinesEvent } from "../../../src/console/explore/model.js";
import { traceSearch } from "../../../src/console/explore/trace-search.js";
import { ROUTES } from "../../../src/console/routes.js";
import { parseSearch, withValue } from "../../../src/engine/front/search.js";
import type { Cube } from "../../../src/report/cube/cube.js";
import { linesSql } from "../../../src/report/page/commands.js";
import type { QueryOutcome } from "../../../src/service/operations/query.js";
import type { SourceListing } from "../../../src/service/operations/sources.js";
import type { Route } from "../../../src/service/route.js";
import { callRoute } from "../../support/call-route.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("selection");
afterAll(() => removeDirectory(directory));

const timeOf = (second: number): string => new Date(Date.UTC(2026, 2, 2, 10, 0, second)).toISOString();
const USERS = ["ada", "Ada", 'o\'k "x"', "a\tb", null, "*", ""];
const records = Array.from({ length: 420 }, (_, index) => ({
  time: timeOf(index),
  level: index % 9 ? ["info", "NOTICE"][index % 2] : "error",
  msg: "done",
  status: [200, 404, 200, 503, 200][index % 5],
  user: USERS[index % 7],
  created: timeOf(-3600 * (index % 3)),
  request_id: `req-${index % 60}`,
}));
const jsonLines = (all: readonly object[]): string => all.map((record) => `${JSON.stringify(record)}\n`).join("");
const file = join(directory, "app.log");
writeFileSync(file, jsonLines(records));

const call = (name: string, body: object, inputs = [file]): Promise<string> =>
  callRoute(ROUTES.find((route) => route.name === name) as Route, body, { inputs });
const lastEvent = async <Event>(...given: Parameters<typeof call>): Promise<Event> =>
  JSON.parse((await call(...given)).trimEnd().split("\n").at(-1) ?? "");

async function countOf(selection: LineSelection): Promise<number | undefined> {
  if ("sql" in selection) return (await lastEvent<QueryOutcome>("query/events", selection)).totalRows;
  return (await lastEvent<LinesEvent>("explore/lines", { ...selection, withTotal: true })).total;
}

it.each([
  "SELECT status_class(status), count(*) GROUP BY 1",
  "SELECT user, count(*) GROUP BY 1",
  "SELECT level, count(*) GROUP BY 1",
  "SELECT status, count(*) WHERE level = 'info' GROUP BY 1",
  "SELECT status, count(*) WHERE user > '5' GROUP BY 1",
  "SELECT user, count(*) GROUP BY 1 ORDER BY 1 DESC LIMIT 3",
  "SELECT status, count(user) WHERE user = 'ada' OR status = 404 GROUP BY 1",
  "SELECT upper(user) AS u, count(*) WHERE (length(user) > 1 OR status > 400) AND u <> 'X' -- short\nGROUP BY u",
  "SELECT status // 100 AS class, class > 3 AS failed, count_if((status > 0 OR user = '') AND (length(user) = 3)) GROUP BY ALL",
  "WITH slow AS (SELECT status + 1 AS code FROM logs WHERE user LIKE '%a') SELECT code, count(*) FROM slow GROUP BY 1",
  "SELECT time_bucket('5 minutes', _time), lower(user) || status, count(*) GROUP BY ALL",
  "SELECT date_trunc('hour', CAST(created AS TIMESTAMP)), count(*) GROUP BY 1",
  `SELECT status % 2, count(*) FILTER (WHERE user IS NULL) FROM '${file}' GROUP BY 1`,
])("every value leads to its own lines: %s", async (sql) => {
  const outcome = await lastEvent<QueryOutcome>("query/events", { sql, chart: true });
  const input = outcome.chart as ChartInput;
  const { dropsValues } = outcome;
  const origin = { shape: input.shape, inputs: outcome.inputs, search: "", range: undefined, dropsValues };
  const values = buildCharts(input, { topBars: 10, top: 2 }).charts.flatMap((chart) =>
    isTimeChart(chart)
      ? chart.series.flatMap(({ filter, values: all }) =>
          all.map((value, at) => ({ value, selection: selectionOf(origin, filter, chart.intervals[at]) })),
        )
      : chart.figures.map(({ value, filter }) => ({ value, selection: selectionOf(origin, filter) })),
  );
  expect(values.length).toBeGreaterThan(1);
  for (const { value, selection } of values) expect(await countOf(selection), JSON.stringify(selection)).toBe(value);
});

it.each([
  ["_file:*/app.log", 420],
  ['"done" "req-59"', 7],
  ["status:(404 OR 503)", 168],
  ["status:>=500", 84],
])("selects, excludes and releases the finding %s", async (term, lines) => {
  const [selected = "", excluded = ""] = [false, true].map((is) => withValue(parseSearch("msg:done"), term, is));
  expect(await countOf({ inputs: [], text: selected })).toBe(lines);
  expect(await countOf({ inputs: [], text: excluded })).toBe(records.length - lines);
  expect(withValue(parseSearch(selected), term, true)).toBe(excluded);
  expect(withValue(parseSearch(excluded), term, true)).toBe("msg:done");
});

it.each([
  ["user", "ada", 60],
  ["user", "Ada", 60],
  ["user", 'o\'k "x"', 60],
  ["user", "*", 60],
  ["request_id", "req-5", 7],
])("links a panel to the lines of its variable %s = %s", async (name, value, lines) => {
  const dashboard = { name: "users", variables: [name], panels: [{ title: "Lines", search: "", chart: "bar" }] };
  const body = { dashboard, since: "all", variables: { [name]: value } };
  const events = (await call("dashboards/panels", body)).trim().split("\n");
  const { table, search } = events.map((line) => JSON.parse(line)).find(({ type }) => type === "panel");
  expect([Number(table.rows[0][0]), await countOf({ inputs: [], text: search })]).toEqual([lines, lines]);
});

it("omits the values that did not fit their type from a negated test, as SQL does", async () => {
  const access = join(directory, "access.log");
  writeFileSync(access, '10.0.0.1 - - [02/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 1 "-" "curl"\n'.repeat(9));
  const mixed = join(directory, "mixed.log");
  writeFileSync(mixed, jsonLines(records.map((record, at) => ({ ...record, status: [200, "broken", 404][at % 3] }))));
  const sql = "SELECT msg, count(*) WHERE status <> 200 GROUP BY 1";
  const { chart, dropsValues } = await lastEvent<QueryOutcome>("query/events", { sql, chart: true }, [access, mixed]);
  const input = chart as ChartInput;
  const origin = { shape: input.shape, inputs: [access, mixed], search: "", range: undefined, dropsValues };
  const figures = buildCharts(input, {}).charts.flatMap((one) => (isTimeChart(one) ? [] : one.figures));
  expect(figures.map(({ value }) => value)).toEqual([140]);
  for (const { value, filter } of figures) expect(await countOf(selectionOf(origin, filter))).toBe(value);
});

it("masks secrets in a report, unless the page only shows it", async () => {
  const leaky = join(directory, "leaky.log");
  writeFileSync(
    leaky,
    jsonLines(records.map((record) => ({ ...record, msg: "cannot use postgres://a:hunterhunter@db" }))),
  );
  const reportOf = async (body: object) => {
    const { html, showsSecrets } = await lastEvent<{ html: string; showsSecrets: boolean }>("report", body, [leaky]);
    return [html.includes("hunterhunter"), showsSecrets];
  };
  expect(await reportOf({})).toEqual([false, false]);
  expect(await reportOf({ showSecrets: true })).toEqual([true, true]);
});

it.each(["UTC", "America/New_York"])("lists the lines of a report in UTC for a reader in %s", async (tz) => {
  const cube = { start: Date.parse(timeOf(0)) / 1000, slotSeconds: 60, slotCount: 7 } as Cube;
  const selection = { from: 1, to: 2, classes: new Set<number>(), who: "", section: "", find: "" } as const;
  const sql = linesSql(cube, selection, { sql: "msg" }, "done");
  expect((await lastEvent<QueryOutcome>("query/events", { sql, tz })).totalRows).toBe(60);
});

it("finds a trace by its whole ID", async () => {
  expect(await countOf({ inputs: [], text: traceSearch("req-5", "request_id") })).toBe(7);
  expect(await countOf({ inputs: [], text: traceSearch("200", "request_id") })).toBe(0);
});

it("gives the SQL of sorted matches, for a copied command", async () => {
  const { lines, sql } = await lastEvent<LinesEvent>("explore/lines", {
    text: "level:error",
    sort: "-status",
    since: timeOf(100),
  });
  const query = `SELECT _raw FROM records() WHERE ${sql?.where} ${sql?.orderBy}`;
  expect((await lastEvent<QueryOutcome>("query/events", { sql: query })).rows.flat()).toEqual(
    lines.map(({ raw }) => raw),
  );
});

it("drafts a rule for the source that its SQL names", async () => {
  const draft = await lastEvent("alerts/draft", {
    sql: "SELECT date_trunc('day', _time), count(*) FROM 'web:a.log' GROUP BY 1",
  });
  expect(draft).toEqual({ sql: "SELECT count(*)\nFROM logs", sources: ["web:a.log"] });
});

it("follows a record through a rotation, for the next page and for the lines around it", async () => {
  const logs = join(directory, "rotating");
  mkdirSync(logs);
  const current = join(logs, "app.log");
  const numbered = (from: number) =>
    Array.from({ length: 30 }, (_, at) => ({ time: timeOf(from + (at >> 2)), msg: `line ${from + 100 + at}` }));
  writeFileSync(current, jsonLines(numbered(0)));
  const first = await lastEvent<LinesEvent>("explore/lines", { limit: 8 }, [logs]);
  renameSync(current, `${current}.1`);
  writeFileSync(current, jsonLines(numbered(500)));
  const second = await lastEvent<LinesEvent>("explore/lines", { cursor: first.cursor }, [logs]);
  expect([...first.lines, ...second.lines].map(({ message }) => message).reverse()).toEqual(
    numbered(0).map(({ msg }) => msg),
  );
  const { file: name, offset, timeMs, message } = first.lines[3] ?? {};
  const position = { file: name, offset, timeMs, count: 1 };
  expect((await lastEvent<LinesEvent>("explore/context", position, [logs])).lines[1]?.message).toBe(message);
  await expect(call("explore/context", position, [current])).rejects.toThrow("was rotated");
});

it.each([1, 3000])("lists no modification time as the last line if %i lines at the end do not parse", async (count) => {
  const torn = join(directory, `torn-${count}.log`);
  writeFileSync(torn, `${jsonLines(records)}${"no record at all\n".repeat(count)}`);
  utimesSync(torn, new Date("2026-06-01"), new Date("2026-06-01"));
  const { files } = await lastEvent<SourceListing>("sources", {}, [torn]);
  expect(files[0]?.lastTime).toBe(count === 1 ? timeOf(419) : null);
});

it("computes a panel in its own zone, whatever the viewer's", async () => {
  const sql = "SELECT date_part('hour', _time) AS hour, count(*) GROUP BY 1";
  const panels = [undefined, "UTC", "America/New_York"].map((tz) => ({ title: "Hours", sql, tz }));
  const body = { dashboard: { name: "zones", panels }, since: "all", tz: "Asia/Tokyo" };
  const events = (await call("dashboards/panels", body))
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const hours = events.flatMap(({ type, index, table }) => (type === "panel" ? [[index, table.rows[0][0]]] : []));
  expect(Object.fromEntries(hours)).toEqual({ 0: 19, 1: 10, 2: 5 });
});
