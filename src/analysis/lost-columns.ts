/** Lets an analysis go on if the only logs with one of its columns are omitted halfway, as those of a failed node or of an earlier time are. */

import { queryErrorOf } from "../job/query-error-details.js";
import type { RunQuery } from "./run-query.js";

/** Calls `analyze`, and again whenever a column that the logs had is unknown. Its `SELECT * … LIMIT 0` then lacks that column. */
export async function withoutLostColumns<Value>(
  run: RunQuery,
  analyze: (run: RunQuery) => Promise<Value>,
): Promise<Value> {
  const [listed, lost] = [new Set<string>(), new Set<string>()];
  const listing: RunQuery = async (request) => {
    const result = await run(request);
    if (result.table.rows.length > 0 || !request.sql.startsWith("SELECT * ")) return result;
    const columns = result.table.columns.filter(({ name }) => !lost.has(name));
    for (const { name } of columns) listed.add(name);
    return { ...result, table: { ...result.table, columns } };
  };
  for (;;) {
    try {
      return await analyze(listing);
    } catch (error) {
      const column = queryErrorOf(error)?.column;
      if (column === undefined || !listed.delete(column)) throw error;
      lost.add(column);
    }
  }
}
