/**
 * Runs the commands in README.md, CONTRIBUTING.md and docs/, and compares their output with the text below them.
 * `LOGMR_DOCS_UPDATE=1` writes the actual output into the pages instead.
 */

import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { type Step, sessionsOf, stepsOf } from "./page-steps.js";
import { LONGEST_MS, type Outcome, runCommands } from "./shell-session.js";
import { matches } from "./shown-output.js";

export const root = packageRoot();
export const read = (page: string): string => readFileSync(join(root, page), "utf8");
export const PAGES = ["README.md", "CONTRIBUTING.md"].concat(
  readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md"))
    .map((name) => `docs/${name}`),
);
const isUpdate = process.env.LOGMR_DOCS_UPDATE === "1";

const indented = (text: string): string => text.trimEnd().replace(/^/gm, "    ");

/** Undefined if the command behaved as documented. */
function problemWith(step: Step, { code, output }: Outcome): string | undefined {
  const [first, ...more] = step.command.split("\n");
  const location = `${step.page}:${step.line}: $ ${first}${more.length > 0 ? " …" : ""}`;
  if (code === undefined) return `${location}\n  did not end. It printed:\n${indented(output)}`;
  if (step.output === undefined) {
    return code === 0 ? undefined : `${location}\n  ended with exit code ${code}. It printed:\n${indented(output)}`;
  }
  const expected = step.output.lines.join("\n");
  if (matches(expected, output)) return undefined;
  return `${location}\n  expected:\n${indented(expected)}\n  got:\n${indented(output)}`;
}

/** Replaces the documented output with the actual output, last to first, so that line numbers stay valid. */
function update(page: string, results: readonly (readonly [Step, Outcome])[]): void {
  const lines = read(page).split("\n");
  for (const [step, outcome] of [...results].reverse()) {
    if (step.page !== page || step.output === undefined || problemWith(step, outcome) === undefined) continue;
    lines.splice(step.output.line - 1, step.output.lines.length, ...outcome.output.trimEnd().split("\n"));
  }
  writeFileSync(join(root, page), lines.join("\n"));
}

const EXAMPLE = /^```(?:console|js|sql)$/m;
export const isRun = ({ notRun }: Step): boolean => notRun === undefined;
const hasGrpcurl = spawnSync("grpcurl", ["-version"]).status === 0;
const isInstalled = ({ command }: Step): boolean => hasGrpcurl || !command.startsWith("grpcurl ");

/** The pages that run in one Bash session, in order. */
const SESSIONS = sessionsOf(
  PAGES.filter((page) => EXAMPLE.test(read(page))),
  read,
);

/** Defines a test for each session whose first page is selected. */
export function testExamples(isSelected: (page: string) => boolean): void {
  const sessions = SESSIONS.filter(([first = ""]) => isSelected(first));
  test.skipIf(process.platform !== "linux").for(sessions.map((pages) => [pages.join(", "), pages] as const))(
    "%s: each command prints the documented output (on Linux, where every machine in the manual gets an address)",
    { timeout: LONGEST_MS + 20_000 },
    async ([, pages], { skip }) => {
      const steps = pages.flatMap((page) => stepsOf(page, read(page))).filter(isRun);
      const run = steps.filter(isInstalled);
      const outcomes = await runCommands(run.map(({ command }) => command));
      const results = run.map((step, index) => [step, outcomes[index] ?? { output: "", code: undefined }] as const);
      if (isUpdate) for (const page of pages) update(page, results);
      const problems = results.flatMap(([step, outcome]) => problemWith(step, outcome) ?? []);
      if (problems.length > 0 && !isUpdate)
        expect.fail(`${problems.length} examples differ\n\n${problems.join("\n\n")}`);
      expect(outcomes).toHaveLength(run.length);
      if (run.length < steps.length) skip("needs grpcurl; the page's other commands passed");
    },
  );
}
