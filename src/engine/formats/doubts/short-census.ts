/** Takes the {@link Census} of a short file that grows. The whole file is its sample, but each line is classified only once. */

import { cleanupOf } from "../lines/clean-text.js";
import { splitLines } from "../lines/lines.js";
import { type FormatSample, PART_LINES, SAMPLED_LINES } from "../lines/sample-lines.js";
import { CLEANUPS, type Cleanup } from "../model/cleanup.js";
import { latin1Of } from "../model/latin1.js";
import { excerptKindsOf } from "./excerpts.js";
import { type Census, SampleCensus } from "./sample-census.js";

const NEWLINE = 0x0a;
const HASH = 0x23;
/** Limits the memory for a file whose lines keep changing their kind. */
const MAX_RUNS = 128;

/** Consecutive lines that count as the same kinds. */
interface Run {
  readonly kinds: readonly string[];
  count: number;
}

export class ShortCensus {
  readonly census: SampleCensus;
  readonly #runs: Run[] = [];
  readonly #starts = new Set<string>();
  readonly #cleanups = new Set<Cleanup>();
  #firstLine: Uint8Array | undefined;
  #zones = "";
  /** The number of lines that count. */
  lines = 0;

  constructor(format: string) {
    this.census = new SampleCensus(format);
  }

  /** Whether all lines are of the same kind. */
  get isUniform(): boolean {
    return this.#runs.length === 1;
  }

  /**
   * Adds the next whole lines, which must be UTF-8 without a byte order mark. Returns false if the census needs the whole sample from
   * now on: whether a comment counts depends on all other lines.
   */
  add(text: Uint8Array): boolean {
    this.#firstLine ??= Uint8Array.from(text.subarray(0, text.indexOf(NEWLINE) + 1));
    const lines = splitLines(text).filter(({ length }) => length > 0);
    for (const line of lines) {
      const [kinds, last] = [this.census.kindsOf(line), this.#runs.at(-1)];
      if (line[0] === HASH || this.#runs.length > MAX_RUNS) return false;
      if (last?.kinds.length === kinds.length && last.kinds.every((kind, at) => kind === kinds[at])) last.count += 1;
      else this.#runs.push({ kinds, count: 1 });
    }
    this.lines += lines.length;
    for (const kind of excerptKindsOf(latin1Of(text))) this.#starts.add(`start ${kind}`);
    for (const cleanup of cleanupOf([this.#firstLine, text])) this.#cleanups.add(cleanup);
    const lastLine = lines.at(-1);
    if (lastLine !== undefined) this.#zones = this.census.zonesOf(lastLine);
    return true;
  }

  /** Returns what `SampleCensus.take` returns for all lines so far. `edges` has the first and the last few, as `bytes` and `end`. */
  take(edges: FormatSample): Census {
    const census = new Map<string, number>(Array.from(this.#starts, (kind) => [kind, 1]));
    for (const [from, to] of this.#sampledLines()) {
      let start = 0;
      for (const { kinds, count } of this.#runs) {
        const sampled = Math.min(to, start + count) - Math.max(from, start);
        for (const kind of sampled > 0 ? kinds : []) census.set(kind, (census.get(kind) ?? 0) + sampled);
        start += count;
      }
    }
    const cleanups = CLEANUPS.filter((name) => this.#cleanups.has(name));
    return census.set(this.census.settingOf(edges, this.#zones, cleanups), 1);
  }

  /** Returns the ranges of line numbers that `linesOf` chooses. */
  #sampledLines(): readonly (readonly [number, number])[] {
    const { lines } = this;
    if (lines <= SAMPLED_LINES) return [[0, lines]];
    const middle = Math.ceil((lines - PART_LINES) / 2);
    return [
      [0, SAMPLED_LINES - 2 * PART_LINES],
      [middle, middle + PART_LINES],
      [lines - PART_LINES, lines],
    ];
  }
}
