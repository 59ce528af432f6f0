/**
 * Joins multiline records whose lines are wrapped, for example by a container name prefix or a container runtime's log
 * format. Lines from several streams may be interleaved, and each stream has its own records. A line continues its
 * stream's current record if the previous line was a partial line, or if its unwrapped text does not start a record.
 */

import { isException, startsRecord, RecordShapes } from "./join-records";
import { findNeedles, NeedleSet } from "./needles";
import { isNull, i64At, setI64, spanAddress, spanLength, spanOf, Vector } from "./vector";

const FAILED: u32 = 0xffffffff;
/** `BATCH_ROWS` in layout.ts. */
const MAX_ROWS = 8192;
const MAX_STREAMS: u32 = 64;
const MAX_KEYS: u32 = 4;
/** Maximum lines per record. A batch must hold a whole record, including interleaved lines from other streams. */
const MAX_LINES: u32 = 1000;
/** A longer line never continues a record. The host applies the same limit to lines that it has not fully read. */
const MAX_LINE_BYTES: u32 = 1024 * 1024;
/**
 * Docker splits long lines into 16 KiB parts, and only the last has a newline. A part may be shorter by one truncated
 * character.
 */
export const DOCKER_PART_BYTES: u32 = 16 * 1024 - 4;

/** Ways to detect a partial line. */
export const TAG: u32 = 1;
export const NO_LINE_END: u32 = 2;

/** Input and output of the join for one batch of unwrapped lines. Keep in sync with `TEXT_JOIN` in layout.ts. */
@unmanaged
class TextJoin {
  /** {u32 start, u32 end} of each raw line. */
  raw: usize;
  /** {u32 start, u32 end} of each unwrapped text. `start` is FAILED if the wrapper did not parse. */
  inner: usize;
  /** Up to MAX_KEYS string columns that identify a stream. Unused ones are 0. */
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
}

/** Per row (u16): the first row of its record, and the next row of its record or 0. */
const FIRST_ROWS = memory.data(MAX_ROWS * 2, 16);
const NEXT_ROWS = memory.data(MAX_ROWS * 2, 16);
/** Per row (u16): the first row without which a batch would join it differently. */
const NEEDED_ROWS = memory.data(MAX_ROWS * 2, 16);
/** Per stream: {u64 hash, u32 first row, u32 last row, u32 lines, u32 state}. */
const STREAMS = memory.data(64 * 24, 16);
const STREAM_BYTES: usize = 24;

/** State flag: the stream's last line was partial. */
const IS_PART: u32 = 1;
/** State flag: the stream's current record accepts continuation lines. */
const IS_OPEN: u32 = 2;

@inline
function firstRowOf(row: u32): u32 {
  return load<u16>(FIRST_ROWS + (usize(row) << 1));
}

@inline
function nextRowOf(row: u32): u32 {
  return load<u16>(NEXT_ROWS + (usize(row) << 1));
}

@inline
function startOf(join: TextJoin, row: u32): usize {
  return load<u32>(join.raw + (usize(row) << 3));
}

function hashOf(column: usize, row: u32, seed: u64): u64 {
  if (column == 0) return seed;
  const span = isNull(changetype<Vector>(column), row) != 0 ? 0 : u64(i64At(changetype<Vector>(column), row));
  let hash = (seed ^ u64(spanLength(span))) * 0x9e3779b97f4a7c15;
  const start = spanAddress(span);
  for (let at: u32 = 0; at < spanLength(span); at++) hash = (hash ^ u64(load<u8>(start + at))) * 0x100000001b3;
  return hash ^ (hash >> 29);
}

function isPartOfLine(join: TextJoin, row: u32): bool {
  if (join.part == 0 || isNull(changetype<Vector>(join.part), row) != 0) return false;
  const span = u64(i64At(changetype<Vector>(join.part), row));
  const length = spanLength(span);
  if (length == 0) return false;
  if (join.partKind == TAG) return load<u8>(spanAddress(span)) == 0x50;
  return length >= DOCKER_PART_BYTES && load<u8>(spanAddress(span) + length - 1) != 0x0a;
}

