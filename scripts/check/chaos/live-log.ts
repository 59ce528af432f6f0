/**
 * A log that is written while jobs read it. It grows by whole lines and can be rotated, truncated or rewritten. Its
 * history is recorded, so that results can be verified.
 */

import {
  appendFileSync,
  closeSync,
  copyFileSync,
  openSync,
  readFileSync,
  renameSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { basename } from "node:path";

/** The log between two changes other than appends. */
interface Generation {
  content: Buffer;
  /** Line counts over time. The latest entry may belong to a write that is still in progress. */
  readonly growth: { readonly fromMs: number; readonly lines: number }[];
  untilMs: number;
}

const NEWLINE = 0x0a;

export class LiveLog {
  readonly path: string;
  readonly #nowMs: () => number;
  readonly #supply: Buffer;
  readonly #generations: Generation[] = [];
  readonly #changesMs: number[] = [];
  #supplied = 0;

  /** Starts with the first half of the file `seed`. Appends take lines from the rest. */
  constructor(path: string, seed: string, nowMs: () => number) {
    this.path = path;
    this.#nowMs = nowMs;
    this.#supply = readFileSync(seed);
    this.#begin(Buffer.alloc(0));
    this.append(this.#supply.length / 2);
  }

  get name(): string {
    return basename(this.path);
  }

  append(bytes: number): void {
    const generation = this.#current;
    const lines = this.#nextLines(bytes);
    generation.content = Buffer.concat([generation.content, lines]);
    // Record the time before writing, because a concurrent reader may see any part of the write.
    generation.growth.push({ fromMs: this.#nowMs(), lines: countLines(generation.content) });
    appendFileSync(this.path, lines);
  }

  /** Renames the file and creates a new one, as logrotate does. */
  rotate(bytes: number): void {
    this.#change(() => {
      renameSync(this.path, `${this.path}.1`);
      this.#begin(Buffer.alloc(0));
      this.append(bytes);
    });
  }

  /** Copies and truncates the file, as logrotate's copytruncate does. */
  copyTruncate(bytes: number): void {
    this.#change(() => {
      copyFileSync(this.path, `${this.path}.1`);
      truncateSync(this.path, 0);
      this.#begin(Buffer.alloc(0));
      this.append(bytes);
    });
  }

  /** Overwrites the file in place with different lines of the same length. */
  rewrite(): void {
    this.#change(() => {
      const other = Buffer.from(withOtherSizes(this.#current.content.toString("latin1")), "latin1");
      const file = openSync(this.path, "r+");
      writeSync(file, other);
      closeSync(file);
      this.#begin(other);
    });
  }

  /** Returns every content with exactly `lines` lines that the log had during an interval. */
  withLines(lines: number, fromMs: number, untilMs: number): readonly Buffer[] {
    return this.#generations.flatMap((generation) => {
      const { content, growth } = generation;
      const [first] = growth;
      if (first === undefined || first.fromMs > untilMs || generation.untilMs < fromMs) return [];
      const min = growth.filter((step) => step.fromMs <= fromMs).at(-2)?.lines ?? 0;
      const max = growth.filter((step) => step.fromMs <= untilMs).at(-1)?.lines ?? 0;
      return lines >= min && lines <= max ? [content.subarray(0, endOfLines(content, lines))] : [];
    });
  }

  /** Returns each version of the log during an interval: its text at the start, and what may have been written since. */
  between(fromMs: number, untilMs: number): readonly Readonly<Record<"before" | "appended", Buffer>>[] {
    return this.#generations.flatMap(({ content, growth, untilMs: endMs }) => {
      if ((growth[0]?.fromMs ?? 0) > untilMs || endMs < fromMs) return [];
      const endAt = (atMs: number): number =>
        endOfLines(content, growth.findLast((step) => step.fromMs <= atMs)?.lines ?? 0);
      return { before: content.subarray(0, endAt(fromMs)), appended: content.subarray(endAt(fromMs), endAt(untilMs)) };
    });
  }

  /** Checks whether the log was rotated, truncated or rewritten during an interval. */
  isChangedBetween(fromMs: number, untilMs: number): boolean {
    return this.#changesMs.some((atMs) => atMs >= fromMs && atMs <= untilMs);
  }

  get #current(): Generation {
    return this.#generations.at(-1) ?? { content: Buffer.alloc(0), growth: [], untilMs: 0 };
  }

  /** Records both the start and the end of a change. */
  #change(make: () => void): void {
    this.#changesMs.push(this.#nowMs());
    make();
    this.#changesMs.push(this.#nowMs());
  }

  #begin(content: Buffer): void {
    const nowMs = this.#nowMs();
    this.#current.untilMs = nowMs;
    const lines = countLines(content);
    this.#generations.push({ content, growth: [{ fromMs: nowMs, lines }], untilMs: Number.POSITIVE_INFINITY });
    if (lines === 0) writeFileSync(this.path, "");
  }

  /** Returns whole lines totaling about `bytes`, wrapping around at the end of the supply. */
  #nextLines(bytes: number): Buffer {
    if (this.#supplied + bytes > this.#supply.length) this.#supplied = 0;
    const end = this.#supply.indexOf(NEWLINE, this.#supplied + Math.floor(bytes) - 1) + 1;
    const lines = this.#supply.subarray(this.#supplied, end === 0 ? this.#supply.length : end);
    this.#supplied += lines.length;
    return Buffer.from(lines);
  }
}

function countLines(content: Buffer): number {
  let lines = 0;
  for (let at = content.indexOf(NEWLINE); at !== -1; at = content.indexOf(NEWLINE, at + 1)) lines += 1;
  return lines;
}

function endOfLines(content: Buffer, lines: number): number {
  let end = 0;
  for (let line = 0; line < lines; line += 1) end = content.indexOf(NEWLINE, end) + 1;
  return end;
}

/** Changes the first digit of each response size, preserving each line's format and length. */
const withOtherSizes = (text: string): string =>
  text.replace(/(" \d{3} )([1-8])/g, (_all, before: string, digit: string) => `${before}${9 - Number(digit)}`);
