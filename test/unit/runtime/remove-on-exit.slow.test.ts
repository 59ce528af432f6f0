import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { transformSync } from "esbuild";
import { expect, it, onTestFinished } from "vitest";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const source = readFileSync(new URL("../../../src/runtime/remove-on-exit.ts", import.meta.url), "utf8");

/** Runs a program that has `removingAfterward`, a directory `path`, and work that would keep it alive. */
function run(program: string) {
  const path = temporaryDirectory("remove");
  onTestFinished(() => removeDirectory(path));
  const input = `${transformSync(source, { loader: "ts" }).code}
    const path = ${JSON.stringify(path)};
    setTimeout(() => {}, 20_000);
    ${program}`;
  const { status, signal } = spawnSync(process.execPath, ["--input-type=module"], { input });
  return { status, signal, exists: existsSync(path) };
}

it("removes the path if a signal arrives while it is in use", () => {
  const program = `await removingAfterward(path, () => new Promise(() => process.kill(process.pid, "SIGINT")));`;
  expect(run(program)).toEqual({ status: 130, signal: null, exists: false });
});

it("does not lose a signal that arrives just before the path is released", () => {
  const program = `await removingAfterward(path, async () => process.kill(process.pid, "SIGTERM"));`;
  expect(run(program)).toEqual({ status: null, signal: "SIGTERM", exists: false });
});

it("leaves a later signal to the program's own listener", () => {
  const program = `process.once("SIGINT", () => setImmediate(() => process.exit(7)));
    await removingAfterward(path, async () => {});
    process.kill(process.pid, "SIGINT");`;
  expect(run(program)).toEqual({ status: 7, signal: null, exists: false });
});
