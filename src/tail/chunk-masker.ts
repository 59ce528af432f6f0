/** Masks the chunks of one followed log. A value may start in an earlier chunk, or continue in the next piece of a long line. */

import { assert } from "../base/assert.js";
import { leadBytesOf, MAX_LEAD_BYTES, maskBytes, TRAIL_BYTES } from "../engine/front/masking.js";
import { type ScanMask, scanMaskOf } from "../job/masks.js";
import type { Chunk } from "./chunk-scanner.js";

/** Reads the text of a log, or less of it at its end. */
export type ReadText = (offset: number, length: number) => Buffer;

const NEWLINE = 0x0a;

export class ChunkMasker {
  readonly mask: ScanMask;
  /** The end of the previous chunks. */
  #before: Buffer = Buffer.alloc(0);

  private constructor(mask: ScanMask) {
    this.mask = mask;
  }

  /** Returns undefined if the value of `--format` has no masks. Otherwise it must include the key for any pseudonyms. */
  static of(format: string | undefined): ChunkMasker | undefined {
    const mask = scanMaskOf(format, undefined);
    assert(mask !== "no-key", "a feed starts with its pseudonym key");
    return mask && new ChunkMasker(mask);
  }

  /** Without `read`, only the previous chunks supply the context. */
  apply(chunk: Chunk, read?: ReadText): Chunk {
    const { bytes, offset } = chunk;
    const leadStart = Math.max(0, offset - MAX_LEAD_BYTES);
    const before = read?.(leadStart, offset - leadStart) ?? this.#before;
    const lead = before.subarray(before.subarray(0, before.length - leadBytesOf(before)).lastIndexOf(NEWLINE) + 1);
    const after = read?.(offset + bytes.length, TRAIL_BYTES) ?? Buffer.alloc(0);
    if (read === undefined) this.#before = Buffer.concat([before, bytes]).subarray(-MAX_LEAD_BYTES);
    const masked = maskBytes(Buffer.concat([lead, bytes, after]), this.mask);
    return { ...chunk, bytes: masked.subarray(lead.length, lead.length + bytes.length) };
  }
}
