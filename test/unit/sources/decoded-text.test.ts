import { setImmediate } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import type { Encoding } from "../../../src/job/manifest.js";
import { decodedText } from "../../../src/sources/decoding/decoded-text.js";
import { COMPRESSED, ORIGINAL_TEXT } from "./compressed-text.js";

async function* inParts(bytes: Uint8Array, partBytes: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += partBytes) yield bytes.subarray(at, at + partBytes);
}

async function decode(encoding: Encoding, bytes: Uint8Array, partBytes = bytes.length): Promise<string> {
  const parts: Uint8Array[] = [];
  for await (const part of decodedText(encoding, inParts(bytes, partBytes), { isBeingWritten: false }))
    parts.push(part);
  return Buffer.concat(parts).toString();
}

describe.each(COMPRESSED)("%s data", (step, compressed) => {
  test.each([1, 13, 1000])("decodes to the text, read %d bytes at a time", async (partBytes) => {
    expect((await decode(step, compressed, partBytes)) === ORIGINAL_TEXT).toBe(true);
  });

  test("continues after a concatenated stream", async () => {
    const twice = Buffer.concat([compressed, compressed]);
    for (const partBytes of [7, compressed.length, twice.length]) {
      expect((await decode(step, twice, partBytes)) === ORIGINAL_TEXT + ORIGINAL_TEXT).toBe(true);
    }
  });

  test("is rejected wherever it is truncated, including in a later stream", async () => {
    for (let length = 1; length < compressed.length; length += length < 40 ? 1 : 37) {
      const cut = compressed.subarray(0, length);
      await expect(decode(step, cut)).rejects.toMatchObject({ step, fault: "cut-off" });
      await expect(decode(step, Buffer.concat([compressed, cut]))).rejects.toMatchObject({ step, fault: "cut-off" });
    }
  });

  test("is rejected or unchanged, whichever bit is flipped", async () => {
    for (let at = 0; at < compressed.length; at += 11) {
      const changed = Buffer.from(compressed);
      changed[at] = (changed[at] ?? 0) ^ (1 << (at % 8));
      const outcome = await decode(step, changed).catch((error: Error) => error.name);
      expect([ORIGINAL_TEXT, "DecodingError"].includes(outcome)).toBe(true);
    }
  });

  test("may be abandoned midway", async () => {
    const left = decodedText(step, inParts(Buffer.concat([compressed, compressed]), 50), { isBeingWritten: false });
    for await (const part of left) if (part.length > 0) break;
    // An asynchronous error would arrive in a later turn of the event loop.
    await setImmediate();
    expect((await decode(step, compressed)) === ORIGINAL_TEXT).toBe(true);
  });

  test("is rejected with trailing garbage", async () => {
    await expect(decode(step, Buffer.concat([compressed, Buffer.from("other data")]))).rejects.toThrow();
  });
});

test("Data that is compressed twice, or is UTF-16, is decoded step by step", async () => {
  const [[step, compressed] = ["xz", Buffer.of()] as const] = COMPRESSED;
  expect((await decode(`gzip+${step}`, gzipSync(compressed))) === ORIGINAL_TEXT).toBe(true);
  const utf16 = gzipSync(Buffer.from("\ufeffgrüße\n😀\n", "utf16le"));
  for (const partBytes of [1, 1000]) expect(await decode("gzip+utf-16le", utf16, partBytes)).toBe("grüße\n😀\n");
});
