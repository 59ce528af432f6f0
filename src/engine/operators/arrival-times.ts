/** Gives the records that have no timestamp of their own the time of their arrival. Headers and blank lines get none. */

import { countBefore } from "../../base/binary-search.js";
import type { Arrival } from "../../job/arrivals.js";
import type { Batch } from "../batches/batch.js";
import { RECORD_TIME } from "../formats/canonical/canonical-fields.js";
import type { FieldColumns } from "../formats/steps/field-columns.js";
import type { Address } from "../kernels/kernel-exports.js";
import { LINE_BYTES, VECTOR } from "../kernels/layout.js";
import { POSITION_FILE_BYTES } from "../plan.js";

export class ArrivalTimes {
  /** Those of the range that is being scanned. */
  arrivals: readonly Arrival[] = [];
  readonly #batch: Batch;
  readonly #vector: Address;
  readonly #ignored: Address;
  /** The start and end address of each row's first line. Empty if the batch needs no arrivals. */
  #lines = new Uint32Array();
  /** The offset in the file that corresponds to address 0. */
  #origin = 0;

  /** Returns undefined unless the plan reads the time. `ignored` has the marks of headers and comments. */
  static of(batch: Batch, fields: FieldColumns, ignored: Address): ArrivalTimes | undefined {
    const column = fields.find(RECORD_TIME);
    const isUsable = column?.type === "timestamp" && column.isConstant !== true;
    return isUsable ? new ArrivalTimes(batch, column.vector, ignored) : undefined;
  }

  constructor(batch: Batch, vector: Address, ignored: Address) {
    this.#batch = batch;
    this.#vector = vector;
    this.#ignored = ignored;
  }

  /** Call it before the lines are parsed, which moves their cursors. `origin` is the position of address 0. */
  saveLines(rows: number, origin: bigint): void {
    if (this.arrivals.length === 0) return;
    const { lines, kernels } = this.#batch;
    this.#lines = new Uint32Array(kernels.memory.bytes.slice(lines, lines + rows * LINE_BYTES).buffer);
    const first = BigInt(this.#lines[0] ?? 0);
    this.#origin = Number(((origin + first) % BigInt(POSITION_FILE_BYTES)) - first);
  }

  /** `crashes` are the rows that have only borrowed their time. */
  fill(rows: number, crashes: readonly number[]): void {
    if (this.#lines.length === 0) return;
    const { view, bytes, texts } = this.#batch.kernels.memory;
    const values = view.getUint32(this.#vector + VECTOR.values, true);
    const nulls = view.getUint32(this.#vector + VECTOR.nulls, true);
    const date = (row: number): void => {
      const timeMs = this.#timeOf(row);
      if (timeMs === undefined) return;
      view.setBigInt64(values + row * 8, BigInt(timeMs) * 1000n, true);
      bytes[nulls + row] = 0;
    };
    const flags = texts.subarray(nulls, nulls + rows);
    for (let row = flags.indexOf(1); row >= 0; row = flags.indexOf(1, row + 1)) date(row);
    for (const row of crashes) date(row);
    this.#lines = new Uint32Array();
  }

  #timeOf(row: number): number | undefined {
    const { live, kernels } = this.#batch;
    const { bytes } = kernels.memory;
    const [start = 0, end = 0] = [this.#lines[2 * row], this.#lines[2 * row + 1]];
    if (bytes[live + row] === 0 || bytes[this.#ignored + row] !== 0) return undefined;
    const offset = this.#origin + start;
    const arrival = this.arrivals[countBefore(this.arrivals, (one) => one.end <= offset)];
    if (arrival === undefined || offset < arrival.start) return undefined;
    return bytes.subarray(start, end).some((byte) => byte > 0x20) ? arrival.timeMs : undefined;
  }
}
