/** A structured access log can also contain records that are not requests, such as the server's start-up messages. */

import { IS_ERROR } from "../analysis/error-conditions.js";
import type { BufferedQuery, Snapshot } from "../client/query-client.js";
import { noteOf } from "../job/note.js";
import { rowsOf } from "./answer-rows.js";
import { select } from "./report-queries.js";

export const IS_REQUEST = "status IS NOT NULL OR url IS NOT NULL";

/** The start of every note on what a report omits. */
export const OMITS = "The report omits";

const PEEKED_RECORDS = 10_000;
/** Below this share of requests, a log is an application's. */
const MIN_REQUEST_SHARE = 0.1;

/** Whether enough of the first records are requests for the access report to describe the log. */
export async function hasEnoughRequests({ query }: Snapshot): Promise<boolean> {
  const records = `SELECT status, url FROM logs LIMIT ${PEEKED_RECORDS}`;
  const { table } = await query({
    sql: `SELECT count(*) AS records, count_if(${IS_REQUEST}) AS requests FROM (${records})`,
  });
  const [row] = rowsOf(table);
  return row === undefined || row.number("requests") >= row.number("records") * MIN_REQUEST_SHARE;
}

/** Makes each scan also count the records that are not requests and satisfy `where`, and adds a note on them. */
export function notingOtherRecords(query: BufferedQuery, where: string | undefined): BufferedQuery {
  const columns = ["count(*) AS records", `count_if(${IS_ERROR}) AS errors`];
  const counts = select({ where }, columns, { where: `NOT (${IS_REQUEST})` });
  let isFirst = true;
  return async (request) => {
    if (!isFirst) return await query(request);
    isFirst = false;
    const result = await query({ ...request, also: [...(request.also ?? []), counts] });
    const [row] = result.also.slice(-1).flatMap(({ table }) => rowsOf(table));
    const [records, errors] = [row?.number("records") ?? 0, row?.number("errors") ?? 0];
    const omitted = records === 1 ? "1 record that is not a request" : `${records} records that are not requests`;
    const text = `${OMITS} ${omitted} (errors: ${errors}). To see them, query WHERE status IS NULL.`;
    const note = noteOf("not-requests", text);
    return { ...result, also: result.also.slice(0, -1), notes: records === 0 ? result.notes : [...result.notes, note] };
  };
}
