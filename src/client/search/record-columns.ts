/** Presents the result of a search's query as the table that its output shows, without making a record of each row. */

import { hasRange } from "../../analysis/search/matches.js";
import { assert } from "../../base/assert.js";
import { rowsOfBatches } from "../../engine/front/output.js";
import { CONTAINER_NAME } from "../../job/containers.js";
import { parsePodPath } from "../../job/pods.js";
import type { ColumnBatch, LazyResultTable, ResultColumn } from "../../job/result.js";
import type { MatchQuery } from "./match-query.js";

export type RecordColumns = Pick<LazyResultTable, "columns" | "rows">;

/** The keys that every record has in JSON. */
export const RECORD_KEY_COLUMNS: readonly ResultColumn[] = [
  { name: "time", type: "timestamp" },
  { name: "level", type: "string" },
  { name: "message", type: "string" },
  { name: "raw", type: "string" },
  { name: "node", type: "string" },
  { name: "file", type: "string" },
  { name: "offset", type: "i64" },
  { name: "match", type: "bool" },
];

/**
 * Returns the keys of the matches, or only `raw` if the request needs no more. `rows` has `RECORD_COLUMNS`, oldest first. Returns
 * undefined if the records differ from the rows in their order, or in the names of their files or containers.
 */
export function recordColumns({ request, snapshot }: MatchQuery, { rows }: LazyResultTable): RecordColumns | undefined {
  const { batches, length } = rows;
  const isNamed = (path: string): boolean => snapshot.nameOfFile(path) !== path || parsePodPath(path) !== undefined;
  const hasNames = snapshot.fields.has(CONTAINER_NAME) || snapshot.paths.some(isNamed);
  const isRawOnly = request.isRawOnly === true;
  if (batches === undefined || request.columns !== undefined || (hasNames && !isRawOnly)) return undefined;
  const [[firstTime] = []] = rows;
  if (firstTime === null && (snapshot.fields.has("_time") || hasRange(request))) return undefined;
  function* shown(): Iterable<ColumnBatch> {
    for (const batch of batches?.() ?? [])
      yield isRawOnly ? { ...batch, columns: batch.columns.slice(-1) } : keysOf(batch);
  }
  return {
    columns: RECORD_KEY_COLUMNS.filter(({ name }) => !isRawOnly || name === "raw"),
    rows: { length, batches: shown, [Symbol.iterator]: () => rowsOfBatches(shown()) },
  };
}

function keysOf(batch: ColumnBatch): ColumnBatch {
  const [time, node, file, offset, raw, level, message] = batch.columns;
  assert(!!(time && node && file && offset && raw && level && message), "the batch has the columns of a record");
  // A record without a message shows its whole text.
  const [messages, raws] = [new BigUint64Array(message.values), new BigUint64Array(raw.values)];
  for (let row = message.nulls.indexOf(1); row >= 0; row = message.nulls.indexOf(1, row + 1)) {
    messages[row] = raws[row] ?? 0n;
    message.nulls[row] = 0;
  }
  const nulls = new Uint8Array(batch.length);
  const match = { type: "bool", values: new Uint8Array(batch.length).fill(1).buffer, nulls } as const;
  return { ...batch, columns: [time, level, message, raw, node, file, offset, match] };
}
