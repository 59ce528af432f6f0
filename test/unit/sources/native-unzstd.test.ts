import { Transform } from "node:stream";
import { beforeAll, describe, expect, test } from "vitest";
import { decodedText } from "../../../src/sources/decoding/decoded-text.js";
import { nativeUnzstd, nativeZstd } from "../../../src/sources/decoding/native-unzstd.js";
import { FastDecoderError } from "../../../src/sources/decoding/parts.js";
import { unzstd } from "../../../src/sources/decoding/unzstd.js";
import { FrameEnds } from "../../../src/sources/decoding/zstd-frames.js";
import { compressFrame, loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { COMPRESSED } from "./compressed-text.js";

const SKIPPABLE = Buffer.from("502a4d1803000000616263", "hex");
const WITH_CHECKSUM = COMPRESSED.find(([format]) => format === "zstd")?.[1] ?? Buffer.alloc(0);

/** Text that hardly compresses. */
function noise(bytes: number, seed: number): Buffer {
  let state = seed;
  return Buffer.alloc(bytes).map(() => {
    state = (state * 48_271) % 2_147_483_647;
    return 32 + (state % 95);
  }) as Buffer;
}

async function* inParts(bytes: Uint8Array, partBytes = 100_000): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += partBytes) yield bytes.subarray(at, at + partBytes);
}

async function whole(parts: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const all = [];
  for await (const part of parts) all.push(part);
  return Buffer.concat(all);
}

let frames: Buffer[];
let file: Buffer;
let text: Buffer;
beforeAll(async () => {
  await loadZstd();
  const texts = [1_500_000, 0, 10, 300, 70_000, 400_000, 400_000, 700_000, 5].map((bytes) => noise(bytes, bytes + 1));
  frames = [SKIPPABLE, WITH_CHECKSUM, ...[...texts, Buffer.alloc(300_000, "a")].map(compressFrame), SKIPPABLE];
  file = Buffer.concat(frames);
  text = await whole(unzstd(inParts(file)));
});

test.each([1, 7, 100_000])("the ends of frames are found in parts of %d bytes", (partBytes) => {
  const some = partBytes > 7 ? frames : frames.filter(({ length }) => length < 100_000);
  const [bytes, frameEnds, found] = [Buffer.concat(some), new FrameEnds(), [] as number[]];
  for (let at = 0; at < bytes.length; at += partBytes) {
    found.push(...frameEnds.in(bytes.subarray(at, at + partBytes)).map((end) => at + end));
  }
  expect(found).toEqual(some.map((_, index) => Buffer.concat(some.slice(0, index + 1)).length));
});

/** Stands in for Node's decoder where there is none. It decodes a run of frames when the run is complete. */
const standIn = {
  createZstdDecompress() {
    const input: Buffer[] = [];
    return new Transform({
      transform: (part, _, done) => {
        input.push(part);
        done();
      },
      flush: (done) => void whole(unzstd(inParts(Buffer.concat(input)))).then((all) => done(null, all), done),
    });
  },
};
const zlib = nativeZstd() ?? (standIn as unknown as NonNullable<ReturnType<typeof nativeZstd>>);

describe("runs of frames", () => {
  test.each([undefined, 1])("keep their order, with a memory limit of %s", async (memoryBytes) => {
    expect((await whole(nativeUnzstd(zlib, inParts(file), memoryBytes))).equals(text)).toBe(true);
  });

  test.each([
    ["truncated", () => file.subarray(0, -20)],
    ["followed by garbage", () => Buffer.concat([file, Buffer.from("garbage")])],
    ["damaged", () => Buffer.concat([file, WITH_CHECKSUM.subarray(0, -1), Buffer.of(0), file])],
  ])("are never accepted when %s, and get the bundled decoder's error", async (_, make) => {
    const bytes = make();
    await expect(whole(nativeUnzstd(zlib, inParts(bytes)))).rejects.toBeInstanceOf(FastDecoderError);
    const errorOf = (reread?: () => AsyncIterable<Uint8Array>) =>
      whole(decodedText("zstd", inParts(bytes), { isBeingWritten: false, reread })).then(() => "accepted", String);
    const bundled = await errorOf();
    expect(bundled).toMatch(/^DecodingError/);
    expect(await errorOf(() => inParts(bytes))).toBe(bundled);
  });

  test("stop reading when they are abandoned", async () => {
    let isClosed = false;
    async function* endless() {
      try {
        for (;;) yield* inParts(file);
      } finally {
        isClosed = true;
      }
    }
    for await (const part of nativeUnzstd(zlib, endless())) if (part.length > 0) break;
    expect(isClosed).toBe(true);
  });
});
