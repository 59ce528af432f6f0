/** Which blocks of a stream can have stored columns. */

import { digestOf } from "../../base/digest.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { BLOCK_LEAVES, BLOCK_REACH_BYTES } from "../../engine/front/bytes.js";
import { type ByteRange, LEAF_BYTES } from "../../job/tree.js";
import type { Frame } from "../segments/segment-format.js";
import { coverageOf } from "../segments/stream-ranges.js";

export const BLOCK_BYTES = BLOCK_LEAVES * LEAF_BYTES;
/** A shorter block is read about as fast as its columns. */
const MIN_BLOCK_BYTES = 64 * 1024;

type Frames = readonly Pick<Frame, "offset" | "bytes" | "holes">[];

const known = new WeakMap<Frames, readonly ByteRange[]>();

/**
 * Returns the ranges in which such blocks start. All text within their reach is kept. Kept text never changes, so a block's columns
 * are valid for as long as it is listed here.
 */
export function blocksOf(frames: Frames): readonly ByteRange[] {
  return getOrCreate(known, frames, () =>
    coverageOf(frames).flatMap((run, index, runs) => {
      const start = run.start === 0 ? 0 : Math.ceil((run.start + BLOCK_REACH_BYTES) / BLOCK_BYTES) * BLOCK_BYTES;
      const end = run.end + 1 - (index === runs.length - 1 ? MIN_BLOCK_BYTES : BLOCK_BYTES + BLOCK_REACH_BYTES);
      return start < end ? { start, end } : [];
    }),
  );
}

/** Returns `ColumnPlace.stream`. `node` is the node for which this one stands in. */
export const streamName = (source: string, stream: string, node?: string): string =>
  (node === undefined ? "" : STAND_IN_PREFIX) + digestOf(JSON.stringify([source, stream, node])).slice(0, 24);

export const STAND_IN_PREFIX = "stand-in-";
