import { expect, test } from "vitest";
import { slowestFiles, unexpectedSkips } from "../build/test-report.mjs";

const file = (name, durationMs, tests, status = "passed") => ({
  name: `/repo/${name}`,
  status,
  startTime: 0,
  endTime: durationMs,
  assertionResults: Object.entries(tests).map(([fullName, status]) => ({ fullName, status })),
});
const report = {
  testResults: [
    file("a.test.ts", 500, { runs: "passed", "needs Consul": "skipped", "needs root": "skipped" }),
    file("b.test.ts", 12_000, { "needs root": "pending" }),
    file("c.test.ts", 10, { "after a failed hook": "skipped" }, "failed"),
  ],
};

test("a skip is expected only in the listed file, with the listed title and condition", () => {
  const expected = [{ file: "a.test.ts", title: "root", when: "not root" }];
  expect(unexpectedSkips(report, "/repo", expected, ["not root"])).toEqual([
    "  a.test.ts: needs Consul",
    "  b.test.ts: needs root",
  ]);
  expect(unexpectedSkips(report, "/repo", expected, ["root"])).toHaveLength(3);
  expect(unexpectedSkips(report, "/repo", [{ file: "a.test.ts" }, { file: "b.test.ts" }], [])).toEqual([]);
});

test("the slowest file is listed first", () => {
  expect(slowestFiles(report, "/repo")[0]).toBe("   12.0 s  b.test.ts");
});
