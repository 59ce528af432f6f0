/** Masks the chunks of one followed log. A value may start in an earlier chunk, or continue in the next piece of a long line. */

import { assert } from "../base/assert.js";
import { columnLayoutOf, contextOf, maskBytes, type ReadRange } from "../engine/front/masking.js";
import { type ScanMask, scanMaskOf } from "../job/masks.js";
import type { Chunk } from "./chunk-scanner.js";

/** Reads the text of a log, or less of it at its end. */
export type ReadText = (offset: number, length: number) => Buffer;

export class ChunkMasker {
  readonly mask: ScanMask;
  /** As much of the previous chunks as the next one depends on. */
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

  /** Without `read`, only the previous chunks supply the context. `format` is that of the chunk's first line. */
  apply(chunk: Chunk, read?: ReadText, format?: string): Chunk {
    const { bytes } = chunk;
    const isCsv = format !== undefined && columnLayoutOf(format, this.mask).isCsv;
    const known = read === undefined ? Buffer.concat([this.#before, bytes]) : undefined;
    const start = known === undefined ? chunk.offset : this.#before.length;
    const end = start + bytes.length;
    const range: ReadRange = (from, to) =>
      known?.subarray(from, to) ?? (from < to ? read?.(from, to - from) : undefined) ?? Buffer.alloc(0);
    const context = contextOf(range, { start, end }, isCsv);
    // The file may have changed since the chunk was read.
    const lead = Buffer.from(range(context.start, start));
    const masked = maskBytes(Buffer.concat([lead, bytes, range(end, context.end)]), this.mask, format);
    if (known !== undefined) this.#before = known.subarray(contextOf(range, { start: end, end }, isCsv).start);
    return { ...chunk, bytes: masked.subarray(lead.length, lead.length + bytes.length) };
  }
}
