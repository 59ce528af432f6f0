/** Reads the report of vitest's JSON reporter. */

import { relative } from "node:path";

/** Returns one line for each test file, slowest first, with its duration in seconds. */
export function slowestFiles(report, root) {
  return report.testResults
    .map(({ name, startTime, endTime }) => ({ file: relative(root, name), seconds: (endTime - startTime) / 1000 }))
    .sort((a, b) => b.seconds - a.seconds)
    .map(({ file, seconds }) => `${seconds.toFixed(1).padStart(7)} s  ${file}`);
}

/**
 * Returns one line for each skipped test that no entry of `expected` covers. An entry is `{ file, title?, when?, reason }`.
 * It covers the file's tests whose full name contains `title`, if its condition `when` is in `conditions`.
 */
export function unexpectedSkips(report, root, expected, conditions) {
  const applicable = expected.filter(({ when }) => when === undefined || conditions.includes(when));
  return report.testResults.flatMap(({ name, status, assertionResults }) => {
    // If a hook fails, vitest reports the remaining tests as skipped.
    if (status === "failed") return [];
    const path = relative(root, name);
    return assertionResults
      .filter((test) => test.status !== "passed")
      .filter(({ fullName }) => !applicable.some(({ file, title = "" }) => file === path && fullName.includes(title)))
      .map(({ fullName }) => `  ${path}: ${fullName}`);
  });
}
