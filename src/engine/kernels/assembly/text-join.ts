/** The state that the steps of a join of wrapped lines share. See join-texts.ts. */

/** Maximum number of lines in a batch. @shared BATCH_ROWS */
export const MAX_ROWS = 8192;

/** Input and output of the join for one batch of unwrapped lines. @shared TEXT_JOIN */
@unmanaged
export class TextJoin {
  /** {u32 start, u32 end} of each raw line. */
  raw: usize;
  /** {u32 start, u32 end} of each unwrapped text. `start` is FAILED if the wrapper did not parse. */
  inner: usize;
  /** Up to four string columns that identify a stream. Unused ones are 0. */
  key0: usize;
  key1: usize;
  key2: usize;
  key3: usize;
  /** The column that indicates partial lines, or 0, and the detection method. */
  part: usize;
  partKind: u32;
  /** `RecordShapes`, or 0 to join only partial lines. */
  shapes: usize;
  reach: u32;
  /** Output buffer for the joined text. */
  buffer: usize;
  /** Records that start outside these bounds belong to another range. */
  rangeStart: usize;
  rangeEnd: usize;
  /** Start of the line after the last row, and whether the input ends there. */
  next: usize;
  isLastText: u32;
  /** Whether the batch is full. */
  isFull: u32;
  /**
   * Output per record: {u32 start, u32 end} of its first raw line, the same for its first unwrapped line, and the span
   * of `_raw`.
   */
  lines: usize;
  texts: usize;
  raws: usize;
  /** Output per record: {u32 end, u32 lines}. `end` is 0 for a single-line record. */
  records: usize;
  /** Output: where the next batch starts, and the lines and bytes in the emitted records. */
  cut: usize;
  lineCount: u32;
  byteCount: u32;
  /** For journal entries: the columns of the time and the priority, and the maximum distance between two lines. Otherwise 0. */
  time: usize;
  priority: usize;
  gap: u32;
  /** The prefilter's `NeedleSet`, or 0. Records that cannot contain a needle are only counted. */
  needles: usize;
  /** 1 if a line that the wrapper does not parse may continue the preceding line. */
  takesBareLines: u32;
  /** 1 if the lines stay rows. `texts` then has the text of a crash in its first row, and is 0 in the others. */
  keepsRows: u32;
  /** With `keepsRows`: the `RecordShapes` by which raw lines continue a row, or 0. */
  rowShapes: usize;
  /** Output: 1 if every unwrapped line starts with `{"`, and so is neither in a crash nor colored. */
  areObjects: u32;
}

/** Per row (u16): the first row of its record, and the next row of its record or 0. */
export const FIRST_ROWS = memory.data(MAX_ROWS * 2, 16);
export const NEXT_ROWS = memory.data(MAX_ROWS * 2, 16);
/** Per row (u16): the first row without which a batch would join it differently. */
export const NEEDED_ROWS = memory.data(MAX_ROWS * 2, 16);
@inline
export function firstRowOf(row: u32): u32 {
  return load<u16>(FIRST_ROWS + (usize(row) << 1));
}

@inline
export function nextRowOf(row: u32): u32 {
  return load<u16>(NEXT_ROWS + (usize(row) << 1));
}

@inline
export function startOf(join: TextJoin, row: u32): usize {
  return load<u32>(join.raw + (usize(row) << 3));
}
