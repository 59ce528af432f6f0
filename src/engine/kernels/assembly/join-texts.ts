/**
 * Joins multiline records whose lines are wrapped, for example by a container name prefix or a container runtime's log
 * format. Lines from several streams may be interleaved, and each stream has its own records. A line continues its
 * stream's current record if the previous line was a partial line, or if its unwrapped text does not start a record.
 */

import { startsWithRole } from "./crashes/crash-starts";
import { windowBytes } from "./crashes/crash-text";
import { linkRawLines, writeLineRows } from "./crashes/crashes-in-rows";
import { INSIDE, OUTSIDE } from "./crashes/find-crashes";
import { beginRows, firstUnsettledRow, markCrashes, NO_LINE, roleOfRow, rowNeededBy, setPreviousLine } from "./crashes/row-crashes";
import { findNeedles, NeedleSet } from "./needles";
import { CRASHES, isException, LINES_BEGIN, RecordShapes, startsRecord } from "./record-shapes";
import { FIRST_ROWS, firstRowOf, NEEDED_ROWS, NEXT_ROWS, nextRowOf, startOf, TextJoin } from "./text-join";
import { FAILED, i64At, isNull, setI64, spanAddress, spanLength, spanOf, Vector } from "./vector";

/** `{"` */
const OBJECT_START: u32 = 0x227b;
const MAX_STREAMS: u32 = 64;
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

/** Per stream: {u64 hash, u32 first row, u32 last row, u32 lines, u32 state, u32 last line as in crashes/crash-text.ts}. */
const STREAMS = memory.data(64 * 32, 16);
const STREAM_BYTES: usize = 32;

/** State flag: the stream's last line was partial. */
const IS_PART: u32 = 1;
/** State flag: the stream's current record accepts continuation lines. */
const IS_OPEN: u32 = 2;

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
  return marksPartialLine(spanAddress(span), spanLength(span), join.partKind);
}

