/** Stores the calls of a window stage in the layouts of assembly/windows, and runs them. */

import { assert } from "../../base/assert.js";
import type { Value } from "../../job/result.js";
import { FRAME_UNITS } from "../kernels/kernel-constants.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { storeWords } from "../kernels/store-words.js";
import type { FrameBound, OutputColumn, WindowCall, WindowFrame, WindowStep } from "../plan.js";
import { PAGE_ROWS, type RowPages } from "./row-pages.js";

/** The functions of each kernel. */
const RANKING = ["row_number", "rank", "dense_rank", "percent_rank", "cume_dist", "ntile"];
const SHIFTING = ["lag", "lead"];
const SELECTING = ["first_value", "last_value", "nth_value"];
const AGGREGATES = [
  ...["count", "count_distinct", "sum", "min", "max"],
  ...["sum_doubles", "stddev", "var_samp", "stddev_pop", "var_pop"],
  ...["median", "quantile_cont", "quantile"],
];
/** In the order of `WindowFunction` in assembly/windows/window-call.ts. */
const FUNCTION_CODES = [...RANKING, ...SHIFTING, ...SELECTING, ...AGGREGATES];

const EDGE_KINDS = {
  "unbounded-preceding": 0,
  "unbounded-following": 0,
  "current-row": 1,
  preceding: 2,
  following: 2,
} as const;
/** Enough for a `FrameEdge` or a `WindowCursor`. */
const STRUCTURE_BYTES = 64;
/** No partition has this many rows, and adding it to a row number cannot overflow. */
const FARTHEST = 2n ** 32n;

export class KernelCall {
  readonly call: WindowCall;
  /** The results for one page. */
  readonly values: Address;
  readonly nulls: Address;
  /** Whether `values` has the numbers of the rows whose arguments are the results. */
  readonly selectsRows: boolean;
  readonly #kernels: Kernels;
  readonly #address: Address;
  readonly #state: Address;

  /** `columns` are the output columns of the stage. */
  constructor(
    kernels: Kernels,
    pages: RowPages,
    { order }: WindowStep,
    columns: readonly OutputColumn[],
    call: WindowCall,
  ) {
    const { function: name, frame, type, arguments: operands } = call;
    assert(FUNCTION_CODES.includes(name), `there is a window function ${name}`);
    this.call = call;
    this.#kernels = kernels;
    this.values = kernels.memory.allocate(PAGE_ROWS * 8).address;
    this.nulls = kernels.memory.allocate(PAGE_ROWS).address;
    this.selectsRows = SHIFTING.includes(name) || SELECTING.includes(name) || type === "string";
    this.#state = storeWords(kernels, [], kernels.call.frameStateBytes());
    const [key] = order;
    const edges = [frame.start, frame.end].map((bound) => storeEdge(kernels, frame.unit, bound));
    const keyWords = [pages.descriptorOf(key?.column), Number(key?.descending ?? 0), Number(key?.nullsFirst ?? 0)];
    const cursor = storeWords(
      kernels,
      [pages.address, pages.total, FRAME_UNITS[frame.unit], ...edges, ...keyWords],
      STRUCTURE_BYTES,
    );
    const [value, second, defaults] = operands;
    this.#address = storeWords(kernels, [
      0,
      FUNCTION_CODES.indexOf(name),
      cursor,
      pages.descriptorOf(value),
      pages.descriptorOf(second),
      Number(columns[second ?? -1]?.expression.kind === "literal"),
      Number(defaults !== undefined),
      this.values,
      this.nulls,
      this.#state,
    ]);
  }

  /** No row after those that were computed needs a row before this one. */
  get firstNeededRow(): number {
    return this.#kernels.memory.view.getUint32(this.#address, true);
  }

  /** Computes the rows of the next page. Returns the first sum that exceeds 64 bits, if any. */
  compute(from: number, count: number): Value | undefined {
    const { call, memory } = this.#kernels;
    const name = this.call.function;
    if (RANKING.includes(name)) call.rankWindowRows(this.#address, from, count);
    else if (SHIFTING.includes(name)) call.shiftWindowRows(this.#address, from, count);
    else if (SELECTING.includes(name)) call.selectWindowRows(this.#address, from, count);
    else if (call.aggregateWindowRows(this.#address, from, count) === 0)
      return (memory.view.getBigInt64(this.#state + 8, true) << 64n) + memory.view.getBigUint64(this.#state, true);
    return undefined;
  }
}

function storeEdge(kernels: Kernels, unit: WindowFrame["unit"], bound: FrameBound): Address {
  const address = storeWords(kernels, [0, 0, EDGE_KINDS[bound.kind]], STRUCTURE_BYTES);
  if (bound.kind !== "preceding" && bound.kind !== "following") return address;
  const { view } = kernels.memory;
  const sign = bound.kind === "preceding" ? -1 : 1;
  if (typeof bound.offset === "number") view.setFloat64(address, sign * bound.offset, true);
  else {
    const offset = BigInt(bound.offset);
    view.setBigInt64(address, BigInt(sign) * (unit !== "range" && offset > FARTHEST ? FARTHEST : offset), true);
  }
  return address;
}
