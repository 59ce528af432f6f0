/**
 * Adds the neighboring records of the same file to matches, like `grep -C`. Only the positions of the matches are held. A file
 * with many matches is scanned once more, and the other files are read around their matches.
 */

import type { Match } from "../../analysis/search/matches.js";
import { isCompressed, isWorthScanning, nearCondition } from "../../analysis/search/scan-near.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { fileKeyOf, type LogRecord, recordOf } from "../../engine/front/search.js";
import { changed, type MatchPlace, readContexts } from "./context-ranges.js";
import { type FileMatches, type HunkPart, Hunks, PART_BYTES } from "./hunks.js";
import { columnsOf, type MatchQuery } from "./match-query.js";
import { batchesOf } from "./record-batches.js";
import { SortedMatches } from "./sorted-matches.js";

/** Receives consecutive records of one file. `continues` is true if they follow those of the previous call. */
export type OnHunk = (records: readonly LogRecord[], continues: boolean) => Promise<void> | void;

/** Receives records of one file, in file order. */
type OnRecords = (matches: FileMatches, records: Iterable<LogRecord>) => Promise<void>;

/** Contexts are read from ranges until they have about this many records. */
const HELD_RECORDS = 16_384;
/** A context of this many records costs as much as one more range. */
const RANGE_RECORDS = 64;
/** A scan returns one context more for each batch, which has about this much text. */
const BATCH_BYTES = 256 * 1024;
/** The size of a record in a result, without its text and its file's name. */
const RESULT_ROW_BYTES = 80;

export class MatchContext {
  readonly #query: MatchQuery;
  /** The number of records that one match needs. */
  readonly #recordsPerMatch: number;
  readonly #files = new Map<string, FileMatches & Record<"offsets" | "lengths" | "ranks", number[]>>();
  #count = 0;

  constructor(query: MatchQuery) {
    const { before = 0, after = 0 } = query.request;
    this.#query = query;
    this.#recordsPerMatch = before + after + 2;
  }