/** Whether the value of a wrapper's `part` field shows that the line continues in the next one of its stream. */
export function marksPartialLine(start: usize, length: u32, partKind: u32): bool {
  if (length == 0) return false;
  if (partKind == TAG) return load<u8>(start) == 0x50;
  return length >= DOCKER_PART_BYTES && load<u8>(start + length - 1) != 0x0a;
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

/**
 * Whether a journal entry may continue the previous one of its process. It must follow closely, and must not have a priority of
 * its own. A JSON object is complete, and so is a stack trace before the next exception.
 */
function mayFollow(join: TextJoin, previous: u32, row: u32, role: u32): bool {
  if (startOf(join, row) - startOf(join, previous) > usize(join.gap)) return false;
  if (abs<i64>(valueAt(join.time, row) - valueAt(join.time, previous)) > MAX_PAUSE_MICROS) return false;
  const priority = priorityOf(join, row);
  if (priority != INFO && priority != priorityOf(join, previous)) return false;
  if (role == INSIDE) return true;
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
  let streams = linkRows(join, rows, false);
  const hasCrashRule = (rulesOf(join) & CRASHES) != 0;
  if (hasCrashRule) beginRows(join.raw, join.inner, changetype<RecordShapes>(join.shapes));
  const hasRoles = hasCrashRule && join.areObjects == 0 && markCrashes(rows);
  if (hasRoles) streams = linkRows(join, rows, true);
  if (join.keepsRows != 0) linkRawLines(join, rows);
  const cut = join.isLastText != 0 ? rows : cutBefore(join, rows, streams, hasRoles);
  join.cut = cut == rows ? join.next : startOf(join, cut);
  return join.keepsRows != 0 ? writeLineRows(join, rows, cut) : writeRecords(join, rows, cut);
}

@inline
function rulesOf(join: TextJoin): u32 {
  return join.shapes == 0 ? 0 : changetype<RecordShapes>(join.shapes).rules;
}

/** Returns the unwrapped first line of the record of a stream that a crash at `row` can continue, or 0. */
function openRecordOf(join: TextJoin, row: u32, stream: usize): u64 {
  if (stream == 0 || (load<u32>(stream, 20) & IS_OPEN) == 0 || !hasRoom(join, row, stream)) return 0;
  const isRecent = startOf(join, row) - startOf(join, load<u32>(stream, 12)) <= windowBytes();
  return isRecent ? load<u64>(join.inner + (usize(load<u32>(stream, 8)) << 3)) : 0;
}

/** Links each row to its record. Returns the number of streams. Without `hasRoles`, no row is in a crash. */
function linkRows(join: TextJoin, rows: u32, hasRoles: bool): u32 {
  const isLinewise = (rulesOf(join) & LINES_BEGIN) != 0;
  let streams: u32 = 0;
  const shapes = changetype<RecordShapes>(join.shapes);
  let stream: usize = 0;
  let otherStarts: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    store<u16>(FIRST_ROWS + (usize(row) << 1), u16(row));
    store<u16>(NEEDED_ROWS + (usize(row) << 1), u16(row));
    store<u16>(NEXT_ROWS + (usize(row) << 1), 0);
    const inner = load<u64>(join.inner + (usize(row) << 3));
    if (u32(inner) == FAILED) {
      setPreviousLine(row, NO_LINE);
      if (join.takesBareLines != 0 && stream != 0 && !linkBareLine(join, row, stream)) stream = 0;
      continue;
    }
    otherStarts |= load<u16>(u32(inner)) ^ OBJECT_START;
    const hash = hashOf(join.key3, row, hashOf(join.key2, row, hashOf(join.key1, row, hashOf(join.key0, row, 1))));
    const isPart = u32(isPartOfLine(join, row)) * IS_PART;
    stream = streamOf(hash, streams);
    const role = hasRoles ? roleOfRow(row) : OUTSIDE;
    let isFirst = join.shapes != 0 && !isLinewise && startsRecord(usize(u32(inner)), usize(inner >> 32), shapes);
    if (role != OUTSIDE) isFirst = startsWithRole(usize(u32(inner)), usize(inner >> 32), role, openRecordOf(join, row, stream), shapes);
    if (join.gap != 0 && !isFirst) {
      isFirst = stream == 0 || !mayFollow(join, load<u32>(stream, 12), row, role);
      if (!isFirst) store<u16>(NEEDED_ROWS + (usize(row) << 1), u16(load<u32>(stream, 12)));
    }
    if (stream == 0) {
      stream = STREAMS + usize(min(streams, MAX_STREAMS - 1)) * STREAM_BYTES;
      if (streams == MAX_STREAMS && join.gap != 0) stream = oldestStream();
      if (streams < MAX_STREAMS) streams++;
      store<u64>(stream, hash);
      store<u64>(stream, 0, 20);
    }
    const state = load<u32>(stream, 20);
    setPreviousLine(row, (state & IS_PART) != 0 ? NO_LINE : load<u32>(stream, 24));
    if ((state & IS_PART) == 0) store<u32>(stream, row + 1, 24);
    // A line outside a crash is then a record that nothing continues.
    const continues = (state & IS_OPEN) != 0 && !isFirst && (!isLinewise || role != OUTSIDE);
    if (((state & IS_PART) != 0 || continues) && hasRoom(join, row, stream)) {
      append(row, stream);
      store<u32>(stream, (state & IS_OPEN) | isPart, 20);
    } else {
      store<u32>(stream, row, 8);
      store<u32>(stream, 1, 16);
      store<u32>(stream, (u32(isFirst) * IS_OPEN) | isPart, 20);
    }
    store<u32>(stream, row, 12);
  }
  join.areObjects = u32(otherStarts == 0);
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
function cutBefore(join: TextJoin, rows: u32, streams: u32, hasRoles: bool): u32 {
  let cut = rows;
  for (let index: u32 = 0; index < streams; index++) {
    const stream = STREAMS + usize(index) * STREAM_BYTES;
    if ((rulesOf(join) & CRASHES) != 0) cut = min(cut, firstUnsettledRow(load<u32>(stream, 24), join.next, rows));
    if (join.gap != 0) {
      const last = load<u32>(stream, 12);
      if (join.next - startOf(join, last) <= usize(join.gap)) cut = min(cut, last);
      continue;
    }
    const first = load<u32>(stream, 8);
    const mayContinue = load<u32>(stream, 20) != 0 && load<u32>(stream, 16) < MAX_LINES;
    if (mayContinue && join.next - startOf(join, first) <= usize(join.reach)) cut = min(cut, first);
  }
  if (join.rowShapes != 0) cut = min(cut, rows - 1);
  // Move the cut back so that it does not split a record of another stream.
  for (let row = rows; row > cut; row--) {
    cut = min<u32>(cut, load<u16>(NEEDED_ROWS + (usize(row - 1) << 1)));
    if (hasRoles) cut = min(cut, rowNeededBy(row - 1));
  }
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
      store<u64>(join.texts + offset, load<u64>(join.inner + (usize(row) << 3)));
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
