import { closeSync, fstatSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, afterEach, describe, expect, test } from "vitest";
import { AttemptNotes, NoteWriter } from "../../../src/executor/isolation/attempt-notes.js";
import { SuspectRegistry } from "../../../src/executor/isolation/suspect-registry.js";
import { decryptValue, encryptValue, randomKey, useDataKey } from "../../../src/runtime/encryption.js";
import {
  contentBytesOf,
  contentReader,
  DecryptionError,
  FileAppender,
  fileKey,
  openTemporaryFile,
} from "../../../src/runtime/private-file.js";
import { isSealedFile, readSealedFile } from "../../../src/runtime/sealed-file.js";
import { SpillFile } from "../../../src/runtime/spill-file.js";
import { readRange } from "../../../src/sources/files/read-at.js";
import { spoolText } from "../../../src/sources/follow/file-text.js";
import { SAMPLE_BYTES } from "../../../src/sources/reading/sample.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("private");
afterAll(() => removeDirectory(directory));
afterEach(() => useDataKey(undefined));

const KEY = randomKey();
const BLOCK = 64 * 1024;
const [SALT, STORED_BLOCK] = [16, BLOCK + 16];
const TEXT = Buffer.from(Array.from({ length: 100_000 }, (_, line) => `secret ${line}\n`).join(""));

/** Returns the bytes of an encrypted file. */
function encrypted(content: Uint8Array, key: string | undefined = KEY): Buffer {
  const { descriptor } = openTemporaryFile(directory);
  new FileAppender(descriptor, key).append(content);
  const stored = readRange(contentReader(descriptor, undefined), 0, fstatSync(descriptor).size);
  closeSync(descriptor);
  return stored;
}

/** Writes an old file, so that readers do not wait for an append to finish. */
function writeOld(stored: Uint8Array): string {
  const path = join(directory, "stored");
  writeFileSync(path, stored);
  utimesSync(path, 0, 0);
  return path;
}

describe("An encrypted file", () => {
  const size = fc.oneof(fc.nat(3), fc.nat(2 * BLOCK), fc.constantFrom(BLOCK - 1, BLOCK, BLOCK + 1, 2 * BLOCK));

  test("returns any range of what has been appended so far", () => {
    const steps = fc.array(fc.record({ written: size, appended: size, start: size, length: size }), { maxLength: 4 });
    const property = fc.property(steps, (steps) => {
      const { descriptor } = openTemporaryFile(directory);
      const appender = new FileAppender(descriptor, KEY);
      const read = contentReader(descriptor, KEY);
      expect(read(Buffer.alloc(1), 0)).toBe(0);
      for (const { written, appended, start, length } of steps) {
        appender.write(TEXT.subarray(appender.length, appender.length + written));
        appender.append(TEXT.subarray(appender.length, appender.length + appended));
        const expected = TEXT.subarray(start, Math.min(appender.length, start + length));
        expect(readRange(read, start, length).equals(expected)).toBe(true);
        expect(contentBytesOf(fstatSync(descriptor).size, KEY)).toBe(appender.length);
      }
      closeSync(descriptor);
    });
    fc.assert(property, { seed: 1, numRuns: 150 });
  });

  test("shares no ciphertext with another file, or between equal blocks", () => {
    const [one, other] = [encrypted(Buffer.alloc(2 * BLOCK)), encrypted(Buffer.alloc(2 * BLOCK))];
    const start = one.subarray(SALT, SALT + 16);
    expect([one.lastIndexOf(start), other.indexOf(start)]).toEqual([SALT, -1]);
  });

  const block = (stored: Buffer, index: number): Buffer =>
    stored.subarray(SALT + index * STORED_BLOCK).subarray(0, STORED_BLOCK);
  const flipped = (at: number) => (stored: Buffer) => Buffer.from(stored).fill(stored.readUInt8(at) ^ 1, at, at + 1);
  const withBlocks = (stored: Buffer, ...blocks: Buffer[]): Buffer =>
    Buffer.concat([stored.subarray(0, SALT), ...blocks, stored.subarray(SALT + 2 * STORED_BLOCK)]);

  test.each<[string, (stored: Buffer, twin: Buffer) => Buffer]>([
    ["a changed salt", flipped(0)],
    ["a changed byte", flipped(BLOCK + 100)],
    ["a changed last tag", flipped(SALT + 2 * STORED_BLOCK + 15)],
    ["swapped blocks", (stored) => withBlocks(stored, block(stored, 1), block(stored, 0))],
    ["a block of another file", (stored, twin) => withBlocks(stored, block(stored, 0), block(twin, 1))],
    ["no last block", (stored) => stored.subarray(0, SALT + 2 * STORED_BLOCK)],
    ["half a block", (stored) => stored.subarray(0, SALT + STORED_BLOCK + 100)],
    ["only a salt", (stored) => stored.subarray(0, SALT)],
    ["no bytes", () => Buffer.alloc(0)],
    ["added bytes", (stored) => Buffer.concat([stored, Buffer.from("x")])],
  ])("is refused with %s", (_, damage) => {
    useDataKey(KEY);
    const content = TEXT.subarray(0, 2 * BLOCK);
    const [stored, twin] = [encrypted(content, fileKey("vertex")), encrypted(content, fileKey("vertex"))];
    expect(isSealedFile("vertex", writeOld(stored))).toBe(true);
    const path = writeOld(damage(stored, twin));
    expect([isSealedFile("vertex", path), readSealedFile("vertex", path)?.length]).toEqual([false, undefined]);
  });

  test("is refused under another name or key", () => {
    useDataKey(KEY);
    const path = writeOld(encrypted(Buffer.from("....partial"), fileKey("vertex")));
    expect(String(readSealedFile("vertex", path))).toBe("partial");
    expect(readSealedFile("other", path)).toBeUndefined();
    useDataKey(randomKey());
    expect(readSealedFile("vertex", path)).toBeUndefined();
  });

  test("does not seem to end where it was truncated", () => {
    const { descriptor, realPath } = openTemporaryFile(directory);
    writeFileSync(descriptor, encrypted(TEXT).subarray(0, SALT + STORED_BLOCK));
    utimesSync(realPath, 0, 0);
    for (const position of [BLOCK, 3 * BLOCK]) {
      expect(() => contentReader(descriptor, KEY)(Buffer.alloc(1), position)).toThrow(DecryptionError);
    }
    closeSync(descriptor);
  });
});

