/** Reads the records around given offsets. The engine reads only the byte ranges that the condition on `_offset` allows. */

import { countBefore } from "../../base/binary-search.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { groupBy, groupsOf } from "../../base/group-by.js";
import { sqlString } from "../../base/sql-text.js";
import { fileKeyOf, type LogRecord, type RecordPosition, recordOf } from "../../engine/front/search.js";
import type { Value } from "../../job/result.js";
import { allOf, type SearchedLogs } from "./matches.js";

/** Selects the records that start at an offset from `start` up to, but not including, `end`. */
export interface FileRange extends Pick<RecordPosition, "node" | "file"> {
  readonly start: number;
  readonly end: number;
}

/** The limits of one query, which keep its text and its result within what a cluster accepts. */
export const MAX_RANGES = 256;
const MAX_SQL_CHARACTERS = 16 * 1024;
const MAX_QUERY_BYTES = 8 * 1024 * 1024;
/** Reading a gap of this size is cheaper than another range. */
const MAX_GAP_BYTES = 4096;
/** Ranges are widened to multiples of this, so that many small files have the same ones and share a condition. */
const BLOCK_BYTES = 512;

/** Returns the records by {@link fileKeyOf}, in file order, with some near the ranges. `columns` is a select list for `recordOf`. */
export async function readRanges(
  snapshot: SearchedLogs,
  ranges: readonly FileRange[],
  columns: string,
): Promise<ReadonlyMap<string, readonly LogRecord[]>> {
  const byFile = new Map<string, LogRecord[]>();
  await streamRanges(snapshot, ranges, columns, "", (row) => {
    const record = recordOf(row, false);
    getOrCreate(byFile, fileKeyOf(record), () => []).push(record);
  });
  return byFile;
}

/** Like {@link readRanges}, but holds no rows, and skips those that do not satisfy `condition`. */
export async function streamRanges(
  snapshot: SearchedLogs,
  ranges: readonly FileRange[],
  columns: string,
  condition: string,
  onRow: (row: readonly Value[]) => void,
): Promise<void> {
  for (const batch of batchesOf(coalesce(ranges))) {
    const sql = `SELECT ${columns} FROM records() WHERE ${allOf(rangesCondition(batch), condition)}`;
    await snapshot.stream({ sql, onlyFiles: filesOf(batch) }, async ({ table }) => {
      for (const row of table.rows) onRow(row);
    });
  }
}

/** Returns the offset of the last record of each file, by {@link fileKeyOf}. Reading starts at the given records. */
export async function readLastOffsets(
  snapshot: SearchedLogs,
  records: readonly RecordPosition[],
): Promise<ReadonlyMap<string, number>> {
  const offsets = new Map<string, number>();
  const rests = coalesce(records.map(({ node, file, offset }) => ({ node, file, start: offset, end: offset + 1 })));
  for (const batch of batchesOf(rests)) {
    const condition = rangesCondition(batch.map((range) => ({ ...range, end: Number.MAX_SAFE_INTEGER })));
    const sql = `SELECT NULL, _node, _file, max(_offset) FROM records() WHERE ${condition} GROUP BY _node, _file`;
    for (const row of await snapshot.stream({ sql, onlyFiles: filesOf(batch) }, async ({ table }) => [...table.rows])) {
      const last = recordOf(row);
      offsets.set(fileKeyOf(last), last.offset);
    }
  }
  return offsets;
}

const filesOf = (ranges: readonly FileRange[]): ReadonlySet<string> => new Set(ranges.map(({ file }) => file));

/** Returns the index of the first record at or after an offset, or the number of records if there is none. */
export function indexAt(records: readonly RecordPosition[], offset: number): number {
  return countBefore(records, (record) => record.offset < offset);
}

const byPosition = (left: FileRange, right: FileRange): number => left.start - right.start || left.end - right.end;

const widened = ({ node, file, start, end }: FileRange): FileRange => ({
  node,
  file,
  start: Math.floor(Math.max(0, start) / BLOCK_BYTES) * BLOCK_BYTES,
  end: Math.ceil(end / BLOCK_BYTES) * BLOCK_BYTES,
});

/** Sorts the ranges of each file, and merges those that overlap. Files with the same single range become adjacent. */
function coalesce(ranges: readonly FileRange[]): readonly FileRange[] {
  const files = groupsOf(ranges.map(widened), fileKeyOf).map((ofFile) => {
    const merged: FileRange[] = [];
    for (const range of ofFile.toSorted(byPosition)) {
      const last = merged.at(-1);
      if (last === undefined || range.start > last.end + MAX_GAP_BYTES) merged.push(range);
      else merged[merged.length - 1] = { ...last, end: Math.max(last.end, range.end) };
    }
    return merged;
  });
  const single = files.filter(({ length }) => length === 1).flat();
  return [...files.filter(({ length }) => length > 1).flat(), ...single.sort(byPosition)];
}

function* batchesOf(ranges: readonly FileRange[]): Iterable<readonly FileRange[]> {
  let batch: FileRange[] = [];
  let [bytes, characters] = [0, 0];
  for (const range of ranges) {
    for (let { start } = range; start < range.end; ) {
      const end = Math.min(range.end, start + MAX_QUERY_BYTES - bytes);
      if (batch.at(-1)?.file !== range.file) characters += range.file.length;
      batch.push({ ...range, start, end });
      bytes += end - start;
      start = end;
      if (batch.length < MAX_RANGES && bytes < MAX_QUERY_BYTES && characters < MAX_SQL_CHARACTERS) continue;
      yield batch;
      [batch, bytes, characters] = [[], 0, 0];
    }
  }
  if (batch.length > 0) yield batch;
}

/** A scan tests every alternative in every file, so files with the same ranges are listed in one. */
function rangesCondition(ranges: readonly FileRange[]): string {
  const filesByTest = new Map<string, string[]>();
  for (const ofFile of groupBy(ranges, fileKeyOf).values()) {
    const [{ node, file }] = ofFile;
    const offsets = ofFile.map(({ start, end }) => `_offset BETWEEN ${start} AND ${end - 1}`);
    const test = `${node === null ? "" : `_node = ${sqlString(node)} AND `}(${offsets.join(" OR ")})`;
    getOrCreate(filesByTest, test, () => []).push(file);
  }
  return `(${[...filesByTest].map(([test, files]) => `_file IN (${files.map(sqlString).join(", ")}) AND ${test}`).join(" OR ")})`;
}
