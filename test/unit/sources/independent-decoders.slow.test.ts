import { spawnSync } from "node:child_process";
import { buffer } from "node:stream/consumers";
import { describe, expect, test } from "vitest";
import { decodedText } from "../../../src/sources/decoding/decoded-text.js";
import type { Parts } from "../../../src/sources/decoding/parts.js";

const TEXT = Buffer.from(Array.from({ length: 40_000 }, (_, n) => `order ${n * 7919} was paid\n`).join(""));

for (const codec of ["gzip", "xz", "zstd", "bzip2"] as const) {
  describe.skipIf(spawnSync(codec, ["--help"]).error)(`Decoders of ${codec} (skipped without the program)`, () => {
    const compress = (input: Buffer): Buffer => spawnSync(codec, ["-1"], { input }).stdout;
    async function* inParts(bytes: Buffer): Parts {
      for (let at = 0; at < bytes.length; at += 10_000) yield bytes.subarray(at, at + 10_000);
    }
    const decode = (bytes: Buffer): Parts => decodedText(codec, inParts(bytes), { isBeingWritten: false });

    test("can be interleaved, and abandoned before or after their end", async () => {
      const [long, short] = [compress(TEXT), compress(TEXT.subarray(0, 100))];
      for (const bytes of [long, short, short]) for await (const _part of decode(bytes)) break;
      const parts: Uint8Array[] = [];
      for await (const part of decode(long)) {
        if (parts.push(part) > 1) continue;
        for await (const _part of decode(long)) break;
        expect((await buffer(decode(long))).equals(TEXT)).toBe(true);
        await expect(buffer(decode(short.subarray(0, -9)))).rejects.toMatchObject({ name: "DecodingError" });
      }
      expect(Buffer.concat(parts).equals(TEXT)).toBe(true);
    });

    test("yield the start of a file that is cut short", async () => {
      const parts: Uint8Array[] = [];
      const read = async (): Promise<void> => {
        for await (const part of decode(compress(TEXT).subarray(0, -100))) parts.push(part);
      };
      await expect(read()).rejects.toMatchObject({ fault: "cut-off" });
      const start = Buffer.concat(parts);
      expect([start.length > TEXT.length / 2, start.equals(TEXT.subarray(0, start.length))]).toEqual([true, true]);
    });
  });
}
