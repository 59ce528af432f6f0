/** Chooses the lines of a file by which its format is detected. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { markBytes } from "../../byte-order-mark.js";
import type { Cleanup } from "../model/cleanup.js";
import { latin1Of } from "../model/latin1.js";
import type { SampleLines } from "../model/traits.js";
import { cleanText } from "./clean-text.js";
import { isTrace } from "./line-kinds.js";
import { joinLines, NEWLINE, splitLines } from "./lines.js";
import { sampleCache } from "./sample-cache.js";

/** Parts of a file, and its modification time, which supplies the year for timestamps without one. */
export interface FormatSample {
  /** The start of the file. */
  readonly bytes: Uint8Array;
  /** The sample is the whole file, so its last line is complete even without a newline. */
  readonly isWhole?: boolean;
  /** Bytes from the middle and from the end of a longer file. They start mid-line. */
  readonly middle?: Uint8Array;
  readonly end?: Uint8Array;
  /** The file is named like a CSV or TSV file, or is read with `read_csv()`. */
  readonly isTable?: boolean;
  readonly referenceMs: number;
}

/** Maximum number of sampled lines. */
export const SAMPLED_LINES = 100;
/** A format that parses none of this many lines, from all over the sample, is abandoned. */
export const GIVE_UP_LINES = 25;
/** Number of sampled lines from the middle and from the end. The rest come from the start. */
const PART_LINES = 33;
/** If lines are long, the middle and the end have few. The start then contributes as few, but at least this many. */
const MIN_START_LINES = 10;

/** Returns the start, middle and end of a sample, without truncated lines. A sample of one line keeps that line. */
export function partsOf({ bytes, isWhole = false, middle, end }: FormatSample): readonly Uint8Array[] {
  const head = bytes.subarray(markBytes(bytes), isWhole ? undefined : endOfHead(bytes));
  const later = [middle, end].flatMap((part) =>
    part === undefined ? [] : [part.subarray(part.indexOf(NEWLINE) + 1, part.lastIndexOf(NEWLINE) + 1)],
  );
  return [head, ...later];
}

/** XML can have all of its records in the line after its declaration. */
function endOfHead(bytes: Uint8Array): number | undefined {
  const end = bytes.lastIndexOf(NEWLINE) + 1;
  const isInMarkup = end * 2 < bytes.length && /^\s*<[A-Za-z_?!]/.test(latin1Of(bytes.subarray(markBytes(bytes), 64)));
  return isInMarkup || end === 0 ? undefined : end;
}

/** By cleanup. Detection, the year and the doubts then share the lines, and what is known about each. */
const knownLines = sampleCache<FormatSample, Map<string, SampleLines>>();

export function linesOf(sample: FormatSample, cleanup: readonly Cleanup[] = []): SampleLines {
  const byCleanup = getOrCreate(knownLines.entries, sample, () => new Map());
  return getOrCreate(byCleanup, cleanup.join(), () => chooseLines(sample, cleanup));
}

function chooseLines(sample: FormatSample, cleanup: readonly Cleanup[]): SampleLines {
  const [head = [], ...later] = partsOf(sample).map((part) => splitLines(cleanText(part, cleanup)));
  const start = withoutComments(head);
  const [middle = [], end = []] = later.map(withoutComments);
  const count = Math.min(PART_LINES, Math.max(middle.length, end.length));
  const first = count === PART_LINES ? SAMPLED_LINES - 2 * PART_LINES : Math.max(count, MIN_START_LINES);
  const parts = count === 0 ? thirdsOf(start) : [start.slice(0, first), middle.slice(0, count), end.slice(-count)];
  const cuts = parts.slice(1).map((_, index) => parts.slice(0, index + 1).flat().length);
  return { head, sampled: inOneBuffer(parts.flat()), cuts, referenceMs: sample.referenceMs };
}

/** Judges only the start of the file. Appending then does not change the result, which would invalidate cached work. */
export const startOf = ({ head, referenceMs }: SampleLines): SampleLines => ({
  head,
  sampled: thirdsOf(withoutComments(head)).flat(),
  referenceMs,
});

/** Returns the complete lines at the start of a sample. */
export const sampleLines = (sample: FormatSample): readonly Uint8Array[] =>
  splitLines(partsOf(sample)[0] ?? sample.bytes);

/** Empty lines and `#` comments, such as W3C directives, count neither for nor against a format, unless the records start with `#`. */
export function withoutComments(lines: readonly Uint8Array[]): readonly Uint8Array[] {
  const others = lines.filter((line) => line.length > 0 && line[0] !== HASH);
  if (others.length === lines.length) return others;
  const isRecord = (line: Uint8Array): boolean => line[0] === HASH && HASH_RECORD.test(latin1Of(line.subarray(0, 80)));
  const records = lines.filter(isRecord).length;
  const areMost = records > 0 && records >= others.filter((line) => line.length > 1 && !isTrace(line)).length;
  return areMost ? lines.filter((line) => line.length > 0 && (line[0] !== HASH || isRecord(line))) : others;
}

const HASH = 0x23;
/** A timestamp that follows no directive, such as `#Date:` or `# Time:`, and no word of a sentence. */
const HASH_RECORD = /^#+(?!#| ?[A-Z][a-z][\w-]*:| ?[A-Za-z][a-z]{3,}\s+[a-z]).*\d:\d\d:\d\d/;

export const isIndented = (line: Uint8Array): boolean => line[0] === 0x20 || line[0] === 0x09;

/** Whether a line looks like a JSON object. */
export const isObject = (line: Uint8Array): boolean => line[0] === 0x7b && line.at(-1) === 0x7d;

function thirdsOf(lines: readonly Uint8Array[]): readonly (readonly Uint8Array[])[] {
  if (lines.length <= SAMPLED_LINES) return [lines];
  const middle = Math.ceil((lines.length - PART_LINES) / 2);
  return [
    lines.slice(0, SAMPLED_LINES - 2 * PART_LINES),
    lines.slice(middle, middle + PART_LINES),
    lines.slice(-PART_LINES),
  ];
}

const follows = (line: Uint8Array, previous: Uint8Array): boolean =>
  line.buffer === previous.buffer && line.byteOffset === previous.byteOffset + previous.length + 1;

/** Lines can be joined into records only if they are adjacent in one buffer. */
function inOneBuffer(lines: readonly Uint8Array[]): readonly Uint8Array[] {
  if (lines.every((line, index) => index === 0 || follows(line, lines[index - 1] ?? line))) return lines;
  const buffer = joinLines(lines);
  let end = -1;
  return lines.map((line) => {
    end += 1 + line.length;
    return buffer.subarray(end - line.length, end);
  });
}

/** Returns up to `count` items from all over a list. The spacing varies, so that it cannot match a period of the list. */
export function spread<Item>(items: readonly Item[], count: number): readonly Item[] {
  if (items.length <= count) return items;
  const step = Math.ceil(items.length / count);
  const chosen: Item[] = [];
  for (let run = 0; run * step < items.length; run += 1) {
    const index = run * step + (run % step);
    if (index < items.length) chosen.push(items[index] as Item);
  }
  return chosen;
}
