/**
 * Takes the {@link Census} of a long file that grows. The samples of its middle and end slide forward, so only the lines that enter
 * them are read and classified.
 */

import { DAY_MS } from "../../../base/time-units.js";
import { cleanupOf } from "../lines/clean-text.js";
import { splitLines } from "../lines/lines.js";
import { type FormatSample, PART_LINES, partsOf } from "../lines/sample-lines.js";
import { CLEANUPS } from "../model/cleanup.js";
import { latin1Of } from "../model/latin1.js";
import { excerptKindsOf } from "./excerpts.js";
import { type Census, SampleCensus } from "./sample-census.js";

const NEWLINE = 0x0a;
/** Longer than most lines. */
const MIN_READ_BYTES = 1024;
/** Whether lines that start with `#` count depends on all other lines of their part. */
const COMMENT = "start #";
const CLEANUP = "cleanup ";
/** Likewise, the encoding of text that is not UTF-8. */
const INVALID = "invalid";

/** Returns the bytes of the file from `start` to `end`. */
type Read = (start: number, end: number) => Uint8Array;

interface Part {
  readonly start: number;
  readonly end: number;
}

/** Complete lines, and the offset of the first. */
interface Lines {
  readonly start: number;
  readonly text: Uint8Array;
}

export interface SlidingInput {
  readonly read: Read;
  /** Where the samples of the middle and of the end are now. */
  readonly parts: readonly [Part, Part];
  /** The first and the last few lines of the file, as `bytes` and `end`. */
  readonly edges: FormatSample;
  readonly isUtf8: (bytes: Uint8Array) => boolean;
}

/** Returns the complete lines of a part from `from` on. That is the start of a line, or else not after the start of the part. */
function linesIn(read: Read, { start, end }: Part, from: number): Lines {
  const bytes = read(Math.max(from, start), Math.max(from, end));
  const skipped = from > start ? 0 : bytes.indexOf(NEWLINE) + 1;
  const text = bytes.subarray(skipped, bytes.lastIndexOf(NEWLINE) + 1);
  return { start: text.length === 0 ? from : Math.max(from, start) + skipped, text };
}

/** Yields each line with its newline, the last one first. */
function* backward({ start, text }: Lines): Generator<Lines> {
  for (let end = text.length; end > 0; ) {
    const begin = end < 2 ? 0 : text.lastIndexOf(NEWLINE, end - 2) + 1;
    yield { start: start + begin, text: text.subarray(begin, end) };
    end = begin;
  }
}

class SlidingPart {
  /** The lines that count. */
  lines: { readonly start: number; readonly kinds: readonly string[] }[] = [];
  /** For each property that some line has, the offset of the last such line. */
  readonly marks = new Map<string, number>();
  /** The end of the last line that has been searched for marks. */
  markedEnd = 0;

  /** Returns the lines that have entered. */
  slide(read: Read, part: Part, marksOf: (text: Uint8Array) => readonly string[]): Lines {
    this.lines = this.lines.filter(({ start }) => start > part.start);
    for (const [mark, start] of this.marks) if (start <= part.start) this.marks.delete(mark);
    const entered = linesIn(read, part, this.markedEnd);
    this.markedEnd = entered.start + entered.text.length;
    const unplaced = new Set(entered.text.length === 0 ? [] : marksOf(entered.text));
    for (const { start, text } of backward(entered)) {
      if (unplaced.size === 0) break;
      for (const mark of marksOf(text)) if (unplaced.delete(mark)) this.marks.set(mark, start);
    }
    for (const mark of unplaced) this.marks.set(mark, this.markedEnd);
    return entered;
  }
}

/** A census in which all lines are of one kind. */
interface Uniform {
  readonly kind: string;
  readonly marks: ReadonlySet<string>;
  readonly marksOf: (text: Uint8Array) => readonly string[];
  /** The day of the file's modification time. */
  readonly day: number;
  /** Up to where the lines of the middle and of the end are known to be of that kind. */
  readonly ends: [number, number];
}

const dayOf = ({ referenceMs }: FormatSample): number => Math.floor(referenceMs / DAY_MS);

export class SlidingCensus {
  readonly #census: SampleCensus;
  readonly #middle = new SlidingPart();
  readonly #end = new SlidingPart();
  /** The end of the last line of the middle that has been classified. */
  #classifiedEnd = 0;
  #zones = "";
  #uniform: Uniform | undefined;

