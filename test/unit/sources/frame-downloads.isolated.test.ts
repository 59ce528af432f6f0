import { crc32 } from "node:zlib";
import { expect, test, vi } from "vitest";
import { encodeFrame } from "../../../src/keep/segments/write-segment.js";
import { readRange } from "../../../src/sources/files/read-at.js";
import { FrameReader, keptLocator } from "../../../src/sources/kept/frame-reader.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";

const bucket = vi.hoisted(() => ({ objects: new Map<string, Buffer>(), requests: 0, open: 0, maxOpen: 0 }));

vi.mock("../../../src/sources/objects/download.js", () => ({
  readAheadBytes: () => 2 ** 20,
  Download: class {
    constructor({ url }: { url: string }, start: number, end: number) {
      Object.assign(this, { start, end, bytes: bucket.objects.get(url)?.subarray(start, end) });
      bucket.requests += 1;
      bucket.open += 1;
      bucket.maxOpen = Math.max(bucket.maxOpen, bucket.open);
    }

    release() {
      bucket.open -= 1;
    }
  },
}));

test.each([
  [3, 3],
  [40, 17],
])("Reading %i short frames of different segments has %i downloads open at once", async (count, maxOpen) => {
  await loadZstd();
  Object.assign(bucket, { requests: 0, maxOpen: 0 });
  const lines = Array.from({ length: 50 }, (_, index) => `line ${1000 + index}\n`);
  const frames = lines.map((line, index) => {
    const { stored, offset, bytes } = encodeFrame(Buffer.from(line), { stream: "s", offset: 10 * index });
    const [path, content] = [`segment-${index}`, Buffer.concat([Buffer.alloc(7), stored, Buffer.alloc(200_000)])];
    bucket.objects.set(path, content);
    const place = { offset, bytes, at: 7, storedBytes: stored.length, crc32: crc32(stored) };
    return [place, { path, object: { size: content.length } }];
  });
  const reader = new FrameReader(keptLocator("quiet", frames), "quiet.log");
  expect(Buffer.from(readRange(reader.read, 0, 10 * count)).toString()).toBe(lines.slice(0, count).join(""));
  reader.close();
  expect(bucket).toMatchObject({ requests: count, maxOpen, open: 0 });
});
