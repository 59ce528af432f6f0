/**
 * Access logs of AWS and Google load balancers, object stores and CDNs. Lines must parse through the status and bytes.
 */

import {
  type Conversion,
  type FieldOperation,
  type Format,
  fieldsNamed,
  type RecordField,
} from "../../model/format.js";
import { CLIENT_PARTS, converted, integer, MILLISECONDS, word } from "../request-log.js";
import { ABSOLUTE_REQUEST_PARTS, REQUEST_PARTS } from "./access-log.js";

const skipped: FieldOperation = { kind: "until", delimiter: " ", field: null };
const space: FieldOperation = { kind: "literal", text: " " };
/** Quoted, unless it is `-`. */
const value = (field: string | null): FieldOperation => ({ kind: "value", delimiter: " ", field });
const lastValue = (field: string): FieldOperation => ({ kind: "value", delimiter: " ", mayEnd: true, field });

/** The phases of a request: sending it to the target, waiting for the target, and responding to the client. */
const PHASES = ["request", "target", "response"] as const;

/** From the client address through the bytes sent, for both ELB and ALB. */
const BALANCED: readonly FieldOperation[] = [
  word("client"),
  word("target"),
  ...PHASES.map((phase) => word(`${phase} phase`)),
  integer("answer"),
  word("target answer"),
  integer("received_bytes"),
  integer("bytes"),
];

const BALANCED_PARTS: Format["derivations"] = [
  ...CLIENT_PARTS,
  { kind: "positive", from: "answer", field: "status" },
  { kind: "convert", from: "target answer", field: "target_status_code", conversion: { type: "i64" } },
  ...PHASES.map((phase) => converted(`${phase} phase`, `${phase} seconds`, { type: "f64" })),
  {
    kind: "duration",
    from: "request seconds",
    others: ["target seconds", "response seconds"],
    field: "request_time",
  },
  { kind: "duration", from: "target seconds", others: [], field: "upstream_time" },
  ...ABSOLUTE_REQUEST_PARTS,
];

const BALANCED_NAMES = ["time", "remote_addr", "method", "url", "path", "query", "protocol", "status", "bytes"];
const BALANCED_MORE = [
  ...["user_agent", "request_time", "upstream_time", "tls_protocol"],
  ...["target", "target_status_code", "received_bytes"],
];

export const AWS_ELB: Format = {
  name: "awselb",
  description: "AWS Classic Load Balancer",
  sample:
    '2026-03-02T10:15:30.945958Z my-loadbalancer 192.0.2.7:2817 198.51.100.4:80 0.000073 0.001048 0.000057 200 200 0 29 "GET http://www.example.com:80/ HTTP/1.1" "curl/8.5.0" - -',
  required: [{ kind: "time", layout: "iso", field: "time" }, space, skipped, ...BALANCED],
  optional: [
    { kind: "quoted", field: "request" },
    space,
    { kind: "quoted", field: "user_agent" },
    space,
    skipped,
    { kind: "until", delimiter: " ", mayEnd: true, field: "tls_protocol" },
  ],
  derivations: BALANCED_PARTS,
  fields: fieldsNamed(...BALANCED_NAMES, ...BALANCED_MORE),
};

export const AWS_ALB: Format = {
  name: "awsalb",
  description: "AWS Application Load Balancer",
  sample:
    'https 2026-03-02T10:15:30.186641Z app/web/50dc6c495c0c9188 192.0.2.7:2817 198.51.100.4:80 0.086 0.048 0.037 200 200 0 57 "GET https://www.example.com:443/ HTTP/1.1" "curl/8.5.0" TLS_AES_128_GCM_SHA256 TLSv1.3 arn:aws:elasticloadbalancing:eu-west-1:111122223333:targetgroup/web/73e2d6bc24d8a067 "Root=1-58337281-1d84f3d73c47ec4e58577259" "www.example.com" "-" 1 2026-03-02T10:15:30.100000Z "forward" "-" "-" "198.51.100.4:80" "200" "-" "-"',
  required: [word("type"), { kind: "time", layout: "iso", field: "time" }, space, skipped, ...BALANCED],
  optional: [
    ...AWS_ELB.optional.slice(0, -1),
    ...[word("tls_protocol"), word("target_group_arn"), value("trace_id"), value("host"), value(null)],
    ...[skipped, skipped, value("actions_executed"), value("redirect_url"), lastValue("error_reason")],
  ],
  derivations: BALANCED_PARTS,
  fields: fieldsNamed(
    ...[...BALANCED_NAMES, ...BALANCED_MORE, "type", "host", "target_group_arn", "trace_id", "actions_executed"],
    ...["redirect_url", "error_reason"],
  ),
};

