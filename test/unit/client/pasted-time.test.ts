import { expect, test } from "vitest";
import { reversedRangeWarning, timesOf } from "../../../src/client/time-range.js";

const nowMs = Date.parse("2026-03-27T10:00:00Z");
const iso = (ms) => ms && new Date(ms).toISOString();

test.each([
  [{ since: "Mar 27 13:06" }, "2026-03-27T13:06:00.000Z"],
  [{ since: "Mar 28 00:00:01" }, "2025-03-28T00:00:01.000Z"],
  [{ since: "Mar  2 9:15:04.5" }, "2026-03-02T09:15:04.500Z"],
  [{ since: "feb 29" }, "2024-02-29T00:00:00.000Z"],
  [{ since: "Mar 2 10:00", logTz: "Asia/Tokyo", tz: "Europe/Berlin" }, "2026-03-02T01:00:00.000Z"],
  [{ since: "Mar 2 10:00", tz: "Europe/Berlin" }, "2026-03-02T09:00:00.000Z"],
  [{ since: "[02/Mar/2026:10:00:00 +0100]", logTz: "Asia/Tokyo" }, "2026-03-02T09:00:00.000Z"],
  [{ since: "02/Mar/2026:10:00" }, "2026-03-02T10:00:00.000Z"],
  [{ since: "Mon Mar 02 10:00:00.123456 2020" }, "2020-03-02T10:00:00.123Z"],
  [{ since: "2026/03/02 10:00:00" }, "2026-03-02T10:00:00.000Z"],
  [{ since: "2026-03-02 10:00:00,250" }, "2026-03-02T10:00:00.250Z"],
  [{ since: "2026-03-02 10:00:02,500", logTz: "Asia/Tokyo" }, "2026-03-02T01:00:02.500Z"],
  [{ since: "2026-03-02 10:00:02.500", logTz: "Asia/Tokyo" }, "2026-03-02T01:00:02.500Z"],
  [{ since: "2026-03-02T10:00:02.500", logTz: "Asia/Tokyo" }, "2026-03-02T01:00:02.500Z"],
])("%j starts at %s", (flags, time) => {
  expect(iso(timesOf({ ...flags, nowMs }).sinceMs)).toBe(time);
});

test.each([
  ["Dec 31 23:00", "Jan 1 01:00", "2026-01-01T01:00:00.000Z"],
  ["Mar 27 09:00", "Mar 28", "2026-03-28T00:00:00.000Z"],
  ["2019-06-01", "Jun 2 10:00", "2019-06-02T10:00:00.000Z"],
])("After %s, the end %s is %s", (since, until, time) => {
  expect(iso(timesOf({ since, until, nowMs }).untilMs)).toBe(time);
});

test.each(["Mar 32", "Foo 2 10:00", "Feb 30 10:00", "Mar 2 25:00"])("%s is refused", (since) => {
  expect(() => timesOf({ since, nowMs })).toThrow("is not a valid time");
});

test.each([
  [{ since: "2026-03-02 10:00:02" }, "2026-03-02T10:00:02.000Z"],
  [{ since: "2026-03-02T10:00", machineTz: "Europe/Berlin" }, "2026-03-02T09:00:00.000Z"],
  [{ since: "2026-03-02 10:00:02.500", tz: "Europe/Berlin" }, "2026-03-02T09:00:02.500Z"],
])("%j is not in the zone of the log", (given, time) => {
  expect(iso(timesOf({ ...given, logTz: "Asia/Tokyo" }).sinceMs)).toBe(time);
});

test.each([
  ["Mar 5 10:00", "Mar 2 10:00", true],
  ["Mar 5 10:00", "Mar 5 10:00", true],
  ["2026-03-05", "Mar 2", true],
  ["Dec 31 23:00", "Jan 1 01:00", false],
  ["Jan 5", "Dec 20", false],
  ["Mar 5 10:00", "Mar 2 10:00 2027", false],
])("From %s until %s is reversed: %s", (since, until, isReversed) => {
  expect(reversedRangeWarning({ since, until, nowMs }) !== undefined).toBe(isReversed);
});
