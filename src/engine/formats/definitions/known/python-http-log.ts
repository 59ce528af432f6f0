/** Resembles the Common Log Format, but has a space in its timestamp, no zone, and messages other than requests. */

import type { Format } from "../../model/format.js";
import { REQUEST_PARTS } from "./access-log.js";
import { messageLog, NULL_LEVEL, strptime, text, until } from "./message-log.js";

export const PYTHON_HTTP: Format = messageLog({
  name: "python-http",
  description: "Python's http.server and Flask's development server",
  sample: '192.0.2.7 - - [02/Mar/2026 10:15:30] "GET /cart HTTP/1.1" 200 -',
  sampleFields: { time: "2026-03-02T10:15:30.000000Z", url: "/cart", status: 200, bytes: null },
  mixing: "main",
  required: [until(" - - [", "remote_addr"), strptime("%d/%b/%Y %T"), text("] ")],
  derivations: [
    { kind: "match", from: "message", pattern: '"(.*?)" [0-9]', field: "request" },
    ...REQUEST_PARTS,
    { kind: "match", from: "message", pattern: '".*?" ([0-9]+)', field: "code" },
    { kind: "convert", from: "code", field: "status", conversion: { type: "i64" } },
    { kind: "match", from: "message", pattern: '".*?" [0-9]+ ([0-9]+)', field: "size" },
    { kind: "convert", from: "size", field: "bytes", conversion: { type: "i64" } },
    NULL_LEVEL,
  ],
  parts: ["request", "code", "size"],
  // Flask colors some requests. Rejecting them makes detection remove the codes.
  rejections: { remote_addr: /[^\da-f.:]/i, message: /^".\[/ },
});
