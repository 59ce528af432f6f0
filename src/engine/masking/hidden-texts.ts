/** Finds the text that a log shows only after parsing: lines that a container runtime has split, and the journal's arrays of bytes. */

import type { ByteRange } from "../../job/tree.js";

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
/** A field that an entry has several times is an array of strings and of arrays of bytes. */
const ARRAY_FIELD = /"([A-Z\d_]+)" ?: ?(?=\[)/g;
const ARRAY_PART = /\[ ?\d[\d, ]*\]|"[^"\\]*(?:\\.[^"\\]*)*"|null|[[, ]/gy;
const CRI_HEADER = /^\d{4}-\S+ (stdout|stderr) ([PF]) /;
const DOCKER_START = '{"log":"';
const DOCKER_END = '","stream":"';
const DOCKER_PART = /(?:(?<!\\n)|(?<=\\\\n))","stream":"/;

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

function splitLinesIn(log: Buffer): HiddenText[] {
  const text = log.toString("latin1");
  if (!/std(?:out|err) P /.test(text) && !(text.includes(DOCKER_START) && DOCKER_PART.test(text))) return [];
  const records: ByteRange[][] = [];
  const open = new Map<string, ByteRange[]>();
  let offset = 0;
  for (const line of text.split("\n")) {
    const payload = payloadOf(line);
    if (payload !== undefined) {
      const ranges = open.get(payload.stream) ?? [];
      if (ranges.push({ start: offset + payload.start, end: offset + payload.end }) === 2) records.push(ranges);
      open.set(payload.stream, payload.isPart ? ranges : []);
    }
    offset += line.length + 1;
  }
  return records.map((ranges) => ({
    ranges,
    text: Buffer.concat(ranges.map(({ start, end }) => log.subarray(start, end))),
    encode: (masked) => masked,
  }));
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
];
