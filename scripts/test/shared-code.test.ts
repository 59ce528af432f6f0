/** The helpers that share processes and compiled code among tests must not share anything else. */

import { execFileSync } from "node:child_process";
import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { runInHost } from "../../test/support/command-hosts.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";

const directory = temporaryDirectory("shared-code");
afterAll(() => removeDirectory(directory));

test("A changed bundle does not run from the code cache, even if its length is the same", () => {
  const [bundle, withoutDelay] = [join(directory, "dist/bin/threads.js"), join(directory, "without-delay.cjs")];
  mkdirSync(join(directory, "dist/bin"), { recursive: true });
  writeFileSync(withoutDelay, "globalThis.setTimeout = (run, _, ...rest) => ({ unref: () => run(...rest) });");
  const words = ["--require", withoutDelay, "--require", join(packageRoot(), "test/support/cache-code.cjs"), bundle];
  for (const [seconds, word] of ["old", "new"].entries()) {
    writeFileSync(bundle, `process.stdout.write("${word}");`);
    utimesSync(bundle, seconds, seconds);
    for (const run of ["cold", "cached"]) expect(execFileSync(process.execPath, words).toString(), run).toBe(word);
  }
});

test("Commands in one process share no module, variable or exit code", async () => {
  const program = join(directory, "program.js");
  writeFileSync(join(directory, "state.js"), "exports.runs = 0;");
  writeFileSync(
    program,
    `const runs = (require("./state.js").runs += 1);
    process.stdout.write(JSON.stringify({ pid: process.pid, runs, word: process.env.WORD }));
    if (process.argv[2] === "fail") process.exitCode = 3;`,
  );
  const first = await runInHost(program, ["fail"], { WORD: "one" });
  const second = await runInHost(program, [], {});
  const { pid } = JSON.parse(first.stdout);
  expect([first.code, JSON.parse(first.stdout)]).toEqual([3, { pid, runs: 1, word: "one" }]);
  expect([second.code, JSON.parse(second.stdout)]).toEqual([0, { pid, runs: 1 }]);
});
