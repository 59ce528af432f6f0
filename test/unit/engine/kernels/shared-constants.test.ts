/** These constants are not in kernel-constants.ts, so the host and a kernel each declare them. Each pair must be equal. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

/** Evaluates a constant that is a product of literals and of other constants in its file. */
function constant(file: string, name: string): number {
  const source = readFileSync(new URL(`../../../../src/engine/${file}.ts`, import.meta.url), "utf8");
  const [, product] = new RegExp(`const ${name}(?:: \\w+)? = (.+);`).exec(source) ?? [];
  if (product === undefined) throw new Error(`${file} has no constant ${name}`);
  return product.split(" * ").reduce((value, factor) => value * (Number(factor) || constant(file, factor)), 1);
}

test.each([
  ["formats/steps/line-splitter", "MAX_JOINED_LINE_BYTES", "join-texts", "MAX_LINE_BYTES"],
  ["formats/steps/line-splitter", "MAX_LOOKAHEAD_BYTES", "split-csv", "MAX_LOOKAHEAD_BYTES"],
  ["formats/lines/tokens", "CSV_WITH_BLANKS", "csv", "SKIP_SPACES"],
  ["formats/lines/tokens", "MAX_CSV_RECORD_BYTES", "split-csv", "MAX_RECORD_BYTES"],
  ["formats/lines/record-shapes", "RECORD_START_BYTES", "record-shapes", "START_BYTES"],
])("%s: %s is the same in %s", (hostFile, hostName, kernelFile, kernelName) => {
  expect(constant(hostFile, hostName)).toBe(constant(`kernels/assembly/${kernelFile}`, kernelName));
});
