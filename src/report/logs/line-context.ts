/** Finds the context of a record using only a query, so that it also works for compressed and remote files. */

import type { RunQuery } from "../../analysis/run-query.js";
import { fileCondition } from "../../base/sql-text.js";
import type { RecordPosition } from "../../engine/front/search.js";
import { rowsOf } from "../answer-rows.js";
import type { Example } from "../report-model.js";

export type RecordLocation = Pick<RecordPosition, "node" | "file" | "offset">;

/** Up to two records on each side. */
type LineContext = Pick<Example, "before" | "after">;

const CONTEXT_RECORDS = 2;
/** Maximum distance between the start of a record and the start of its context. */
const MAX_CONTEXT_BYTES = 16 * 1024;
/** Maximum number of records that get context, since each slows down the scan. */
const MAX_RECORDS = 30;

const between = ({ file, node }: RecordLocation, from: number, to: number): string =>
  `${fileCondition({ node, file })} AND _offset BETWEEN ${from} AND ${to}`;

/** Returns the context of the first {@link MAX_RECORDS} records, regardless of the report's filters. `run` must have no time range. */
export async function contextsOf(run: RunQuery, wanted: readonly RecordLocation[]): Promise<readonly LineContext[]> {
  const records = wanted.slice(0, MAX_RECORDS);
  if (records.length === 0) return [];
  const sides = records.flatMap((record) => [
    between(record, record.offset - MAX_CONTEXT_BYTES, record.offset - 1),
    between(record, record.offset + 1, record.offset + MAX_CONTEXT_BYTES),
  ]);
  const lists = sides.map((side, index) => `list(_raw ORDER BY _offset) FILTER (WHERE ${side}) AS side_${index}`);
  // A scan of `logs` would read everything, to count the lines that do not parse.
  const { table } = await run({ sql: `SELECT ${lists.join(", ")} FROM records() WHERE (${sides.join(") OR (")})` });
  const [row] = rowsOf(table);
  const side = (index: number): readonly string[] => JSON.parse(row?.text(`side_${index}`) ?? "[]");
  return records.map((_, index) => ({
    before: side(2 * index).slice(-CONTEXT_RECORDS),
    after: side(2 * index + 1).slice(0, CONTEXT_RECORDS),
  }));
}
