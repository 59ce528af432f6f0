/**
 * `npm test`: builds, runs tests, and prints the totals on one line. Runs the quick suite unless the arguments name test files
 * or start with `--suite=sim`, `slow`, `long`, `root` or `full`. All other arguments go to vitest. If `LOGMR_EXPECTED_SKIPS` names a
 * list, any other skipped test is a failure.
 */

import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root, setUp } from "./build/setup.mjs";
import { slowestFiles, unexpectedSkips } from "./build/test-report.mjs";

/** CI lists all files. */
const SLOWEST_FILES = 10;

setUp();
const args = process.argv.slice(2);
// Imported after setUp, which installs the packages.
const { parseCLI } = await import("vitest/node");
let suite;
if (/^--suite=(?:sim|slow|long|root|full)$/.test(args[0] ?? "")) suite = args.shift().split("=")[1];
else if (parseCLI(["vitest", "run", ...args]).filter.length === 0) suite = "quick";

const results = mkdtempSync(join(tmpdir(), "logmr-test-"));
const summary = join(results, "summary.json");
const vitest = [
  join(root, "node_modules/vitest/vitest.mjs"),
  "run",
  "--reporter=default",
  "--reporter=json",
  `--outputFile=${summary}`,
];
const outcome = spawnSync(process.execPath, [...vitest, ...args], {
  cwd: root,
  env: { ...process.env, LOGMR_SUITE: suite },
  stdio: "inherit",
});
const report = existsSync(summary) ? JSON.parse(readFileSync(summary, "utf8")) : undefined;
rmSync(results, { recursive: true, force: true });
if (report === undefined) {
  process.stderr.write("The test runner did not write a summary.\n");
  process.exit(outcome.status || 1);
}

const times = slowestFiles(report, root).slice(0, process.env.CI ? undefined : SLOWEST_FILES);
if (suite !== undefined) process.stdout.write(`The slowest files:\n${times.join("\n")}\n`);
process.stdout.write(
  `${report.numPassedTests} passed, ${report.numFailedTests} failed, ${report.numPendingTests} skipped\n`,
);
const list = process.env.LOGMR_EXPECTED_SKIPS;
const conditions = [
  process.getuid?.() === 0 ? "root" : "not root",
  existsSync(process.env.LOGMR_REAL_LOGS ?? join(root, ".cache/real-logs")) ? "real logs" : "no real logs",
];
const unexpected =
  list === undefined ? [] : unexpectedSkips(report, root, JSON.parse(readFileSync(list, "utf8")), conditions);
if (unexpected.length > 0) {
  process.stderr.write(`These tests were skipped, but ${list} does not list them:\n${unexpected.join("\n")}\n`);
  process.exit(1);
}
process.exit(outcome.status ?? 1);
