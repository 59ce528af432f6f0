import { statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32, gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { type FileHead, helpReadHeads, readHeads } from "../../../src/sources/sampling/file-heads.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("heads");
afterAll(() => removeDirectory(directory));

const LINE = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET / HTTP/1.1" 200 7 "-" "agent"\n';

function writeFile(name: string, text: string | Uint8Array) {
  const path = join(directory, name);
  writeFileSync(path, text);
  const { size, mtimeMs } = statSync(path);
  return { path, size, mtimeMs };
}

type Help = (task: Parameters<typeof helpReadHeads>[0]) => void;

function headsOf(files: readonly ReturnType<typeof writeFile>[], threads: number, startHelper: Help) {
  const heads: (FileHead | undefined)[] = files.map(() => undefined);
  const paths = files.map(({ path }) => path);
  readHeads(paths, files, { threads, startHelper }, (index, head) => {
    heads[index] = head;
  });
  return heads;
}

const noHelper = (): void => {
  throw new Error("few files need no helper");
};

test("The formats of plain files are detected, and others are left to full inspection", () => {
  const texts = {
    "combined.log": LINE,
    "words.txt": "some words\nand more\n",
    "lines.json": '{"a":1}\n{"a":2}\n',
    "document.json": '[\n{"a":1},\n{"a":2}\n]\n',
    "old-mac.txt": "one\rtwo\r",
    "packed.gz": gzipSync(LINE),
    "empty.log": "",
    "zeros.log": `\0\0\0${LINE}`,
    "large.log": LINE.repeat(2000),
  };
  const files = Object.entries(texts).map(([name, text]) => writeFile(name, text));
  const missing = { path: join(directory, "missing.log"), size: 9, mtimeMs: 0 };
  const cut = { ...writeFile("cut.log", LINE), size: 2 * LINE.length };
  const heads = headsOf([...files, missing, cut], 2, noHelper);
  expect(heads.map((head) => head?.format.replace(/:.*/s, ""))).toEqual([
    "combined",
    "plain",
    "json",
    ...Array.from({ length: 8 }, () => undefined),
  ]);
  expect(heads[0]?.crc32).toBe(crc32(LINE));
});

test("With many files, a helper takes some of them and detects their formats itself", () => {
  const files = Array.from({ length: 3000 }, (_, index) => writeFile(`${index}.log`, index < 20 ? "words\n" : LINE));
  const alone = headsOf(files, 1, noHelper);
  const help: Help = (task) => {
    // The calling thread has taken the first files by then.
    Atomics.store(task.state, 0, 16);
    helpReadHeads(task);
    Atomics.store(task.state, 0, 0);
  };
  const formatsOf = (heads: readonly (FileHead | undefined)[]) => heads.map((head) => head?.format);
  expect(formatsOf(headsOf(files, 2, help))).toEqual(formatsOf(alone));
  expect(new Set(formatsOf(alone))).toEqual(new Set(["plain", "combined"]));
});
