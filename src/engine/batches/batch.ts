/**
 * The buffers of a batch in kernel memory: lines, selection, keys, and any columns that a program needs. All are
 * allocated once, at compile time, for the maximum batch size.
 */

import type { Address, VectorAddress } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { BATCH_ROWS, LINE_BYTES, PROBE, SPAN_BYTES, VECTOR } from "../kernels/layout.js";
import { storeFields, storeWords } from "../kernels/store-words.js";
import type { ValueType } from "../plan.js";

/** A typed column. */
export interface Column {
  readonly type: ValueType;
  readonly vector: VectorAddress;
  /** For strings: whether equal values share one address, which stays valid across batches. */
  readonly isInterned?: boolean;
  /** Whether all rows of a batch have the same value. */
  readonly isConstant?: boolean;
}

interface ColumnBuffers {
  readonly values: Address;
  readonly nulls: Address;
}

const WIDE_BYTES = 8;

export class Batch {
  readonly kernels: Kernels;
  /** Maximum number of rows. */
  readonly capacity: number;
  /** {u32 cursor, u32 end} per line. */
  readonly lines: Address;
  /** {u32 end, u32 lines} per record, for multiline formats. */
  readonly records: Address;
  /** For wrapped multiline records: {u32 start, u32 end} of the first unwrapped line, and the spans of `_raw`. */
  readonly joinedTexts: Address;
  readonly joinedRaws: Address;
  /** One byte per row: 1 if the row parsed and has passed all filters so far. */
  readonly live: Address;
  /** Row numbers of the live rows. */
  readonly selection: Address;
  /** Row numbers of the selected rows that contribute to the current side table. */
  readonly nonNullSelection: Address;
  /** Group row addresses, indexed by position in the selection. */
  readonly groups: Address;
  /** The `Probe` structure for the keys of the selection. */
  readonly probe: Address;
  /** Addresses of the source rows during a merge. */
  readonly sources: Address;
  /** Set while the rows are from stored columns, in which equal strings share an address. Only speed depends on it. */
  isStored = false;
  readonly #notNull: Address;
  readonly #shared = new Map<string, unknown>();
  /** The column buffers that programs have in common, by type. */
  readonly #buffers = new Map<ValueType, ColumnBuffers[]>();
  /** While a program is compiled: how many of those buffers it uses, by type. */
  #usedBuffers: Map<ValueType, number> | undefined;

