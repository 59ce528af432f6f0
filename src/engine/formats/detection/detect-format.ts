/** Detects a file's format from lines at its start, in its middle and at its end. */

import { withChanges } from "../definitions/changing-format.js";
import { formatByName, linesInside, SAMPLED_FORMATS } from "../definitions/formats.js";
import { flowFormatString, zeekFormatString } from "../definitions/headed-logs.js";
import { COMBINED, validLines } from "../definitions/known/access-log.js";
import { CONTAINER_WRAPPERS, TIMESTAMPS } from "../definitions/known/container-logs.js";
import { syslogFormatString, yearlessFormatString } from "../definitions/known/yearless-logs.js";
import { splitZone, withCleanupPrefixes, withZone } from "../definitions/modifiers.js";
import { ltsvFormatString } from "../definitions/pairs.js";
import { PLAIN } from "../definitions/plain.js";
import { recordFormatString } from "../definitions/record-formats.js";
import { w3cFormatString } from "../definitions/w3c.js";
import { wrappedText } from "../definitions/wrappers.js";
import { csvDelimiter } from "../inference/csv-head.js";
import { withYearOfSample } from "../inference/file-times.js";
import { inferCsv } from "../inference/infer-csv.js";
import { inferJson, inferJsonLines, inferLogfmt } from "../inference/infer-records.js";
import { unparsedZone } from "../inference/written-times.js";
import {
  type FormatSample,
  linesOf,
  partsOf,
  SAMPLED_LINES,
  type SampleLines,
  sampleLines,
  startOf,
  withoutComments,
} from "../lines/sample-lines.js";
import { type Cleanup, cleanupOf } from "../model/cleanup.js";
import { FormatError } from "../model/format-error.js";
import { latin1Of } from "../model/latin1.js";
import { detectionAmong, preferCustom } from "./detect-custom.js";
import { detectLines } from "./detect-lines.js";
import { withOtherFormats } from "./detect-others.js";
import { fitOf } from "./format-fit.js";

export { type FormatSample, sampleLines } from "../lines/sample-lines.js";

export interface DetectedFormat {
  /** A format string for `formatByName`. */
  readonly format: string;
  /** Number of sample lines examined. `parsed` is the number that the format parses. */
  readonly lines: number;
  readonly parsed: number;
  /** Explains the choice and lists the runners-up. */
  readonly reason: () => string;
}

/**
 * Returns the format that parses most of the sample, or `plain` if none parses half. Ties go to the format whose
 * optional fields are present, and then to the more specific one.
 */
export function detectFormat(sample: FormatSample): DetectedFormat {
  const cleanup = cleanupOf(partsOf(sample));
  const lines = linesOf(sample, cleanup);
  const { format, parsed, reason } = detectLines(lines);
  const dated = withYearOfSample(withOtherFormats(format, startOf(lines)), sample);
  return {
    format: withZone(
      withCleanupPrefixes(dated, neededCleanup(format, sample, cleanup)),
      unparsedZone(dated, lines.sampled),
    ),
    lines: lines.sampled.length,
    parsed,
    reason,
  };
}

/** Control sequences in a request come from the client and are data. They stay unless they keep lines from parsing. */
function neededCleanup(format: string, sample: FormatSample, cleanup: readonly Cleanup[]): readonly Cleanup[] {
  if (!cleanup.includes("ansi")) return cleanup;
  const others = cleanup.filter((name) => name !== "ansi");
  const cleaned = fitOf(format, linesOf(sample, cleanup).sampled, 0);
  const isData = cleaned.hasRequests && fitOf(format, linesOf(sample, others).sampled, 0).weight >= cleaned.weight;
  return isData ? others : cleanup;
}

/** Markers of Docker and Caddy logs, of PHP's dates and of CRLF line endings, which need full detection. */
const UNUSUAL_JSON = ['"stream":', '"uri"', '"timezone_type"', "\r"];

/** Recognizes the two most common formats without splitting lines, which matters for thousands of small files. */
function commonFormatOf(sample: FormatSample): string | undefined {
  const parts = partsOf(sample);
  const [head = sample.bytes, ...later] = parts;
  if (cleanupOf(parts).length > 0) return undefined;
  if (head[0] !== OPEN_BRACE) {
    const lineAt = (offset: number): Uint8Array => head.subarray(head.lastIndexOf(NEWLINE, offset) + 1);
    const others = sample.isWhole === true ? [lineAt(head.length >> 1), lineAt(-2)] : [];
    const isCombined =
      validLines(head, SAMPLED_LINES) !== undefined && others.every((text) => validLines(text, 1) !== undefined);
    return isCombined && others.length > 0 ? COMBINED.name : undefined;
  }
  const text = latin1Of(head);
  if (UNUSUAL_JSON.some((unusual) => text.includes(unusual)) || later.some((part) => part[0] !== OPEN_BRACE))
    return undefined;
  const spec = inferJsonLines(text.replace(/\n$/, "").split("\n"));
  return spec && recordFormatString(spec);
}

