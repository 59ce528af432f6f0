import { describe, expect, test } from "vitest";
import { timeByPattern } from "../../../../src/engine/functions/scalar/spelled-times.js";
import { ZONE_MINUTES } from "../../../../src/engine/time/zone-names.js";
import { plan, run, TIME } from "../plans.js";

/** The timestamp of the only row, or undefined if there is none. */
function timeOf(line: string, format: string): string | undefined {
  const [micros] = run(line, plan({ keys: [TIME] }), format)[0] ?? [];
  return typeof micros === "bigint" ? new Date(Number(micros / 1000n)).toISOString() : undefined;
}

test("each zone has the same offset in the kernel as in the table of the host", () => {
  for (const [name, minutes] of Object.entries(ZONE_MINUTES)) {
    const expected = new Date(Date.UTC(2026, 2, 2, 10, 15, 30) - minutes * 60_000).toISOString();
    expect([name, timeOf(`[02-Mar-2026 10:15:30 ${name}] x`, "php-error")]).toEqual([name, expected]);
  }
});

describe("a timestamp parsed with a pattern", () => {
  test.each([
    ["an invalid zone", "[02-Mar-2026 10:15:30 XYZ] x", "php-error", undefined],
    ["an offset in whole hours", "[02-Mar-2026 10:15:30 +02] x", "php-error", "2026-03-02T08:15:30.000Z"],
    ["a single-digit hour", "2026-03-02  9:15:30 0 [Note] x", "mariadb", "2026-03-02T09:15:30.000Z"],
    ["noon", "Mar 02, 2026 12:15:30 PM a b", "jul", "2026-03-02T12:15:30.000Z"],
    ["midnight", "Mar 2, 2026 12:15:30 AM a b", "jul", "2026-03-02T00:15:30.000Z"],
    ["a PM time", "Mar 2, 2026 3:15:30 PM a b", "jul", "2026-03-02T15:15:30.000Z"],
    ["April 31", "Apr 31, 2026 3:15:30 PM a b", "jul", undefined],
    ["a year in the previous century", "990302 10:15:30 [Note] x", "mysql5", "1999-03-02T10:15:30.000Z"],
    [
      "a month after the file's modification time",
      "I1231 10:15:30.5 1 a.go:1] x",
      "klog:2026-03",
      "2025-12-31T10:15:30.500Z",
    ],
    ["an ISO time in Berlin", "2026-03-02 10:15:30.5 CET [1] LOG:  x", "postgresql", "2026-03-02T09:15:30.500Z"],
    [
      "an ISO time with an offset in whole hours",
      "2026-03-02 10:15:30 -03 [1] LOG:  x",
      "postgresql",
      "2026-03-02T13:15:30.000Z",
    ],
    [
      "an ISO time before a word that resembles a zone",
      "2026-03-02 10:15:30 GET /x",
      "timed",
      "2026-03-02T10:15:30.000Z",
    ],
  ])("%s", (_case, line, format, expected) => {
    expect(timeOf(line, format)).toBe(expected);
  });
});

test.each([
  ["2026年03月02日", "%Y年%m月%d日", BigInt(Date.UTC(2026, 2, 2)) * 1000n],
  ["2026年03月02曰", "%Y年%m月%d日", null],
  ["ı026", "%Y", null],
  ["Mar 02", "%b %d", BigInt(Date.UTC(-1, 2, 2)) * 1000n],
])("strptime(%j, %j) is %s", (text, pattern, micros) => {
  expect(timeByPattern(text, pattern)).toBe(micros);
});
