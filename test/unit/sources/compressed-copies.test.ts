import { appendFileSync, closeSync, openSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { constants, gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { noteTexts } from "../../../src/job/note.js";
import { CompressedCopies, type CopyVerdict } from "../../../src/sources/duplicates/compressed-copies.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { COMPRESSED, ORIGINAL_TEXT } from "./compressed-text.js";

let directory = "";
let copies: CompressedCopies;
beforeEach(() => {
  directory = temporaryDirectory("copies");
  copies = new CompressedCopies();
});
afterEach(() => removeDirectory(directory));

const at = (name: string): string => join(directory, name);

/** A time at which all files are quiet. */
const LATER_MS = 2_000_000_000_000;
const ROTATED_S = 1_700_000_000;

function write(name: string, content: string | Uint8Array, timeS = ROTATED_S): void {
  writeFileSync(at(name), content);
  utimesSync(at(name), timeS, timeS);
}

async function compare(wallMs = LATER_MS): Promise<CopyVerdict | undefined> {
  const [plain, compressed] = ["a.log", "a.log.gz"].map((name) => openSync(at(name), "r")) as [number, number];
  try {
    return await copies.compare(plain, compressed, wallMs);
  } finally {
    closeSync(plain);
    closeSync(compressed);
  }
}

function gzipOfTime(text: string, timeS: number): Buffer {
  const compressed = gzipSync(text);
  compressed.writeUInt32LE(timeS, 4);
  return compressed;
}

const TEXT = "one\ntwo\n";

describe("A compressed file next to a plain one", () => {
  test.each<[string, Uint8Array | string, number, CopyVerdict | undefined]>([
    ["has the same lines and time", gzipSync(TEXT), ROTATED_S, "copy"],
    ["records the same time in its header, but is newer", gzipOfTime(TEXT, ROTATED_S), ROTATED_S + 60, "copy"],
    ["has the same lines but a different time", gzipOfTime(TEXT, ROTATED_S - 86_400), ROTATED_S - 86_400, "other-time"],
    ["has only the first lines, because the log has grown", gzipSync("one\n"), ROTATED_S, "copy"],
    ["has more lines than the log", gzipSync(`${TEXT}three\n`), ROTATED_S, "different"],
    ["has different lines of the same length", gzipSync("one\ntwO\n"), ROTATED_S, "different"],
    ["has two members", Buffer.concat([gzipSync("one\n"), gzipSync("two\n")]), ROTATED_S, "copy"],
    ["is truncated", gzipSync(TEXT).subarray(0, -6), ROTATED_S + 60, "unfinished"],
    ["is corrupt", Buffer.from(gzipSync(TEXT)).fill(0xff, 12, 16), ROTATED_S, "different"],
    ["is empty", "", ROTATED_S + 60, "unfinished"],
    ["is actually plain text", "one\n", ROTATED_S, undefined],
  ])("that %s", async (_what, compressed, timeS, verdict) => {
    write("a.log", TEXT);
    write("a.log.gz", compressed, timeS);
    expect(await compare()).toBe(verdict);
    expect(await compare()).toBe(verdict);
  });

  test.each(COMPRESSED)(
    "is recognized as its copy if it is %s, even while it is being written",
    async (_step, compressed) => {
      write("a.log", ORIGINAL_TEXT);
      for (const bytes of [compressed.subarray(0, compressed.length / 2), compressed]) {
        write("a.log.gz", bytes, ROTATED_S + 60);
        expect(await compare((ROTATED_S + 61) * 1000)).toBe(bytes === compressed ? "copy" : "unfinished");
      }
      expect(await compare()).toBe("other-time");
    },
  );

  test("is compared incrementally while it grows, to the last byte", async () => {
    const lines = Array.from({ length: 400_000 }, (_, index) => `${(index * 2_654_435_761) % 4_294_967_296}\n`).join(
      "",
    );
    const compressed = gzipSync(lines, { level: constants.Z_BEST_SPEED });
    expect(compressed.length).toBeGreaterThan(2 * 1024 ** 2);
    const wallMs = (ROTATED_S + 61) * 1000;
    const cut = compressed.length - 100_000;
    const grow = (bytes: Uint8Array): void => write("a.log.gz", bytes, ROTATED_S + 60);
    write("a.log", lines);
    grow(compressed.subarray(0, cut));
    expect(await compare(wallMs)).toBe("unfinished");
    // Compared bytes are not reread, so their removal goes unnoticed.
    const magic = compressed.subarray(0, 8);
    grow(Buffer.concat([magic, Buffer.alloc(cut - magic.length), compressed.subarray(cut)]));
    expect(await compare(wallMs)).toBe("unfinished");
    expect(await compare()).toBe("other-time");
  });

  test("counts when the plain one is rewritten", async () => {
    write("a.log", TEXT);
    write("a.log.gz", gzipSync(TEXT));
    expect(await compare()).toBe("copy");
    appendFileSync(at("a.log"), "three\n");
    expect(await compare()).toBe("other-time");
    write("a.log", "ONE\nTWO\nTHREE\n");
    expect(await compare()).toBe("different");
  });
});

describe("A query over both", () => {
  const runQuery = async (...files: readonly string[]): Promise<{ rows: unknown; notes: readonly string[] }> => {
    const { table, notes } = await runLocalQuery({ sql: "SELECT count(*)", files: files.map(at), format: "plain" });
    return { rows: table.rows, notes: noteTexts(notes) };
  };

  test.each<[string, number, bigint, RegExp]>([
    ["skips the copy", ROTATED_S, 2n, /a\.log\.gz" was skipped: it is a compressed copy of ".*a\.log"/],
    ["reads both if their times differ", ROTATED_S - 60, 4n, /a\.log\.gz" has the same lines as .* both are counted/],
  ])("%s, and says so", async (_what, timeS, count, note) => {
    write("a.log", TEXT);
    write("a.log.gz", gzipSync(TEXT), timeS);
    expect(await runQuery("*")).toEqual({ rows: [[count]], notes: [expect.stringMatching(note)] });
    expect(await runQuery("*.gz")).toEqual({ rows: [[2n]], notes: [] });
  });

  const large = "one\n".repeat(400_000);
  const compressed = gzipSync(large, { level: 0 });

  test("reads all of a large, just-finished compressed file that is queried alone", async () => {
    write("a.log", large);
    for (const content of [compressed, Buffer.concat([compressed, gzipSync("")])]) {
      write("a.log.gz", content, Date.now() / 1000);
      expect(await runQuery("a.log.gz")).toEqual({ rows: [[400_000n]], notes: [] });
    }
  });

  test("names a compressed file that is still being written", async () => {
    write("a.log", large);
    write("a.log.gz", compressed.subarray(0, -9), Date.now() / 1000);
    const isCompressed = /a\.log\.gz" is still being compressed\. Try again, or query ".*a\.log"/;
    await expect(runQuery("a.log.gz")).rejects.toThrow(isCompressed);
    write("b.log.gz", gzipSync(TEXT));
    expect(await runQuery("*.gz")).toEqual({ rows: [[2n]], notes: [expect.stringMatching(isCompressed)] });
  });
});

test("A plain copy counts, and is named", async () => {
  const text = "a line of a log\n".repeat(1000);
  for (const name of ["a.log", "a.log.bak", "b.log"]) write(name, text);
  write("c.log", text.replace(/log\n$/, "cat\n"));
  write("small.log", "started\n");
  write("small.log.bak", "started\n");
  const { table, notes } = await runLocalQuery({ sql: "SELECT count(*)", files: [directory], format: "plain" });
  expect(table.rows).toEqual([[4002n]]);
  expect(noteTexts(notes)).toEqual([
    `"${at("a.log")}" has the same lines as "${at("a.log.bak")}", "${at("b.log")}", and all of them are counted.`,
  ]);
});

test("Many notes of one kind are summarized, and do not hide a note of another kind", async () => {
  for (let index = 10; index < 40; index += 1) {
    const text = `a line of log ${index}\n`.repeat(300);
    for (const name of [`${index}.log`, `${index}.log.bak`]) write(name, text);
    write(`${index}.log.gz`, gzipSync(index < 39 ? text : "other\n"));
  }
  const { table, notes } = await runLocalQuery({ sql: "SELECT count(*)", files: [directory], format: "plain" });
  expect(table.rows).toEqual([[18_001n]]);
  expect(noteTexts(notes).map((note) => note.replaceAll(`${directory}/`, ""))).toEqual([
    '"10.log.gz" was skipped: it is a compressed copy of "10.log". The same applies to 28 more files. ' +
      '"10.log" has the same lines as "10.log.bak", and all of them are counted. The same applies to 29 more files.',
    '"39.log.gz" is not a copy of "39.log", so both are counted.',
  ]);
});