  constructor(format: string) {
    this.#census = new SampleCensus(format);
  }

  /**
   * Returns what `SampleCensus.take` returns for the file's current sample, or undefined if that needs the whole sample. Since the
   * last call, the file must only have grown.
   */
  take({ read, parts: [middle, end], edges, isUtf8 }: SlidingInput): Census | undefined {
    this.#uniform = undefined;
    const [head = edges.bytes] = partsOf(edges);
    const firstLine = Uint8Array.from(head.subarray(0, head.indexOf(NEWLINE) + 1));
    if (firstLine.length === 0 || !isUtf8(firstLine)) return undefined;
    const marksOf = (text: Uint8Array): readonly string[] => [
      ...Array.from(excerptKindsOf(latin1Of(text)), (kind) => `start ${kind}`),
      ...(isUtf8(text) ? cleanupOf([firstLine, text]).map((name) => CLEANUP + name) : [INVALID]),
    ];
    this.#middle.slide(read, middle, marksOf);
    this.#fillMiddle(read, middle.start);
    this.#fillEnd(this.#end.slide(read, end, marksOf));
    const marks = [...this.#middle.marks.keys(), ...this.#end.marks.keys()];
    if (this.#end.lines.length === 0 || marks.some((mark) => mark === INVALID || mark.startsWith(COMMENT)))
      return undefined;
    const census = new Map<string, number>();
    for (const { kinds } of [...this.#middle.lines, ...this.#end.lines])
      for (const kind of kinds) census.set(kind, (census.get(kind) ?? 0) + 1);
    const [kind] = census.keys();
    if (kind !== undefined && census.size === 1 && !this.#census.dependsOnDate) {
      const ends: Uniform["ends"] = [this.#classifiedEnd, this.#end.markedEnd];
      this.#uniform = { kind, marks: new Set(marks), marksOf, day: dayOf(edges), ends };
    }
    for (const mark of marks) if (!mark.startsWith(CLEANUP)) census.set(mark, 1);
    const cleanup = CLEANUPS.filter((name) => marks.includes(CLEANUP + name));
    return census.set(this.#census.settingOf(edges, this.#zones, cleanup), 1);
  }

  /**
   * Whether the lines of the last census were all of one kind, and those that have entered since are too. Most logs are like that,
   * and this costs a fraction of {@link take}. Since the last call, the file must only have grown.
   */
  staysUniform({ read, parts, edges, isUtf8 }: SlidingInput): boolean {
    const uniform = this.#uniform;
    if (uniform?.day !== dayOf(edges)) return false;
    return parts.every((part, index) => {
      const { start, text } = linesIn(read, part, uniform.ends[index] ?? 0);
      if (text.length === 0) return true;
      uniform.ends[index] = start + text.length;
      const lines = splitLines(text);
      return (
        isUtf8(text) &&
        lines.every((line) => this.#census.kindOf(line) === uniform.kind) &&
        uniform.marksOf(text).every((mark) => uniform.marks.has(mark)) &&
        (part !== parts[1] || this.#census.zonesOf(lines.at(-1) ?? text) === this.#zones)
      );
    });
  }

  /** The first lines of the middle count. */
  #fillMiddle(read: Read, start: number): void {
    const { lines, markedEnd } = this.#middle;
    for (let length = MIN_READ_BYTES; lines.length < PART_LINES; length *= 2) {
      const end = Math.min(markedEnd, Math.max(start, this.#classifiedEnd) + length);
      if (end <= Math.max(start, this.#classifiedEnd)) return;
      for (const one of [...backward(linesIn(read, { start, end }, this.#classifiedEnd))].reverse()) {
        if (lines.length === PART_LINES) return;
        const [line] = splitLines(one.text);
        if (line?.length) lines.push({ start: one.start, kinds: this.#census.kindsOf(line) });
        this.#classifiedEnd = one.start + one.text.length;
      }
      if (end === markedEnd) return;
    }
  }

  /** The last lines of the end count. */
  #fillEnd(entered: Lines): void {
    const added: SlidingPart["lines"] = [];
    for (const { start, text } of backward(entered)) {
      const [line] = splitLines(text);
      if (!line?.length) continue;
      if (added.length === 0) this.#zones = this.#census.zonesOf(line);
      if (added.unshift({ start, kinds: this.#census.kindsOf(line) }) === PART_LINES) break;
    }
    this.#end.lines = [...this.#end.lines, ...added].slice(-PART_LINES);
  }
}
