/**
 * Formats whose timestamps have no year. Each is read as the latest UTC time in or before the month in the format
 * string, as in `syslog:2024-11`. For a file, that is the month of the day after its last modification, unless
 * its timestamps show otherwise (see inference/file-times.ts).
 */

import { DAY_MS } from "../../../../base/time-units.js";
import { type Detector, detectorsFromTraits } from "../../model/detector.js";
import type { Format } from "../../model/format.js";
import { FormatError } from "../../model/format-error.js";
import { latin1Of } from "../../model/latin1.js";
import { printBase } from "../../model/spec-syntax.js";
import type { Traits } from "../../model/traits.js";
import { levelByLetter, MESSAGE, messageLog, SPACES, skip, strptime, text, until, word } from "./message-log.js";
import { REDIS_MARK, REDIS_MESSAGE, redisShapes } from "./redis-parts.js";
import { hasIndentedLines, oldSyslog, withIndentedLines } from "./syslog.js";

interface YearlessLog extends Pick<Traits, "priority" | "isCandidate"> {
  readonly name: string;
  readonly description: string;
  /** `name` is the format string. `lastMonth` is `month`, such as `2024-11`, counted from year 0. */
  readonly format: (name: string, lastMonth: number, month: string) => Format;
}

const SYSLOG: YearlessLog = {
  name: "syslog",
  description: "syslog, RFC 3164; the year is inferred from the file",
  priority: "syslog",
  isCandidate: (sample) => !hasIndentedLines(sample),
  format: (name, lastMonth, month) => ({
    ...oldSyslog(name, "syslog, RFC 3164", { syslog: { lastMonth } }),
    takesYearFromMessage: true,
    refine: (lines) =>
      lines.every(hasSelector) ? printBase({ kind: "yearless", name: BUSYBOX.name, month }) : undefined,
  }),
};

const JOURNAL: YearlessLog = {
  name: "journal",
  description: "journalctl's default output, with multiline messages; the year is inferred from the file",
  priority: "syslog",
  isCandidate: hasIndentedLines,
  format: (name, lastMonth) => ({
    ...withIndentedLines(oldSyslog(name, "journalctl", { syslog: { lastMonth } })),
    takesYearFromMessage: true,
  }),
};

const JOURNAL_LOCAL: YearlessLog = {
  name: "journal-local",
  description: "journalctl's default output with month names in another language; the year is inferred from the file",
  priority: "syslog",
  format: (name, lastMonth) => withIndentedLines(oldSyslog(name, "journalctl", { strptime: "%B %d %T", lastMonth })),
};

/** Whether a syslog line has a facility and a severity after its host, as in `auth.info`. */
const hasSelector = (line: Uint8Array): boolean =>
  /^.{16}\S+ [a-z\d]+\.(?:debug|info|notice|warn|err|crit|alert|emerg) /.test(latin1Of(line.subarray(0, 128)));

const BUSYBOX: YearlessLog = {
  name: "busybox",
  description: "BusyBox's syslogd, as in Alpine Linux; the year is inferred from the file",
  priority: "none",
  format: (name, lastMonth) => ({
    ...oldSyslog(name, "BusyBox's syslogd", { syslog: { lastMonth } }),
    matchesProse: false,
    // As in syslog, `app` is the text after the host, such as `auth.info` or `auth.info sshd`.
    derivations: [
      { kind: "match", from: "app", pattern: String.raw`\w+\.(\w+)`, field: "severity" },
      { kind: "match", from: "app", pattern: String.raw`(\w+)\.`, field: "facility" },
    ],
  }),
};

const KLOG: YearlessLog = {
  name: "klog",
  description: "Kubernetes' klog and Google's glog; the year is inferred from the file",
  format: (name, lastMonth) =>
    messageLog({
      name,
      description: "Kubernetes' klog and Google's glog",
      startShapes: ["^dddd dd:dd:dd"],
      sample: "E0302 10:15:30.123456       1 pod_workers.go:190] cannot sync pod 17",
      required: [
        ...[word("01", "letter"), strptime("%m%d %T", lastMonth), SPACES],
        ...[word(" ", "thread"), text(" "), until("]", "source")],
      ],
      optional: [skip(" "), MESSAGE],
      ...levelByLetter(),
      rejections: { letter: /^(?![FEWI]$)/, thread: /\D/ },
    }),
};

