/** Assigns test files to suites, by directory and by the tags in `NAME.TAG.test.ts`. See docs/internals/testing.md#suites. */

const QUICK_DIRECTORIES = ["unit", "property", "contract", "query-cases", "interaction", "fuzz"];

const hasTag = (file: string, tag: string): boolean => file.includes(`.${tag}.`);

function suiteOf(file: string): string {
  const tagged = ["quick", "slow", "long"].find((suite) => hasTag(file, suite));
  return tagged ?? (QUICK_DIRECTORIES.some((directory) => file.startsWith(`test/${directory}/`)) ? "quick" : "slow");
}

/** `file` is relative to the package root. Each file is in exactly one of the suites `quick`, `slow` and `long`. */
export function isInSuite(file: string, suite: string): boolean {
  if (suite === "full") return true;
  return suite === "root" ? hasTag(file, "root") : suiteOf(file) === suite;
}

/** Quick files share their worker processes, because loading the modules again takes longer than most tests. */
export const sharesProcess = (file: string): boolean => suiteOf(file) === "quick" && !hasTag(file, "isolated");
