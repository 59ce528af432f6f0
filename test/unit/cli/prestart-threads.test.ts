import { truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { needsDecoder, needsScanHelper } from "../../../src/cli/launch/prestart-threads.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const SQL = "SELECT count(*) FROM logs";
let directory: string;
let large: string;
let half: string;

/** Creates a sparse file of the given size. */
function fileOf(name: string, bytes: number): string {
  const path = join(directory, name);
  writeFileSync(path, "");
  truncateSync(path, bytes);
  return path;
}

beforeAll(() => {
  directory = temporaryDirectory("ahead");
  large = fileOf("large.log", 200_000_000);
  half = fileOf("half.log", 60_000_000);
  fileOf("large.log.gz", 200_000_000);
});
afterAll(() => removeDirectory(directory));

describe("a thread is prestarted", () => {
  test("for a large file", () => expect(needsScanHelper(["query", SQL, large])).toBe(true));
  test("for a report of it", () => expect(needsScanHelper(["report", large, "--quiet"])).toBe(true));
  test("for files that are large together", () => expect(needsScanHelper(["query", SQL, half, half])).toBe(true));
  test("in addition to one other thread", () =>
    expect(needsScanHelper(["query", "--threads", "2", SQL, large])).toBe(true));
});

describe("a decoder thread is prestarted", () => {
  test("for a compressed file of any size, whichever thread scans it", () => {
    expect(needsDecoder(["query", SQL, `${large}.gz`])).toBe(true);
    expect(needsDecoder(["report", `${large}.gz`, "--threads", "1"])).toBe(true);
  });
  test("but not for other files or missing ones", () => {
    expect(needsDecoder(["query", SQL, large])).toBe(false);
    expect(needsDecoder(["query", SQL, `${half}.gz`])).toBe(false);
  });
  test("but not if nothing is scanned", () => {
    expect(needsDecoder(["query", "--explain", SQL, `${large}.gz`])).toBe(false);
    expect(needsDecoder(["detect", `${large}.gz`])).toBe(false);
  });
});

describe("no thread is prestarted", () => {
  test("for a small file", () => expect(needsScanHelper(["query", SQL, half])).toBe(false));
  test("for a single stream, which only one thread reads", () =>
    expect(needsScanHelper(["query", SQL, `${large}.gz`])).toBe(false));
  test("for a missing file", () => expect(needsScanHelper(["query", SQL, join(directory, "none.log")])).toBe(false));
  test("for a directory, whose files are not listed yet", () =>
    expect(needsScanHelper(["query", SQL, directory])).toBe(false));
  test("for a query longer than any path", () => expect(needsScanHelper(["query", "x".repeat(100_000)])).toBe(false));
  test("if one thread is requested", () => {
    expect(needsScanHelper(["query", "--threads", "1", SQL, large])).toBe(false);
    expect(needsScanHelper(["query", "--threads=1", SQL, large])).toBe(false);
  });
  test("if nothing is scanned", () => expect(needsScanHelper(["query", "--explain", SQL, large])).toBe(false));
  test("for another command", () => expect(needsScanHelper(["detect", large])).toBe(false));
  test("without arguments", () => expect(needsScanHelper([])).toBe(false));
});
