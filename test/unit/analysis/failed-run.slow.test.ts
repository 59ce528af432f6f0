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

test.each([
  ["\u2714 throws an error when payment failed (24.6ms)", 0],
  ["test_a.py::test_login[error] PASSED     [ 66%]", 0],
  ["test rejects_error ... ok", 0],
  ["ok 3 - reports a timeout", 0],
  ["+ grep -c error build.txt", 0],
  ["ERROR the deadline has passed", 1],
  ["ERROR health check NOT PASSED", 1],
])("With timestamps, the new line %j causes %i incidents", async (line, count) => {
  const { incidents } = await why(runOf([...STEPS, line], true), { baselineLogs: runOf(STEPS, true) });
  expect(incidents).toHaveLength(count);
});

test("Lines without a timestamp are compared, so they are not reported as ignored", async () => {
  const logs = runOf([...SETUP, ...STEPS.map((step, at) => `${timeOf(at)} ${step}`)], false);
  expect((await why(logs, { baselineLogs: logs })).summary).toEqual([expect.stringMatching(/^There are no /)]);
});
