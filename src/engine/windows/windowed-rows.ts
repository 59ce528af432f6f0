/**
 * Appends the values of window functions to sorted rows, one page at a time. Only the columns and calls that the next stage
 * reads are computed. The kernels visit the rows in order, and read ahead or back as far as their frames reach.
 */

import { assert } from "../../base/assert.js";
import { formatByteSize } from "../../base/byte-size.js";
import { BatchTexts, fittingRows } from "../batches/batch-texts.js";
import type { ReadColumn, RowBatches, SortedBatches } from "../batches/row-batches.js";
import { overflowError } from "../errors/scalar-error.js";
import { readsPeers } from "../functions/windows/windows.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels, WindowHost } from "../kernels/kernels.js";
import type { Region } from "../kernels/linear-memory.js";
import type { OutputColumn, WindowStep } from "../plan.js";
import { type MemoryBudget, SpillError } from "../spill-space.js";
import { PAGE_ROWS, RowPages, widthOf } from "./row-pages.js";
import { KernelCall } from "./window-calls.js";

/** The fraction of the budget that pages take before they move to disk. */
const PAGE_SHARE = 1 / 4;
/** The kernels use the top bit of a row number as a flag. */
const MAX_ROWS = 2 ** 31 - 1;

/** The input of a window stage. Its output has `columns`, and then one column for each call. */
export interface WindowInput {
  readonly step: WindowStep;
  readonly columns: readonly OutputColumn[];
  /** For each column of the output, whether the next stage reads it. */
  readonly isRead: readonly boolean[];
  readonly length: number;
  /** Returns the sorted rows, of which only the given columns are read. */
  open(columns: readonly number[]): SortedBatches;
}

/** Values that are copied from rows of the pages, by a list of row numbers for the current page. */
interface Selection {
  readonly column: number;
  readonly defaults: number | undefined;
  readonly rows: Address;
}

export class WindowedRows implements RowBatches {
  readonly #kernels: Kernels;
  readonly #source: SortedBatches;
  readonly #pages: RowPages;
  /** By output column. */
  readonly #calls: ReadonlyMap<number, KernelCall>;
  readonly #selections = new Map<number, Selection>();
  /** The numbers of the current page's rows. */
  readonly #ownRows: Address;
  readonly #values: Address;
  readonly #nulls: Address;
  readonly #texts: BatchTexts;
  /** The current batch is [from, from + count), and the calls have been computed up to `#computed`. */
  #from = 0;
  #count = 0;
  #computed = 0;