/** Returns the address of the stream with this hash, or 0. */
function streamOf(hash: u64, streams: u32): usize {
  for (let index: u32 = 0; index < streams; index++) {
    const stream = STREAMS + usize(index) * STREAM_BYTES;
    if (load<u64>(stream) == hash) return stream;
  }
  return 0;
}

/** Returns the stream that has been idle longest. */
function oldestStream(): usize {
  let oldest = STREAMS;
  for (let index: u32 = 1; index < MAX_STREAMS; index++) {
    const stream = STREAMS + usize(index) * STREAM_BYTES;
    if (load<u32>(stream, 12) < load<u32>(oldest, 12)) oldest = stream;
  }
  return oldest;
}

/** Keep in sync with interpreter/join-texts.ts. */
const MAX_PAUSE_MICROS: i64 = 1000000;
const INFO: u32 = 0x36;

@inline
function valueAt(column: usize, row: u32): i64 {
  return isNull(changetype<Vector>(column), row) != 0 ? 0 : i64At(changetype<Vector>(column), row);
}

function priorityOf(join: TextJoin, row: u32): u32 {
  const span = u64(valueAt(join.priority, row));
  return spanLength(span) == 0 ? 0 : u32(load<u8>(spanAddress(span)));
}

/** See `mayFollow` in interpreter/join-texts.ts. */
function mayFollow(join: TextJoin, previous: u32, row: u32): bool {
  if (startOf(join, row) - startOf(join, previous) > usize(join.gap)) return false;
  if (abs<i64>(valueAt(join.time, row) - valueAt(join.time, previous)) > MAX_PAUSE_MICROS) return false;
  const priority = priorityOf(join, row);
  if (priority != INFO && priority != priorityOf(join, previous)) return false;
  let at = usize(load<u32>(join.inner + (usize(previous) << 3)));
  const end = usize(load<u32>(join.inner + (usize(previous) << 3), 4));
  if (end > at && load<u8>(at) == 0x7b && load<u8>(end - 1) == 0x7d) return false;
  if (!isExceptionAt(join, row)) return true;
  while (at < end && (load<u8>(at) == 0x20 || load<u8>(at) == 0x09)) at++;
  const word = load<u32>(at);
  // `at `, `... ` and `}`
  const isFrame = (at + 3 <= end && (word & 0xffffff) == 0x207461) || (at + 4 <= end && word == 0x202e2e2e);
  return !isFrame && !(at < end && load<u8>(at) == 0x7d) && !isExceptionAt(join, previous);
}

function isExceptionAt(join: TextJoin, row: u32): bool {
  const start = usize(load<u32>(join.inner + (usize(row) << 3)));
  return isException(start, min<usize>(load<u32>(join.inner + (usize(row) << 3), 4), start + 256));
}

/** Joins the first `rows` lines, and returns the number of records emitted. */
export function joinTexts(join: TextJoin, rows: u32): u32 {
  const streams = linkRows(join, rows);
  const cut = join.isLastText != 0 ? rows : cutBefore(join, rows, streams);
  join.cut = cut == rows ? join.next : startOf(join, cut);
  return writeRecords(join, rows, cut);
}

