/** Memory layouts and limits shared between the host and the kernels in assembly/. All integers are little-endian. */

import { KEY_GRAPH_BYTES, KEY_GRAPH_HEADER_BYTES } from "./kernel-constants.js";

export {
  BATCH_ROWS,
  DOUBLE_FUNCTION,
  GROUP_TABLE,
  LINE_SPLIT,
  PROBE,
  RECORD_NONE,
  ROW_ORDER,
  SIDE_VALUE,
  TEXT_JOIN,
  TEXT_TARGET,
  VECTOR,
} from "./kernel-constants.js";

/**
 * Target text size of a batch: one read, plus the incomplete line before it. Batches of 256 KiB fit in the L2 cache, but
 * the JavaScript between the kernels then runs often enough for V8 to optimize it in every thread. That costs more than
 * the additional cache misses, and no documented API turns the optimizer off.
 */
export const BATCH_TEXT_BYTES = (1024 + 64) * 1024;
/** Kernels may read up to this many bytes past the end of a buffer's contents. */
export const LOAD_SLACK_BYTES = 192;

/** A line: {u32 cursor, u32 end}. */
export const LINE_BYTES = 8;
/** The cursor of a line on which an operation has failed. */
export const FAILED_CURSOR = 0xffff_ffff;
/** A string in a column: {u32 address, u32 length}. */
export const SPAN_BYTES = 8;

/** `RecordShapes` in assembly/join-records.ts: four words, a u32 per first byte, then {v128 lowest, v128 width, u32 length} per shape. */
export const RECORD_SHAPES = {
  startRanges: 16,
  traceRanges: 16 + 256 * 4,
  first: 16 + 2 * 256 * 4,
  shapeBytes: 48,
} as const;

/** Single-integer keys below this limit are looked up directly by index. */
export const DIRECT_KEYS = 1024;
export const SLOT_BYTES = 8;

/** A group row: header, accumulators, key. `hashHigh` is the upper half of the hash. */
export const ROW = { hash: 0, hashHigh: 4, keyLength: 8, nullMask: 12, accumulators: 16 } as const;

/** A memoized result within a table row. See assembly/memoized.ts. */
export const RESULT = { value: 16, flags: 24, accumulatorBytes: 16 } as const;
export const RESULT_FLAG = { known: 1, isNull: 2, malformed: 4 } as const;

/** A sort entry: {u64 hash, u64 row}. */
export const SORT_ENTRY_BYTES = 16;
export const SORT_COUNTER_BYTES = 2048 * 4;

/** Column kinds of a composite key. Each column is described by {u32 vector, u32 kind, u32 position in the plan}. */
export const KEY_KIND = { wide: 0, bool: 1, string: 2 } as const;

/** How `rankRows` reads an accumulator. */
export const RANK_KIND = { count: 0, sum: 1, extreme: 2, extremeDouble: 3 } as const;

/** Each sort key of a `RowOrder` is {u32 kind, u32 index or offset, u32 null-mask bit, u32 flags}. */
export const ORDER_KIND = { fixedKey: 0, stringKey: 1, count: 2, sum: 3, extreme: 4 } as const;
export const ORDER_FLAG = { descending: 1, nullsFirst: 2 } as const;

/** The type codes of the values that assembly/write-rows.ts writes. */
export const OUTPUT_TYPE = { string: 0, i64: 1, interval: 1, timestamp: 2, bool: 3, f64: 4 } as const;
/** How it escapes strings and spells NULL. */
export const TEXT_STYLE = { json: 0, csv: 1, markdown: 2, table: 3, verbatim: 4 } as const;

/** Rules by which `updateBestSideRows` selects a group's best side-table rows. */
export const BEST_SIDE_ROW = {
  minString: 1,
  maxString: 2,
  firstLocation: 3,
  firstNonNullLocation: 4,
  lastLocation: 5,
} as const;

/** Represents `_` in a LIKE segment. This byte never occurs in UTF-8. */
export const LIKE_ANY_CHARACTER = 0xff;

export const COMPARISON = { eq: 0, ne: 1, lt: 2, le: 3, gt: 4, ge: 5 } as const;
/** Operators of `calculateIntegers` and `calculateDoubles`. */
export const OPERATION = { add: 0, sub: 1, mul: 2, div: 3, mod: 4 } as const;
/** Modes of `findStrings`. */
export const MATCH_MODE = { starts_with: 0, ends_with: 1, contains: 2 } as const;

/** `KeyGraph` in assembly/key-graph.ts, with the space for its states and edges. */
export const KEY_GRAPH = { headerBytes: KEY_GRAPH_HEADER_BYTES, sizeBytes: KEY_GRAPH_BYTES } as const;
/** Layouts of `parseTime` in assembly/time-layouts.ts. */
export const TIME_LAYOUT = {
  clf: 0,
  "clf-local": 1,
  iso: 2,
  ctime: 3,
  syslog: 4,
  epoch: 5,
  rfc3339: 6,
  written: 7,
  any: 8,
} as const;

/**
 * Offsets and markers in the keys of assembly/list-entries.ts. A key has the sort key (16 digits), the file, the
 * offset, a NULL marker and the value.
 */
export const ENTRY = { file: 16, value: 44, noOrder: "g", isNull: "N" } as const;

/** The inverse of {@link orderedOfDouble}. */
export function doubleOfOrdered(ordered: bigint): number {
  const bits = ordered < 0n ? BigInt.asIntN(64, ordered ^ 0x7fffffffffffffffn) : ordered;
  scratch.setBigInt64(0, bits);
  return scratch.getFloat64(0);
}

/**
 * Maps a double to an integer with the same order, like the `orderDoubles` kernel. NaN sorts last, and -0 becomes 0.
 */
export function orderedOfDouble(value: number): bigint {
  scratch.setFloat64(0, value + 0);
  const bits = Number.isNaN(value) ? 0x7ff8000000000000n : scratch.getBigInt64(0);
  return bits < 0n ? BigInt.asIntN(64, bits ^ 0x7fffffffffffffffn) : bits;
}

const scratch = new DataView(new ArrayBuffer(8));
