import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import { membersOf, withoutArchived } from "../../../src/keep/serving/archived-streams.js";
import { readerOfBytes } from "../../../src/sources/files/read-at.js";

const TEXT = "a".repeat(300) + "b".repeat(300) + "c".repeat(300);
const ALL = [{ start: 0, end: 900 }];

function streamOf(timesAt = (offset) => [offset, offset + 1]) {
  const frames = [0, 300, 600].map((offset) => ({
    offset,
    bytes: 300,
    textCrc32: crc32(TEXT.slice(offset, offset + 300)),
    times: timesAt(offset),
  }));
  return {
    path: "app.log-20260302T101500Z",
    ranges: ALL,
    kept: { frames, stream: { log: "web/app.log", mtimeMs: 50_000 } },
  };
}

async function read(stream, path, text, mtimeMs) {
  const members = membersOf([{ path, size: text.length, mtimeMs }], new Set(["old.tgz", "app.log.1"]));
  const { streams, notes } = await withoutArchived([stream], members, (_, use) =>
    use(readerOfBytes(Buffer.from(text))),
  );
  return [streams[0].ranges, notes];
}

const NOTE = [expect.stringContaining('"old.tgz" seems to contain')];

test.each([
  ["the same text", "old.tgz/app.log.1", TEXT, 0, [], []],
  ["the same text and more", "old.tgz/web/app.log", `${TEXT}d`, 51_000, [], []],
  ["an edit", "old.tgz/app.log.1", TEXT.replace("b", "x"), 0, [{ start: 300, end: 600 }], NOTE],
  ["other bytes at the same time", "old.tgz/web/app.log.1.gz", "z".repeat(70), 51_000, ALL, NOTE],
  ["the start of the text", "old.tgz/app.log.bak", TEXT.slice(0, 600), 9_000, [{ start: 600, end: 900 }], []],
  ["a start that ends in a frame", "old.tgz/app.log", TEXT.slice(0, 700), 9_000, [{ start: 600, end: 900 }], NOTE],
  ["other and shorter text", "old.tgz/app.log", "z".repeat(600), 9_000, ALL, []],
  ["another size and time", "old.tgz/app.log.2", `${TEXT}d`, 0, ALL, []],
  ["another name", "old.tgz/other.log", TEXT, 50_000, ALL, []],
  ["no archive", "app.log.1", TEXT, 50_000, ALL, []],
])("A member with %s", async (_, path, text, mtimeMs, ranges, notes) => {
  expect(await read(streamOf(), path, text, mtimeMs)).toEqual([ranges, notes]);
});

test("The same text without timestamps counts twice, with a note", async () => {
  expect(
    await read(
      streamOf(() => undefined),
      "old.tgz/app.log",
      TEXT,
      0,
    ),
  ).toEqual([ALL, NOTE]);
});