/** Links each row to its record. Returns the number of streams. */
function linkRows(join: TextJoin, rows: u32): u32 {
  let streams: u32 = 0;
  const shapes = changetype<RecordShapes>(join.shapes);
  let stream: usize = 0;
  for (let row: u32 = 0; row < rows; row++) {
    store<u16>(FIRST_ROWS + (usize(row) << 1), u16(row));
    store<u16>(NEEDED_ROWS + (usize(row) << 1), u16(row));
    store<u16>(NEXT_ROWS + (usize(row) << 1), 0);
    const inner = load<u64>(join.inner + (usize(row) << 3));
    if (u32(inner) == FAILED) {
      if (join.takesBareLines != 0 && stream != 0 && !linkBareLine(join, row, stream)) stream = 0;
      continue;
    }
    const hash = hashOf(join.key3, row, hashOf(join.key2, row, hashOf(join.key1, row, hashOf(join.key0, row, 1))));
    let isFirst = join.shapes != 0 && startsRecord(usize(u32(inner)), usize(inner >> 32), shapes);
    const isPart = u32(isPartOfLine(join, row)) * IS_PART;
    stream = streamOf(hash, streams);
    if (join.gap != 0 && !isFirst) {
      isFirst = stream == 0 || !mayFollow(join, load<u32>(stream, 12), row);
      if (!isFirst) store<u16>(NEEDED_ROWS + (usize(row) << 1), u16(load<u32>(stream, 12)));
    }
    if (stream == 0) {
      stream = STREAMS + usize(min(streams, MAX_STREAMS - 1)) * STREAM_BYTES;
      if (streams == MAX_STREAMS && join.gap != 0) stream = oldestStream();
      if (streams < MAX_STREAMS) streams++;
      store<u64>(stream, hash);
      store<u32>(stream, 0, 20);
    }
    const state = load<u32>(stream, 20);
    if (((state & IS_PART) != 0 || ((state & IS_OPEN) != 0 && !isFirst)) && hasRoom(join, row, stream)) {
      append(row, stream);
      store<u32>(stream, (state & IS_OPEN) | isPart, 20);
    } else {
      store<u32>(stream, row, 8);
      store<u32>(stream, 1, 16);
      store<u32>(stream, (u32(isFirst) * IS_OPEN) | isPart, 20);
    }
    store<u32>(stream, row, 12);
  }
  return streams;
}

/** Whether the current record of a stream can take another row. */
@inline
function hasRoom(join: TextJoin, row: u32, stream: usize): bool {
  return (
    startOf(join, row) - startOf(join, load<u32>(stream, 8)) <= usize(join.reach) &&
    load<u32>(join.raw + (usize(row) << 3), 4) - u32(startOf(join, row)) <= MAX_LINE_BYTES &&
    load<u32>(stream, 16) < MAX_LINES
  );
}

@inline
function append(row: u32, stream: usize): void {
  const first = load<u32>(stream, 8);
  store<u16>(FIRST_ROWS + (usize(row) << 1), u16(first));
  store<u16>(NEEDED_ROWS + (usize(row) << 1), u16(first));
  store<u16>(NEXT_ROWS + (usize(load<u32>(stream, 12)) << 1), u16(row));
  store<u32>(stream, load<u32>(stream, 16) + 1, 16);
}

/** Appends a line without the wrapper to the record of the preceding line. Returns false if it cannot continue that record. */
function linkBareLine(join: TextJoin, row: u32, stream: usize): bool {
  const line = load<u64>(join.raw + (usize(row) << 3));
  if ((load<u32>(stream, 20) & IS_OPEN) == 0 || !hasRoom(join, row, stream)) return false;
  if (u32(line) < u32(line >> 32) && startsRecord(usize(u32(line)), usize(line >> 32), changetype<RecordShapes>(join.shapes))) return false;
  store<u64>(join.inner + (usize(row) << 3), line);
  append(row, stream);
  store<u32>(stream, row, 12);
  return true;
}

/**
 * Returns the first row to carry over because its record may continue in the next batch, or `rows` if there is none.
 */
function cutBefore(join: TextJoin, rows: u32, streams: u32): u32 {
  let cut = rows;
  for (let index: u32 = 0; index < streams; index++) {
    const stream = STREAMS + usize(index) * STREAM_BYTES;
    if (join.gap != 0) {
      const last = load<u32>(stream, 12);
      if (join.next - startOf(join, last) <= usize(join.gap)) cut = min(cut, last);
      continue;
    }
    const first = load<u32>(stream, 8);
    const mayContinue = load<u32>(stream, 20) != 0 && load<u32>(stream, 16) < MAX_LINES;
    if (mayContinue && join.next - startOf(join, first) <= usize(join.reach)) cut = min(cut, first);
  }
  // Move the cut back so that it does not split a record of another stream.
  for (let row = rows; row > cut; row--) cut = min<u32>(cut, load<u16>(NEEDED_ROWS + (usize(row - 1) << 1)));
  return cut == 0 && join.isFull != 0 ? rows : cut;
}

