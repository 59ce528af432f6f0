/** Request logs of web framework servers that have their own format. */

import {
  CLIENT_WITHOUT_PORT,
  COMMON_FIELDS,
  type FieldSpec,
  type Format,
  fieldNamed,
  fieldsNamed,
} from "../../model/format.js";
import { SPACES, text, until } from "./message-log.js";

export const UWSGI: Format = {
  name: "uwsgi",
  description: "uWSGI's request log",
  sample:
    "[pid: 812|app: 0|req: 17/42] 192.0.2.7 () {38 vars in 696 bytes} [Mon Mar  2 10:15:30 2026] GET /cart?id=17 => generated 4711 bytes in 12 msecs (HTTP/1.1 200) 9 headers in 378 bytes (1 switches on core 3)",
  required: [
    text("[pid: "),
    until("|", "pid"),
    until("] ", null),
    until(" ", "remote_addr"),
    until("} [", null),
    { kind: "time", layout: "ctime", field: "time" },
    text("] "),
    until(" ", "method"),
    until(" => ", "url"),
    text("generate"),
    text("d "),
    { kind: "integer", delimiter: " ", mayEnd: false, field: "bytes" },
    text("bytes "),
    { kind: "between", open: "in ", close: " msecs (", field: "milliseconds" },
    // With --log-micros, `request_time` is NULL rather than 1000 times too large.
    { kind: "between", open: "in ", close: "micros (", field: null },
    until(" ", "protocol"),
    { kind: "integer", delimiter: ")", mayEnd: false, field: "status" },
  ],
  optional: [],
  derivations: [
    CLIENT_WITHOUT_PORT,
    { kind: "convert", from: "milliseconds", field: "request_time", conversion: { type: "f64", divisor: 1000 } },
    { kind: "url", from: "url", path: "path", query: "query" },
  ],
  fields: fieldsNamed(
    ...["time", "remote_addr", "method", "url", "path", "query", "protocol", "status", "bytes", "request_time", "pid"],
  ),
};

const LATENCY: FieldSpec = {
  name: "latency",
  type: "string",
  holds: "numbers",
  description: "the request duration, such as 35µs; converted to seconds in numeric expressions",
};

export const GIN: Format = {
  name: "gin",
  description: "Gin's request log",
  sample: '[GIN] 2026/03/02 - 10:15:30 | 200 |    1.234567ms |       192.0.2.7 | GET      "/cart?id=17"',
  required: [
    text("[GIN] "),
    until(" - ", "date"),
    until(" |", "clock"),
    SPACES,
    { kind: "integer", delimiter: " ", mayEnd: false, field: "status" },
    text("|"),
    SPACES,
    until(" |", "latency"),
    SPACES,
    until(" |", "remote_addr"),
    SPACES,
    until(" ", "method"),
    SPACES,
    // Gin 1.4 and older do not quote the URL.
    { kind: "skip", text: '"' },
    { kind: "until", delimiter: '"', mayEnd: true, field: "url" },
  ],
  optional: [],
  derivations: [
    CLIENT_WITHOUT_PORT,
    { kind: "date-time", from: "date", clock: "clock", field: "time" },
    { kind: "url", from: "url", path: "path", query: "query" },
    { kind: "convert", from: "latency", field: "request_time", conversion: { type: "f64", hasUnits: true } },
  ],
  fields: [
    ...["time", "remote_addr", "method", "url", "path", "query", "status"].map((name) => fieldNamed(name)),
    LATENCY,
    { ...fieldNamed("request_time"), isHidden: true },
    ...COMMON_FIELDS,
  ],
};