  /** Takes the next matches, in the order of the search. */
  add(matches: readonly Match[]): void {
    for (const match of matches) {
      const { node, file } = match;
      const create = () => ({ node, file, offsets: [], lengths: [], ranks: [] });
      const { offsets, lengths, ranks } = getOrCreate(this.#files, fileKeyOf(match), create);
      offsets.push(match.offset);
      lengths.push(match.record.raw.length);
      ranks.push(this.#count);
      this.#count += 1;
    }
  }

  /** Passes on the hunks in the order of their first matches. Throws what a query throws, or a SpillError. */
  async stream(onHunk: OnHunk): Promise<void> {
    const files = [...this.#files.values()].map(inFileOrder);
    let lastRank: number | undefined;
    const emit = ({ rank, records }: HunkPart): Promise<void> | void => {
      const continues = rank === lastRank;
      lastRank = rank;
      return onHunk(records, continues);
    };
    let nextRank = 0;
    if (files.every(({ ranks }) => ranks.every((rank) => rank === nextRank++)))
      return await this.#readHunks(files, emit);
    const sorted = new SortedMatches();
    try {
      await this.#readHunks(files, ({ rank, records }) => {
        // The rank takes the place of the time, so that the records of a hunk stay together.
        const time = BigInt(rank);
        for (const record of records) sorted.add({ time, node: null, file: "", offset: record.offset, record });
      });
      for (const batch of batchesOf(sorted.mergedWith([]), ({ record }) => record, PART_BYTES)) {
        for (const part of partsOf(batch)) await emit(part);
      }
    } finally {
      sorted.close();
    }
  }

  /** Passes on the hunks file by file. */
  async #readHunks(files: readonly FileMatches[], onPart: (part: HunkPart) => Promise<void> | void): Promise<void> {
    const { request, snapshot } = this.#query;
    let current: { readonly matches: FileMatches; readonly hunks: Hunks } | undefined;
    const endFile = async (): Promise<void> => {
      if (current?.hunks.hasAllMatches === false) throw changed(snapshot.nameOfFile(current.matches.file));
      const part = current?.hunks.take();
      if (part !== undefined) await onPart(part);
    };
    await this.#readRecords(files, async (matches, records) => {
      if (current?.matches !== matches) {
        await endFile();
        current = { matches, hunks: new Hunks(matches, request) };
      }
      for (const record of records) {
        const part = current.hunks.add(record);
        if (part !== undefined) await onPart(part);
      }
    });
    await endFile();
  }

  async #readRecords(files: readonly FileMatches[], onRecords: OnRecords): Promise<void> {
    const queued = new Map<MatchPlace, FileMatches>();
    const readQueued = async (): Promise<void> => {
      const contexts = await readContexts(this.#query, [...queued.keys()]);
      for (const [place, matches] of queued) await onRecords(matches, contexts.get(place) ?? []);
      queued.clear();
    };
    for (const matches of files) {
      const { node, file, offsets, lengths } = matches;
      const queue = (index: number): void =>
        void queued.set({ node, file, offset: offsets.at(index) ?? 0, length: lengths.at(index) ?? 0 }, matches);
      if (!this.#isWorthScanning(matches)) {
        for (const index of offsets.keys()) {
          queue(index);
          if (queued.size * this.#recordsPerMatch >= HELD_RECORDS) await readQueued();
        }
      } else if (isCompressed(file)) {
        await readQueued();
        await this.#scan(matches, 0, Number.MAX_SAFE_INTEGER, onRecords);
      } else {
        // The contexts of the first and the last match have all that is needed from outside of the scan.
        queue(0);
        await readQueued();
        await this.#scan(matches, offsets[0] ?? 0, offsets.at(-1) ?? 0, onRecords);
        queue(-1);
      }
    }
    await readQueued();
  }

  #isWorthScanning({ node, file, offsets, lengths }: FileMatches): boolean {
    const span = { node, file, start: isCompressed(file) ? 0 : (offsets[0] ?? 0), end: offsets.at(-1) ?? 0 };
    const meanLength = lengths.reduce((sum, length) => sum + length, 0) / lengths.length;
    const records = (offsets.length + (span.end - span.start) / BATCH_BYTES) * this.#recordsPerMatch;
    const resultBytes = records * (RESULT_ROW_BYTES + file.length + 2 * meanLength);
    const ranges = offsets.length * Math.ceil(this.#recordsPerMatch / RANGE_RECORDS);
    return isWorthScanning(this.#query.snapshot, span, ranges, resultBytes);
  }

  async #scan(matches: FileMatches, start: number, end: number, onRecords: OnRecords): Promise<void> {
    const { snapshot, request, predicate } = this.#query;
    const { before = 0, after = 0 } = request;
    const { node, file } = matches;
    const condition = nearCondition({ node, file, start, end }, predicate, before, after + 1);
    const sql = `SELECT ${columnsOf(request, snapshot)} FROM records() WHERE ${condition}`;
    await snapshot.stream({ sql }, ({ table }) => onRecords(matches, recordsOf(table.rows)));
  }
}

function* recordsOf(rows: Iterable<Parameters<typeof recordOf>[0]>): Iterable<LogRecord> {
  for (const row of rows) yield recordOf(row, false);
}

/** The matches of a file that is not in time order arrive in another order. */
function inFileOrder(matches: FileMatches): FileMatches {
  const { offsets, lengths, ranks } = matches;
  if (offsets.every((offset, index) => offset >= (offsets[index - 1] ?? 0))) return matches;
  const order = [...offsets.keys()].sort((left, right) => (offsets[left] ?? 0) - (offsets[right] ?? 0));
  const ordered = (values: readonly number[]): number[] => order.map((index) => values[index] ?? 0);
  return { ...matches, offsets: ordered(offsets), lengths: ordered(lengths), ranks: ordered(ranks) };
}

/** Splits sorted records where their rank changes. */
function partsOf(sorted: readonly Match[]): readonly HunkPart[] {
  const parts: { readonly rank: number; readonly records: LogRecord[] }[] = [];
  for (const { time, record } of sorted) {
    if (parts.at(-1)?.rank !== Number(time)) parts.push({ rank: Number(time), records: [] });
    parts.at(-1)?.records.push(record);
  }
  return parts;
}
