/** Sorts any number of matches in bounded memory, with an external merge sort. */

import { tmpdir } from "node:os";
import { deserialize, serialize } from "node:v8";
import type { Match } from "../../analysis/search/matches.js";
import { compareRecords } from "../../engine/front/search.js";
import { SpillFile } from "../../runtime/spill-file.js";
import { batchesOf, bytesOf } from "./record-batches.js";

const RUN_BYTES = 3 * 1024 * 1024;
/** Merging holds one block of each run. */
const BLOCK_BYTES = 64 * 1024;

interface Block {
  readonly position: number;
  readonly length: number;
}

export class SortedMatches {
  readonly #file = new SpillFile(tmpdir(), "free some space, set TMPDIR to another directory");
  readonly #runBytes: number;
  readonly #runs: Block[][] = [];
  /** The last match of the last run. */
  #last: Match | undefined;
  #held: Match[] = [];
  #heldBytes = 0;

  constructor(runBytes = RUN_BYTES) {
    this.#runBytes = runBytes;
  }

  /** Throws a SpillError. */
  add(match: Match): void {
    this.#held.push(match);
    this.#heldBytes += bytesOf(match.record);
    if (this.#heldBytes >= this.#runBytes) this.#spill();
  }

  /** Merges the added matches with `others`, which must be in order. Throws a SpillError. */
  *mergedWith(others: Iterable<Match>): Iterable<Match> {
    const sources = [others, this.#held.sort(compareRecords), ...this.#runs.map((run) => this.#read(run))];
    /** The next match of each source, newest first. */
    const heads: { readonly match: Match; readonly rest: Iterator<Match> }[] = [];
    const advance = (rest: Iterator<Match>): void => {
      const { done, value: match } = rest.next();
      if (done === true) return;
      heads.splice(heads.findLastIndex((head) => compareRecords(head.match, match) > 0) + 1, 0, { match, rest });
    };
    for (const source of sources) advance(source[Symbol.iterator]());
    for (let head = heads.pop(); head !== undefined; head = heads.pop()) {
      yield head.match;
      advance(head.rest);
    }
  }

  close(): void {
    this.#file.close();
  }

  #spill(): void {
    const sorted = this.#held.sort(compareRecords);
    const [first] = sorted;
    // The matches of a file that is in time order extend one run.
    if (this.#last === undefined || (first && compareRecords(first, this.#last) < 0)) this.#runs.push([]);
    for (const batch of batchesOf(sorted, ({ record }) => record, BLOCK_BYTES)) {
      const bytes = serialize(batch);
      this.#runs.at(-1)?.push({ position: this.#file.append(bytes), length: bytes.length });
    }
    [this.#last, this.#held, this.#heldBytes] = [sorted.at(-1), [], 0];
  }

  *#read(run: readonly Block[]): Iterable<Match> {
    for (const { position, length } of run) {
      const bytes = Buffer.allocUnsafe(length);
      this.#file.read(this.#file.handle, bytes, position);
      yield* deserialize(bytes) as readonly Match[];
    }
  }
}
