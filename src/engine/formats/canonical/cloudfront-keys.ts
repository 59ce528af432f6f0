/** CloudFront's Parquet logs have the fields of its text logs, all as strings, with names such as `sc_bytes` and `cs_Host`. */

import { normalizedName } from "../model/pick.js";
import type { RequestKeys } from "./profiles.js";

/** They match in any case, and with any separators. */
export const CLOUDFRONT_KEYS: RequestKeys = {
  status: "sc_status",
  remote_addr: "c_ip",
  method: "cs_method",
  path: "cs_uri_stem",
  query: "cs_uri_query",
  protocol: "cs_protocol_version",
  bytes: "sc_bytes",
  referer: "cs_referer",
  user_agent: "cs_user_agent",
  host: "x_host_header cs_host",
  cache_status: "x_edge_result_type",
  tls_protocol: "ssl_protocol",
  mime_type: "sc_content_type",
  request_time: "time_taken",
};

const NUMERIC =
  /^(?:sc(?:status|bytes|contentlen|range(?:start|end))|csbytes|cport|time(?:taken|tofirstbyte|stamp(?:ms)?)|origin[fl]bl)$/;
const DISTINCTIVE = /^(?:xedge\w+|distributionid|csuristem|csmethod|scstatus|scbytes|cip)$/;
/** Users select the fields of their logs, so no single one is required. */
const MIN_DISTINCTIVE = 2;

export const isCloudfrontNumber = (name: string): boolean => NUMERIC.test(normalizedName(name));

/** Exports of IIS have similar names, but also fields of the server, and count `time_taken` in milliseconds. */
export function areCloudfrontNames(names: readonly string[]): boolean {
  const normalized = names.map(normalizedName);
  const isIis = normalized.some((name) => /^(?:sip|sport|ssitename|scsubstatus|scwin32status|csusername)$/.test(name));
  return !isIis && normalized.filter((name) => DISTINCTIVE.test(name)).length >= MIN_DISTINCTIVE;
}
