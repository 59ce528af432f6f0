/**
 * `npm test`: builds, runs tests, and prints the totals on one line. Runs the quick suite unless the arguments name test files
 * or start with `--suite=slow` or `--suite=full`. All other arguments go to vitest.
 */

import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root, setUp } from "./build/setup.mjs";

setUp();
const args = process.argv.slice(2);
// Imported after setUp, which installs the packages.
const { parseCLI } = await import("vitest/node");
let suite;
if (/^--suite=(?:slow|full)$/.test(args[0] ?? "")) suite = args.shift().split("=")[1];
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
try {
  const { numPassedTests, numFailedTests, numPendingTests } = JSON.parse(readFileSync(summary, "utf8"));
  process.stdout.write(`${numPassedTests} passed, ${numFailedTests} failed, ${numPendingTests} skipped\n`);
} catch {
  process.stderr.write("The test runner did not write a summary.\n");
} finally {
  rmSync(results, { recursive: true, force: true });
}
process.exit(outcome.status ?? 1);