  /** Takes over the memory of `kernels`. Reading the rows may throw a SpillError or a ScalarError. */
  constructor(kernels: Kernels, budget: MemoryBudget, input: WindowInput) {
    const { step, columns, isRead, length } = input;
    if (length > MAX_ROWS)
      throw new SpillError("memory", `A window function can read at most ${MAX_ROWS} rows: filter or group them first`);
    const { memory } = kernels;
    memory.releaseAll();
    this.#kernels = kernels;
    this.#texts = new BatchTexts(kernels.memory);
    const calls = step.calls
      .map((call, index) => [columns.length + index, call] as const)
      .filter(([index]) => isRead[index]);
    const passed = [...columns.keys()].filter((index) => isRead[index]);
    const partition = calls.length === 0 ? [] : step.partition;
    const order = calls.some(([, call]) => readsPeers(call)) ? step.order.map(({ column }) => column) : [];
    const stored = [...new Set([...passed, ...partition, ...order, ...calls.flatMap(([, call]) => call.arguments)])];
    const layout = {
      columns: columns.map(({ name, expression: { type } }) => ({ name, type })),
      stored,
      partition,
      order,
    };
    this.#source = input.open(stored);
    const pages = new RowPages(kernels, { ...budget, bytes: budget.bytes * PAGE_SHARE }, this.#source, length, layout);
    this.#pages = pages;
    kernels.windowHost = { loadPage: (index) => pages.load(index), ...stateAllocator(kernels, budget.bytes) };
    this.#calls = new Map(calls.map(([index, call]) => [index, new KernelCall(kernels, pages, step, columns, call)]));
    this.#ownRows = memory.allocate(PAGE_ROWS * 4).address;
    this.#values = memory.allocate(PAGE_ROWS * 8).address;
    this.#nulls = memory.allocate(PAGE_ROWS).address;
    for (const column of passed.filter((index) => pages.typeOf(index) === "string"))
      this.#selections.set(column, { column, defaults: undefined, rows: this.#ownRows });
    for (const [index, { selectsRows, call, values }] of this.#calls) {
      const [column = 0, , defaults] = call.arguments;
      if (selectsRows) this.#selections.set(index, { column, defaults, rows: values });
    }
  }

  advance(indexes: readonly number[], maxTextBytes: number): { readonly rows: number; readonly textBytes: number } {
    this.#from += this.#count;
    if (this.#from === this.#computed && this.#from < this.#pages.total) this.#computePage();
    this.#count = this.#computed - this.#from;
    if (this.#count === 0) {
      const { rows } = this.#source.advance([], 0, 1);
      assert(rows === 0, "the sorted rows are as many as announced");
      this.#kernels.windowHost = undefined;
      return { rows, textBytes: 0 };
    }
    const batch = fittingRows(this.#count, maxTextBytes, (rows) => this.#textBytesOf(indexes, rows));
    this.#count = batch.rows;
    this.#texts.begin(batch.textBytes);
    return batch;
  }

  column(index: number, textsAt: Address): ReadColumn {
    const selection = this.#selections.get(index);
    if (selection !== undefined) return this.#gather(selection, textsAt);
    const computed = this.#calls.get(index);
    if (computed === undefined) return this.#pages.read(index, this.#from, this.#count);
    const [first, width] = [this.#from % PAGE_ROWS, widthOf(computed.call.type)];
    return this.#views(computed.values + first * width, computed.nulls + first, width);
  }

  get texts(): Uint8Array {
    return this.#texts.bytes;
  }

  #computePage(): void {
    const from = this.#computed;
    const count = Math.min(PAGE_ROWS, this.#pages.total - from);
    // The previous row decides whether this page starts a partition.
    this.#pages.freeBefore(Math.min(from - 1, ...Array.from(this.#calls.values(), (call) => call.firstNeededRow - 1)));
    this.#pages.load(from / PAGE_ROWS);
    for (const call of this.#calls.values()) {
      const tooWide = call.compute(from, count);
      if (tooWide !== undefined) throw overflowError(tooWide, "sum() OVER");
    }
    const ownRows = new Uint32Array(this.#kernels.memory.bytes.buffer, this.#ownRows, count);
    for (let index = 0; index < count; index += 1) ownRows[index] = from + index;
    this.#computed += count;
  }

  /** Returns the first arguments of the kernels that read a selection for the current batch. */
  #argumentsOf({ column, defaults, rows }: Selection, count: number): readonly [Address, Address, Address, number] {
    const pages = this.#pages;
    return [pages.descriptorOf(column), pages.descriptorOf(defaults), rows + (this.#from % PAGE_ROWS) * 4, count];
  }

  #textBytesOf(indexes: readonly number[], count: number): number {
    return indexes.reduce((sum, index) => {
      const selection = this.#selections.get(index);
      if (selection === undefined || this.#pages.typeOf(selection.column) !== "string") return sum;
      return sum + this.#kernels.call.gatheredTextBytes(...this.#argumentsOf(selection, count));
    }, 0);
  }

  #gather(selection: Selection, textsAt: Address): ReadColumn {
    const source = this.#argumentsOf(selection, this.#count);
    this.#texts.append(textsAt, (target, base) =>
      this.#kernels.call.gatherValues(...source, this.#values, this.#nulls, target, base),
    );
    return this.#views(this.#values, this.#nulls, widthOf(this.#pages.typeOf(selection.column)));
  }

  #views(values: Address, nulls: Address, width: number): ReadColumn {
    const { bytes } = this.#kernels.memory;
    return {
      values: bytes.subarray(values, values + this.#count * width),
      nulls: bytes.subarray(nulls, nulls + this.#count),
    };
  }
}

/** Provides the memory of the functions whose state grows with a frame or a partition. */
function stateAllocator({ memory }: Kernels, maxBytes: number): Omit<WindowHost, "loadPage"> {
  const held = new Map<Address, { readonly region: Region; readonly bytes: number }>();
  let heldBytes = 0;
  return {
    allocateState(bytes) {
      heldBytes += bytes;
      if (heldBytes > maxBytes) {
        const problem = `A window partition is larger than ${formatByteSize(maxBytes)}`;
        throw new SpillError("memory", `${problem}: raise --memory, or use a more selective PARTITION BY`);
      }
      const region = memory.enlarge(undefined, bytes);
      held.set(region.address, { region, bytes });
      return region.address;
    },
    releaseState(address) {
      const state = held.get(address);
      if (state === undefined) return;
      held.delete(address);
      heldBytes -= state.bytes;
      memory.release(state.region);
    },
  };
}
