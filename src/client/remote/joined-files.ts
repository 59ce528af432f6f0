/** Local files that are sent with a cluster query: the tables that it joins, and the user's country database. */

import { formatByteSize } from "../../base/byte-size.js";
import { encodeResult } from "../../cluster/job/result-codec.js";
import type { JobRequest } from "../../job/request.js";
import { CommandError, EXIT } from "../exit-codes.js";

const MIB = 2 ** 20;
/** Nodes accept messages of up to 4 MiB. */
const MAX_LOOKUP_BYTES = 2 * MIB;

/** Reads the tables that the queries need. Most need none, and a quick check avoids loading the parser for them. */
export async function lookupsOf(queries: readonly string[]): Promise<Pick<JobRequest, "lookups">> {
  if (!queries.some((sql) => /\bjoin\b|\bcountry\b/i.test(sql))) return {};
  const { readLookups } = await import("../local/local-query.js");
  const { lookupsOfQuery } = await import("../../engine/sql/compile-query.js");
  const tables = await readLookups(queries, [...new Set(queries.flatMap(lookupsOfQuery))]);
  const lookups = [...tables].map(([name, table]) => ({ name, table: Buffer.from(encodeResult(table)).toString() }));
  const bytes = lookups.reduce((sum, { table }) => sum + Buffer.byteLength(table), 0);
  if (bytes > MAX_LOOKUP_BYTES) {
    const problem = `the files that this query joins total ${formatByteSize(bytes)}, but a cluster accepts at most ${MAX_LOOKUP_BYTES / MIB} MiB`;
    throw new CommandError(EXIT.usage, `${problem}; remove columns or rows from them`);
  }
  return lookups.length === 0 ? {} : { lookups };
}
