/** Access logs of Squid, HAProxy, Caddy and Traefik. See envoy-logs.ts for Envoy. */

import { isObject } from "../../lines/sample-lines.js";
import type { Detector } from "../../model/detector.js";
import {
  CLIENT_WITHOUT_PORT,
  type Conversion,
  type Derivation,
  type FieldOperation,
  type Format,
  fieldsNamed,
  type KeyedField,
} from "../../model/format.js";
import { latin1Of } from "../../model/latin1.js";
import { CLIENT_PARTS, converted, integer, MILLISECONDS, word } from "../request-log.js";
import { ABSOLUTE_REQUEST_PARTS } from "./access-log.js";

const part = (field: string | null): FieldOperation => ({ kind: "until", delimiter: "/", field });

/** A status below 1 means that there was no response. */
const STATUS: Derivation = { kind: "positive", from: "answer", field: "status" };

export const SQUID: Format = {
  name: "squid",
  description: "Squid's native access log",
  sample:
    "1772446530.779    180 192.0.2.7 TCP_MISS/200 411 GET http://www.example.org/a?b - HIER_DIRECT/198.51.100.4 text/plain",
  required: [
    { kind: "time", layout: { epoch: 1 }, field: "time" },
    { kind: "spaces" },
    word("milliseconds"),
    word("remote_addr"),
    part("cache_status"),
    integer("answer"),
    { kind: "integer", delimiter: " ", mayEnd: true, field: "bytes" },
  ],
  optional: [
    word("method"),
    word("url"),
    word("remote_user"),
    part("hierarchy"),
    word("server_addr"),
    { kind: "until", delimiter: " ", mayEnd: true, field: "mime_type" },
  ],
  derivations: [
    CLIENT_WITHOUT_PORT,
    converted("milliseconds", "request_time", MILLISECONDS),
    STATUS,
    { kind: "url", from: "url", path: "path", query: "query" },
  ],
  fields: fieldsNamed(
    ...["time", "remote_addr", "remote_user", "method", "url", "path", "query", "status", "bytes", "request_time"],
    ...["cache_status", "mime_type", "hierarchy", "server_addr"],
  ),
  // The year of a date would be read as a Unix time.
  rejections: { _raw: /^(?!\d{9})/ },
};

const SYSLOG_HEADER: FieldOperation = { kind: "until", delimiter: "]: ", field: null };
/** With `option logasap`, a `+` precedes values that were still growing. */
const LOWER_BOUND_SIGN: FieldOperation = { kind: "skip", text: "+" };

/** From the client through the server, common to all HAProxy logs. */
const SERVED: readonly FieldOperation[] = [
  { kind: "until", delimiter: " [", field: "client" },
  { kind: "time", layout: "clf-local", field: "time" },
  { kind: "literal", text: "] " },
  word("frontend"),
  part("backend"),
  word("server"),
];

export const HAPROXY: Format = {
  name: "haproxy",
  description: "HAProxy's HTTP log with a syslog header",
  sample:
    'Mar  2 10:15:30 lb1 haproxy[812]: 192.0.2.7:33317 [02/Mar/2026:10:15:30.655] http-in static/s1 10/0/30/69/109 200 2750 - - ---- 1/1/1/1/0 0/0 {example.org} {} "GET /index.html?x HTTP/1.1"',
  required: [
    SYSLOG_HEADER,
    ...SERVED,
    part(null),
    part(null),
    part(null),
    part("upstream_milliseconds"),
    LOWER_BOUND_SIGN,
    word("milliseconds"),
    word("answer text"),
    LOWER_BOUND_SIGN,
    integer("bytes"),
  ],
  optional: [
    word(null),
    word(null),
    word("termination"),
    word(null),
    word(null),
    { kind: "between", open: "{", close: "} ", field: null },
    { kind: "between", open: "{", close: "} ", field: null },
    { kind: "literal", text: '"' },
    // A truncated line lacks its closing quote. Inner quotes are logged as #22.
    { kind: "until", delimiter: '"', mayEnd: true, field: "request" },
  ],
  derivations: [
    { kind: "convert", from: "answer text", field: "answer", conversion: { type: "i64" }, isRequired: true },
    STATUS,
    ...CLIENT_PARTS,
    converted("milliseconds", "request_time", MILLISECONDS),
    converted("upstream_milliseconds", "upstream_seconds", MILLISECONDS),
    { kind: "duration", from: "upstream_seconds", others: [], field: "upstream_time" },
    // HTTP/2 requests are logged with their scheme and host.
    ...ABSOLUTE_REQUEST_PARTS,
  ],
  fields: fieldsNamed(
    ...["time", "remote_addr", "method", "url", "path", "query", "protocol", "status", "bytes", "request_time"],
    ...["upstream_time", "frontend", "backend", "server", "termination"],
  ),
};

