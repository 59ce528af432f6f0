/** Assigns test files to suites, by directory and by the tags in `NAME.TAG.test.ts`. See docs/internals/testing.md#suites. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const QUICK_DIRECTORIES = ["unit", "property", "contract", "query-cases", "interaction", "fuzz"];

/** The slow files in these directories only compute, in one process and without waiting for real time. */
const SIMULATED = /^test\/(?:sim|property)\//;

const hasTag = (file: string, tag: string): boolean => file.includes(`.${tag}.`);

function suiteOf(file: string): string {
  const tagged = ["quick", "slow", "long"].find((suite) => hasTag(file, suite));
  const suite =
    tagged ?? (QUICK_DIRECTORIES.some((directory) => file.startsWith(`test/${directory}/`)) ? "quick" : "slow");
  return suite === "slow" && SIMULATED.test(file) ? "sim" : suite;
}

/** `file` is relative to the package root. Each file is in exactly one of the suites `quick`, `sim`, `slow` and `long`. */
export function isInSuite(file: string, suite: string): boolean {
  if (suite === "full") return true;
  return suite === "root" ? hasTag(file, "root") : suiteOf(file) === suite;
}

/** Returns the test files that the suites draw from, relative to the package root `root`. */
export const testFiles = (root: string): string[] =>
  ["test", "scripts/test"]
    .flatMap((directory) =>
      readdirSync(join(root, directory), { recursive: true, encoding: "utf8" }).map(
        (file) => `${directory}/${file.replaceAll("\\", "/")}`,
      ),
    )
    .filter((file) => file.endsWith(".test.ts"));

/** Returns the test files that the gate omits. */
export const filesOutsideGate = (root: string): string[] =>
  readFileSync(join(root, ".ci/outside-gate.txt"), "utf8")
    .split(/\r?\n/)
    .filter((line) => line !== "" && !line.startsWith("#"));

/** The gate has no stage `long`, so its slow suite includes the long files that are not listed. */
export function gateFiles(files: readonly string[], suite: string, outside: readonly string[]): string[] {
  const suites = suite === "slow" ? ["slow", "long"] : [suite];
  return files.filter((file) => !outside.includes(file) && suites.some((one) => isInSuite(file, one)));
}

/** Such files run one at a time, after the others. */
export const runsAlone = (file: string): boolean => hasTag(file, "alone");

/** Quick files share their worker processes, because loading the modules again takes longer than most tests. */
export const sharesProcess = (file: string): boolean =>
  suiteOf(file) === "quick" && !hasTag(file, "isolated") && !runsAlone(file);
