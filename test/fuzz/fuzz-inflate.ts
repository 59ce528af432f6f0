/** Fuzzes the inflate kernel. It must produce zlib's output or zlib's error message. */

import { constants, gunzipSync, gzipSync } from "node:zlib";
import type { RandomStream } from "../support/random-stream.js";
import { gunzipInKernel } from "../unit/sources/gunzip-in-kernel.js";
import { expectSame } from "./check.js";
import type { FuzzTarget } from "./fuzz.js";
import { mutateBytes, randomText } from "./mutate.js";

const PIECES = ["GET /index.html HTTP/1.1", "10.0.0.1 - - [", "200 ", "aaaaaaaaaaaaaaaaaaaa", "\n", '"-"'];
const STRATEGIES = [
  constants.Z_DEFAULT_STRATEGY,
  constants.Z_FILTERED,
  constants.Z_HUFFMAN_ONLY,
  constants.Z_RLE,
  constants.Z_FIXED,
];

/** Text, sometimes mixed with incompressible bytes. zlib stores those, so block types alternate. */
function contentOf(random: RandomStream): Buffer {
  const text = Buffer.from(randomText(PIECES, 300, random));
  if (random.chance(0.5)) return text;
  const noise = (): Buffer => Buffer.from(Array.from({ length: random.integer(0, 400) }, () => random.integer(0, 255)));
  return Buffer.concat(Array.from({ length: random.integer(1, 6) }, () => [noise(), text.subarray(0, 400)]).flat());
}

/** If a file ends between its two checksums, zlib may already have rejected the first. */
const WRONG_TEXT = "refused: incorrect data check";
const CUT_OFF = "refused: unexpected end of file";

function outcomeOf(run: () => Buffer): string {
  try {
    return run().toString("latin1");
  } catch (error) {
    return `refused: ${(error as Error).message}`;
  }
}

export const INFLATE: FuzzTarget = {
  name: "inflate",
  weight: 1,
  run(random) {
    const intact = gzipSync(contentOf(random), {
      level: random.integer(0, 9),
      memLevel: random.integer(1, 9),
      windowBits: random.integer(9, 15),
      strategy: random.pick(STRATEGIES),
    });
    const file = mutateBytes(intact, random);
    const readBytes = random.chance(0.5) ? file.length : random.integer(1, 60);
    const expected = outcomeOf(() => gunzipSync(file));
    const ours = outcomeOf(() => gunzipInKernel(file, readBytes));
    if (expected !== WRONG_TEXT || ours !== CUT_OFF) expectSame("text", ours, expected, file);
    return 1;
  },
};