export const AWS_NLB: Format = {
  name: "awsnlb",
  description: "AWS Network Load Balancer (TLS connections)",
  sample:
    'tls 2.0 2026-03-02T10:15:30 net/web/c6e77e28c25b2234 g3d4b5e8bb8464cd 192.0.2.7:51341 198.51.100.4:443 5 2 98 246 - arn:aws:acm:eu-west-1:111122223333:certificate/2a108f19 - ECDHE-RSA-AES128-SHA tlsv12 - www.example.com h2 h2 "h2","http/1.1" 2026-03-02T10:15:25',
  required: [
    { kind: "literal", text: "tls " },
    skipped,
    { kind: "time", layout: "iso", field: "time" },
    space,
    ...[skipped, skipped, word("client"), word("target"), word("milliseconds"), skipped],
    integer("received_bytes"),
    integer("bytes"),
  ],
  optional: [
    ...[word("tls_alert"), skipped, skipped, word("tls_cipher"), word("tls_protocol"), skipped],
    { kind: "until", delimiter: " ", mayEnd: true, field: "host" },
  ],
  derivations: [
    ...CLIENT_PARTS,
    { kind: "convert", from: "milliseconds", field: "request_time", conversion: MILLISECONDS },
  ],
  fields: fieldsNamed(
    ...["time", "remote_addr", "bytes", "request_time", "tls_protocol", "host", "target", "received_bytes"],
    ...["tls_alert", "tls_cipher"],
  ),
};

export const AWS_S3: Format = {
  name: "awss3",
  description: "Amazon S3 server access log",
  sample:
    'bbbbbbbb reports [02/Mar/2026:10:00:00 +0000] 192.0.2.7 arn:aws:iam::111122223333:user/ada 8CD7A4A71E2E5C9E REST.GET.OBJECT march.csv "GET /reports/march.csv HTTP/1.1" 200 - 5120 5120 20 19 "-" "aws-cli/2" - aGVsbG8= SigV4 TLS_AES_128_GCM_SHA256 AuthHeader reports.s3.eu-west-1.amazonaws.com TLSv1.3 - -',
  required: [
    skipped,
    word("bucket"),
    { kind: "literal", text: "[" },
    { kind: "clf-time", field: "time" },
    { kind: "literal", text: "] " },
    word("remote_addr"),
    word("remote_user"),
    skipped,
    word("operation"),
    word("key"),
    value("request"),
    integer("status"),
    word("error_code"),
    integer("bytes"),
  ],
  optional: [
    word("size"),
    word("milliseconds"),
    skipped,
    value("referer"),
    // S3 does not escape quotes in the user agent, and no later field has any.
    { kind: "match", pattern: '(".*"|[^ ]*)', field: "quoted agent" },
    space,
    skipped,
    skipped,
    skipped,
    skipped,
    skipped,
    word("host"),
    { kind: "until", delimiter: " ", mayEnd: true, field: "tls_protocol" },
  ],
  derivations: [
    { kind: "convert", from: "milliseconds", field: "request_time", conversion: MILLISECONDS },
    { kind: "match", from: "quoted agent", pattern: '"?(.*?)"?$', field: "user_agent" },
    { kind: "convert", from: "size", field: "object_size", conversion: { type: "i64" } },
    ...REQUEST_PARTS,
  ],
  fields: fieldsNamed(
    ...["time", "remote_addr", "remote_user", "method", "url", "path", "query", "protocol", "status", "bytes"],
    ...["referer", "user_agent", "host", "request_time", "tls_protocol", "bucket", "operation", "key", "error_code"],
    "object_size",
  ),
};

const tab = (field: string | null): FieldOperation => ({ kind: "until", delimiter: "\t", field });
const lastTab = (field: string | null): FieldOperation => ({ kind: "until", delimiter: "\t", mayEnd: true, field });

/** The columns of CloudFront's standard log. Old logs lack the last ones. */
const CLOUDFRONT_COLUMNS = [
  "date time x-edge-location sc-bytes c-ip cs-method cs(Host) cs-uri-stem sc-status cs(Referer) cs(User-Agent) cs-uri-query",
  "cs(Cookie) x-edge-result-type x-edge-request-id x-host-header cs-protocol cs-bytes time-taken x-forwarded-for",
  "ssl-protocol ssl-cipher x-edge-response-result-type cs-protocol-version fle-status fle-encrypted-fields c-port",
  "time-to-first-byte x-edge-detailed-result-type sc-content-type sc-content-len sc-range-start sc-range-end",
].join(" ");
const MIN_CLOUDFRONT_COLUMNS = 12;

