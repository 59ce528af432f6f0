import { expect, test } from "vitest";
import { directoryCycles } from "../check/layers/directory-cycles.js";

test.each([
  ["two siblings, through unrelated files", ["s/a/1 s/b/1", "s/b/2 s/a/deep/2"], 2],
  ["three directories, and a fourth that only uses them", ["a/1 b/1", "b/2 c/1", "c/2 a/2", "d/1 a/1"], 3],
  ["a diamond", ["a/1 b/1", "a/1 c/1", "b/1 d/1", "c/1 d/1"], 0],
  ["a directory and the files of its parent", ["s/1 s/a/1", "s/a/1 s/2"], 0],
])("Only imports in a cycle are reported: %s", (_, pairs, count) => {
  const imports = pairs.map((pair) => pair.split(" ")).map(([from = "", to = ""]) => ({ from, to }));
  expect(directoryCycles(imports)).toEqual(imports.slice(0, count));
});
