/**
 * Access logs of Apache, nginx and Traefik. A line must parse through `bytes`; the rest is optional. A server's
 * configuration can change within a file, so the virtual host, client list, referer and user agent are detected per
 * line. The formats differ only in the fields that `SELECT *` shows.
 */

import type { Detector } from "../../model/detector.js";
import {
  CLIENT_WITHOUT_PORT,
  type Derivation,
  type FieldOperation,
  type Format,
  fieldNamed,
  fieldsNamed,
} from "../../model/format.js";
import type { FieldValue } from "../../parsing/parse-line.js";
import { runFieldProgram } from "../../parsing/parse-line.js";
import { NOT_A_USER, templateWithoutFalseUser } from "./access-users.js";

const THROUGH_BYTES: readonly FieldOperation[] = [
  { kind: "access-head", host: "host", client: "remote_addr", user: "remote_user" },
  { kind: "clf-time", field: "time" },
  { kind: "literal", text: "] " },
  { kind: "quoted", field: "request" },
  { kind: "literal", text: " " },
  { kind: "integer", delimiter: " ", mayEnd: false, field: "status" },
  { kind: "integer", delimiter: " ", mayEnd: true, field: "bytes" },
];

const REFERER_AND_AGENT: readonly FieldOperation[] = [
  { kind: "quoted", field: "referer" },
  { kind: "literal", text: " " },
  { kind: "quoted", field: "user_agent" },
];

/** Derives the method, URL, protocol, path and query from `request`. */
export const REQUEST_PARTS: readonly Derivation[] = [
  { kind: "request", from: "request", method: "method", url: "url", protocol: "protocol" },
  { kind: "url", from: "url", path: "path", query: "query" },
];

/** Like {@link REQUEST_PARTS}, but `path` omits the scheme and host of an absolute URL. */
export const ABSOLUTE_REQUEST_PARTS: readonly Derivation[] = [
  { kind: "request", from: "request", method: "method", url: "url", protocol: "protocol" },
  { kind: "url", from: "url", path: "whole path", query: "query" },
  { kind: "local-path", from: "whole path", field: "path" },
];

const COMMON_NAMES = [
  "time",
  "remote_addr",
  "remote_user",
  "method",
  "url",
  "path",
  "query",
  "protocol",
  "status",
  "bytes",
];
const AGENT_NAMES = ["referer", "user_agent"];
const COMBINED_NAMES = [...COMMON_NAMES, ...AGENT_NAMES];

/** Builds a format of this family. Hidden fields can still be queried, since some lines may have them. */
function accessFormat(name: string, description: string, shown: readonly string[]): Format {
  const others = [...AGENT_NAMES, "host"].filter((field) => !shown.includes(field));
  return {
    name,
    description,
    required: THROUGH_BYTES,
    optional: REFERER_AND_AGENT,
    derivations: [CLIENT_WITHOUT_PORT, ...REQUEST_PARTS],
    fields: [...fieldsNamed(...shown), ...others.map((field) => ({ ...fieldNamed(field), isHidden: true }))],
    priority: "none",
    takesPairs: true,
    refine: templateWithoutFalseUser,
    rejections: { remote_addr: /\||^$/, remote_user: /: |^[[|]/, host: /^\d{4}-\d\d-\d\dT/ },
  };
}

export const COMBINED = accessFormat(
  "combined",
  "Combined Log Format of Apache and nginx: common with referer and user agent",
  COMBINED_NAMES,
);

const COMMON = accessFormat(
  "common",
  "Common Log Format of Apache and nginx; text after the byte count is ignored",
  COMMON_NAMES,
);

const FORWARDED = accessFormat(
  "forwarded",
  "Combined Log Format with the X-Forwarded-For addresses instead of the client address",
  COMBINED_NAMES,
);

const VCOMMON = accessFormat("vcommon", "Common Log Format prefixed with a virtual host", [...COMMON_NAMES, "host"]);

const VCOMBINED = accessFormat("vcombined", "Combined Log Format prefixed with a virtual host and port", [
  ...COMBINED_NAMES,
  "host",
]);

const HOSTCOMBINED = accessFormat("hostcombined", "Combined Log Format prefixed with a virtual host, without a port", [
  ...COMBINED_NAMES,
  "host",
]);

/** These all parse the same lines to the same values. */
export const ACCESS_LOGS: readonly Format[] = [VCOMBINED, VCOMMON, COMBINED, COMMON, FORWARDED, HOSTCOMBINED];

/** Returns the formats that may have produced these lines, most specific first. */
export function accessLogsOf(lines: readonly Uint8Array[]): readonly Format[] {
  const quoted = lines.filter((line) => line.includes(QUOTE));
  const rows = quoted.flatMap((line) => runFieldProgram(VCOMBINED, line, SHOWN_BY_LINES) ?? []);
  if (rows.length === 0) return [];
  const hosts = rows.filter(({ values }) => values.get("host") instanceof Uint8Array).length;
  if (!rows.some(({ isWhole }) => isWhole)) return [hosts > 0 ? VCOMMON : COMMON];
  if (hosts > 0) {
    const ports = lines.filter((line) => HOST_AND_PORT.test(Buffer.from(line).toString("latin1"))).length;
    return [TRAEFIK, ports * 2 >= hosts ? VCOMBINED : HOSTCOMBINED];
  }
  const lists = rows.filter(({ values }) => isList(values.get("remote_addr"))).length;
  return [TRAEFIK, lists * 2 >= rows.length ? FORWARDED : COMBINED];
}

/**
 * Tests whether all lines are in the plain Combined Log Format, so that no other format needs to be tried. `valid`
 * counts those that are certain to parse.
 */
export function arePlainCombined(lines: readonly Uint8Array[]): { readonly areAll: boolean; readonly valid: number } {
  let valid = 0;
  for (const line of lines) {
    const text = Buffer.from(line.buffer, line.byteOffset, line.length).toString("latin1");
    NEXT_VALID_LINE.lastIndex = 0;
    if (NEXT_VALID_LINE.test(text) && !text.endsWith("\r")) valid += 1;
    else if (!PLAIN_COMBINED_LINE.test(text)) return { areAll: false, valid };
  }
  return { areAll: true, valid };
}

const PLAIN_COMBINED_LINE = /^[\w.:-]+ [^ ]+ [^ ]+ \[[^\]]+\] "[^"]*" \d+ (?:\d+|-) "[^"]*" "[^"]*"$/;
const QUOTED = '"[^"\\\\\n]*(?:\\\\.[^"\\\\\n]*)*"';
/** Most public logs have requests such as `\x16\x03`, a TLS handshake on a plain port. */
const PLAIN_REQUEST = '"[^"\\\\\n]*(?:\\\\x[^"\\\\\n]*)*"';
/** Like `PLAIN_COMBINED_LINE`, with a valid date, a user that `rejections` does not match, and escaped quotes allowed. */
const VALID = `[\\w.:-]+ [^ \n]+ (?!${NOT_A_USER})[^ [|\n][^ \n]* \\[(?:${[
  "(?:0[1-9]|1\\d|2[0-8])/(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)",
  "(?:29|30)/(?:Jan|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)",
  "31/(?:Jan|Mar|May|Jul|Aug|Oct|Dec)",
].join(
  "|",
)})/[12]\\d{3}:(?:[01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d [+-][01]\\d[0-5]\\d\\] ${PLAIN_REQUEST} \\d{1,15} (?:\\d{1,15}|-) ${QUOTED} ${QUOTED}`;
const NEXT_VALID_LINE = new RegExp(`${VALID}\r?(?:\n|$)`, "y");