const LOGCAT: YearlessLog = {
  name: "logcat",
  description: "Android's logcat; the year is inferred from the file",
  format: (name, lastMonth) =>
    messageLog({
      name,
      description: "Android's logcat",
      sample: "03-02 10:15:30.123  1702  2395 W WindowManager: No window to hide",
      required: [
        ...[strptime("%m-%d %T", lastMonth), SPACES, word(" ", "pid"), SPACES, word(" ", "thread")],
        ...[text(" "), word(" ", "letter"), text(" "), word(" :", "logger"), SPACES, text(":")],
      ],
      optional: [skip(" "), MESSAGE],
      ...levelByLetter("DEBUG", "VERBOSE"),
      rejections: { letter: /^(?![FEWIDVS]$)/, pid: /\D/ },
    }),
};

const REDIS3: YearlessLog = {
  name: "redis3",
  description: "Redis up to 3; the year is inferred from the file",
  format: (name, lastMonth) =>
    messageLog({
      name,
      description: "Redis up to 3",
      sample: "4711:M 02 Mar 10:15:30.123 * The server is now ready to accept connections on port 6379",
      startShapes: redisShapes("", ":^ dd ^", ":signal-"),
      required: [
        ...[until(":", "pid"), word(" ", "role"), text(" "), strptime("%d %b %T", lastMonth), text(" ")],
        REDIS_MARK,
      ],
      ...REDIS_MESSAGE,
    }),
};

const REDIS2: YearlessLog = {
  name: "redis2",
  description: "Redis 2.6 and 2.8; the year is inferred from the file",
  format: (name, lastMonth) =>
    messageLog({
      name,
      description: "Redis 2.6 and 2.8",
      sample: "[4711] 02 Mar 10:15:30.123 * The server is now ready to accept connections on port 6379",
      startShapes: redisShapes("[", "] dd ^", " | sign"),
      required: [text("["), until("] ", "pid"), strptime("%d %b %T", lastMonth), text(" "), REDIS_MARK],
      ...REDIS_MESSAGE,
    }),
};

/** In detection order. */
export const YEARLESS_LOGS: readonly YearlessLog[] = [
  KLOG,
  LOGCAT,
  REDIS3,
  REDIS2,
  BUSYBOX,
  SYSLOG,
  JOURNAL,
  JOURNAL_LOCAL,
];

/** Returns the month of the following day. */
export const monthOf = (referenceMs: number): string => new Date(referenceMs + DAY_MS).toISOString().slice(0, 7);

export const isYearlessLog = (name: string): boolean => YEARLESS_LOGS.some((log) => log.name === name);

/** Returns the format string of a yearless log in a file with this modification time. */
export const yearlessFormatString = (name: string, referenceMs: number): string =>
  printBase({ kind: "yearless", name, month: monthOf(referenceMs) });

export const syslogFormatString = (referenceMs: number): string => yearlessFormatString(SYSLOG.name, referenceMs);

export const YEARLESS_DETECTORS: readonly Detector[] = YEARLESS_LOGS.flatMap((log) =>
  detectorsFromTraits(log, ({ referenceMs }) => yearlessFormatString(log.name, referenceMs)),
);

/** Returns undefined for the name of any other format. Throws a {@link FormatError} if the month is invalid. */
export function yearlessFormat(name: string, month: string): Format | undefined {
  const log = YEARLESS_LOGS.find((known) => known.name === name);
  if (log === undefined) return undefined;
  const formatString = printBase({ kind: "yearless", name, month });
  const [, year, monthOfYear] = /^(\d{4})-(0[1-9]|1[0-2])$/.exec(month) ?? [];
  if (year === undefined || monthOfYear === undefined) {
    throw new FormatError(
      "bad-text",
      `"${formatString}" needs the month of its latest possible timestamp, such as 2024-11`,
    );
  }
  return log.format(formatString, Number(year) * 12 + Number(monthOfYear) - 1, month);
}
