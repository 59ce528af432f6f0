/** Layouts and limits that the kernels and their host share; the kernels' side is in `assembly/`. All integers are little-endian. */

/** Lines in a batch at most. */
export const BATCH_ROWS = 2048;
/** Text in a batch, about: it stays in the second-level cache while the columns are computed. 32 KiB is 5 % slower. */
export const BATCH_TEXT_BYTES = 256 * 1024;
/** The same where several plans look at a batch: each has rows and memos of its own, which it finds near for longer. */
export const SHARED_BATCH_TEXT_BYTES = 1024 * 1024;
/** Kernels load up to this many bytes beyond the end of a run of bytes. */
export const LOAD_SLACK_BYTES = 192;

/** {u32 cursor, u32 end} */
export const LINE_BYTES = 8;
/** A string of a column: {u32 address, u32 length}. */
export const SPAN_BYTES = 8;

/** Descriptor of a column: `Vector` of assembly/vector.ts. */
export const VECTOR = { values: 0, stride: 4, nulls: 8, nullStride: 12, sizeBytes: 16 } as const;

/** `LineSplit` of assembly/lines.ts. */
export const LINE_SPLIT = {
  lineStart: 0,
  searchFrom: 4,
  textEnd: 8,
  rangeEnd: 12,
  isLastText: 16,
  skipped: 20,
  lastLine: 24,
  lookaheadBudget: 28,
  sizeBytes: 32,
} as const;

/** `RecordShapes` of assembly/join-records.ts: two words, then {v128 lowest, v128 width, u32 length} for each shape. */
export const RECORD_SHAPES = { first: 16, shapeBytes: 48 } as const;

/** `TextJoin` of assembly/join-texts.ts. */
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
  sizeBytes: 92,
} as const;

/** Places of a needle's two bytes are below: see assembly/sieve-lines.ts. */
export const NEEDLE_PREFIX_BYTES = 32;

/** `GroupTable` of assembly/group-table.ts. */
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
  wantedBytes: 40,
  direct: 44,
  touched: 48,
  probedTo: 52,
  sizeBytes: 56,
} as const;

/** Keys of one small integer that are found by index. */
export const DIRECT_KEYS = 1024;
export const SLOT_BYTES = 8;

/** `Probe` of assembly/group-table.ts. */
export const PROBE = { hashes: 0, keys: 4, nullMasks: 8, candidates: 12, groups: 16, sizeBytes: 24 } as const;

/** A group's row: header, accumulators, key. `hashHigh` is the upper half of its hash. */
export const ROW = { hash: 0, hashHigh: 4, keyLength: 8, nullMask: 12, accumulators: 16 } as const;

/** Results of `loadMemoizedResults`, in the accumulators of a table. */
export const RESULT = { value: 16, flags: 24, accumulatorBytes: 16 } as const;
export const RESULT_FLAG = { known: 1, isNull: 2, malformed: 4 } as const;

/** {u64 hash, u64 row}: what rows are sorted by. */
export const SORT_ENTRY_BYTES = 16;
export const SORT_COUNTER_BYTES = 2048 * 4;

/** Kinds of the columns of a composed key, which are listed as {u32 vector, u32 kind, u32 position in the plan}. */
export const KEY_KIND = { wide: 0, bool: 1, string: 2 } as const;

/** How `rankRows` reads an accumulator. */
export const RANK_KIND = { count: 0, sum: 1, extreme: 2, extremeDouble: 3 } as const;

/**
 * `RowOrder` of assembly/order-rows.ts, and its sort keys: {u32 kind, u32 place, u32 number of the key in the null mask, u32
 * flags} of each.
 */
export const ROW_ORDER = { keys: 0, count: 4, fixedKeys: 8, stringKeys: 12, bound: 16, sizeBytes: 20 } as const;
export const ORDER_KIND = { fixedKey: 0, stringKey: 1, count: 2, sum: 3, extreme: 4 } as const;
export const ORDER_FLAG = { descending: 1, nullsFirst: 2 } as const;

/** `TextTarget` of assembly/write-rows.ts, and the types of the values that are written. */
export const TEXT_TARGET = { start: 0, end: 4, top: 8, wantedBytes: 12, sizeBytes: 16 } as const;
export const OUTPUT_TYPE = { string: 0, i64: 1, interval: 1, timestamp: 2, bool: 3, f64: 4 } as const;

/** Which details of a group decide, for `updateBestSideRows`. */
export const BEST_SIDE_ROW = {
  lowestText: 1,
  highestText: 2,
  firstPlace: 3,
  firstKnownPlace: 4,
  lastPlace: 5,
} as const;

/** Stands for `_` in the segments of a pattern; never occurs in UTF-8. */
export const LIKE_ANY_CHARACTER = 0xff;

export const COMPARISON = { eq: 0, ne: 1, lt: 2, le: 3, gt: 4, ge: 5 } as const;
/** Of `calculateIntegers`; doubles have `div` too. */
export const INTEGER_OPERATION = { add: 0, sub: 1, mul: 2, mod: 3 } as const;
export const DOUBLE_OPERATION = { add: 0, sub: 1, mul: 2, div: 3, mod: 4 } as const;
/** Of `findStrings`. */
export const MATCH_MODE = { starts_with: 0, ends_with: 1, contains: 2 } as const;

/** Stands for no slot, entry or node in a record program. */
export const RECORD_NONE = 0xffff_ffff;
/** `ShapeTable` of assembly/json-shapes.ts: four words, and eight shapes of 64 steps of 64 bytes. */
export const SHAPES = { sizeBytes: 16 + 8 * (16 + 64 * 64) } as const;
/** Of `parseTime` in assembly/time-layouts.ts. */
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

/** `Inflation` of assembly/inflation.ts, with what follows it. */
export const INFLATION = {
  input: 12,
  inputEnd: 16,
  output: 20,
  outputLimit: 24,
  windowStart: 28,
  sizeBytes: 10_432,
} as const;

/** Characters of a key of assembly/entries.ts: 16 digits of the order, the file, the offset, a letter, and the value. */
export const ENTRY = { file: 16, value: 44, noOrder: "g", isNull: "N" } as const;

/** Inverse of the kernels' order-preserving map from doubles to integers. */
export function doubleOfOrdered(ordered: bigint): number {
  const bits = ordered < 0n ? BigInt.asIntN(64, ordered ^ 0x7fffffffffffffffn) : ordered;
  scratch.setBigInt64(0, bits);
  return scratch.getFloat64(0);
}

/** That map: NaN is one value above all others, and -0 is 0. */
export function orderedOfDouble(value: number): bigint {
  scratch.setFloat64(0, value + 0);
  const bits = Number.isNaN(value) ? 0x7ff8000000000000n : scratch.getBigInt64(0);
  return bits < 0n ? BigInt.asIntN(64, bits ^ 0x7fffffffffffffffn) : bits;
}

const scratch = new DataView(new ArrayBuffer(8));
