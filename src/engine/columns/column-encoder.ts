/** Collects one column from the batches of a block, and encodes it. */

import type { Column } from "../batches/batch.js";
import { VALUE_DICTIONARY } from "../kernels/kernel-constants.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import type { Region } from "../kernels/linear-memory.js";
import type { ColumnCoding, EncodedColumn } from "./column-cache.js";

const CODE_BYTES = 8;
const INITIAL_ROWS = 2 ** 15;
/** Enough for lines of 16 bytes. */
const MAX_ROWS = 2 ** 18;
/** A column with more distinct values, or longer ones, would be too large to store. */
const MAX_VALUES = 2 ** 14;
const MAX_VALUE_BYTES = 512 * 1024;
const SLOTS = 2 * MAX_VALUES;
/** Offsets in the state. It starts with the `ValueDictionary` of assembly/columns.ts, or the output of `codeIntegers`. */
const COUNT_AT = VALUE_DICTIONARY.count;
const SLOTS_AT = 32;
const BOUNDS_AT = SLOTS_AT + 2 * SLOTS;
const VALUES_AT = BOUNDS_AT + 4 * (MAX_VALUES + 1);

export class ColumnEncoder {
  readonly #kernels: Kernels;
  readonly #column: Column;
  readonly #kind: ColumnCoding["kind"];
  readonly #live: Address;
  readonly #state: Region;
  #codes: Region;
  #rows = 0;
  #fits = true;

  /** Rows that are not `live` become NULL. It may be 0 for integers, to take all rows. */
  constructor(kernels: Kernels, column: Column, live: Address) {
    const { memory, call } = kernels;
    const { type } = column;
    this.#kernels = kernels;
    this.#column = column;
    this.#live = live;
    this.#kind = type === "string" || type === "f64" ? "dictionary" : type === "timestamp" ? "deltas" : "integers";
    this.#codes = memory.allocate(INITIAL_ROWS * CODE_BYTES);
    this.#state = memory.allocate(this.#kind === "dictionary" ? VALUES_AT + MAX_VALUE_BYTES : SLOTS_AT);
    if (this.#kind !== "dictionary") return;
    const { address } = this.#state;
    const words = [address + SLOTS_AT, SLOTS - 1, 0, address + BOUNDS_AT, address + VALUES_AT + MAX_VALUE_BYTES];
    call.clearMemory(address + SLOTS_AT, 2 * SLOTS);
    new Uint32Array(memory.bytes.buffer, address, words.length).set(words);
    memory.view.setUint32(address + BOUNDS_AT, address + VALUES_AT, true);
  }

  /** Appends the first `rows` rows of the batch. */
  add(rows: number): void {
    const { memory, call } = this.#kernels;
    const { type, vector } = this.#column;
    this.#fits &&= this.#rows + rows <= MAX_ROWS;
    if (!this.#fits) return;
    const before = this.#codes;
    this.#codes = memory.enlarge(before, (this.#rows + rows) * CODE_BYTES);
    if (this.#codes !== before) call.copyMemory(this.#codes.address, before.address, this.#rows * CODE_BYTES);
    const out = this.#codes.address + this.#rows * CODE_BYTES;
    const staged =
      this.#kind === "dictionary"
        ? call.stageCodes(this.#state.address, vector, Number(type === "string"), this.#live, out, rows)
        : call.stageIntegers(vector, Number(type === "bool"), this.#live, out, rows);
    this.#fits = staged !== 0;
    this.#rows += rows;
  }

  /** Subtracts `shift` from integers. Returns undefined if the values cannot be encoded. */
  finish(shift: bigint): EncodedColumn | undefined {
    const { memory, call } = this.#kernels;
    const [kind, rows, state, codes] = [this.#kind, this.#rows, this.#state.address, this.#codes.address];
    if (!this.#fits) return undefined;
    if (kind !== "dictionary" && call.codeIntegers(codes, rows, Number(kind === "deltas"), state) === 0)
      return undefined;
    const scratch = memory.allocate(this.#codes.sizeBytes);
    const width = call.splitPlanes(codes, rows, scratch.address);
    const planes = memory.bytes.slice(scratch.address, scratch.address + width * rows);
    memory.release(scratch);
    const { view, bytes } = memory;
    if (kind !== "dictionary") {
      const [base, unit] = [view.getBigInt64(state, true) - shift, view.getBigInt64(state + 8, true)];
      return { coding: { kind, width, base: String(base), unit: Number(unit) }, bytes: planes };
    }
    const count = view.getUint32(state + COUNT_AT, true);
    const bounds = new Uint32Array(bytes.buffer, state + BOUNDS_AT, count + 1);
    const values = bytes.subarray(bounds[0], bounds[count]);
    const lengths = new Uint32Array(this.#column.type === "string" ? count : 0);
    for (let at = 0; at < lengths.length; at += 1) lengths[at] = (bounds[at + 1] ?? 0) - (bounds[at] ?? 0);
    return {
      coding: { kind, width, count, valueBytes: values.length },
      bytes: Buffer.concat([planes, values, new Uint8Array(lengths.buffer)]),
    };
  }

  release(): void {
    for (const region of [this.#state, this.#codes]) this.#kernels.memory.release(region);
  }
}