export const isStandardCloudfront = (columns: readonly string[]): boolean =>
  columns.length >= MIN_CLOUDFRONT_COLUMNS && `${CLOUDFRONT_COLUMNS} `.startsWith(`${columns.join(" ")} `);

export const CLOUDFRONT: Format = {
  name: "cloudfront",
  description: "Amazon CloudFront standard log",
  sample:
    "2026-03-02\t10:15:30\tFRA56-P1\t392\t192.0.2.7\tGET\td111111abcdef8.cloudfront.net\t/index.html\t200\t-\tMozilla/5.0%20(X11)\ta=b\t-\tHit\tSOX4xwn4XV6Q4rgb7XiVGOHms_BGlTAC4KyHmureZmBNrjGdRLiNIQ==\twww.example.org\thttps\t23\t0.001\t-\tTLSv1.3\tTLS_AES_128_GCM_SHA256\tHit\tHTTP/2.0\t-\t-\t11040\t0.001\tHit\ttext/html\t78\t-\t-",
  required: [
    { kind: "not", text: "#" },
    { kind: "time", layout: "iso", field: "time" },
    { kind: "literal", text: "\t" },
    tab("edge"),
    { kind: "integer", delimiter: "\t", mayEnd: false, field: "bytes" },
    tab("remote_addr"),
    tab("method"),
    tab("distribution"),
    tab("path"),
    { kind: "integer", delimiter: "\t", mayEnd: true, field: "answer" },
  ],
  optional: [
    ...["referer", "encoded agent"].map(tab),
    // The list of fields can end with any of these.
    ...["query", null, "cache_status", null, "host", null, null, "seconds"].map(lastTab),
    ...[null, "tls_protocol", null, null, "protocol"].map(lastTab),
  ],
  derivations: [
    { kind: "join-url", from: "path", query: "query", url: "url" },
    { kind: "convert", from: "seconds", field: "request_time", conversion: { type: "f64" } },
    { kind: "blanks", from: "encoded agent", plus: false, field: "user_agent" },
    { kind: "positive", from: "answer", field: "status" },
  ],
  fields: fieldsNamed(
    ...["time", "remote_addr", "method", "url", "path", "query", "protocol", "status", "bytes", "referer"],
    ...["user_agent", "host", "request_time", "cache_status", "tls_protocol", "edge", "distribution"],
  ),
};

const column = (field: string, conversion: Conversion = { type: "string" }, isRequired = false): RecordField => ({
  field,
  conversion,
  isRequired,
});

export const CLOUD_STORAGE: Format = {
  name: "cloudstorage",
  description: "Google Cloud Storage usage log",
  sample:
    '"1772446530987654","192.0.2.7","1","","GET","/bucket/a?b=c","200","0","1024","5000","storage.googleapis.com","","curl/8.5.0","AbC","GET_Object","bucket","a"',
  required: [
    {
      kind: "csv",
      delimiter: ",",
      header:
        '"time_micros","c_ip","c_ip_type","c_ip_region","cs_method","cs_uri","sc_status","cs_bytes","sc_bytes",' +
        '"time_taken_micros","cs_host","cs_referer","cs_user_agent","s_request_id","cs_operation","cs_bucket","cs_object"',
      columns: [
        column("time", { type: "timestamp", layout: { epoch: 1_000_000 } }, true),
        column("remote_addr", { type: "string" }, true),
        null,
        null,
        column("method"),
        column("url"),
        column("status", { type: "i64" }, true),
        null,
        column("bytes", { type: "i64" }),
        column("request_time", { type: "f64", divisor: 1_000_000 }),
        column("host"),
        column("referer"),
        column("user_agent"),
        null,
        column("operation"),
        column("bucket"),
        column("object"),
      ],
    },
  ],
  optional: [],
  derivations: [{ kind: "url", from: "url", path: "path", query: "query" }],
  fields: fieldsNamed(
    ...["time", "remote_addr", "method", "url", "path", "query", "status", "bytes", "referer", "user_agent"],
    ...["host", "request_time", "operation", "bucket", "object"],
  ),
};
