/** Envoy access logs: the default format, and Istio's, which adds connection details. */

import { type Derivation, type FieldOperation, type Format, fieldsNamed } from "../../model/format.js";
import { converted, integer, MILLISECONDS, word } from "../request-log.js";
import { REQUEST_PARTS } from "./access-log.js";

const quoted = (field: string | null, mayEnd = false): FieldOperation => ({
  kind: "value",
  delimiter: " ",
  mayEnd,
  field,
});

const THROUGH_STATUS: readonly FieldOperation[] = [
  { kind: "literal", text: "[" },
  { kind: "time", layout: "rfc3339", field: "time" },
  { kind: "literal", text: "] " },
  { kind: "quoted", field: "request" },
  { kind: "literal", text: " " },
  integer("answer"),
  word("response_flags"),
];

const THROUGH_BYTES: readonly FieldOperation[] = [integer("received_bytes"), integer("bytes")];

const AFTER_BYTES: readonly FieldOperation[] = [
  word("milliseconds"),
  word("upstream_milliseconds"),
  quoted("forwarded_for"),
  quoted("user_agent"),
  quoted("request_id"),
  quoted("host"),
];

const DERIVATIONS: readonly Derivation[] = [
  { kind: "positive", from: "answer", field: "status" },
  { kind: "address", from: "forwarded_for", field: "remote_addr" },
  converted("milliseconds", "request_time", MILLISECONDS),
  converted("upstream_milliseconds", "upstream_time", MILLISECONDS),
  ...REQUEST_PARTS,
];

const NAMES = [
  ...["time", "remote_addr", "method", "url", "path", "query", "protocol", "status", "bytes", "user_agent", "host"],
  ...["request_time", "upstream_time", "received_bytes", "response_flags", "forwarded_for", "request_id"],
  "upstream_addr",
];

export const ENVOY: Format = {
  name: "envoy",
  description: "Envoy's default access log",
  sample:
    '[2026-03-02T10:15:30.310Z] "POST /v1/locations HTTP/2" 204 - 154 0 226 100 "192.0.2.7" "curl/8.5.0" "cc21d9b0-cf5c-432b-8c7e-98aeb7988cd2" "locations.example.org" "tcp://198.51.100.4:80"',
  required: [...THROUGH_STATUS, ...THROUGH_BYTES],
  optional: [...AFTER_BYTES, quoted("upstream_addr", true)],
  derivations: DERIVATIONS,
  fields: fieldsNamed(...NAMES),
};

export const ISTIO: Format = {
  name: "istio",
  description: "Istio's Envoy access log",
  sample:
    '[2026-03-02T10:15:30.409Z] "GET /status/418 HTTP/1.1" 418 - via_upstream - "-" 0 135 3 1 "-" "curl/8.5.0" "84961386-6d84-929d-98bd-c5aee93b5c88" "httpbin:8000" "198.51.100.4:80" inbound|8000|| 127.0.0.1:41854 198.51.100.4:80 192.0.2.7:37652 outbound_.8000_._.httpbin.foo.svc.cluster.local default',
  required: [...THROUGH_STATUS, word("response_details"), word(null), quoted("transport_failure"), ...THROUGH_BYTES],
  optional: [
    ...AFTER_BYTES,
    ...[quoted("upstream_addr"), word("upstream_cluster"), word(null), word(null), word("peer"), word(null)],
    { kind: "until", delimiter: " ", mayEnd: true, field: "route" },
  ],
  derivations: [
    // Without a proxy, the client is the peer.
    { kind: "either", from: "forwarded_for", other: "peer", field: "client" },
    ...DERIVATIONS.map((derivation) =>
      derivation.kind === "address" ? { ...derivation, from: "client" } : derivation,
    ),
  ],
  fields: fieldsNamed(...NAMES, "response_details", "transport_failure", "upstream_cluster", "route"),
};
