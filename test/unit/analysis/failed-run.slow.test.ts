import { expect, test } from "vitest";
import { logsOf, timeOf, why } from "./scripted-logs.js";

const SETUP = ["Fetching the sources", "error: cache is cold, as always"];
const STEPS = Array.from({ length: 40 }, (_, index) => `Step ${"x".repeat(index + 1)} is done`);

const runOf = (lines: readonly string[], hasTimes: boolean) =>
  logsOf(lines.length, (at) => [["job.log", `${hasTimes ? `${timeOf(20 * at)} ` : ""}${lines[at]}`]]);

test.each([
  [
    "cannot find symbol",
    ["INFO Deployments: read", "[ERROR] COMPILATION ERROR :", "[ERROR] cannot find symbol", "INFO BUILD FAILURE"],
  ],
  [
    "Could not resolve shop:core",
    ["FAILURE: Build failed with an exception.", "* What went wrong:", "> Could not resolve shop:core"],
  ],
  ["KeyError: 'us'", ["test_a.py::test_sum FAILED  [100%]", ">       assert total() == 5", "E       KeyError: 'us'"]],
  ["want 5", ["--- FAIL: TestSum (0.00s)", "    sum_test.go:4: got 4, want 5", "FAIL"]],
  ["index is too large", ["thread 'sums' panicked at src/lib.rs:3:5:", "index is too large", "error: test failed"]],
  [
    "disk quota exceeded",
    ["error: mirror is down", ...STEPS, "error: disk quota exceeded", "Process exited with code 1"],
  ],
  [
    "Could not reach",
    ["Could not reach the database", "Process exited with code 1", ...STEPS, "error: no report to upload"],
  ],
  ["exit code 3", ["Error: Process completed with exit code 3."]],
])("The first finding is %j, with or without timestamps", async (cause, lines) => {
  for (const hasTimes of [false, true]) {
    const baselineLogs = runOf([...SETUP, ...STEPS], hasTimes);
    const { findings, summary, incidents } = await why(runOf([...SETUP, ...lines], hasTimes), { baselineLogs });
    expect(findings[0]?.value).toContain(cause);
    expect(summary).toEqual([expect.stringContaining(cause)]);
    const time = hasTimes ? expect.any(String) : null;
    expect(incidents).toMatchObject([{ onset: time, chain: [{ time }], change: null }]);
    const { before = [], line, after = [] } = incidents[0]?.context ?? {};
    expect([...SETUP, ...lines].join("\n")).toContain([...before, line, ...after].join("\n"));
    expect(JSON.stringify(incidents[0]?.justBefore)).not.toContain("BUILD FAILURE");
  }
});

test("Another good run has no incident, although some of its lines are new", async () => {
  const lines = ["Cache not found for this key", ...SETUP, "warning: missing license", "test rejects_error ... ok"];
  expect(await why(runOf(lines, false), { baselineLogs: runOf(SETUP, false) })).toMatchObject({
    incidents: [],
    summary: ["There are no errors beyond the baseline."],
  });
});
