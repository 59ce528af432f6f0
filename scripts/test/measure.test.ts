/** Tests `npm run tool -- measure` with stubs in place of the benchmarks. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { discardResult, type Program, runSteps } from "../bench/measure/run-steps.js";
import { STEPS } from "../bench/measure/steps.js";
import { findTools } from "../build/tools.mjs";

const stub = (name: string, code = `console.log("${name}")`): Program => ({ name, args: ["-e", code] });

function resultsDirectory(): string {
  const directory = temporaryDirectory("measure");
  onTestFinished(() => removeDirectory(directory));
  return directory;
}

/** Returns the programs that were started, and how each program has ended. */
async function measure(
  directory: string,
  programs: readonly Program[],
  interruptAt?: string,
): Promise<{ started: string[]; exits: (number | string)[] }> {
  const started: string[] = [];
  const interruption = new AbortController();
  const results = await runSteps(programs, {
    directory,
    node: process.execPath,
    commit: "c0ffee",
    signal: interruption.signal,
    onStart: ({ name }) => {
      started.push(name);
      if (name === interruptAt) interruption.abort();
    },
    onResult: () => undefined,
  });
  return { started, exits: results.map(({ exit }) => exit) };
}

test("After an interruption, only the unfinished steps run", async () => {
  const directory = resultsDirectory();
  const endless = stub("b", "setInterval(() => {}, 1000)");
  expect(await measure(directory, [stub("a"), endless, stub("c")], "b")).toEqual({ started: ["a", "b"], exits: [0] });
  expect(existsSync(join(directory, "b.json"))).toBe(false);
  expect(await measure(directory, [stub("a"), stub("b"), stub("c")])).toEqual({
    started: ["b", "c"],
    exits: [0, 0, 0],
  });
  expect(readFileSync(join(directory, "a.log"), "utf8")).toBe("a\n");
});

test("A failed step is recorded, does not stop the others, and is repeated only on request", async () => {
  const directory = resultsDirectory();
  const programs = [
    stub("a", "console.error('no disk'); process.exit(3)"),
    stub("b", "process.kill(process.pid, 9)"),
    stub("c"),
  ];
  const exits = [3, "SIGKILL", 0];
  expect(await measure(directory, programs)).toEqual({ started: ["a", "b", "c"], exits });
  expect(readFileSync(join(directory, "a.log"), "utf8")).toBe("no disk\n");
  discardResult(directory, "b");
  expect(await measure(directory, programs)).toEqual({ started: ["b"], exits });
});

test("A step whose arguments have changed runs again", async () => {
  const directory = resultsDirectory();
  await measure(directory, [stub("a")]);
  expect(await measure(directory, [stub("a", "process.exit(2)")])).toEqual({ started: ["a"], exits: [2] });
});

test("Each step has its own name, and runs a tool that exists", () => {
  expect(new Set(STEPS.map(({ name }) => name)).size).toBe(STEPS.length);
  expect(findTools().map(({ name }) => name)).toEqual(expect.arrayContaining(STEPS.map(({ command }) => command[0])));
});

test("Every command that the manual gives for a figure is a step", () => {
  const pages = ["performance", "internals/measurements", "accuracy"].map((page) =>
    readFileSync(join(packageRoot(), `docs/${page}.md`), "utf8"),
  );
  const commands = [...pages.join("").matchAll(/npm run (?:tool -- )?([^`]+)`/g)]
    .map(([, words = ""]) => words.replace(" -- ", " ").replace(/ (?:FILE|DIR)$/, ""))
    // These two produce no figure of their own.
    .filter((command) => !/^(?:measure|check-detectors)\b/.test(command));
  expect(commands).not.toEqual([]);
  const steps = STEPS.map(({ command }) => `${command.join(" ")} `);
  expect(commands.filter((command) => !steps.some((step) => step.startsWith(`${command} `)))).toEqual([]);
});