/** A needle has no newline, so it can span two lines of a record only if the first is partial. */
function mayMatch(join: TextJoin, first: u32): bool {
  let row = first;
  do {
    const end = load<u32>(join.raw + (usize(row) << 3), 4);
    if (findNeedles(startOf(join, row), end, changetype<NeedleSet>(join.needles)) != 0) return true;
    if (nextRowOf(row) != 0 && isPartOfLine(join, row)) return true;
    row = nextRowOf(row);
  } while (row != 0);
  return false;
}

function writeRecords(join: TextJoin, rows: u32, cut: u32): u32 {
  let records: u32 = 0;
  let buffer = join.buffer;
  join.lineCount = 0;
  join.byteCount = 0;
  for (let row: u32 = 0; row < cut; row++) {
    const first = startOf(join, firstRowOf(row));
    if (first < join.rangeStart || first >= join.rangeEnd) continue;
    join.lineCount++;
    join.byteCount += u32((row + 1 < rows ? startOf(join, row + 1) : join.next) - startOf(join, row));
    if (firstRowOf(row) != row || (join.needles != 0 && !mayMatch(join, row))) continue;
    const offset = usize(records) << 3;
    const raw = load<u64>(join.raw + (usize(row) << 3));
    if (nextRowOf(row) == 0) {
      store<u64>(join.records + offset, u64(1) << 32);
      store<u64>(join.raws + offset, spanOf(usize(u32(raw)), u32(raw >> 32) - u32(raw)));
    } else {
      buffer = writeTexts(join, row, offset, buffer);
    }
    // This overwrites an input entry that was already read, because the record index never exceeds the row index.
    store<u64>(join.lines + offset, raw);
    records++;
  }
  return records;
}

/** Concatenates a record's unwrapped lines, and then its raw lines. Returns the address after both. */
function writeTexts(join: TextJoin, first: u32, offset: usize, buffer: usize): usize {
  const start = buffer;
  let at = buffer;
  let firstEnd: usize = 0;
  let end = buffer;
  let count: u32 = 0;
  for (let row = first; count == 0 || row != 0; row = nextRowOf(row)) {
    const inner = load<u64>(join.inner + (usize(row) << 3));
    const length = u32(inner >> 32) - u32(inner);
    memory.copy(at, usize(u32(inner)), length);
    at += length;
    if (length != 0) end = at;
    count++;
    if (!isPartOfLine(join, row)) {
      if (firstEnd == 0) firstEnd = at;
      store<u8>(at, 0x0a);
      at++;
    }
  }
  store<u64>(join.texts + offset, u64(start) | (u64(firstEnd == 0 ? end : firstEnd) << 32));
  store<u64>(join.records + offset, u64(end) | (u64(count) << 32));
  const raws = at;
  for (let row = first; ; row = nextRowOf(row)) {
    const line = load<u64>(join.raw + (usize(row) << 3));
    const length = u32(line >> 32) - u32(line);
    memory.copy(at, usize(u32(line)), length);
    at += length;
    if (length != 0) end = at;
    if (nextRowOf(row) == 0) break;
    store<u8>(at, 0x0a);
    at++;
  }
  store<u64>(join.raws + offset, spanOf(raws, u32(end - raws)));
  return at;
}

/**
 * Points each multiline record that has not failed at its joined text, so that parsing continues there. A record with
 * no text counts as a single empty line.
 */
export function enterJoined(lines: usize, records: usize, texts: usize, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const offset = usize(row) << 3;
    if (load<u32>(records + offset, 4) > 1 && load<u32>(lines + offset) != FAILED) {
      const text = load<u64>(texts + offset);
      store<u64>(lines + offset, text);
      if (u32(text) == u32(text >> 32)) store<u32>(records + offset, 1, 4);
    }
  }
}

/** Replaces the string of each live multiline record with its joined text. */
export function takeJoinedTexts(records: usize, texts: usize, live: usize, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const offset = usize(row) << 3;
    if (load<u32>(records + offset, 4) <= 1 || load<u8>(live + row) == 0) continue;
    const start = load<u32>(texts + offset);
    setI64(out, row, i64(spanOf(start, load<u32>(records + offset) - start)));
  }
}