export const HAPROXY_TCP: Format = {
  name: "haproxytcp",
  description: "HAProxy's TCP log with a syslog header",
  sample:
    "Mar  2 10:15:30 lb1 haproxy[812]: 192.0.2.7:40962 [02/Mar/2026:10:15:30.285] postgres db/s1 1/0/5007 212 -- 1/1/0/0/0 0/0",
  required: [
    SYSLOG_HEADER,
    ...SERVED,
    part(null),
    part("connect_milliseconds"),
    LOWER_BOUND_SIGN,
    word("milliseconds"),
    LOWER_BOUND_SIGN,
    integer("bytes"),
  ],
  optional: [word("termination"), word(null), { kind: "until", delimiter: " ", mayEnd: true, field: null }],
  derivations: [
    // The HTTP log has more timers here, so this conversion fails for it.
    { kind: "convert", from: "milliseconds", field: "request_time", conversion: MILLISECONDS, isRequired: true },
    ...CLIENT_PARTS,
    converted("connect_milliseconds", "connect_seconds", MILLISECONDS),
    { kind: "duration", from: "connect_seconds", others: [], field: "upstream_time" },
  ],
  fields: fieldsNamed(
    ...["time", "remote_addr", "bytes", "request_time", "upstream_time", "frontend", "backend", "server"],
    "termination",
  ),
};

/** Returns the variant without a syslog header, which `format raw` writes to standard output. */
function rawLog(format: Format, name: string, description: string): Format {
  const sample = format.sample?.replace(/^.*?\]: /, "") ?? "";
  return { ...format, name, description, sample, required: format.required.slice(1), rejections: { client: / / } };
}

export const HAPROXY_RAW = rawLog(HAPROXY, "haproxyraw", "HAProxy's HTTP log without syslog");
export const HAPROXY_TCP_RAW = rawLog(HAPROXY_TCP, "haproxytcpraw", "HAProxy's TCP log without syslog");

const TEXT: Conversion = { type: "string" };

function member(field: string, path: string, conversion: Conversion = TEXT, isRequired = false): KeyedField {
  return { field, path: path.split("."), conversion, isRequired };
}

