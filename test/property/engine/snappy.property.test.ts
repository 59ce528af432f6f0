import fc from "fast-check";
import { snappyUncompress } from "hyparquet";
import { expect, test } from "vitest";
import { snappyCompressor } from "../../../src/engine/kernels/snappy-compressor.js";

const compress = snappyCompressor();

const piece = fc.tuple(fc.uint8Array({ maxLength: 300, size: "max" }), fc.constantFrom(1, 1, 2, 30, 400));

test("Another implementation decompresses what the kernel compresses", () => {
  fc.assert(
    fc.property(fc.array(piece), (pieces) => {
      const bytes = Buffer.concat(pieces.flatMap(([part, times]) => Array<Uint8Array>(times).fill(part)));
      const restored = Buffer.alloc(bytes.length);
      snappyUncompress(compress(bytes), restored);
      expect(restored.equals(bytes)).toBe(true);
    }),
  );
});

test("Repeated text shrinks", () => {
  expect(compress(Buffer.from("GET /index.html 200\n".repeat(1000))).length).toBeLessThan(1100);
});
