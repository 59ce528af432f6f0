/** Standard field names for W3C columns. Other columns keep their names, normalized: `s-port` becomes `s_port`. */

import { plainName } from "./templates/template-parts.js";

const NAMES: Readonly<Record<string, string>> = {
  "c-ip": "remote_addr",
  "cs-username": "remote_user",
  "cs-method": "method",
  "cs-uri": "url",
  "cs-uri-stem": "path",
  "cs-uri-query": "query",
  "cs-version": "protocol",
  "cs-protocol-version": "protocol",
  "sc-status": "status",
  "sc-bytes": "bytes",
  "cs(referer)": "referer",
  "cs(user-agent)": "user_agent",
  "x-host-header": "host",
  "cs-host": "host",
  "cs(host)": "host",
  "x-cache": "cache_status",
  "x-edge-result-type": "cache_status",
  "ssl-protocol": "tls_protocol",
  "sc-content-type": "mime_type",
  "sc(content-type)": "mime_type",
  "date-time": "time",
  datetime: "time",
  timestamp: "time",
  "timestamp(ms)": "time",
  "time-taken": "request_time",
};

const COUNTS = /(?:^|[-_])(?:bytes|count|length|port|size|substatus)$|^sc-win32-status$/i;

/** Returns the field name of a column. */
export const w3cFieldName = (column: string): string => NAMES[column.toLowerCase()] ?? plainName(column);

/** Tests whether a nonstandard column holds integers. */
export const isW3cCount = (column: string): boolean => COUNTS.test(column);
