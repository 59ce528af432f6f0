/** nginx access logs that extend the combined format. */

import { lazy } from "../../../../base/lazy.js";
import type { Detector } from "../../model/detector.js";
import { type FieldOperation, type Format, fieldNamed } from "../../model/format.js";
import { latin1Of } from "../../model/latin1.js";
import { converted, word } from "../request-log.js";
import { templateFormat } from "../templates/template.js";
import { COMBINED } from "./access-log.js";

const space: FieldOperation = { kind: "literal", text: " " };

const CLIENT = '192.0.2.7 - - [02/Mar/2026:10:15:30 +0000] "GET /a?b HTTP/1.1" 200 80 "-" "curl/8.5.0"';

const NGINX_MAIN: Format = {
  ...COMBINED,
  name: "nginx-main",
  description: "nginx's log_format main: combined plus X-Forwarded-For",
  sample: `${CLIENT} "198.51.100.2"`,
  optional: [...COMBINED.optional, space, { kind: "quoted", field: "http_x_forwarded_for" }],
  fields: [...COMBINED.fields, fieldNamed("http_x_forwarded_for")],
};

const NGINX_INGRESS: Format = {
  ...COMBINED,
  name: "nginx-ingress",
  description: "the Kubernetes ingress-nginx controller",
  sample: `${CLIENT} 494 0.025 [shop-web-80] [] 198.51.100.4:8080 80 0.024 200 3f1c2a5d8e7b49c6a1d0e9f8b7c6d5e4`,
  optional: [
    ...COMBINED.optional,
    ...[space, word("length"), word("seconds")],
    { kind: "literal", text: "[" },
    { kind: "until", delimiter: "] [", field: "proxy_upstream_name" },
    { kind: "until", delimiter: "] ", field: null },
    { kind: "list", field: "upstream_addr" },
    ...[space, { kind: "list", field: null } as const],
    ...[space, { kind: "list", field: "upstream seconds" } as const],
    ...[space, { kind: "list", field: "upstream_status" } as const, space],
    { kind: "until", delimiter: " ", mayEnd: true, field: "request_id" },
  ],
  derivations: [
    ...COMBINED.derivations,
    converted("length", "received_bytes", { type: "i64" }),
    converted("seconds", "request_time", { type: "f64" }),
    { kind: "total", from: "upstream seconds", type: "f64", field: "upstream_time" },
  ],
  fields: [
    ...COMBINED.fields,
    ...["request_time", "upstream_time", "received_bytes", "proxy_upstream_name", "upstream_addr"].map((name) =>
      fieldNamed(name),
    ),
    ...["upstream_status", "request_id"].map((name) => fieldNamed(name)),
  ],
};

const PROXY_REQUEST =
  '$status - $request_method $scheme $host "$request_uri" [Client $remote_addr] [Length $body_bytes_sent] [Gzip $gzip_ratio]';
const PROXY_SAMPLE = '200 - GET https shop.example "/a?b" [Client 192.0.2.7] [Length 80] [Gzip -]';
const PROXY_AGENT = '"$http_user_agent" "$http_referer"';

/** Compiles a template on first use, because every thread loads this file and most queries never try these formats. */
function lazyTemplate(
  template: string,
  traits: Pick<Format, "name" | "description" | "sample" | "rejections">,
): Format {
  const program = lazy(() => templateFormat(template));
  return {
    ...traits,
    takesPairs: true,
    isCandidate: ({ sampled }) => !template.includes('"$request"') || sampled.some((line) => line.includes(0x22)),
    get required() {
      return program().required;
    },
    get optional() {
      return program().optional;
    },
    get derivations() {
      return program().derivations;
    },
    get fields() {
      return program().fields;
    },
  };
}

/** Logs whose layout differs from the combined format. */
export const OTHER_NGINX_LOGS: readonly Format[] = [
  lazyTemplate(
    '$remote_addr - $remote_user [$time_iso8601] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent"',
    {
      name: "combined-iso",
      description: "combined with an ISO 8601 timestamp",
      sample: CLIENT.replace("02/Mar/2026:10:15:30 +0000", "2026-03-02T10:15:30+00:00"),
      rejections: { remote_addr: / / },
    },
  ),
  lazyTemplate(
    `[$time_local] $upstream_cache_status $upstream_status ${PROXY_REQUEST} [Sent-to $server] ${PROXY_AGENT}`,
    {
      name: "nginx-proxy-manager",
      description: "the proxy hosts of Nginx Proxy Manager",
      sample: `[02/Mar/2026:10:15:30 +0000] - 200 ${PROXY_SAMPLE} [Sent-to 198.51.100.4] "curl/8.5.0" "-"`,
    },
  ),
  lazyTemplate(`[$time_local] ${PROXY_REQUEST} ${PROXY_AGENT}`, {
    name: "nginx-proxy-manager-standard",
    description: "the other hosts of Nginx Proxy Manager",
    sample: `[02/Mar/2026:10:15:30 +0000] ${PROXY_SAMPLE} "curl/8.5.0" "-"`,
  }),
];

export const NGINX_LOGS: readonly Format[] = [NGINX_MAIN, NGINX_INGRESS];

/** Matches the status, bytes, referer and user agent, followed by either extension. A quoted time is no list of clients. */
const LONGER = /" \d{3} (?:\d+|-) "[^"]*" "(?:[^"\\]|\\.)*" (?:"(?!\d+\.\d{3}")[^"]*"(?:$| [\w.-]+=)|\d+ [\d.]+ \[)/;

/** Proposes these formats only if a line continues after the user agent. */
export const NGINX_VARIANTS: Detector = {
  priority: "request",
  formats: ({ sampled }) =>
    sampled.some((line) => LONGER.test(latin1Of(line))) ? NGINX_LOGS.map(({ name }) => name) : [],
};
