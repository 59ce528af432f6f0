/** Memory layouts and limits shared between the host and the kernels in assembly/. All integers are little-endian. */

/** Maximum number of lines in a batch. Keep in sync with assembly/join-texts.ts. */
export const BATCH_ROWS = 8192;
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

/** `Vector` in assembly/vector.ts: the descriptor of a column. */
export const VECTOR = { values: 0, stride: 4, nulls: 8, nullStride: 12, sizeBytes: 16 } as const;

/** `LineSplit` in assembly/lines.ts. */
export const LINE_SPLIT = {
  lineStart: 0,
  searchFrom: 4,
  textEnd: 8,
  rangeEnd: 12,
  isLastText: 16,
  skipped: 20,
  lastLine: 24,
  lookaheadBudget: 28,
  mayHaveNuls: 32,
  commonStart: 36,
  sizeBytes: 40,
} as const;

/** `RecordShapes` in assembly/join-records.ts: four words, a u32 per first byte, then {v128 lowest, v128 width, u32 length} per shape. */
export const RECORD_SHAPES = {
  startRanges: 16,
  traceRanges: 16 + 256 * 4,
  first: 16 + 2 * 256 * 4,
  shapeBytes: 48,
} as const;

/** `TextJoin` in assembly/text-join.ts. */
export const TEXT_JOIN = {
  raw: 0,
  inner: 4,
  key0: 8,
  key1: 12,
  key2: 16,
  key3: 20,
  part: 24,
  partKind: 28,
  shapes: 32,
  reach: 36,
  buffer: 40,
  rangeStart: 44,
  rangeEnd: 48,
  next: 52,
  isLastText: 56,
  isFull: 60,
  lines: 64,
  texts: 68,
  raws: 72,
  records: 76,
  cut: 80,
  lineCount: 84,
  byteCount: 88,
  time: 92,
  priority: 96,
  gap: 100,
  needles: 104,
  takesBareLines: 108,
  keepsRows: 112,
  rowShapes: 116,
  areObjects: 120,
  sizeBytes: 124,
} as const;

/** `GroupTable` in assembly/group-table.ts. */
export const GROUP_TABLE = {
  seed: 0,
  slots: 8,
  slotCount: 12,
  slotShift: 16,
  rowCount: 20,
  rowLimit: 24,
  arenaTop: 28,
  arenaEnd: 32,
  accumulatorBytes: 36,
  neededBytes: 40,
  direct: 44,
  touched: 48,
  probedTo: 52,
  sizeBytes: 56,
} as const;

/** Single-integer keys below this limit are looked up directly by index. */
export const DIRECT_KEYS = 1024;
export const SLOT_BYTES = 8;

/** `Probe` in assembly/group-table.ts. */
export const PROBE = { hashes: 0, keys: 4, nullMasks: 8, candidates: 12, groups: 16, sizeBytes: 24 } as const;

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

/**
 * `RowOrder` in assembly/order-rows.ts. Each sort key is {u32 kind, u32 index or offset, u32 null-mask bit, u32 flags}.
 */
export const ROW_ORDER = { keys: 0, count: 4, fixedKeys: 8, stringKeys: 12, bound: 16, sizeBytes: 20 } as const;
export const ORDER_KIND = { fixedKey: 0, stringKey: 1, count: 2, sum: 3, extreme: 4 } as const;
export const ORDER_FLAG = { descending: 1, nullsFirst: 2 } as const;

/** `TextTarget` in assembly/write-rows.ts, and the type codes of the values that it writes. */
export const TEXT_TARGET = { start: 0, end: 4, top: 8, neededBytes: 12, sizeBytes: 16 } as const;
export const OUTPUT_TYPE = { string: 0, i64: 1, interval: 1, timestamp: 2, bool: 3, f64: 4 } as const;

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
/** Operators of `mapDoubles`. */
export const DOUBLE_FUNCTION = { abs: 0, floor: 1, ceil: 2, trunc: 3 } as const;
/** Modes of `findStrings`. */
export const MATCH_MODE = { starts_with: 0, ends_with: 1, contains: 2 } as const;

/** Marks a missing slot, entry or node in a record program. */
export const RECORD_NONE = 0xffff_ffff;
/** `KeyGraph` in assembly/key-graph.ts, with the space for its states and edges. */
export const KEY_GRAPH = { headerBytes: 64, sizeBytes: 64 * 1024 } as const;
/** The aggregates that assembly/side-values.ts finalizes. */
export const SIDE_VALUE = { rowCount: 0, quantile: 1, median: 2 } as const;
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
