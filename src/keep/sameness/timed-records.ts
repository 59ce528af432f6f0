/** Compares texts by the timestamps of their records, which survive an edit that changes and moves every line. */

import type { ByteRange } from "../../job/tree.js";
import { edgeTimeOf } from "../../sources/sampling/seek-time.js";
import { ALL_LINES, visitLines } from "./line-index.js";
import type { ComparedText, OldText } from "./rewritten-range.js";

const SAMPLE_BYTES = 128 * 1024;
/** This fraction of the sampled timestamps must fit, so the edit may have deleted a few records. */
const MIN_FITTING = 0.75;

export interface TimedRecord extends ByteRange {
  readonly timeMs: number;
  /** One character per byte. */
  readonly text: string;
}

/** Visits the records that start in a range, and yields between reads. A record ends with the last line within `maxBytes`. */
export async function* visitRecords(
  text: ComparedText,
  { format, range, maxBytes = SAMPLE_BYTES }: { format: string; range?: ByteRange; maxBytes?: number },
  visit: (record: TimedRecord) => void,
): AsyncGenerator<void, void> {
  let record: TimedRecord | undefined;
  const onLine = (line: Buffer, { start, end }: ByteRange): void => {
    const timeMs = edgeTimeOf(format, line, 0, "first");
    if (timeMs !== undefined) {
      if (record !== undefined) visit(record);
      record = { start, end, timeMs, text: line.toString("latin1") };
    } else if (record !== undefined && end - record.start <= maxBytes)
      record = { ...record, end, text: record.text + line.toString("latin1") };
  };
  yield* visitLines(text, ALL_LINES, (line) => onLine(line.text(), line), range);
  if (record !== undefined) visit(record);
}

async function* recordsIn(text: ComparedText, format: string, range: ByteRange): AsyncGenerator<void, TimedRecord[]> {
  const records: TimedRecord[] = [];
  yield* visitRecords(text, { format, range }, (record) => records.push(record));
  return records;
}

/**
 * Returns the range of `old` whose records `next` has in a changed form, anywhere and in any order. Every busy log has records in
 * each second, so the texts must also have the same number of records at the timestamps at both ends of `old`.
 */
export async function* rangeByTimes(
  old: OldText,
  next: ComparedText,
  format: string,
): AsyncGenerator<void, ByteRange | undefined> {
  const headBytes = old.size <= 2 * SAMPLE_BYTES ? old.size : SAMPLE_BYTES;
  const head = yield* recordsIn(old, format, { start: 0, end: headBytes });
  const tail = yield* recordsIn(old, format, { start: Math.max(headBytes, old.size - SAMPLE_BYTES), end: old.size });
  const records = [...head, ...tail];
  const counts = new Map(records.map(({ timeMs }) => [timeMs, { old: 0, next: 0 }]));
  const add = (side: "old" | "next", { timeMs }: TimedRecord): void => {
    const count = counts.get(timeMs);
    if (count !== undefined) count[side] += 1;
  };
  if (counts.size < 2) return undefined;
  for (const record of records) add("old", record);
  yield* visitRecords(next, { format }, (record) => add("next", record));
  // The records of these times may continue outside the samples, or in another log.
  const edges = new Set([head[0], head.at(-1), tail[0], tail.at(-1)].map((record) => record?.timeMs));
  const lacksRecords = old.forgotten !== undefined && !old.isWhole;
  const equal = [...counts.values()].filter((count) => count.next === count.old).length;
  const more = [...counts].filter(([time, count]) => count.next > count.old && (lacksRecords || edges.has(time)));
  if (equal < 2 || equal + more.length < MIN_FITTING * counts.size) return undefined;
  const isFound = ({ timeMs }: TimedRecord): boolean =>
    (counts.get(timeMs)?.next ?? 0) >= (counts.get(timeMs)?.old ?? 0);
  const [first, last] = [records.findIndex(isFound), records.findLastIndex(isFound)];
  return { start: first === 0 ? 0 : (records[first]?.start ?? 0), end: records[last + 1]?.start ?? old.size };
}

/** Whether `next` starts with most of the first timestamps that `old` has from the offset `start` on, in their order. */
export async function* startsInOrder(
  old: ComparedText,
  next: ComparedText,
  { format, start }: { readonly format: string; readonly start: number },
): AsyncGenerator<void, boolean> {
  const before = yield* recordsIn(old, format, { start, end: start + SAMPLE_BYTES / 4 });
  const after = (yield* recordsIn(next, format, { start: 0, end: SAMPLE_BYTES })).map(({ timeMs }) => timeMs);
  let [from, skipped] = [0, 0];
  for (const { timeMs } of before) {
    const index = after.indexOf(timeMs, from);
    if (index >= 0) from = index;
    else if (after.includes(timeMs)) return false;
    else skipped += 1;
  }
  return skipped === 0 || 2 * skipped < before.length;
}