const OPEN_BRACE = 0x7b;
const NEWLINE = 0x0a;

/**
 * Resolves a value of `--format` for a file, filling in fields that only the sample can supply. Without one, detects the
 * format. Throws a {@link FormatError} if the format is unknown or does not fit the file.
 */
export function resolveFormat(
  requested: string | undefined,
  sample: FormatSample,
): Pick<DetectedFormat, "format" | "reason"> {
  const { zone, format: text } = splitZone(requested ?? "");
  const custom = requested === undefined ? [] : detectionAmong(text);
  const common = custom?.length === 0 ? commonFormatOf(sample) : undefined;
  if (common !== undefined) return { format: withZone(common, zone), reason: () => detectFormat(sample).reason() };
  const { format, reason } = custom === undefined ? givenFormat(text, sample) : detectAmong(custom, sample);
  // A zone that the timestamps name takes precedence, as it does in every format.
  return { format: withZone(format, splitZone(format).zone === undefined ? zone : undefined), reason };
}

function detectAmong(custom: readonly string[], sample: FormatSample): Pick<DetectedFormat, "format" | "reason"> {
  const detected = detectFormat(sample);
  if (custom.length === 0) return detected;
  const resolve = (text: string, lines: readonly Uint8Array[]): string =>
    resolveOfLines(text, lines, sample.referenceMs);
  return preferCustom(custom, sampleLines(sample), detected, resolve);
}

/** Formats that are read byte for byte: `plain`, one that has its own cleanup, and a pattern that matches color codes. */
const VERBATIM = /^(?:plain$|ansi:|windows-1252:)|\\(?:x1b|x\{1b\}|033|u001b)/i;

function givenFormat(requested: string, sample: FormatSample): Pick<DetectedFormat, "format" | "reason"> {
  const cleanup = VERBATIM.test(requested) || requested.includes("\x1b") ? [] : cleanupOf(partsOf(sample));
  const { head } = linesOf(sample, cleanup);
  const format = withChanges(resolveOfLines(requested, head, sample.referenceMs), sampleLines(sample));
  const dated = format === requested ? format : withYearOfSample(format, sample);
  return { format: withCleanupPrefixes(dated, neededCleanup(format, sample, cleanup)), reason: () => "as asked" };
}

const startOnly = (head: readonly Uint8Array[], referenceMs: number): SampleLines => ({
  head,
  sampled: withoutComments(head).slice(0, SAMPLED_LINES),
  referenceMs,
});

function resolveOfLines(requested: string, lines: readonly Uint8Array[], referenceMs: number): string {
  const name = requested.toLowerCase();
  const wrapped = wrappedText(requested);
  if (wrapped !== undefined) {
    const outer = wrapped.outer === "syslog" ? syslogFormatString(referenceMs) : wrapped.outer;
    return formatByName(`${outer}:${resolveOfLines(wrapped.inner, linesInside(outer, lines), referenceMs)}`).name;
  }
  if ([...CONTAINER_WRAPPERS, TIMESTAMPS].some((wrapper) => wrapper.name === name)) {
    return formatByName(`${name}:${detectLines(startOnly(linesInside(name, lines), referenceMs), 1).format}`).name;
  }
  if (!SAMPLED_FORMATS.some((format) => format.name === name)) return formatByName(requested).name;
  const text = yearlessFormatString(name, referenceMs) ?? sampledText(name, lines);
  if (text !== undefined) return text;
  if (lines.length === 0) return PLAIN.name;
  throw new FormatError(
    "needs-sample",
    `Cannot infer the fields of ${name} from the start of the file; try logmr detect`,
  );
}

function sampledText(name: string, head: readonly Uint8Array[]): string | undefined {
  if (name === "w3c") return w3cFormatString(head);
  if (name === "zeek") return zeekFormatString(head);
  if (name === "vpcflow") return flowFormatString(head);
  if (name === "ltsv") return ltsvFormatString(head);
  const infer = name === "json" ? inferJson : name === "logfmt" ? inferLogfmt : undefined;
  const spec = infer ? infer(head) : inferCsv(head, name === "tsv" ? "\t" : csvDelimiter(head), true);
  return spec && recordFormatString(spec);
}
