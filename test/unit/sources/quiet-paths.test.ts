import { appendFileSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { walkFiles } from "../../../src/sources/files/walk-files.js";
import { QuietPaths } from "../../../src/sources/follow/quiet-paths.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { eventually, until } from "../../support/polling.js";

const root = temporaryDirectory("quiet");
afterAll(() => removeDirectory(root));

const settledWalk = (directory: string) =>
  eventually(async () => {
    const walk = await walkFiles(directory, "**");
    return { ...(walk.isCurrent() && { found: walk }), seen: walk.paths };
  });

test("a watched walk notices a new file, and the next walk lists it", async () => {
  mkdirSync(join(root, "pods/a"), { recursive: true });
  const [walk, quiet] = [await settledWalk(join(root, "pods")), new QuietPaths()];
  expect([1, 2].map(() => walk.isCurrent(quiet.isQuiet))).toEqual([true, true]);
  appendFileSync(join(root, "pods/a/0.log"), "a\n");
  expect((await walkFiles(join(root, "pods"), "**")).paths).toEqual(["a/0.log"]);
  await until(
    () => !walk.isCurrent(quiet.isQuiet),
    () => "no event",
  );
});

test("a walk notices that the target of a symlink has gone", async () => {
  mkdirSync(join(root, "links"));
  appendFileSync(join(root, "target.log"), "a\n");
  symlinkSync(join(root, "target.log"), join(root, "links/app.log"));
  const walk = await settledWalk(join(root, "links"));
  rmSync(join(root, "target.log"));
  expect(walk.isCurrent()).toBe(false);
});

test("a path that cannot be watched is never quiet", () => {
  const { isQuiet } = new QuietPaths();
  expect([1, 2].map(() => isQuiet(join(root, "missing"), ""))).toEqual([false, false]);
});
