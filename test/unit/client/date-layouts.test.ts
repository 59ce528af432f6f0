/** Text, CSV, JSON and logfmt read the same date layouts, and take a zone from another key. */

import { describe, expect, test } from "vitest";
import { query } from "./query-lines.js";

const TIME = "SELECT strftime(_time, '%Y-%m-%d %H:%M')";

const CONTAINERS: Readonly<Record<string, (times: readonly string[]) => readonly string[]>> = {
  text: (times) => times.map((time) => `${time} INFO the cart is saved`),
  csv: (times) => ['"created","level","message"', ...times.map((time) => `"${time}","INFO","the cart is saved"`)],
  json: (times) => times.map((time) => JSON.stringify({ created: time, level: "info", message: "the cart is saved" })),
  logfmt: (times) => times.map((time) => `time="${time}" level=info msg="the cart is saved"`),
};

describe.each(Object.entries(CONTAINERS))("in %s", (_, linesOf) => {
  test.each([
    "4/17/2026 3:09:10 PM",
    "4/17/2026, 3:09:10\u202fPM",
    "04/17/26 15:09:10",
    "17/04/2026 15:09",
    "17-04-2026 15:09:10",
    "17.04.2026 15:09:10",
    "2026.04.17 15:09:10",
    "2026/04/17 15:09:10",
    "2026-04-17 15.09.10",
    "20260417T150910Z",
    "17-Apr-26 15:09:10",
    "17 avril 2026 15:09:10",
    "Apr 17, 2026 3:09:10 PM",
    "Apr 17, 2026 @ 15:09:10.123",
    "Friday, April 17, 2026 3:09:10 PM",
    "Fri Apr 17 17:09:10 CEST 2026",
    "Fri, 17 Apr 2026 17:09:10 +0200",
    "17/Apr/2026:17:09:10 +0200",
  ])("%s is a time", async (time) => {
    expect(await query(linesOf([time, time]), TIME)).toMatchObject({
      rows: ["2026-04-17 15:09", "2026-04-17 15:09"],
      notes: "",
    });
  });

  test("a time without a year is before the modification time", async () => {
    const { rows } = await query(linesOf(["May 31 15:09:10", "May 31 15:10:10"]), TIME);
    expect(rows).toEqual(["2026-05-31 15:09", "2026-05-31 15:10"]);
  });

  test("one day above 12 decides the order of all dates", async () => {
    const { rows, notes } = await query(linesOf(["03/04/2026 10:00:00", "13/04/2026 10:00:00"]), TIME);
    expect([rows, notes]).toEqual([["2026-04-03 10:00", "2026-04-13 10:00"], ""]);
  });

  test.each([
    ["03/04/2026 10:00:00", "null"],
    ["3/4/2026 10:00:00 AM", "2026-03-04 10:00"],
  ])("%s gets a note about the order", async (time, expected) => {
    const { rows, notes } = await query(linesOf([time, time]), TIME);
    expect(rows).toEqual([expected, expected]);
    expect(notes).toMatch(/order/);
  });
});

test.each([
  ["4/9/2026 9:00:00 PM", "4/17/2026 3:09:10 PM"],
  ["Sep 9, 2025 9:00:00 PM", "Apr 17, 2026 3:09:10 PM"],
  ["30/03/2026", "17/04/2026"],
  ["/Date(999999999000)/", "/Date(1776438550000+0200)/"],
])("a column with %s and %s is ordered by time", async (early, late) => {
  const lines = [late, early].map((due, id) => JSON.stringify({ id, due }).replaceAll("/", "\\/"));
  expect((await query(lines, "SELECT due ORDER BY due")).rows).toEqual([early, late]);
  expect((await query(lines, "SELECT id WHERE due > '2026-04-10'")).rows).toEqual(["0"]);
  expect((await query(lines, "SELECT id WHERE due::timestamp > '2026-04-10'")).rows).toEqual(["0"]);
});

test("a column with dates in both orders has no times", async () => {
  const lines = ["time,n", "13/04/2026 10:00,1", "14/04/2026 10:00,2", "04/15/2026 10:00,3"];
  expect((await query(lines, TIME)).rows).toEqual(["null", "null", "null"]);
  await expect(query(lines, "SELECT n ORDER BY time")).rejects.toThrow(/day or the month/);
});

test.each([
  ["PowerShell's dates", [String.raw`{"TimeCreated":"\/Date(1776438550000)\/","Id":7}`]],
  ["separate columns", ["Date,Time,n", "4/17/2026,3:09:10 PM,7"]],
  ["an offset", ['date=2026-04-17 time=10:09:10 tz="-0500" action=deny']],
  ["a Unix time", ["date=2026-04-17 time=17:09:10 eventtime=1776438550021045897 action=deny"]],
  ["a region", ['{"time":"2026-04-17 17:09:10","timezone":"Europe/Berlin"}']],
  ["a layout and an abbreviation", ["when,TimeZone,n", "4/17/2026 11:09:10 AM,EDT,7"]],
  ["its own zone before that of a user", ['{"time":"2026-04-17T15:09:10Z","timezone":"Asia/Tokyo"}']],
  ["no Unix time of another event", ['{"time":"2026-04-17 15:09:10","expires":1776442150}']],
])("_time uses %s", async (_, lines) => {
  expect(await query(lines, TIME)).toMatchObject({ rows: ["2026-04-17 15:09"], notes: "" });
});

test("each record has its own zone", async () => {
  const lines = ["+01:00", "+02:00"].map((tz) => JSON.stringify({ time: "2026-03-29 12:00:00", tz }));
  expect((await query(lines, TIME)).rows).toEqual(["2026-03-29 11:00", "2026-03-29 10:00"]);
});
