/** Builds a packed partial, which is about half as large, for a peer to merge. See assembly/pack-rows.ts. */

import type { Kernels } from "../kernels/kernels.js";
import { LOAD_SLACK_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { finishPartial, type PartialHead, partialBytes, type TableSize, writeHeader } from "./partial-format.js";
import type { TableLayout } from "./row-window.js";

const BLOCK_BYTES = 2 * 1024 * 1024;

/** The size of a partial is known only at the end, so its rows are collected in the kernels' memory, whose pages are reused. */
export class PackedWriter {
  /** The size of the rows so far. */
  bytes = 0;
  readonly #kernels: Kernels;
  readonly #blocks: { readonly region: Region; usedBytes: number }[] = [];

  constructor(kernels: Kernels) {
    this.#kernels = kernels;
  }

  /** Appends whole rows from the kernels' memory. Tables must be written in order. */
  append({ groups, schema }: TableLayout, start: number, end: number): void {
    const { memory, call } = this.#kernels;
    const maxBytes = 2 * (end - start) + LOAD_SLACK_BYTES;
    let block = this.#blocks.at(-1);
    if (block === undefined || block.region.sizeBytes - block.usedBytes < maxBytes) {
      block = { region: memory.enlarge(undefined, Math.max(BLOCK_BYTES, maxBytes)), usedBytes: 0 };
      this.#blocks.push(block);
    }
    const target = block.region.address + block.usedBytes;
    const length = (call.packRows(groups.address, start, end, target, schema.fixedKeys) >>> 0) - target;
    block.usedBytes += length;
    this.bytes += length;
  }

  /** Returns the partial. `tables` have the sizes of their packed rows. */
  finish({ planDigest, contents }: PartialHead, tables: readonly TableSize[]): Uint8Array {
    const partial = Buffer.allocUnsafeSlow(partialBytes(tables, contents));
    let at = writeHeader(partial, planDigest, contents, tables, true);
    for (const { region, usedBytes } of this.#blocks) {
      // Unlike `set`, `fill` copies from shared memory at full speed whatever the alignment.
      partial.fill(this.#kernels.memory.texts.subarray(region.address, region.address + usedBytes), at, at + usedBytes);
      at += usedBytes;
    }
    finishPartial(partial, contents);
    return partial;
  }

  /** Frees the rows. */
  release(): void {
    for (const { region } of this.#blocks.splice(0)) this.#kernels.memory.release(region);
  }
}
