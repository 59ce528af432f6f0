/** Copies the selected rows of batches into requests for user code. See `BatchHeader` for the layout. */

import type { Batch, Column } from "../batches/batch.js";
import { ScratchBuffer } from "../batches/scratch-buffer.js";
import { VECTOR } from "../kernels/layout.js";
import { type BatchHeader, CELL_BYTES } from "./code-protocol.js";

/** A request costs a few thread switches. */
const REQUEST_BYTES = 1024 * 1024;
/** The scan reports progress, and notices a cancellation, only between requests. */
const REQUEST_ROWS = 8192;

export class RowPacker {
  readonly #batch: Batch;
  readonly #scratch: ScratchBuffer;
  #parts: Uint8Array<ArrayBuffer>[] = [];
  #bytes = 0;
  #rows = 0;

  constructor(batch: Batch) {
    this.#batch = batch;
    this.#scratch = new ScratchBuffer(batch);
  }

  /** Whether there are enough rows for a request. */
  get isFull(): boolean {
    return this.#bytes >= REQUEST_BYTES || this.#rows >= REQUEST_ROWS;
  }

  /** Adds the rows in the batch's selection. `columns` starts with their positions. */
  add(header: BatchHeader, columns: readonly Column[]): void {
    const json = new TextEncoder().encode(JSON.stringify(header));
    this.#push(new Uint8Array(Uint32Array.of(json.length).buffer));
    this.#push(json);
    this.#rows += header.rows;
    for (const column of columns) this.#addColumn(column, header.rows);
  }

  take(): readonly Uint8Array<ArrayBuffer>[] {
    const all = new Uint8Array(this.#bytes);
    this.#parts.reduce((at, part) => {
      all.set(part, at);
      return at + part.length;
    }, 0);
    this.#parts = [];
    this.#bytes = 0;
    this.#rows = 0;
    return [all];
  }

  #push(part: Uint8Array<ArrayBuffer>): void {
    this.#parts.push(part);
    this.#bytes += part.length;
  }

  #addColumn({ type, vector }: Column, count: number): void {
    const { memory, call } = this.#batch.kernels;
    const { view, bytes } = memory;
    const field = (offset: number): number => view.getUint32(vector + offset, true);
    const [values, stride] = [field(VECTOR.values), field(VECTOR.stride)];
    const [nulls, nullStride] = [field(VECTOR.nulls), field(VECTOR.nullStride)];
    const selection = new Uint32Array(bytes.buffer, this.#batch.selection, count);
    const packed = new Uint8Array(count * (CELL_BYTES + 1));
    const cells = new Uint32Array(packed.buffer, 0, 2 * count);
    let textBytes = 0;
    for (let index = 0; index < count; index += 1) {
      const row = selection[index] ?? 0;
      const at = values + row * stride;
      if (bytes[nulls + row * nullStride] !== 0) packed[count * CELL_BYTES + index] = 1;
      else if (type === "bool") cells[2 * index] = bytes[at] ?? 0;
      else {
        const high = view.getUint32(at + 4, true);
        cells[2 * index] = view.getUint32(at, true);
        cells[2 * index + 1] = high;
        if (type === "string") textBytes += high;
      }
    }
    this.#push(packed);
    if (type !== "string") return;
    const start = this.#scratch.take(textBytes);
    for (let index = 0, end = start; index < count; index += 1) {
      const length = cells[2 * index + 1] ?? 0;
      call.copyMemory(end, cells[2 * index] ?? 0, length);
      end += length;
    }
    this.#push(memory.bytes.slice(start, start + textBytes));
  }
}
