/** The tables that are sent with a cluster query: the small files that it joins, and the user's country database. */

import { formatByteSize } from "../../base/byte-size.js";
import { sqlString } from "../../base/sql-text.js";
import { encodeResult } from "../../cluster/job/result-codec.js";
import type { JobRequest } from "../../job/request.js";
import type { ResultTable } from "../../job/result.js";
import { isSource } from "../../sources/files/is-source.js";
import { usageError } from "../exit-codes.js";

const MIB = 2 ** 20;
/** Nodes accept messages of up to 4 MiB. */
const MAX_LOOKUP_BYTES = 2 * MIB;

/**
 * Reads the tables that the queries need. `runOnCluster` reads those that are in a source; without it, the job scans them.
 * Most queries need no table, and a quick check avoids loading the parser for them.
 */
export async function lookupsOf(
  queries: readonly string[],
  runOnCluster?: (sql: string) => Promise<ResultTable>,
): Promise<Pick<JobRequest, "lookups">> {
  if (!queries.some((sql) => /\bjoin\b|\bcountry\b/i.test(sql))) return {};
  const { readLookups } = await import("../local/local-query.js");
  const { lookupsOfQuery, tablesOfQuery } = await import("../../engine/front/sql.js");
  const joined = [...new Set(queries.flatMap(lookupsOfQuery))];
  const areSources = await Promise.all(joined.map(isSource));
  const tables = new Map(
    await readLookups(
      queries,
      joined.filter((_, index) => !areSources[index]),
    ),
  );
  // The job itself scans a source that a subquery reads, so that can have any size.
  for (const name of new Set(queries.flatMap(tablesOfQuery))) {
    if (tables.has(name) || runOnCluster === undefined) continue;
    tables.set(name, await runOnCluster(`SELECT * FROM ${sqlString(name)}`));
  }
  const lookups = [...tables].map(([name, table]) => ({ name, table: Buffer.from(encodeResult(table)).toString() }));
  const bytes = lookups.reduce((sum, { table }) => sum + Buffer.byteLength(table), 0);
  if (bytes > MAX_LOOKUP_BYTES) {
    const problem = `the files that this query joins total ${formatByteSize(bytes)}, but a cluster accepts at most ${MAX_LOOKUP_BYTES / MIB} MiB`;
    throw usageError(`${problem}; remove columns or rows from them, or put them in a source`);
  }
  return lookups.length === 0 ? {} : { lookups };
}
