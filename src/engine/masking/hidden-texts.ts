/** Finds the text that a log shows only after parsing: lines that a container runtime has split, and the journal's arrays of bytes. */

import type { ByteRange } from "../../job/tree.js";

export interface HiddenText {
  /** Where it is in the log. */
  readonly ranges: readonly ByteRange[];
  readonly text: Buffer;
  /** Returns the new content of the ranges, joined, given the masked text. */
  encode(masked: Buffer): Buffer;
}

const NEWLINE = 0x0a;
const STAR = 0x2a;
/** The number of lines at each end of a text that show its wrapper. */
const EXAMINED_LINES = 2;
const MAX_HEADER_BYTES = 64;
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

function byteArraysIn(log: Buffer): HiddenText[] {
  return Array.from(log.toString("latin1").matchAll(/("[A-Z\d_]+" ?: ?)(\[ ?\d[\d, ]*\])/g), (found) => {
    const [, key = "", array = ""] = found;
    const start = found.index + key.length;
    // With its name in front, a field such as PASSWORD is recognized.
    const name = Buffer.from(`${key.split('"')[1]} = `);
    const bytes = Buffer.from(array.slice(1, -1).split(",").map(Number));
    const encode = (text: Buffer): Buffer => {
      // A number of one digit has no room for an asterisk, and a pseudonym may need more digits than the address.
      const masked = bytes.map((byte, at) => (byte < 10 ? byte : (text[name.length + at] ?? STAR)));
      const fitting =
        masked.join().length + 2 <= array.length
          ? masked
          : masked.map((byte, at) => (byte === bytes[at] ? byte : STAR));
      return Buffer.from(bytes.equals(masked) ? array : `[${fitting.join()}]`.padEnd(array.length));
    };
    return { ranges: [{ start, end: start + array.length }], text: Buffer.concat([name, bytes]), encode };
  });
}

function outerLinesOf(log: Buffer): Buffer[] {
  const lines: Buffer[] = [];
  for (let count = 0, start = 0, end = log.length; count < EXAMINED_LINES && start < end; count += 1) {
    // Expired parts of a kept log read as newlines.
    while (log[start] === NEWLINE) start += 1;
    while (log[end - 1] === NEWLINE) end -= 1;
    const [next, last] = [log.indexOf(NEWLINE, start) + 1 || end, log.lastIndexOf(NEWLINE, end - 1) + 1];
    lines.push(log.subarray(start, next), log.subarray(last, end));
    [start, end] = [next, last];
  }
  return lines;
}

export function hiddenTextsIn(log: Buffer): readonly HiddenText[] {
  const lines = outerLinesOf(log);
  const headers = lines.map((line) => line.toString("latin1", 0, MAX_HEADER_BYTES));
  if (headers.some((header) => header.startsWith(DOCKER_START) || CRI_HEADER.test(header))) return splitLinesIn(log);
  return lines.some((line) => line.includes('"__REALTIME_TIMESTAMP"')) ? byteArraysIn(log) : [];
}
