import { mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { replaceFile } from "../../../src/runtime/replace-file.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory("replace");
});
afterEach(() => removeDirectory(directory));

test("A file is replaced atomically, with the requested mode", () => {
  const path = join(directory, "key");
  replaceFile(path, "one", 0o600);
  replaceFile(path, Buffer.from("two"), 0o600);
  expect(readFileSync(path, "utf8")).toBe("two");
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(readdirSync(directory)).toEqual(["key"]);
});

test("A failed replacement is an error and leaves no temporary file", () => {
  mkdirSync(join(directory, "taken"));
  expect(() => replaceFile(join(directory, "taken"), "one", 0o644)).toThrow(/EISDIR|EPERM|EEXIST/);
  expect(readdirSync(directory)).toEqual(["taken"]);
});
