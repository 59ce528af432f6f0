/** Places records without a timestamp, such as a crash dump in a JSON log, at the time of the preceding record. */

import { groupBy } from "../../base/group-by.js";
import { fileKeyOf, type LogRecord, POSITION_COLUMNS } from "../../engine/front/search.js";
import { type Match, matchOf, type SearchedLogs } from "./matches.js";
import { type FileRange, streamRanges } from "./read-ranges.js";
import { isWorthScanning, nearCondition } from "./scan-near.js";

/** How far to look for a timestamp on each side of a record, at first and at most. */
const NEAR_BYTES = 2 * 1024;
const FAR_BYTES = 256 * 1024;
/** The size of the times and offsets of every other record, relative to the text. */
const MAX_RESULT_SHARE = 1 / 4;

/** If no timestamp precedes a record, it takes the following one. If there is none nearby, its time stays null. */
export async function withNeighborTimes(snapshot: SearchedLogs, records: readonly LogRecord[]): Promise<Match[]> {
  const matches = records.filter(({ time }) => time !== null).map((record) => matchOf(record));
  const timeless = records.filter(({ time }) => time === null);
  if (!snapshot.fields.has("_time")) return [...matches, ...timeless.map((record) => matchOf(record))];
  let pending: LogRecord[] = [];
  for (const ofFile of groupBy(timeless, fileKeyOf).values()) {
    const scanned = await placeByScan(snapshot, ofFile);
    if (scanned === undefined) for (const record of ofFile) pending.push(record);
    else for (const match of scanned) matches.push(match);
  }
  for (const bytes of [NEAR_BYTES, FAR_BYTES]) {
    const files = new Map(
      [...groupBy(pending, fileKeyOf)].map(([key, ofFile]) => [key, new FileNeighbors(ofFile, bytes)]),
    );
    const ranges = [...files.values()].flatMap((file) => file.ranges());
    await streamRanges(snapshot, ranges, POSITION_COLUMNS, "_time IS NOT NULL", ([time, node, file, offset]) => {
      const key = fileKeyOf({ node: typeof node === "string" ? node : null, file: String(file) });
      if (typeof time === "bigint") files.get(key)?.advanceTo({ time, offset: Number(offset) });
    });
    pending = [];
    for (const file of files.values()) {
      for (const match of file.finish()) {
        if (match.time === null) pending.push(match.record);
        else matches.push(match);
      }
    }
  }
  return [...matches, ...pending.map((record) => matchOf(record))];
}

/** Places the records of one file, or returns undefined if reading around each of them is cheaper. */
async function placeByScan(snapshot: SearchedLogs, records: LogRecord[]): Promise<readonly Match[] | undefined> {
  const neighbors = new FileNeighbors(records, FAR_BYTES);
  const ranges = neighbors.ranges();
  const [first, last] = [ranges[0], ranges.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  const span = { ...first, end: last.end };
  if (!isWorthScanning(snapshot, span, records.length, (span.end - span.start) * MAX_RESULT_SHARE)) return undefined;
  const sql = `SELECT _time, _offset FROM records() WHERE _time IS NOT NULL AND ${nearCondition(span, "_time IS NULL", 1, 1)}`;
  return await snapshot.stream({ sql, onlyFiles: new Set([span.file]) }, async ({ table }) => {
    for (const [time, offset] of table.rows) {
      if (typeof time === "bigint") neighbors.advanceTo({ time, offset: Number(offset) });
    }
    return neighbors.finish();
  });
}

type Neighbor = Pick<LogRecord, "time" | "offset">;

/** Places the records of one file while the records with a timestamp within `bytes` of them pass in file order. */
class FileNeighbors {
  readonly #records: readonly LogRecord[];
  readonly #bytes: number;
  readonly #matches: Match[] = [];
  #previous: Neighbor | undefined;

  constructor(records: LogRecord[], bytes: number) {
    this.#records = records.sort((left, right) => left.offset - right.offset);
    this.#bytes = bytes;
  }

  /** Returns the surroundings of the records. */
  ranges(): readonly FileRange[] {
    const ranges: (FileRange & { end: number })[] = [];
    for (const { node, file, offset } of this.#records) {
      const [start, end, last] = [offset - this.#bytes, offset + this.#bytes, ranges.at(-1)];
      if (last !== undefined && start <= last.end) last.end = end;
      else ranges.push({ node, file, start, end });
    }
    return ranges;
  }

  /** Places the records that precede `next`, or all remaining ones. */
  advanceTo(next: Neighbor | undefined): void {
    const previous = this.#previous;
    const end = next?.offset ?? Number.POSITIVE_INFINITY;
    for (;;) {
      const record = this.#records[this.#matches.length];
      if (record === undefined || record.offset > end) break;
      const isNear = previous !== undefined && record.offset - previous.offset <= this.#bytes;
      const neighbor = isNear ? previous : this.#bytes === FAR_BYTES ? (previous ?? next) : undefined;
      this.#matches.push(matchOf(record, neighbor?.time));
    }
    this.#previous = next;
  }

  finish(): readonly Match[] {
    this.advanceTo(undefined);
    return this.#matches;
  }
}
