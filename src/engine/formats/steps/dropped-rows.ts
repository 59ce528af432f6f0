/** Turns the rows of a batch in which a value became NULL into {@link DroppedValues}. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { type DropCause, MAX_COLUMN_LENGTH, MAX_EXAMPLE_BYTES, mergeDropped } from "../../../job/dropped-values.js";
import type { Batch, Column } from "../../batches/batch.js";
import type { ScanFailures } from "../../batches/step.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { BATCH_ROWS } from "../../kernels/layout.js";
import { EMBEDDED_PREFIX } from "../model/pick.js";

/** The text that a step reads. */
export interface DropSource {
  readonly tokens: Column;
  /** Token kinds, one byte per row, or 0 for plain text tokens. */
  readonly kinds: Address;
  readonly cause: DropCause;
  /** One byte per row: 1 if the step rejected its text. By default, it reads all live rows. */
  readonly mask?: Address;
  /** If set, only text that starts with a match has a value to drop. */
  readonly start?: RegExp;
}

/** Counts each column of a row once, however many steps or plans drop its value. */
export class DroppedRows {
  readonly #batch: Batch;
  /** By column, one byte per row: 1 if the row is counted. A column gets one when it first drops a value. */
  readonly #seen = new Map<string, Address>();

  constructor(batch: Batch) {
    this.#batch = batch;
  }

  /** Call this before each batch. */
  begin(): void {
    for (const seen of this.#seen.values()) this.#batch.kernels.call.clearMemory(seen, BATCH_ROWS);
  }

  /** Returns the number of rows in `mask` that have text in `source` and are NULL in `out`. {@link add} counts them. */
  find({ tokens, kinds, start }: DropSource, out: Column, mask: Address, rows: number): number {
    const list = this.#list;
    const count = this.#batch.kernels.call.listDropped(tokens.vector, kinds, out.vector, mask, list, rows);
    if (start === undefined) return count;
    const { view } = this.#batch.kernels.memory;
    let kept = 0;
    for (let at = list; at < list + count * 4; at += 4) {
      if (!start.test(leastExample(this.#batch, tokens, at, 1))) continue;
      view.setUint32(list + kept * 4, view.getUint32(at, true), true);
      kept += 1;
    }
    return kept;
  }

  /** Adds the `found` rows of the last {@link find} to `failures`, as values of the column `name`. */
  add(name: string, { tokens, cause }: DropSource, found: number, failures: ScanFailures): void {
    if (found === 0) return;
    const count = this.#batch.kernels.call.keepUnseenRows(this.#list, found, this.#seenIn(name));
    if (count === 0) return;
    const shown = name.startsWith(EMBEDDED_PREFIX) ? name.slice(EMBEDDED_PREFIX.length) : name;
    // The round trip through UTF-8 replaces a surrogate that was cut off, as encoding a partial would.
    const column = Buffer.from(shown.slice(0, MAX_COLUMN_LENGTH)).toString();
    const example = leastExample(this.#batch, tokens, this.#list, count);
    failures.dropped = mergeDropped(failures.dropped, [{ column, cause, count, example }]);
  }

  get #list(): Address {
    return this.#batch.shared("dropped rows", () => this.#batch.newList());
  }

  #seenIn(name: string): Address {
    const { call, memory } = this.#batch.kernels;
    return getOrCreate(this.#seen, name, () => {
      const seen = this.#batch.shared(`counted rows of ${name}`, () => memory.allocate(BATCH_ROWS).address);
      call.clearMemory(seen, BATCH_ROWS);
      return seen;
    });
  }
}

/** Returns `DroppedValues.example` for the `count` rows in `list`. */
export function leastExample({ kernels }: Batch, tokens: Column, list: Address, count: number): string {
  const span = kernels.call.leastToken(tokens.vector, list, count, MAX_EXAMPLE_BYTES);
  const start = Number(BigInt.asUintN(32, span));
  return kernels.memory.texts.toString("latin1", start, start + Number(span >> 32n));
}
