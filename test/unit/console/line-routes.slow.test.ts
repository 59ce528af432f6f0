import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { downloadRoute, durationsRoute, linesRoute } from "../../../src/console/explore/line-routes.js";
import type { DurationsEvent, LinesEvent } from "../../../src/console/explore/model.js";
import type { Route } from "../../../src/service/route.js";
import { callRoute } from "../../support/call-route.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("lines");
afterAll(() => removeDirectory(directory));

const timeOf = (second: number): string => new Date(Date.UTC(2026, 2, 2, 10, 0, second)).toISOString();
const records = Array.from({ length: 90 }, (_, second) => ({
  time: timeOf(second),
  level: ["info", "warn", "debug", "error", "info"][second % 5],
  msg: second === 30 ? "=1+1" : "done",
  route: second % 2 ? "/a" : "/b'",
  duration_ms: (second * 37) % 90,
  took: second === 20 ? "2s" : `${900 + second}ms`,
}));
// A line without a timestamp belongs to the time of the line before it.
const lines = records.flatMap((record, second) => [
  JSON.stringify(record),
  ...(second % 40 === 5 ? [`panic ${second}`] : []),
]);
const file = join(directory, "app.log");
writeFileSync(file, `${lines.join("\n")}\n`);
const range = { since: timeOf(10), until: timeOf(70) };
const inRange = records.slice(10, 70);

const call = (route: Route, body: object): Promise<string> =>
  callRoute(route, { ...range, ...body }, { inputs: [file] });

test("The pages of a sorted search have every match once, and the download has the same order", async () => {
  const raws: string[] = [];
  for (let cursor: string | null | undefined; cursor !== null; ) {
    const page: LinesEvent = JSON.parse(await call(linesRoute, { sort: "-duration_ms", limit: 25, cursor }));
    expect(page.total).toBe(61);
    raws.push(...page.lines.map(({ raw }) => raw));
    cursor = page.cursor;
  }
  const slowestFirst = inRange.toSorted((left, right) => right.duration_ms - left.duration_ms);
  expect(raws).toEqual([...slowestFirst.map((record) => JSON.stringify(record)), "panic 45"]);
  expect(await call(downloadRoute, { sort: "-duration_ms", output: "text" })).toBe(`${raws.join("\n")}\n`);
});

test.each([
  ["_time", 10],
  ["-_time", 69],
  ["-_level", 68],
  ["_level", 67],
  ["-took", 20],
  ["route", 69],
])("Sorted by %s, the first line is that of second %d", async (sort, second) => {
  const page: LinesEvent = JSON.parse(await call(linesRoute, { sort, limit: 1, withFields: true, withTotal: true }));
  expect(page).toMatchObject({ total: 61, lines: [{ timeMs: Date.parse(timeOf(second)) }] });
  expect(Object.fromEntries(page.lines[0]?.fields ?? [])).toEqual({
    route: records[second]?.route,
    duration_ms: String(records[second]?.duration_ms),
    took: records[second]?.took,
  });
});

test("A download has the chosen columns or all fields, and no formula", async () => {
  const text = '"=1+1"';
  expect(await call(downloadRoute, { text, columns: ["duration_ms"] })).toBe(
    "_time,_level,duration_ms,_message\r\n2026-03-02T10:00:30Z,info,30,'=1+1\r\n",
  );
  expect(JSON.parse(await call(downloadRoute, { text, output: "ndjson" }))).toMatchObject({
    route: "/b'",
    msg: "=1+1",
  });
});

test("The response times of a route are those of its own requests that did not fail", async () => {
  const body = { field: "duration_ms", routeField: "route", routes: ["/b'"], withoutErrors: true };
  const { all, routes }: DurationsEvent = JSON.parse(await call(durationsRoute, body));
  const expected = (isKept: (route: string) => boolean): unknown[] =>
    inRange.map(({ level, route, duration_ms }) =>
      level !== "error" && isKept(route) ? expect.closeTo(duration_ms, -0.5) : null,
    );
  expect(all).toEqual(expected(() => true));
  expect(routes).toEqual([{ value: "/b'", percentiles: expected((route) => route === "/b'") }]);
});