export const CADDY: Format = {
  name: "caddy",
  hasFixedKeys: true,
  description: "Caddy's JSON access log",
  sample:
    '{"level":"info","ts":1772446530.25,"logger":"http.log.access","msg":"handled request","request":{"remote_ip":"198.51.100.1","remote_port":"53176","client_ip":"192.0.2.7","proto":"HTTP/2.0","method":"GET","host":"www.example.org","uri":"/a","headers":{"User-Agent":["curl/8.5.0"]}},"bytes_read":0,"user_id":"","duration":0.0015,"size":3436,"status":200,"resp_headers":{"Content-Type":["text/html"]}}',
  required: [
    {
      kind: "json",
      fields: [
        member("time", "ts", { type: "timestamp", layout: { epoch: 1 } }, true),
        // Behind a proxy, remote_ip is the proxy. The last of these keys in a line wins.
        {
          ...member("client", "request.client_ip"),
          others: [
            ["request", "remote_ip"],
            ["request", "remote_addr"],
          ],
        },
        member("remote_user", "user_id"),
        member("method", "request.method", TEXT, true),
        member("url", "request.uri", TEXT, true),
        member("protocol", "request.proto"),
        member("status", "status", { type: "i64" }, true),
        member("bytes", "size", { type: "i64" }, true),
        member("referers", "request.headers.Referer"),
        member("user_agents", "request.headers.User-Agent"),
        member("host", "request.host"),
        member("request_time", "duration", { type: "f64" }),
        member("mime_types", "resp_headers.Content-Type"),
      ],
    },
  ],
  optional: [],
  derivations: [
    { kind: "address", from: "client", field: "remote_addr" },
    { kind: "url", from: "url", path: "path", query: "query" },
    { kind: "first", from: "referers", field: "referer" },
    { kind: "first", from: "user_agents", field: "user_agent" },
    { kind: "first", from: "mime_types", field: "mime_type" },
  ],
  fields: fieldsNamed(
    ...["time", "remote_addr", "remote_user", "method", "url", "path", "query", "protocol", "status", "bytes"],
    ...["referer", "user_agent", "host", "request_time", "mime_type"],
  ),
};

/** Converts nanoseconds to seconds. */
const NANOSECONDS: Conversion = { type: "f64", divisor: 1_000_000_000 };

/** These files are detected as `json`, so that queries can use Traefik's own field names. Reports use this format. */
export const TRAEFIK_JSON: Format = {
  name: "traefikjson",
  // Its files are detected as JSON, so that queries can use Traefik's own names.
  priority: "none",
  hasFixedKeys: true,
  description: "Traefik's JSON access log, with the standard access log field names",
  sample:
    '{"ClientHost":"192.0.2.7","ClientUsername":"-","DownstreamContentSize":2099,"DownstreamStatus":200,"Duration":1811271,"OriginDuration":1564210,"RequestHost":"www.example.org","RequestMethod":"GET","RequestPath":"/a?b=1","RequestProtocol":"HTTP/1.1","ServiceName":"web@docker","StartUTC":"2026-03-02T10:15:30Z","request_User-Agent":"curl/8.5.0","request_Referer":"https://www.example.org/"}',
  required: [
    {
      kind: "json",
      fields: [
        member("time", "StartUTC", { type: "timestamp", layout: "iso" }, true),
        member("remote_addr", "ClientHost", TEXT, true),
        member("remote_user", "ClientUsername"),
        member("method", "RequestMethod", TEXT, true),
        member("url", "RequestPath", TEXT, true),
        member("protocol", "RequestProtocol"),
        member("status", "DownstreamStatus", { type: "i64" }, true),
        member("bytes", "DownstreamContentSize", { type: "i64" }),
        member("referer", "request_Referer"),
        member("user_agent", "request_User-Agent"),
        member("host", "RequestHost"),
        member("request_time", "Duration", NANOSECONDS),
        member("upstream_time", "OriginDuration", NANOSECONDS),
        member("backend", "ServiceName"),
      ],
    },
  ],
  optional: [],
  derivations: [{ kind: "url", from: "url", path: "path", query: "query" }],
  fields: fieldsNamed(
    ...["time", "remote_addr", "remote_user", "method", "url", "path", "query", "protocol", "status", "bytes"],
    ...["referer", "user_agent", "host", "request_time", "upstream_time", "backend"],
  ),
};

/** Without this, JSON would win before Caddy's format is scored. */
export const CADDY_OBJECTS: Detector = {
  priority: "object",
  formats: ({ sampled }) =>
    sampled.every(isObject) && sampled.some((line) => latin1Of(line).includes('"uri"')) ? [CADDY.name] : [],
};