test("An encrypted value opens only under its key and name, and differs each time", () => {
  const encrypt = (): Buffer => Buffer.from(encryptValue(KEY, "name", Buffer.from("secret")));
  const value = encrypt();
  expect(value).not.toEqual(encrypt());
  expect(String(decryptValue(KEY, "name", value))).toBe("secret");
  expect(decryptValue(KEY, "other", value)).toBeUndefined();
  expect(decryptValue(randomKey(), "name", value)).toBeUndefined();
  for (let length = 0; length < value.length; length += 1) {
    expect(decryptValue(KEY, "name", value.subarray(0, length))).toBeUndefined();
  }
});

describe.each([
  ["with a data key", KEY],
  ["without a data key", undefined],
])("Private files %s", (_, key) => {
  const isVisible = key === undefined;

  test("spill files are readable through their handle, also after a clear", () => {
    useDataKey(key);
    const [space, reader] = [new SpillFile(directory, ""), new SpillFile(directory, "")];
    space.append(TEXT.subarray(7));
    // The reader now has the old key and the old first block.
    reader.read(space.handle, Buffer.alloc(1), 0);
    space.clear();
    space.append(TEXT);
    const target = Buffer.alloc(100_000);
    reader.read(space.handle, target, 50_000);
    expect(target.equals(TEXT.subarray(50_000, 150_000))).toBe(true);
    expect(readRange(contentReader(space.handle, undefined), 0, TEXT.length).includes("secret")).toBe(isVisible);
    space.close();
  });

  test("crash records survive a restart", () => {
    useDataKey(key);
    const piece = { id: "id", file: "secret.log", start: 0, end: 1 };
    const notes = new AttemptNotes(join(directory, `attempts-${isVisible}`), 2);
    new NoteWriter(notes.slot(1)).begin(piece);
    const file = { path: join(directory, `quarantine-${isVisible}`), version: "1", log: { warn: () => undefined } };
    new SuspectRegistry(file).suspect(piece);
    for (const path of [notes.path, file.path]) expect(readFileSync(path).includes("secret")).toBe(isVisible);
    expect(new AttemptNotes(notes.path, 2).suspects).toEqual([piece]);
    expect(new SuspectRegistry(file).verdictOf("id")).toBe("suspect");
  });

  test("a tail's copy of an archive has its sample and its unread part", async () => {
    useDataKey(key);
    const text = Buffer.concat([TEXT, TEXT]);
    const from = SAMPLE_BYTES + 1000;
    async function* parts(): AsyncGenerator<Uint8Array> {
      for (let at = 0; at < text.length; at += 99_999) yield text.subarray(at, at + 99_999);
    }
    const spooled = await spoolText(parts(), from, directory);
    expect(spooled.stat().size).toBe(text.length);
    expect(spooled.read(0, text.length + 1).equals(Buffer.from(text).fill(0, SAMPLE_BYTES, from))).toBe(true);
    expect(spooled.read(from + 5, 20)).toEqual(text.subarray(from + 5, from + 25));
    spooled.close();
  });
});
