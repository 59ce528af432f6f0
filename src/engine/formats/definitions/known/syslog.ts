/** Syslog formats: RFC 3164, whose timestamps have no year (see yearless-logs.ts), and RFC 5424. */

import { isIndented } from "../../lines/sample-lines.js";
import { type FieldOperation, type Format, fieldsNamed, type TimeLayout } from "../../model/format.js";
import { latin1Of } from "../../model/latin1.js";
import { CLEAR_LEVELS } from "../../model/levels.js";
import type { SampleLines } from "../../model/traits.js";
import { timeIn } from "./message-log.js";

const PRIORITY: FieldOperation = { kind: "between", open: "<", close: ">", field: "priority" };
/** Such as `-- Boot 3f1c… --` and `-- No entries --`. */
const JOURNAL_HEADING: FieldOperation = { kind: "not", text: "--" };
const AFTER_APP: readonly FieldOperation[] = [
  { kind: "between", open: "[", close: "]", field: "pid" },
  { kind: "skip", text: ":" },
  { kind: "spaces" },
  { kind: "rest", field: "message" },
];
const NAMES = ["time", "host", "app", "pid", "severity", "facility", "message"];

/** Builds an RFC 3164 format. The program name may contain spaces, and either it or the host may be missing. */
export function oldSyslog(name: string, description: string, layout: TimeLayout): Format {
  return {
    name,
    description,
    required: [
      JOURNAL_HEADING,
      PRIORITY,
      timeIn(layout),
      { kind: "literal", text: " " },
      { kind: "host", field: "host" },
      { kind: "program", field: "app" },
    ],
    optional: AFTER_APP,
    derivations: [{ kind: "priority", from: "priority", severity: "severity", facility: "facility" }],
    fields: fieldsNamed(...NAMES),
    rejections: {
      host: NO_HOST,
      // A masked name is as much evidence as the original.
      app: /^(?!\*{8,}$)[^A-Za-z]*$|[{"=]|^\d{4}-/,
      message: REST_OF_ACCESS_LINE,
      _raw: layout === "rfc3339" ? NO_PROGRAM_OR_TAG : NO_PROGRAM,
    },
    isGeneral: true,
    matchesProse: true,
  };
}

/**
 * What application logs have after a timestamp instead of a host: nothing, a date, a level, brackets, tabs, or a name with a colon.
 */
const NO_HOST = new RegExp(String.raw`^$|[[\](){}"=\t]|:$|^\d{4}-\d\d-\d\d|^(?:${CLEAR_LEVELS.join("|")})$`, "i");

/**
 * A sentence after a timestamp, as from `docker logs --timestamps`: no colon ends a program name among its first words.
 * Sidekiq has a process ID, a thread and a level there.
 */
const NO_TAG = /^\S+ (?:(?!(?:\S+ ){0,3}\S*:)|\d+ \S+ [A-Z]{4,5}: )/;

/** A line without a program is a row, but no evidence of syslog, unless netfilter wrote it. */
const NO_PROGRAM = /^(?:[^:]{3,24}:\d\d:\d\d\S*(?: [A-Z]{3,5})?|[\d.]+) \S*[^ :](?: *$| +[[:](?![^\]]*\] ?IN=))/;
const NO_PROGRAM_OR_TAG = new RegExp(String.raw`${NO_PROGRAM.source}|^(?!\S+ \S+ \[[^\]]*\] ?IN=)${NO_TAG.source}`);

/** What remains if an access log line follows the timestamp, and its client is taken for the host. */
const REST_OF_ACCESS_LINE = /^\S+ \[\d\d\/[^\]]*\] "/;

/** Indented lines distinguish the output of journalctl from a syslog file. */
export const hasIndentedLines = ({ head, sampled }: SampleLines): boolean =>
  head.some(isIndented) || sampled.some(isIndented);

export const SYSLOG_ISO: Format = {
  ...oldSyslog("syslog-iso", "RFC 3164 syslog with RFC 3339 timestamps", "rfc3339"),
  priority: "syslog",
  isCandidate: (sample) => !hasIndentedLines(sample),
};

/** Captures the host and, if no colon follows it, the process ID. */
const ISO_HEADER = /^\d{4}-\d\d-\d\dT[\d:.]+[+-]\d\d:\d\d (\S+) [^\s[]+(\[\d+\] )?/;

/**
 * rsyslog writes no colon after the program if it received the message as RFC 5424. Such a line looks like any sentence after a
 * timestamp, so the evidence is a host in every line, and a process ID in a tenth of them.
 */
export function isSyslogWithoutColons(lines: readonly Uint8Array[]): boolean {
  const headers = lines.map((line) => ISO_HEADER.exec(latin1Of(line.subarray(0, 256))) ?? []);
  const withPid = headers.filter(([, , pid]) => pid !== undefined).length;
  return withPid > 0 && 10 * withPid >= lines.length && headers.every(([, host = ""]) => !NO_HOST.test(host));
}

/** journalctl indents the continuation lines of a message. Any other line starts a record. */
export const withIndentedLines = (format: Format): Format => ({ ...format, startShapes: ["!"] });

export const JOURNAL_ISO: Format = {
  ...withIndentedLines(oldSyslog("journal-iso", "journalctl -o short-iso, with multiline messages", "rfc3339")),
  priority: "syslog",
  isCandidate: hasIndentedLines,
};

export const JOURNAL_FULL: Format = withIndentedLines(
  oldSyslog("journal-full", "journalctl -o short-full and -o with-unit", { strptime: "%a %F %T %Z" }),
);

export const JOURNAL_UNIX: Format = {
  ...oldSyslog("journal-unix", "journalctl -o short-unix", { epoch: 1 }),
  startShapes: ["dddddddddd.ddddd"],
};

export const SYSLOG_5424: Format = {
  name: "syslog5424",
  description: "syslog, RFC 5424",
  required: [
    { kind: "literal", text: "<" },
    { kind: "until", delimiter: ">", field: "priority" },
    { kind: "literal", text: "1 " },
    { kind: "time", layout: "iso", field: "time" },
    { kind: "literal", text: " " },
    { kind: "until", delimiter: " ", field: "host" },
    { kind: "until", delimiter: " ", field: "app" },
    { kind: "until", delimiter: " ", field: "pid" },
    { kind: "until", delimiter: " ", field: "message_id" },
    { kind: "structured-data", field: "structured_data" },
  ],
  optional: [
    { kind: "literal", text: " " },
    // A byte order mark announces UTF-8 (RFC 5424, section 6.4).
    { kind: "skip", text: "\xef\xbb\xbf" },
    // rsyslog keeps the space that followed the tag of an RFC 3164 message.
    { kind: "skip", text: " " },
    { kind: "rest", field: "message" },
  ],
  derivations: [{ kind: "priority", from: "priority", severity: "severity", facility: "facility" }],
  fields: fieldsNamed(...NAMES, "message_id", "structured_data"),
  isGeneral: true,
  matchesProse: true,
};
