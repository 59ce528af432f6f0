/** Files of this machine that a query on a cluster needs: those that it joins with its logs, and the user's countries. */

import { formatByteSize } from "../../base/byte-size.js";
import { encodeResult } from "../../cluster/job/result-codec.js";
import type { JobRequest } from "../../job/request.js";
import { CommandError, EXIT } from "../exit-codes.js";

const MIB = 2 ** 20;
/** A node takes messages of 4 MiB. */
const MAX_LOOKUP_BYTES = 2 * MIB;

/** They travel with the queries of a job. Most need none, and no parser here. */
export async function lookupsOf(queries: readonly string[]): Promise<Pick<JobRequest, "lookups">> {
  if (!queries.some((sql) => /\bjoin\b|\bcountry\b/i.test(sql))) return {};
  const { readLookups } = await import("../local/embedded.js");
  const { lookupsOfQuery } = await import("../../engine/sql/compile-query.js");
  const tables = await readLookups(queries, [...new Set(queries.flatMap(lookupsOfQuery))]);
  const lookups = [...tables].map(([name, table]) => ({ name, table: Buffer.from(encodeResult(table)).toString() }));
  const bytes = lookups.reduce((sum, { table }) => sum + Buffer.byteLength(table), 0);
  if (bytes > MAX_LOOKUP_BYTES) {
    const problem = `the files that go with this query take ${formatByteSize(bytes)}; a cluster takes ${MAX_LOOKUP_BYTES / MIB} MiB`;
    throw new CommandError(EXIT.usage, `${problem}: leave out columns and rows`);
  }
  return lookups.length === 0 ? {} : { lookups };
}