  /** With `rows`, the batch uses the lines, selections and keys of that batch, and allocates only its own columns. */
  constructor(kernels: Kernels, capacity = BATCH_ROWS, rows?: Batch) {
    this.capacity = capacity;
    this.kernels = kernels;
    this.lines = rows?.lines ?? this.#allocate(this.capacity * LINE_BYTES);
    this.records = rows?.records ?? this.#allocate(this.capacity * LINE_BYTES);
    this.joinedTexts = rows?.joinedTexts ?? this.#allocate(this.capacity * LINE_BYTES);
    this.joinedRaws = rows?.joinedRaws ?? this.#allocate(this.capacity * SPAN_BYTES);
    this.live = rows?.live ?? this.#allocate(this.capacity);
    this.selection = rows?.selection ?? this.#allocate(this.capacity * 4 + 4);
    this.nonNullSelection = rows?.nonNullSelection ?? this.#allocate(this.capacity * 4 + 4);
    this.groups = rows?.groups ?? this.#allocate(this.capacity * 4);
    this.sources = rows?.sources ?? this.#allocate(this.capacity * 4);
    this.probe = rows?.probe ?? this.#allocateProbe();
    this.#notNull = this.#allocate(1);
    kernels.memory.bytes[this.#notNull] = 0;
  }

  /**
   * Returns a buffer or cache that the programs of all formats share, creating it on first use. Only one program runs at
   * a time. A name must always be used with the same type.
   */
  shared<Value>(name: string, create: () => Value): Value {
    if (!this.#shared.has(name)) this.#shared.set(name, this.#usingBuffers(undefined, create));
    return this.#shared.get(name) as Value;
  }

  /**
   * Compiles a program whose columns use the same memory as those of other programs. A query needs one program for each
   * format, and a thousand JSON files can have a thousand formats.
   */
  compileProgram<Program>(compile: () => Program): Program {
    return this.#usingBuffers(new Map(), compile);
  }

  /** Returns a column with capacity for a full batch. Its values do not outlast the batch. */
  newColumn(type: ValueType): Column {
    const stride = type === "bool" ? 1 : WIDE_BYTES;
    const buffers = this.#usedBuffers === undefined ? [] : (this.#buffers.get(type) ?? []);
    const index = this.#usedBuffers?.get(type) ?? 0;
    buffers[index] ??= { values: this.#allocate(this.capacity * stride), nulls: this.#allocate(this.capacity) };
    if (this.#usedBuffers !== undefined) this.#buffers.set(type, buffers);
    this.#usedBuffers?.set(type, index + 1);
    return this.#describe(type, buffers[index].values, stride, buffers[index].nulls, 1);
  }

  /** Creates a non-nullable column over an existing buffer. */
  newColumnOver(type: ValueType, values: Address): Column {
    return this.#describe(type, values, type === "bool" ? 1 : WIDE_BYTES, this.#notNull, 0);
  }

  /** Allocates a u32 per row, plus one, because branch-free kernels write past the last entry. */
  newList(): Address {
    return this.#allocate(this.capacity * 4 + 4);
  }

  /** Allocates one string span per row. */
  allocateSpans(): Address {
    return this.#allocate(this.capacity * SPAN_BYTES);
  }

  /** Creates a column with the same value in every row. */
  constant(type: ValueType, value: bigint | number | boolean | Uint8Array | null): Column {
    const cell = this.#allocate(WIDE_BYTES);
    const isNull = this.#allocate(1);
    const column = { ...this.#describe(type, cell, 0, isNull, 0), isInterned: true, isConstant: true };
    this.setConstant(column, value);
    return column;
  }

  /** Changes the value of a column created by {@link constant}. */
  setConstant(column: Column, value: bigint | number | boolean | Uint8Array | null): void {
    const text = value instanceof Uint8Array ? this.storeBytes(value) : undefined;
    const { view, bytes } = this.kernels.memory;
    const cell = view.getUint32(column.vector + VECTOR.values, true);
    view.setBigUint64(cell, 0n, true);
    bytes[view.getUint32(column.vector + VECTOR.nulls, true)] = value === null ? 1 : 0;
    if (value instanceof Uint8Array) writeSpan(view, cell, text ?? 0, value.length);
    else if (typeof value === "boolean") bytes[cell] = value ? 1 : 0;
    else if (typeof value === "bigint") view.setBigInt64(cell, value, true);
    else if (typeof value === "number") view.setFloat64(cell, value, true);
  }

  /** Whether any of the first `rows` rows is live. */
  hasLiveRow(rows: number): boolean {
    return this.kernels.memory.texts.subarray(this.live, this.live + rows).includes(1);
  }

  /** Stores strings, and returns the address of an array of their spans. */
  storeSpans(texts: readonly Uint8Array[]): Address {
    const spans = this.#allocate(Math.max(1, texts.length) * SPAN_BYTES);
    texts.forEach((text, index) => {
      const address = this.storeBytes(text);
      writeSpan(this.kernels.memory.view, spans + index * SPAN_BYTES, address, text.length);
    });
    return spans;
  }

  /** Stores an array of i64 values. */
  storeIntegers(values: readonly bigint[]): Address {
    const address = this.#allocate(Math.max(1, values.length) * WIDE_BYTES);
    values.forEach((value, index) => {
      this.kernels.memory.view.setBigInt64(address + index * WIDE_BYTES, value, true);
    });
    return address;
  }

  storeBytes(bytes: Uint8Array): Address {
    const address = this.#allocate(bytes.length + 1);
    this.kernels.memory.bytes.set(bytes, address);
    return address;
  }

  /** Stores an array or structure of u32 values. */
  storeWords(words: readonly number[]): Address {
    return storeWords(this.kernels, words, Math.max(1, words.length) * 4);
  }

  #usingBuffers<Value>(used: Map<ValueType, number> | undefined, create: () => Value): Value {
    const outer = this.#usedBuffers;
    this.#usedBuffers = used;
    try {
      return create();
    } finally {
      this.#usedBuffers = outer;
    }
  }

  #describe(type: ValueType, values: Address, stride: number, nulls: Address, nullStride: number): Column {
    return { type, vector: storeFields(this.kernels, VECTOR, { values, stride, nulls, nullStride }) };
  }

  #allocateProbe(): Address {
    const hashes = this.#allocate(this.capacity * 8);
    const keys = this.#allocate(this.capacity * SPAN_BYTES);
    const nullMasks = this.#allocate(this.capacity * 4);
    const candidates = this.#allocate(this.capacity * 4);
    return storeFields(this.kernels, PROBE, { hashes, keys, nullMasks, candidates, groups: this.groups });
  }

  #allocate(sizeBytes: number): Address {
    return this.kernels.memory.allocate(sizeBytes).address;
  }
}

function writeSpan(view: DataView, at: Address, address: Address, length: number): void {
  view.setUint32(at, address, true);
  view.setUint32(at + 4, length, true);
}
