/** Hints for unknown columns, other than spelling corrections. */

import { AGGREGATE_NAMES } from "../functions/aggregate-catalog.js";
import { TRUNCATION_UNITS } from "../functions/scalar/time.js";

/** The columns that `SELECT *` omits, but that the error about an unknown column lists and suggests. */
export const LISTED_HIDDEN_COLUMNS: readonly string[] = [
  "_time",
  "_level",
  "_message",
  "_client",
  "_user",
  "_exception",
  "client_addr",
];

/**
 * Equivalent names in nginx, Apache, GoAccess, Elastic, Loki and application logs. The first in each list is logmr's.
 */
const EQUIVALENT_NAMES: readonly (readonly string[])[] = [
  "time timestamp @timestamp ts datetime date time_local",
  "remote_addr ip ip_address client clientip client_ip remote_host remote_ip",
  "remote_user user username",
  "method verb request_method",
  "url uri request request_uri page",
  "status code response status_code response_code",
  "bytes size bytes_sent body_bytes_sent",
  "referer referrer http_referer",
  "user_agent agent ua http_user_agent",
  "request_time duration latency response_time",
  "message msg text line",
].map((names) => names.split(" "));

/** Returns the known column that other tools call `name`. */
function otherName(name: string, known: readonly string[]): string | undefined {
  const same = EQUIVALENT_NAMES.find((names) => names.includes(name)) ?? [];
  return same.find((other) => known.includes(other));
}

export interface ColumnHint {
  /** A suffix for the error about an unknown column, such as `; did you mean "url"?`. */
  readonly hint: string;
  /** The column that the hint suggests, if any. */
  readonly suggestion?: string;
}

export const suggestColumn = (name: string): ColumnHint => ({ hint: `; did you mean "${name}"?`, suggestion: name });

export function columnHint(name: string, known: readonly string[]): ColumnHint | undefined {
  const lower = name.toLowerCase();
  const other = otherName(lower, known);
  if (other !== undefined) return suggestColumn(other);
  if (lower === "count") return { hint: "; write count(*)" };
  if (AGGREGATE_NAMES.includes(lower)) return { hint: `; write ${lower}(column)` };
  if (TRUNCATION_UNITS.includes(lower)) return { hint: `; write date_trunc('${lower}', time), or ${lower}(time)` };
  return undefined;
}
