/** Divides the records of a file into hunks: runs of consecutive records, each of which is a match or the context of one. */

import type { LogRecord } from "../../engine/front/search.js";
import { bytesOf } from "./record-batches.js";
import type { SearchRequest } from "./search-request.js";

/** The matches of one file, in file order. */
export interface FileMatches extends Pick<LogRecord, "node" | "file"> {
  readonly offsets: readonly number[];
  /** The length of each match's `raw`. */
  readonly lengths: readonly number[];
  /** The place of each match in the order of the search. */
  readonly ranks: readonly number[];
}

/** A hunk, or a part of a long one. `rank` is that of the hunk's first match. */
export interface HunkPart {
  readonly rank: number;
  readonly records: readonly LogRecord[];
}

export const PART_BYTES = 512 * 1024;

export class Hunks {
  readonly #matches: FileMatches;
  readonly #before: number;
  readonly #after: number;
  /** The number of matches that have passed. */
  #passed = 0;
  #lastOffset = -1;
  /** The records since the end of the last match's context. Only the last `before` of them are needed. */
  #skipped: LogRecord[] = [];
  /** The number of records that the last match's context still lacks. */
  #lacking = 0;
  #rank: number | undefined;
  #records: LogRecord[] = [];
  #bytes = 0;

  constructor(matches: FileMatches, { before = 0, after = 0 }: SearchRequest) {
    this.#matches = matches;
    this.#before = before;
    this.#after = after;
  }

  /** False if a match was missing among the records, or differed. */
  get hasAllMatches(): boolean {
    return this.#passed === this.#matches.offsets.length;
  }

  /**
   * Takes the next record, and returns a part if that completes one. The records must include the context of each match, and the
   * record after that context. They may include others, and repeat earlier ones. Hunks that overlap or touch are merged.
   */
  add(record: LogRecord): HunkPart | undefined {
    if (record.offset <= this.#lastOffset) return undefined;
    this.#lastOffset = record.offset;
    const { offsets, lengths, ranks } = this.#matches;
    const index = this.#passed;
    if (record.offset !== offsets[index] || record.raw.length !== lengths[index]) return this.#addOther(record);
    const isNew = this.#rank === undefined || this.#skipped.length > this.#before;
    const part = isNew || this.#bytes >= PART_BYTES ? this.take() : undefined;
    if (isNew) this.#rank = ranks[index];
    for (const earlier of this.#skipped.slice(Math.max(0, this.#skipped.length - this.#before))) this.#keep(earlier);
    this.#keep({ ...record, match: true });
    this.#skipped = [];
    this.#lacking = this.#after;
    this.#passed += 1;
    return part;
  }

  /** Returns the records that no part has yet. */
  take(): HunkPart | undefined {
    const [rank, records] = [this.#rank, this.#records];
    this.#records = [];
    this.#bytes = 0;
    return rank === undefined ? undefined : { rank, records };
  }

  #addOther(record: LogRecord): undefined {
    if (this.#lacking > 0) {
      this.#lacking -= 1;
      this.#keep(record);
    } else if (this.#skipped.push(record) > 2 * (this.#before + 1)) {
      this.#skipped = this.#skipped.slice(-this.#before - 1);
    }
  }

  #keep(record: LogRecord): void {
    this.#records.push(record);
    this.#bytes += bytesOf(record);
  }
}
