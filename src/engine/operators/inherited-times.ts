/**
 * Gives a record without a time that of the last line before it that matches `Format.timedLines`, as for the lines of a request
 * in Rails. The distance is limited, so that a scan that starts anywhere finds the same line.
 */

import type { Batch, Column } from "../batches/batch.js";
import type { ByteReader } from "../byte-reader.js";
import type { Format } from "../formats/model/format.js";
import { latin1Of } from "../formats/model/latin1.js";
import { lineTime } from "../formats/parsing/parse-line.js";
import { LINE_BYTES, VECTOR } from "../kernels/layout.js";
import { readBytes } from "./read-fully.js";

const REACH_BYTES = 256 * 1024;
/** Only this much of a line is tested. */
const START_BYTES = 256;
/** A longer line has no time to pass on. */
const MAX_LINE_BYTES = 16 * 1024;
const NEWLINE = 0x0a;

export class InheritedTimes {
  readonly #batch: Batch;
  readonly #format: Format;
  readonly #times: Column;
  /** The start and end address of each row's first line. */
  #lines = new Uint32Array();
  #last: { readonly position: bigint; readonly micros: bigint } | undefined;

  constructor(batch: Batch, format: Format, times: Column) {
    this.#batch = batch;
    this.#format = format;
    this.#times = times;
  }

  /** Finds the last timed line that starts before the offset `start`. `filePosition` is the position of offset 0. */
  beginRange(
    reader: ByteReader,
    { start, scanSize }: { readonly start: number; readonly scanSize: number },
    filePosition: bigint,
  ): void {
    this.#last = undefined;
    if (start === 0 || start >= scanSize) return;
    const from = Math.max(0, start - REACH_BYTES - 1);
    const text = readBytes(reader, from, Math.min(scanSize, start + MAX_LINE_BYTES + 2) - from);
    for (let before = start - from; before > 0 && this.#last === undefined; ) {
      const at = before < 2 ? 0 : text.lastIndexOf(NEWLINE, before - 2) + 1;
      if (at === 0 && from > 0) return;
      const end = text.indexOf(NEWLINE, at);
      const line = Buffer.from(
        latin1Of(text.subarray(at, end < 0 ? undefined : end)).replace(/^\xef\xbb\xbf|\r$/g, ""),
        "latin1",
      );
      const micros = this.#isTimed(line) ? lineTime(this.#format, line) : null;
      if (typeof micros === "bigint") this.#last = { position: filePosition + BigInt(from + at), micros };
      before = at;
    }
  }

  /** Call it before the lines are parsed, which moves their cursors. */
  saveLines(rows: number): void {
    const { lines, kernels } = this.#batch;
    this.#lines = new Uint32Array(kernels.memory.bytes.slice(lines, lines + rows * LINE_BYTES).buffer);
  }

  /** `origin` is the position that corresponds to address 0. */
  fill(rows: number, origin: bigint): void {
    const { view, bytes } = this.#batch.kernels.memory;
    const values = view.getUint32(this.#times.vector + VECTOR.values, true);
    const nulls = view.getUint32(this.#times.vector + VECTOR.nulls, true);
    let lastAddress = Number((this.#last?.position ?? origin) - origin);
    for (let row = 0; row < rows; row += 1) {
      const start = this.#lines[2 * row] ?? 0;
      if (bytes[nulls + row] === 0) {
        if (!this.#isTimed(bytes.subarray(start, this.#lines[2 * row + 1]))) continue;
        this.#last = { position: origin + BigInt(start), micros: view.getBigInt64(values + row * 8, true) };
        lastAddress = start;
      } else if (this.#last !== undefined && start - lastAddress <= REACH_BYTES) {
        view.setBigInt64(values + row * 8, this.#last.micros, true);
        bytes[nulls + row] = 0;
      }
    }
  }

  #isTimed(line: Uint8Array): boolean {
    return (
      line.length <= MAX_LINE_BYTES && this.#format.timedLines?.test(latin1Of(line.subarray(0, START_BYTES))) === true
    );
  }
}
