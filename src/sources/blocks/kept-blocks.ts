/**
 * The frames of a file that the keeper has indexed. Their grams stay in the segments. A frame counts only while the file is known to
 * have its text, so no decision of the keeper can hide a line of the file.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import type { KeptBlock } from "../../ports/source-catalog.js";
import type { CheckedRange } from "./checks.js";

/** An estimate of the memory of a frame. */
const FRAME_BYTES = 250;

export class KeptBlocks {
  readonly #frames = new Map<string, CheckedRange>();

  get ranges(): readonly CheckedRange[] {
    return [...this.#frames.values()];
  }

  /** An estimate of its memory. */
  get bytes(): number {
    return this.#frames.size * FRAME_BYTES;
  }

  /** Returns the state of a frame that a search needs at a Unix time. */
  use({ start, end, crc32 }: KeptBlock, atMs: number): CheckedRange {
    const create = (): CheckedRange => ({ start, end, crc32, check: undefined, usedAtMs: atMs });
    const range = getOrCreate(this.#frames, `${start} ${end} ${crc32}`, create);
    range.usedAtMs = atMs;
    return range;
  }

  /** Drops the frames that no search has needed since a Unix time. */
  dropUnused(sinceMs: number): void {
    for (const [key, { usedAtMs }] of this.#frames) if (usedAtMs < sinceMs) this.#frames.delete(key);
  }
}
