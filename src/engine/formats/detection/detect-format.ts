/** Detects a file's format from lines at its start, in its middle and at its end. */

import { withoutMasks } from "../../../job/masks.js";
import { hasMessageCode } from "../canonical/message-codes.js";
import { directiveOf, withChanges } from "../definitions/changing-format.js";
import { formatByName, linesInside } from "../definitions/formats.js";
import { CONTAINER_WRAPPERS } from "../definitions/known/container-logs.js";
import { isYearlessLog, monthOf, yearlessFormatString } from "../definitions/known/yearless-logs.js";
import { splitZone, withCleanupPrefixes, withZone, withZoneInSegments } from "../definitions/modifiers.js";
import { plainFormatString } from "../definitions/plain.js";
import { recordSpecOf } from "../definitions/record-formats.js";
import { declaresLocalTime } from "../definitions/w3c.js";
import { commonFormatOf } from "../inference/common-formats.js";
import { withYearOfSample } from "../inference/file-times.js";
import { withTimeRoles } from "../inference/infer-times.js";
import { COMPLETIONS } from "../inference/inferred-formats.js";
import { unparsedZone } from "../inference/written-times.js";
import { cleanupOf } from "../lines/clean-text.js";
import { clearSampleCaches } from "../lines/sample-cache.js";
import {
  type FormatSample,
  linesOf,
  partsOf,
  SAMPLED_LINES,
  sampleLines,
  startOf,
  withoutComments,
} from "../lines/sample-lines.js";
import { type Cleanup, isPairCleanup } from "../model/cleanup.js";
import { withoutFieldSets } from "../model/field-set-prefix.js";
import { FormatError } from "../model/format-error.js";
import type { Prefix } from "../model/format-spec.js";
import { parseSpec, splitPrefix, withPrefix } from "../model/spec-syntax.js";
import type { SampleLines } from "../model/traits.js";
import { detectionAmong, preferCustom } from "./detect-custom.js";
import { type Detection, detectLines, detectLinesLike } from "./detect-lines.js";
import { withOtherFormats } from "./detect-others.js";
import { fitOf } from "./format-fit.js";
import { preferTable } from "./prefer-table.js";

export { type FormatSample, sampleLines } from "../lines/sample-lines.js";

export interface DetectedFormat extends Detection {
  /** Number of sample lines examined. */
  readonly lines: number;
}

/**
 * Returns the format that parses most of the sample, or `plain` if none parses half. Ties go to the format whose
 * optional fields are present, and then to the more specific one.
 */
export function detectFormat(sample: FormatSample): DetectedFormat {
  clearSampleCaches();
  const cleanup = cleanupOf(partsOf(sample));
  const lines = linesOf(sample, cleanup);
  const detected = detectLines(lines);
  const { format, parsed, reason } = sample.isTable === true ? preferTable(detected, lines) : detected;
  return { format: withDetails(format, sample, cleanup), lines: lines.sampled.length, parsed, reason };
}

/** Like {@link detectFormat}, but keeps the wrappers, the kind and the zone of `model`. See {@link detectLinesLike}. */
export function detectFormatLike(model: string, sample: FormatSample): string | undefined {
  clearSampleCaches();
  const cleanup = cleanupOf(partsOf(sample));
  const format = detectLinesLike(parseSpec(model), linesOf(sample, cleanup));
  return format && withZone(splitZone(withDetails(format, sample, cleanup)).format, splitZone(model).zone);
}

/** Adds the other formats of a mixed file, the year, the cleanup and the zone. */
function withDetails(format: string, sample: FormatSample, cleanup: readonly Cleanup[]): string {
  const lines = linesOf(sample, cleanup);
  const dated = withYearOfSample(withValueRules(withOtherFormats(format, startOf(lines)), lines), sample);
  return withZone(
    withCleanupPrefixes(dated, neededCleanup(format, sample, cleanup)),
    zoneInLines(dated, lines.sampled),
  );
}

/** The timestamp of a container's wrapper has a zone of its own, which says nothing about the application's. */
function zoneInLines(format: string, lines: readonly Uint8Array[]): string | undefined {
  const { prefix, inner } = splitPrefix(format);
  const isContainer = prefix?.kind === "wrapper" && CONTAINER_WRAPPERS.some(({ name }) => name === prefix.name);
  return isContainer ? zoneInLines(inner, linesInside(prefix, lines)) : unparsedZone(format, lines);
}

/** Adds what only the values show: where the records have their time, or that the messages have codes with a severity. */
function withValueRules(format: string, lines: SampleLines): string {
  if (recordSpecOf(format) !== undefined) return withTimeRoles(format, () => lines);
  if (!lines.sampled.some(hasMessageCode)) return format;
  const { isPlain, isGeneral } = formatByName(format);
  return isPlain === true || isGeneral === true ? withPrefix({ kind: "cisco" }, format) : format;
}

