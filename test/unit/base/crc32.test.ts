import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import { crc32Of } from "../../../src/base/crc32.js";

test("The checksum equals zlib's, both before and after the switch to zlib", () => {
  for (let length = 0; length < 400; length += 1) {
    const bytes = Uint8Array.from({ length }, (_, at) => at * 131 + length * 7);
    expect(crc32Of(bytes)).toBe(crc32(bytes));
  }
});
