/** Error logs of nginx and Apache. The request details that follow the message become separate fields. */

import { type Derivation, type Format, fieldsNamed } from "../../model/format.js";
import { WHOLE_MESSAGE } from "../../model/pick.js";
import { REQUEST_PARTS } from "./access-log.js";

const labeled = (label: string, field: string): Derivation => ({ kind: "labelled", from: "details", label, field });

/** Unless `details` matches `known`, some of its text is in no field. It then stays in `_message`, after `separator`. */
const keepUnknown = (separator: string, known: string): readonly Derivation[] => [
  { kind: "match", from: "details", pattern: `${known}$|(.+)`, field: "unknown details" },
  { kind: "join-url", from: "message", query: "unknown details", separator, url: WHOLE_MESSAGE },
];

export const NGINX_ERROR: Format = {
  name: "nginx-error",
  description: "nginx's error log",
  sample:
    '2026/03/02 10:15:30 [error] 32#32: *6 open() "/srv/www/a" failed (2: No such file or directory), client: 192.0.2.7, server: example.org, request: "GET /a HTTP/1.1", host: "example.org"',
  required: [
    { kind: "time", layout: "iso", field: "time" },
    { kind: "literal", text: " [" },
    { kind: "until", delimiter: "] ", field: "severity" },
    { kind: "until", delimiter: "#", field: "pid" },
    { kind: "until", delimiter: ": ", field: "thread" },
  ],
  // Jenkins writes `[id=55] INFO shop.Cart#load: `.
  rejections: { pid: /\D/ },
  optional: [
    { kind: "between", open: "*", close: " ", field: "connection" },
    { kind: "until", delimiter: ", client", mayEnd: true, field: "message" },
    { kind: "rest", field: "details" },
  ],
  derivations: [
    labeled(": ", "client"),
    { kind: "address", from: "client", field: "remote_addr" },
    labeled(", server: ", "server"),
    labeled(", request: ", "request"),
    labeled(", upstream: ", "upstream"),
    labeled(", host: ", "host"),
    labeled(", referrer: ", "referer"),
    ...REQUEST_PARTS,
    // The first letters identify the labels above. Whole names would make the DFA slow to build.
    ...keepUnknown(", client", ': [^,]*(?:, se[^,]*)?(?:, [hru][^"]*"[^"]*")*'),
  ],
  fields: fieldsNamed(
    ...["time", "severity", "pid", "thread", "message", "connection", "remote_addr", "server", "method", "url", "path"],
    ...["query", "protocol", "upstream", "host", "referer"],
  ),
};

export const APACHE_ERROR: Format = {
  name: "apache-error",
  description: "Apache's error log",
  sample:
    "[Mon Mar 02 10:15:30.239182 2026] [authz_core:error] [pid 2451:tid 1402] [client 192.0.2.7:12399] AH01630: client denied by server configuration: /srv/www/private",
  required: [
    { kind: "literal", text: "[" },
    { kind: "time", layout: "ctime", field: "time" },
    { kind: "literal", text: "] [" },
    { kind: "until", delimiter: "]", field: "module:severity" },
  ],
  optional: [
    { kind: "spaces" },
    { kind: "between", open: "[pid ", close: "] ", field: "process" },
    { kind: "between", open: "[client ", close: "] ", field: "client address" },
    { kind: "until", delimiter: ", refere", mayEnd: true, field: "message" },
    { kind: "rest", field: "details" },
  ],
  derivations: [
    {
      kind: "split-last",
      from: "module:severity",
      delimiter: ":",
      before: "module",
      after: "severity",
      whole: "after",
    },
    { kind: "split-last", from: "process", delimiter: ":", before: "pid", after: "tid thread", whole: "before" },
    { kind: "split-last", from: "tid thread", delimiter: " ", before: "tid", after: "thread", whole: "after" },
    // An error of the operating system precedes the client: `(13)Permission denied: [client 192.0.2.7:54560] …`.
    { kind: "match", from: "message", pattern: String.raw`[^\[]*: \[client ([^\]]*)\]`, field: "later client" },
    { kind: "either", from: "client address", other: "later client", field: "any client" },
    { kind: "address", from: "any client", field: "client" },
    labeled("r: ", "referer"),
    ...keepUnknown(", refere", "r: .*"),
  ],
  fields: fieldsNamed("time", "severity", "module", "pid", "thread", "client", "message", "referer"),
};