/** Control sequences in a request come from the client and are data. They stay unless they keep lines from parsing. */
function neededCleanup(format: string, sample: FormatSample, found: readonly Cleanup[]): readonly Cleanup[] {
  const cleanup = found.filter((name) => !isPairCleanup(name) || recordSpecOf(format)?.kind === "logfmt");
  if (!cleanup.includes("ansi")) return cleanup;
  const others = cleanup.filter((name) => name !== "ansi");
  const cleaned = fitOf(format, linesOf(sample, cleanup).sampled, 0);
  const isData = cleaned.hasRequests && fitOf(format, linesOf(sample, others).sampled, 0).weight >= cleaned.weight;
  return isData ? others : cleanup;
}

/**
 * Resolves a value of `--format` for a file, filling in fields that only the sample can supply. Without one, detects the
 * format. Throws a {@link FormatError} if the format is unknown or does not fit the file.
 */
export function resolveFormat(
  given: string | undefined,
  sample: FormatSample,
): Pick<DetectedFormat, "format" | "reason"> {
  clearSampleCaches();
  const requested = withoutFieldSets(withoutMasks(given));
  const { zone, format: text } = splitZone(requested ?? "");
  const custom = requested === undefined ? [] : detectionAmong(text);
  const common = custom?.length === 0 ? commonFormatOf(sample) : undefined;
  if (common !== undefined) {
    const timed = withTimeRoles(common, () => linesOf(sample));
    return {
      format: withZone(timed === common ? common : withYearOfSample(timed, sample), zone),
      reason: () => detectFormat(sample).reason(),
    };
  }
  const { format, reason } = custom === undefined ? givenFormat(text, sample) : detectAmong(custom, sample);
  if (zone !== undefined && directiveOf(format) !== undefined && declaresLocalTime(sample.bytes))
    return { format: withZoneInSegments(format, zone), reason };
  // A zone that the timestamps name takes precedence, as it does in every format.
  return { format: withZone(format, splitZone(format).zone === undefined ? zone : undefined), reason };
}

function detectAmong(custom: readonly string[], sample: FormatSample): Pick<DetectedFormat, "format" | "reason"> {
  const detected = detectFormat(sample);
  if (custom.length === 0) return detected;
  const resolve = (text: string, lines: readonly Uint8Array[]): string =>
    completeFormat(text, lines, sample.referenceMs);
  return preferCustom(custom, sampleLines(sample), detected, resolve);
}

const COLOR_CODE = /\\(?:x1b|x\{1b\}|033|u001b)/i;

/** Whether a format is read byte for byte: bare `plain`, one that has its own cleanup, and a pattern that matches color codes. */
const isVerbatim = (format: string): boolean =>
  format.toLowerCase() === plainFormatString({}) ||
  parseSpec(format).prefixes[0]?.kind === "cleanup" ||
  COLOR_CODE.test(format) ||
  format.includes("\x1b");

function givenFormat(requested: string, sample: FormatSample): Pick<DetectedFormat, "format" | "reason"> {
  const cleanup = isVerbatim(requested) ? [] : cleanupOf(partsOf(sample));
  const { head } = linesOf(sample, cleanup);
  const format = withChanges(completeFormat(requested, head, sample.referenceMs), sampleLines(sample));
  const dated =
    format === requested
      ? format
      : withYearOfSample(
          withTimeRoles(format, () => linesOf(sample, cleanup)),
          sample,
        );
  return { format: withCleanupPrefixes(dated, neededCleanup(format, sample, cleanup)), reason: () => "as asked" };
}

const startOnly = (head: readonly Uint8Array[], referenceMs: number): SampleLines => ({
  head,
  sampled: withoutComments(head).slice(0, SAMPLED_LINES),
  referenceMs,
});

/** Fills in the parts of a format string that depend on the first lines of a file. */
function completeFormat(requested: string, lines: readonly Uint8Array[], referenceMs: number): string {
  const { prefix, inner } = splitPrefix(requested);
  if (prefix !== undefined) {
    const needsMonth = prefix.kind === "wrapper" && prefix.month === undefined && isYearlessLog(prefix.name);
    const outer = needsMonth ? { ...prefix, month: monthOf(referenceMs) } : prefix;
    return formatByName(withPrefix(outer, completeFormat(inner, linesInside(outer, lines), referenceMs))).name;
  }
  const name = requested.toLowerCase();
  if (CONTAINER_WRAPPERS.some((wrapper) => wrapper.name === name)) {
    const wrapper: Prefix = { kind: "wrapper", name };
    const { format } = detectLines(startOnly(linesInside(wrapper, lines), referenceMs), 1);
    return formatByName(withPrefix(wrapper, format)).name;
  }
  if (isYearlessLog(name)) return yearlessFormatString(name, referenceMs);
  const complete = COMPLETIONS.get(name);
  if (complete === undefined) return formatByName(requested).name;
  const format = complete(lines) ?? (lines.length === 0 ? plainFormatString({}) : undefined);
  if (format !== undefined) return format;
  throw new FormatError(
    "needs-sample",
    `Cannot infer the fields of ${name} from the start of the file; try logmr detect`,
  );
}
