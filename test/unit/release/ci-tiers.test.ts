/** The gate may omit a test file, but `.ci/run all` and the workflow may not. See docs/internals/testing.md#the-gate. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { filesOutsideGate, gateFiles, isInSuite, testFiles } from "../../support/suites.js";

const read = (path: string): string => readFileSync(join(packageRoot(), path), "utf8");
const SCRIPT = read(".ci/run");
const STAGES = [...SCRIPT.matchAll(/^stage_(\w+)\(\)/gm)].map(([, stage]) => stage);
const STAGE_OF_SUITE = { quick: "quick", sim: "sim", slow: "e2e", long: "long" };
const [FILES, OUTSIDE] = [testFiles(packageRoot()), filesOutsideGate(packageRoot())];

/** Returns the stages that a function of the script runs, also through `run_first_stages`. */
function stagesOf(name: string): readonly string[] {
  const [, body] = new RegExp(String.raw`^${name}\(\) \{$(.*?)^\}`, "ms").exec(SCRIPT) ?? [];
  const own = [...body.matchAll(/run_stages((?: \w+)+)/g)].flatMap(([, stages]) => stages.trim().split(" "));
  return [...own, ...(body.includes("run_first_stages") ? stagesOf("run_first_stages") : [])].sort();
}

test("every test file is in exactly one suite that `.ci/run all` runs", () => {
  const suites = Object.entries(STAGE_OF_SUITE).filter(([, stage]) => stagesOf("run_all").includes(stage));
  const selected = suites.flatMap(([suite]) => FILES.filter((file) => isInSuite(file, suite)));
  const existing = ["deploy", "docs", "scripts", "src", "test"].flatMap((directory) =>
    readdirSync(join(packageRoot(), directory), { recursive: true, encoding: "utf8" })
      .filter((file) => /\.(?:test|spec)\.[cm]?[jt]sx?$/.test(file))
      .map((file) => `${directory}/${file.replaceAll("\\", "/")}`),
  );
  expect(selected.sort()).toEqual(existing.sort());
});

test("`.ci/run all` runs every stage", () => {
  expect(stagesOf("run_all")).toEqual(STAGES.toSorted());
});

test("the workflow runs every stage, except the one that repeats files of `e2e`", () => {
  const jobs = [...read(".github/workflows/ci.yml").matchAll(/\{ stages: ([\w ]+),/g)];
  const named = new Set(jobs.flatMap(([, stages]) => stages.split(" ")));
  expect(STAGES.filter((stage) => !named.has(stage))).toEqual(["compatibility"]);
});

test("the list of files outside the gate has no stale, repeated or quick entry", () => {
  const isInvalid = (file: string, index: number): boolean =>
    !FILES.includes(file) || OUTSIDE.indexOf(file) < index || isInSuite(file, "quick");
  expect(OUTSIDE.filter(isInvalid), "update .ci/outside-gate.txt").toEqual([]);
});

test("the gate runs every file that is not listed, including a new one", () => {
  const files = [...FILES, "test/sim/new.test.ts", "test/e2e/new.test.ts", "test/e2e/new.long.test.ts"];
  const suites = Object.entries(STAGE_OF_SUITE).filter(([, stage]) => stagesOf("run_gate").includes(stage));
  const selected = suites.flatMap(([suite]) => gateFiles(files, suite, OUTSIDE));
  expect([...selected, ...OUTSIDE].sort()).toEqual(files.sort());
});
