/** Nodes that offer a shared source but see different files. */

import { describe, expect, test } from "vitest";
import { digestOf } from "../../../src/base/digest.js";
import { nodeId } from "../../../src/base/ids.js";
import { noteTexts } from "../../../src/job/note.js";
import { LEAF_BYTES } from "../../../src/job/tree.js";
import { type HolderAnswer, mergeHolders } from "../../../src/planner/finding/merge-holders.js";
import type { FileDescription } from "../../../src/ports/source-catalog.js";

/** A file whose sampled pages are represented by letters. */
const file = (path: string, pages: string, change: Partial<FileDescription> = {}): FileDescription => {
  const size = pages.length * LEAF_BYTES;
  const leafDigests = [...pages].map((page) => digestOf(page));
  return { path, size, scanSize: size, sealedSize: size, mtimeMs: 1, format: "plain", leafDigests, ...change };
};
const tiny = (path: string, text: string): FileDescription =>
  file(path, text, { size: text.length, scanSize: text.length, leafDigests: [digestOf(text)] });

/** For holders a, b, c and so on. */
const resultsOf = (holders: readonly (readonly FileDescription[])[]): readonly HolderAnswer[] =>
  holders.map((files, index) => {
    const name = "abcde"[index] ?? "";
    return { id: nodeId(name), name, files };
  });

/** The merged listings of holders a, b, c and so on: `path size`, or `path: problem`. */
function merged(...holders: readonly (readonly FileDescription[])[]) {
  const results = resultsOf(holders);
  const { files, notes } = mergeHolders("app", results);
  const shown = files.map(({ path, scanSize, problem }) =>
    problem === undefined ? `${path} ${scanSize / LEAF_BYTES}` : `${path}: ${problem}`,
  );
  return { files: shown.sort(), notes: noteTexts(notes) };
}

describe("Holders of a shared source", () => {
  test.each<[string, readonly (readonly FileDescription[])[], ReturnType<typeof merged>]>([
    ["that agree", [[file("x", "pq")], [file("x", "pq")]], { files: ["x 2"], notes: [] }],
    ["one of which saw a longer file", [[file("x", "pq")], [file("x", "pqr")]], { files: ["x 3"], notes: [] }],
    [
      "one of which has not mounted it",
      [[file("x", "p"), file("y", "q")], [], [file("x", "p"), file("y", "q")]],
      { files: ["x 1", "y 1"], notes: ['b lacks 2 files of "app" that others have: is it mounted?'] },
    ],
    [
      "each of which has its own file",
      [[file("x", "p")], [file("y", "q")]],
      {
        files: ["x 1", "y 1"],
        notes: ["a", "b"].map((name) => `${name} lacks 1 file of "app" that others have: is it mounted?`),
      },
    ],
    [
      "one of which has a different file with the same name",
      [[file("x", "pz")], [file("x", "pq")], [file("x", "pqr")]],
      { files: ["x 3", "x: differs between b and a"], notes: [] },
    ],
    [
      "one of which lacks permission to read a file",
      [[file("x", "", { problem: "no permission" })], [file("x", "pq")]],
      { files: ["x 2"], notes: [] },
    ],
    [
      "none of which can read a file",
      [[file("x", "", { problem: "no permission" })], [file("x", "", { problem: "no permission" })]],
      { files: ["x: no permission"], notes: [] },
    ],
    [
      "one of which saw a log before it was compressed",
      [[file("x", "p")], [file("x.gz", "q", { encoding: "gzip" })]],
      {
        files: ["x 1", "x.gz: is compressed on b but not on a: run the query again"],
        notes: ["a", "b"].map((name) => `${name} lacks 1 file of "app" that others have: is it mounted?`),
      },
    ],
  ])("%s", (_what, results, expected) => {
    expect(merged(...results)).toEqual(expected);
  });

  test("read together what no one of them can read alone", () => {
    const [x, y, z] = [file("x", "p"), file("y", "q"), file("z", "r")];
    const readers = (...holders: readonly (readonly FileDescription[])[]) =>
      Object.fromEntries(mergeHolders("app", resultsOf(holders)).readers);
    expect(readers([x, z], [y, z])).toEqual({ x: "a", y: "b" });
    expect(readers([x], [x, y, z], [])).toEqual({});
  });

  test("agree on a file whose page was partial when sampled, and disagree if equal lengths differ in content", () => {
    expect(merged([tiny("x", "one")], [tiny("x", "one two")]).files).toHaveLength(1);
    expect(merged([tiny("x", "one")], [tiny("x", "two")]).files).toHaveLength(2);
  });
});
