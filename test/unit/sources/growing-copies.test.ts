import { expect, test } from "vitest";
import { type CopiedFile, GrowingCopies } from "../../../src/sources/duplicates/growing-copies.js";

const NOW_MS = 1_700_000_000_000;
const FIRST_LOOK = { elapsedMs: 0, isLast: false };

/** A file that was just written. `onRead` is called for each read. */
function newFile(name: string, text: string, birthtimeMs: number, onRead: () => void = () => undefined): CopiedFile {
  const read = (position: number, bytes: number): Uint8Array => {
    onRead();
    return Buffer.from(text).subarray(position, position + bytes);
  };
  return { name, size: text.length, mtimeMs: NOW_MS, birthtimeMs, read };
}

test("New files are compared only with those that start the same way", () => {
  let reads = 0;
  const files = Array.from({ length: 40_000 }, (_, index) => {
    return newFile(`${index}.log`, `${index} is all`, NOW_MS - 1000 * (index % 7), () => {
      reads += 1;
    });
  });
  expect(new GrowingCopies().find(files, NOW_MS, FIRST_LOOK)).toBeUndefined();
  expect(reads).toBe(files.length);
});

test.each([
  ["part of the content", "first line\n"],
  ["all of the content", "first line\nsecond line\n"],
])("A copy is found among other files if it has %s", (_what, copied) => {
  const original = newFile("app.log", "first line\nsecond line\n", NOW_MS - 60_000);
  const files = [
    newFile("other.log", "first word\n", NOW_MS),
    newFile("app.log.1", copied, NOW_MS),
    newFile("last.log", "second line\n", NOW_MS),
    original,
  ];
  expect(new GrowingCopies().find(files, NOW_MS, FIRST_LOOK)).toEqual({ copy: "app.log.1", original: "app.log" });
});
