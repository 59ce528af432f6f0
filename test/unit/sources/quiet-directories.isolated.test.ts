import { mkdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type Walk, walkFiles } from "../../../src/sources/files/walk-files.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const LATER_MS = 60_000;
let root = "";
beforeEach(() => {
  root = temporaryDirectory("quiet");
  mkdirSync(join(root, "below"));
  for (const name of ["a.log", "b.log", "below/c.log"]) writeFileSync(join(root, name), "line\n");
});
afterEach(() => {
  vi.restoreAllMocks();
  removeDirectory(root);
});

const walk = (): Promise<Walk> => walkFiles(root, "**");

function rest(): void {
  const later = Date.now() + LATER_MS;
  vi.spyOn(Date, "now").mockReturnValue(later);
}

test("Names refer to the same files while a quiet directory is unchanged", async () => {
  rest();
  const directories = await walk();
  writeFileSync(join(root, "a.log"), "more\n", { flag: "a" });
  expect(directories.isCurrent()).toBe(true);
});

test.each<[string, () => void]>([
  ["adds a file", () => writeFileSync(join(root, "below/d.log"), "")],
  ["removes a file", () => rmSync(join(root, "a.log"))],
  ["renames a file", () => renameSync(join(root, "a.log"), join(root, "b.log"))],
  ["renames a directory", () => renameSync(join(root, "below"), join(root, "other"))],
])("They may refer to other files once someone %s", async (_what, change) => {
  rest();
  const directories = await walk();
  change();
  expect(directories.isCurrent()).toBe(false);
});

test("A directory that has just changed is not trusted", async () => {
  vi.spyOn(Date, "now").mockReturnValue(statSync(root).ctimeMs + 10);
  expect((await walk()).isCurrent()).toBe(false);
});
