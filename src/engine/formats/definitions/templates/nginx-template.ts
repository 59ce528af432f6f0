/** Parses nginx's `log_format`, with `$variable` and `${variable}`. */

import {
  INTEGER,
  plainName,
  requireAscii,
  SECONDS,
  type TemplateParts,
  templateError,
  type Variable,
} from "./template-parts.js";

/** Defines variables whose fields have the same name. */
function called(names: string, variable: Omit<Variable, "field">): Readonly<Record<string, Variable>> {
  return Object.fromEntries(names.split(" ").map((name) => [name, { ...variable, field: name }]));
}

/** One value per upstream server tried. The values are summed. */
const UPSTREAM_SECONDS = { isList: true, total: "f64" } as const;

const KNOWN: Readonly<Record<string, Variable>> = {
  remote_addr: { field: "remote_addr" },
  remote_user: { field: "remote_user" },
  time_local: { field: "time", time: "clf" },
  time_iso8601: { field: "time", time: "iso" },
  msec: { field: "time", time: { epoch: 1 } },
  request: { field: "request" },
  request_method: { field: "method" },
  request_uri: { field: "url" },
  uri: { field: "path", isDecoded: true },
  document_uri: { field: "path", isDecoded: true },
  args: { field: "query" },
  query_string: { field: "query" },
  server_protocol: { field: "protocol" },
  status: { field: "status", conversion: INTEGER },
  body_bytes_sent: { field: "bytes", conversion: INTEGER, isPreferred: true },
  bytes_sent: { field: "bytes", conversion: INTEGER },
  http_x_forwarded_for: { field: "http_x_forwarded_for", isList: true },
  proxy_add_x_forwarded_for: { field: "proxy_add_x_forwarded_for", isList: true },
  http_referer: { field: "referer" },
  http_user_agent: { field: "user_agent" },
  host: { field: "host", isPreferred: true },
  http_host: { field: "host" },
  server_name: { field: "host" },
  request_time: { field: "request_time", conversion: SECONDS },
  session_time: { field: "request_time", conversion: SECONDS },
  ...called("upstream_addr upstream_status", { isList: true }),
  ...called("upstream_connect_time upstream_header_time upstream_first_byte_time", UPSTREAM_SECONDS),
  ...called("upstream_bytes_received upstream_bytes_sent upstream_response_length", { isList: true, total: "i64" }),
  upstream_response_time: { field: "upstream_time", ...UPSTREAM_SECONDS },
  upstream_session_time: { field: "upstream_time", ...UPSTREAM_SECONDS },
  upstream_cache_status: { field: "cache_status" },
  ...called("request_length bytes_received connection connection_requests connections_active", { conversion: INTEGER }),
  ...called("content_length sent_http_content_length remote_port server_port", { conversion: INTEGER }),
  ...called("gzip_ratio connection_time ssl_handshake_time", { conversion: SECONDS }),
  ssl_protocol: { field: "tls_protocol" },
  sent_http_content_type: { field: "mime_type" },
};

/** Whether a variable of this name yields a field of the same name, and can read these values. */
export function fitsNginxVariable(name: string, values: readonly string[]): boolean {
  if (!Object.hasOwn(KNOWN, name)) return !(name in KNOWN);
  const { field, conversion, total } = KNOWN[name] ?? {};
  const number = (conversion?.type ?? total) === "i64" ? /^\d+$/ : /^\d+(?:\.\d+)?$/;
  return field === name && ((conversion ?? total) === undefined || values.every((value) => number.test(value)));
}

/** An unknown variable becomes a field of the same name. Throws a {@link FormatError} for a `$` without a name. */
export function parseNginxTemplate(template: string): TemplateParts {
  requireAscii(template);
  const texts = [""];
  const variables: TemplateParts["variables"][number][] = [];
  const pattern = /\$(?:(\w+)|\{(\w+)\})|([^$]+)|(\$)/gy;
  for (const match of template.matchAll(pattern)) {
    const [, plain, braced, text, lone] = match;
    if (lone !== undefined) throw templateError(template, match.index, "expected a variable name after $");
    const name = plain ?? braced;
    if (name === undefined) {
      texts[texts.length - 1] += text?.replaceAll("\\t", "\t") ?? "";
      continue;
    }
    variables.push({ ...(KNOWN[name] ?? { field: plainName(name) }), at: match.index });
    texts.push("");
  }
  return { texts, variables };
}