/** 100 lines rarely exceed this size. */
const FIRST_BYTES = 64 * 1024;

/**
 * Counts the leading lines, up to a limit, if all are valid as defined by {@link arePlainCombined}. Returns undefined if one
 * is invalid or truncated. This detects most files without allocating per line.
 */
export function validLines(text: Uint8Array, limit: number): number | undefined {
  const first = Buffer.from(text.buffer, text.byteOffset, Math.min(text.length, FIRST_BYTES)).toString("latin1");
  let lines = 0;
  for (let at = 0; at < first.length && lines < limit; lines += 1) {
    NEXT_VALID_LINE.lastIndex = at;
    if (!NEXT_VALID_LINE.test(first)) return undefined;
    at = NEXT_VALID_LINE.lastIndex;
  }
  return lines === 0 ? undefined : lines;
}

const SHOWN_BY_LINES: ReadonlySet<string> = new Set(["host", "remote_addr"]);
const HOST_AND_PORT = /^[^ ]*:\d* [^ ]+ [^ ]+ [^ [][^ ]* \[/;
const COMMA = 0x2c;
const QUOTE = 0x22;

const isList = (client: FieldValue | undefined): boolean => client instanceof Uint8Array && client.includes(COMMA);

/** Traefik does not escape quotes, so the user agent ends at the quote before another field. */
const AGENT_PATTERN = String.raw`((?:[^\\]|\\.)*?)"(?: \d+ ["-]| "| \w+=|[^"]*$)`;
const UNESCAPED_AGENT: readonly FieldOperation[] = [
  { kind: "literal", text: '"' },
  { kind: "match", pattern: AGENT_PATTERN, field: "user_agent" },
  { kind: "literal", text: '"' },
];

export const TRAEFIK: Format = {
  ...COMBINED,
  name: "traefikclf",
  takesPairs: false,
  description: "Traefik's common format: combined with the router, the server and the duration in milliseconds",
  optional: [
    ...REFERER_AND_AGENT.slice(0, -1),
    ...UNESCAPED_AGENT,
    { kind: "literal", text: " " },
    { kind: "until", delimiter: " ", field: null },
    { kind: "quoted", field: "router" },
    { kind: "literal", text: " " },
    { kind: "quoted", field: "server_url" },
    { kind: "literal", text: " " },
    { kind: "until", delimiter: "ms", field: "milliseconds" },
  ],
  derivations: [
    ...COMBINED.derivations,
    { kind: "convert", from: "milliseconds", field: "request_time", conversion: { type: "f64", divisor: 1000 } },
  ],
  fields: [
    ...fieldsNamed(...COMBINED_NAMES, "request_time", "router", "server_url"),
    { ...fieldNamed("host"), isHidden: true },
  ],
};

export const PLAIN_COMBINED: Detector = {
  priority: "certain",
  formats: ({ sampled }) => {
    const { areAll, valid } = arePlainCombined(sampled);
    return areAll && valid === sampled.length ? [COMBINED.name] : [];
  },
};

export const ACCESS_LOG_VARIANTS: Detector = {
  priority: "request",
  formats: ({ sampled }) => accessLogsOf(sampled).map(({ name }) => name),
};
