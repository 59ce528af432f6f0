/** Finds the text that a log shows only after parsing: lines that a container runtime has split, the journal's arrays of bytes, and UTF-16. */

import type { ByteRange } from "../../job/tree.js";
import { WRAPPED_REACH_BYTES } from "../formats/lines/record-shapes.js";

export interface HiddenText {
  /** Where it is in the log. */
  readonly ranges: readonly ByteRange[];
  readonly text: Buffer;
  /** Returns the new content of the ranges, joined, given the masked text. */
  encode(masked: Buffer): Buffer;
}

const STAR = 0x2a;
const CONTAINER_LINES = 1;
const JOURNAL_ENTRIES = 2;
const WIDE_LINES = 4;
/** The parser does not join parts that are further apart. */
export const MAX_PART_GAP_BYTES = WRAPPED_REACH_BYTES;
const OTHER = 0xe0;
/** A line in UTF-16 has at least this many characters of Latin-1 in a row. */
const WIDE_START = /(?:[^\0]\0){3}/g;
const CONTAINER_LINE = /^(?:\d{4}-\S+ std(?:out|err) [PF] |\{"log":")/m;
/** A field that an entry has several times is an array of strings and of arrays of bytes. */
const ARRAY_FIELD = /"([A-Z\d_]+)" ?: ?(?=\[)/g;
const ARRAY_PART = /\[ ?\d[\d, ]*\]|"[^"\\]*(?:\\.[^"\\]*)*"|null|[[, ]/gy;
const CRI_HEADER = /^\d{4}-\S+ (stdout|stderr) ([PF]) /;
const DOCKER_START = '{"log":"';
const DOCKER_END = '","stream":"';
/** Starts with the literal, which is much faster to find. It also matches a few lines that are not parts. */
const DOCKER_PART = /","stream":"(?<!(?<!\\)\\n","stream":")/;

/** The text of one line inside its wrapper. */
interface Payload extends ByteRange {
  readonly stream: string;
  readonly isPart: boolean;
}

function payloadOf(line: string): Payload | undefined {
  const [header, stream = "", tag] = CRI_HEADER.exec(line) ?? [];
  if (header !== undefined) return { start: header.length, end: line.length, stream, isPart: tag === "P" };
  const end = line.startsWith(DOCKER_START) ? line.lastIndexOf(DOCKER_END) : -1;
  if (end < DOCKER_START.length) return undefined;
  let escapeStart = end - 1;
  while (line[escapeStart - 1] === "\\") escapeStart -= 1;
  const isPart = line[end - 1] !== "n" || (end - escapeStart) % 2 === 1;
  const name = end + DOCKER_END.length;
  // The newline that ends a record must stay.
  return { start: DOCKER_START.length, end: isPart ? end : end - 2, stream: line.slice(name, name + 6), isPart };
}

/** A line that a container runtime has split. Its range covers its parts with their headers. */
interface SplitRecord extends ByteRange {
  readonly ranges: readonly ByteRange[];
  /** Whether it may continue after the text. */
  readonly isOpen: boolean;
}

/** Whether a text has the start of a line of Docker or of a CRI runtime. */
export const isContainerLog = (log: Buffer): boolean => CONTAINER_LINE.test(log.toString("latin1"));

export function splitRecordsIn(log: Buffer): readonly SplitRecord[] {
  const text = log.toString("latin1");
  if (!/std(?:out|err) P /.test(text) && !(text.includes(DOCKER_START) && DOCKER_PART.test(text))) return [];
  const records: { start: number; end: number; readonly ranges: ByteRange[]; isOpen: boolean }[] = [];
  const latest = new Map<string, (typeof records)[number]>();
  let offset = 0;
  for (const line of text.split("\n")) {
    const payload = payloadOf(line);
    const end = offset + line.length + 1;
    if (payload !== undefined) {
      let record = latest.get(payload.stream);
      if (!record?.isOpen || offset - record.end > MAX_PART_GAP_BYTES) {
        record = payload.isPart ? { start: offset, end, ranges: [], isOpen: true } : undefined;
        if (record !== undefined) records.push(record);
      }
      if (record !== undefined) {
        record.ranges.push({ start: offset + payload.start, end: offset + payload.end });
        latest.set(payload.stream, Object.assign(record, { end, isOpen: payload.isPart }));
      }
    }
    offset = end;
  }
  return records.map((record) => ({
    ...record,
    isOpen: record.isOpen && log.length - record.end <= MAX_PART_GAP_BYTES,
  }));
}

const splitLinesIn = (log: Buffer): HiddenText[] =>
  splitRecordsIn(log)
    .filter(({ ranges }) => ranges.length > 1)
    .map(({ ranges }) => ({
      ranges,
      text: Buffer.concat(ranges.map(({ start, end }) => log.subarray(start, end))),
      encode: (masked) => masked,
    }));

/** Each code unit becomes one byte. Those outside Latin-1 get a placeholder, and stay unless it is masked. */
function wideTextOf(log: Buffer, start: number, end: number): HiddenText {
  const units = Buffer.from(log.subarray(start, end));
  const text = Buffer.alloc(units.length / 2).map((_, at) => (units[2 * at + 1] === 0 ? (units[2 * at] ?? 0) : OTHER));
  const encode = (masked: Buffer): Buffer => {
    for (const [at, byte] of masked.entries()) if (byte !== text[at]) units.writeUInt16LE(byte, 2 * at);
    return units;
  };
  return { ranges: [{ start, end }], text: Buffer.from(text), encode };
}

/** Finds the lines in UTF-16 of a file that starts in another encoding. Big-endian ASCII reads the same, one byte later. */
function wideLinesIn(log: Buffer): HiddenText[] {
  const text = log.includes(0) ? log.toString("latin1") : "";
  const ranges: { readonly start: number; end: number }[] = [];
  const search = new RegExp(WIDE_START);
  for (let found = search.exec(text); found !== null; found = search.exec(text)) {
    const last = ranges.at(-1);
    let [start, end] = [found.index, found.index];
    while (start - 2 >= (last?.end ?? 0) && isWideUnit(text, start - 2)) start -= 2;
    while (isWideUnit(text, end)) end += 2;
    if (text.startsWith("\n\0", end)) end += 2;
    if (last?.end === start) last.end = end;
    else ranges.push({ start, end });
    search.lastIndex = Math.max(search.lastIndex, end);
  }
  return ranges.map(({ start, end }) => wideTextOf(log, start, end));
}

/** Whether two bytes continue a line in UTF-16. Two printable characters are more likely text in the file's own encoding. */
function isWideUnit(text: string, at: number): boolean {
  const unit = text.slice(at, at + 2);
  if (unit.length < 2 || unit.includes("\n") || unit === "\0\0") return false;
  return !/^[ -~]{2}$/.test(unit) || /^(?:..){0,16}?[^\0]\0/s.test(text.slice(at, at + 34));
}

function byteArrayOf(field: string, array: string, start: number): HiddenText {
  // With its name in front, a field such as PASSWORD is recognized.
  const name = Buffer.from(`${field} = `);
  const bytes = Buffer.from(array.slice(1, -1).split(",").map(Number));
  const encode = (text: Buffer): Buffer => {
    // A number of one digit has no room for an asterisk, and a pseudonym may need more digits than the address.
    const masked = bytes.map((byte, at) => (byte < 10 ? byte : (text[name.length + at] ?? STAR)));
    const fitting =
      masked.join().length + 2 <= array.length ? masked : masked.map((byte, at) => (byte === bytes[at] ? byte : STAR));
    return Buffer.from(bytes.equals(masked) ? array : `[${fitting.join()}]`.padEnd(array.length));
  };
  return { ranges: [{ start, end: start + array.length }], text: Buffer.concat([name, bytes]), encode };
}

function byteArraysIn(log: Buffer): HiddenText[] {
  const arrays: HiddenText[] = [];
  let offset = 0;
  for (const line of log.toString("latin1").split("\n")) {
    for (const key of line.includes('"__REALTIME_TIMESTAMP"') ? line.matchAll(ARRAY_FIELD) : []) {
      const start = key.index + key[0].length;
      for (const { 0: part, index } of line.slice(start).matchAll(ARRAY_PART))
        if (part.endsWith("]")) arrays.push(byteArrayOf(key[1] ?? "", part, offset + start + index));
    }
    offset += line.length + 1;
  }
  return arrays;
}

/** `wrappers` is the result of the kernel `findWrappers`. */
export const hiddenTextsIn = (log: Buffer, wrappers: number): readonly HiddenText[] => [
  ...(wrappers & JOURNAL_ENTRIES ? byteArraysIn(log) : []),
  ...(wrappers & CONTAINER_LINES ? splitLinesIn(log) : []),
  ...(wrappers & WIDE_LINES ? wideLinesIn(log) : []),
];
