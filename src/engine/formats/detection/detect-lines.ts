/**
 * Chooses the format for the lines of a sample, and for the lines inside its wrappers. Definitions propose candidates
 * by their traits (model/traits.ts), and format-fit.ts scores them.
 */

import { canonicalValue } from "../canonical/canonical-fields.js";
import { canonicalOrigins } from "../canonical/sources.js";
import { containsDirective } from "../definitions/changing-format.js";
import { formatByName, shortName, wrapperByName } from "../definitions/formats.js";
import { withPairs } from "../definitions/pairs.js";
import { plainFormatString } from "../definitions/plain.js";
import { unwrapLines, wrapsAtLeast } from "../definitions/wrappers.js";
import { hasMisreadLevels, inferPlain } from "../inference/infer-plain.js";
import { classifyLine } from "../lines/classify-line.js";
import { hasShape } from "../lines/line-kinds.js";
import { GIVE_UP_LINES, SAMPLED_LINES, spread, withoutComments } from "../lines/sample-lines.js";
import { type FormatSpec, innerSpec, MAX_WRAPPERS } from "../model/format-spec.js";
import { latin1Of } from "../model/latin1.js";
import { parseSpec, printBase, printPrefix, splitPrefix, withPrefix } from "../model/spec-syntax.js";
import { type Priority, type SampleLines, SCORED_PRIORITIES, type Traits } from "../model/traits.js";
import type { Wrapper } from "../model/wrapper.js";
import { runFieldProgram } from "../parsing/parse-line.js";
import { withCheckedName } from "./bare-names.js";
import { allFits, bestFit, dropsEndOfTimestamp, type Fit, fitOf, hasRecords, parsesHalf } from "./format-fit.js";
import { proposals } from "./proposals.js";

export interface Detection {
  /** A format string for `formatByName`. */
  readonly format: string;
  /** Number of sampled lines that the format parses. */
  readonly parsed: number;
  /** Explains the choice and lists the runners-up. */
  readonly reason: () => string;
}

/** Number of runners-up to report. */
const NEAR_FORMATS = 3;

/** `depth` is the number of wrappers around the lines. `plainFormat` supplies the result if no format fits. */
export function detectLines(sample: SampleLines, depth = 0, plainFormat = inferPlain): Detection {
  const { head, sampled } = sample;
  const [declared] = candidates(["declared"], sample, depth);
  if (sampled.length === 0)
    return { format: declared ?? plainFormatString({}), parsed: 0, reason: () => "the file has no lines" };
  const explained = (format: string, parsed: number): Detection => ({
    format: refined(format, sampled),
    parsed,
    reason: () => {
      const fits = allFits(candidates(SCORED_PRIORITIES, sample, depth), sampled);
      const others = fits.filter((fit) => fit.format !== format).slice(0, NEAR_FORMATS);
      const near = others.map((fit) => `${shortName(fit.format)} ${fit.parsed}`);
      return `parses ${parsed} of ${sampled.length} sampled lines${near.length === 0 ? "" : `; others: ${near.join(", ")}`}`;
    },
  });
  const [certain] = candidates(["certain"], sample, depth);
  if (certain !== undefined) return explained(certain, sampled.length);
  // A later header may change the columns, so only the lines after the first one are evidence.
  const start = declared === undefined ? [] : withoutComments(head).slice(0, SAMPLED_LINES);
  if (declared !== undefined && parsesHalf(fitOf(declared, start, 0), start)) {
    return explained(declared, fitOf(declared, sampled, 0).parsed);
  }
  const container = bestFit(candidates(["container"], sample, depth), sampled);
  if (container !== undefined && (parsesHalf(container, sampled) || hasUnambiguousWrapper(container.format)))
    return explained(container.format, container.parsed);
  const best = bestCandidate(sample, depth);
  if (best !== undefined && parsesHalf(best, recordLines(best, sampled))) return explained(best.format, best.parsed);
  const nearest =
    best === undefined ? "" : `; nearest: ${shortName(best.format)} with ${best.parsed} of ${sampled.length}`;
  return {
    format: plainFormat(sample),
    parsed: sampled.length,
    reason: () => `no format parses half of the sampled lines${nearest}`,
  };
}

/**
 * Returns a format with the wrappers and the kind of `model`, but takes all keys, columns and shapes from the lines. Returns undefined
 * if the lines do not supply them.
 */
export function detectLinesLike(model: FormatSpec, sample: SampleLines, isWrapped = false): string | undefined {
  const [prefix] = model.prefixes;
  if (prefix?.kind === "custom") return undefined;
  if (prefix?.kind === "wrapper") {
    const wrapper = wrapperByName(printPrefix(prefix));
    const [head = [], sampled = []] = [sample.head, sample.sampled].map((lines) => unwrapLines(wrapper, lines));
    const inner = detectLinesLike(innerSpec(model), { ...sample, head, sampled: withoutComments(sampled) }, true);
    return inner && withPrefix(prefix, inner);
  }
  if (prefix !== undefined) return detectLinesLike(innerSpec(model), sample, isWrapped);
  if (model.base.kind === "plain") return inferPlain(sample);
  const base = printBase(model.base);
  if (model.base.kind === "named" || model.base.kind === "yearless")
    return formatByName(base).takesPairs === true ? withPairs(formatByName(base), sample.sampled) : base;
  const proposed = proposals(["certain", "declared", ...SCORED_PRIORITIES], sample, { isWrapped });
  const alike = [...proposed].filter((format) => shortName(format) === shortName(base));
  const best = bestFit(alike, sample.sampled);
  return best && refined(best.format, sample.sampled);
}

const candidates = (priorities: readonly Priority[], sample: SampleLines, depth: number): Iterable<string> =>
  proposals(priorities, sample, {
    isWrapped: depth > 0,
    ...(depth < MAX_WRAPPERS && { wrap: (wrapper) => wrappedCandidate(wrapper, sample, depth) }),
  });

function hasUnambiguousWrapper(format: string): boolean {
  const [prefix] = parseSpec(format).prefixes;
  return prefix?.kind === "wrapper" && wrapperByName(printPrefix(prefix)).isUnambiguous === true;
}

/** Adds what some of the lines have beyond the format. */
function refined(format: string, lines: readonly Uint8Array[]): string {
  const { refine, takesPairs } = formatByName(format);
  return (
    refine?.(lines) ?? (takesPairs === true ? withPairs(formatByName(format), lines) : withCheckedName(format, lines))
  );
}

/** The stack trace of a crash does not count against an application log that cannot join it, such as JSON or klog. */
function recordLines({ format, hasRequests }: Fit, lines: readonly Uint8Array[]): readonly Uint8Array[] {
  const { startShapes, joins } = formatByName(format);
  if (hasRequests || joins !== undefined || !lines.some((line) => classifyLine(line).isFrame)) return lines;
  // A multiline format joins every trace except a panic of Go, which starts a record.
  const first = startShapes === undefined ? 0 : lines.findIndex((line) => hasShape(line, ["panic: ", "fatal error: "]));
  return first < 0
    ? lines
    : lines.filter((line, index) => index < first || classifyLine(line).isException || !classifyLine(line).isTrace);
}

/** Whether a format misses one of these columns in most of the lines in which `plain` finds it. */
function missesColumns(format: string, columns: NonNullable<Traits["loose"]>, sample: SampleLines): boolean {
  // Heroku's router writes only pairs, with the level under `at`.
  const probes = spread(sample.sampled, GIVE_UP_LINES).filter((line) => !latin1Of(line).includes(" at="));
  const countWith = (text: string, name: string): number =>
    probes.filter((line) => runFieldProgram(formatByName(text), line, new Set([name]))?.values.get(name)).length;
  const plain = inferPlain(sample);
  return columns
    .map(canonicalValue)
    .some((name) => (countWith(plain, name) - countWith(format, name)) * 2 > probes.length);
}

/** Returns the best fit, unless it is a loose format that misses a time or a level that most lines have. */
function bestCandidate(sample: SampleLines, depth: number): Fit | undefined {
  const best = bestFit(candidates(SCORED_PRIORITIES, sample, depth), sample.sampled);
  if (best !== undefined && dropsEndOfTimestamp(formatByName(best.format), sample.sampled)) return undefined;
  const loose = best && formatByName(best.format).loose;
  if (best === undefined || loose === undefined) return best;
  // `plain` has the same search for a level, so it finds more only in a fixed place.
  const searchesLevel = formatByName(best.format).derivations.some(({ kind }) => kind === "level-within");
  if (searchesLevel ? !hasMisreadLevels(sample) : !missesColumns(best.format, loose, sample)) return best;
  const strict = [...candidates(SCORED_PRIORITIES, sample, depth)].filter((format) => !formatByName(format).loose);
  return bestFit(strict, sample.sampled);
}

/** Returns the format string for a wrapper and the format inside it, if the sample supports that reading. */
function wrappedCandidate(wrapper: Wrapper, sample: SampleLines, depth: number): string | undefined {
  if (wrapper.needsInnerFormat !== true) return detectInside(wrapper, sample, depth);
  // Unwrapping all lines is slow and usually finds plain messages. The first ones settle that, unless a later one lists columns.
  const brief = { ...sample, head: sample.head.slice(0, 2 * SAMPLED_LINES) };
  const first = detectInside(wrapper, brief, depth);
  if (first === undefined || (!hasInnerFormat(first) && !sample.head.some(containsDirective))) return undefined;
  const format = brief.head.length < sample.head.length ? detectInside(wrapper, sample, depth) : first;
  return format !== undefined && hasInnerFormat(format) && !losesColumns(wrapper, format, sample) ? format : undefined;
}

/** Whether the lines inside a wrapper have a format that ordinary messages do not match by accident. */
function hasInnerFormat(format: string): boolean {
  const { inner } = splitPrefix(format);
  return parseSpec(inner).base.kind !== "template" && formatByName(inner).matchesProse !== true;
}

/** Whether a guessed wrapper skips a level or a message, and the inner format has none of its own. */
function losesColumns({ guess }: Wrapper, formatString: string, { sampled }: SampleLines): boolean {
  if (guess === undefined) return false;
  const format = formatByName(formatString);
  if (guess.skipsText && format.loose !== undefined && canonicalOrigins(format)._message.length === 0) return true;
  if (!guess.skipsLevel) return false;
  if (!format.fields.some(({ name }) => name === "level" || name === "severity")) return true;
  // A continuation line would lose its level.
  const { weight, parsed } = fitOf(formatString, sampled, 0);
  return weight < parsed;
}

/** Whether no line would count with any inner format, as when a syslog header has a level in place of its host. */
function rejectsAll({ name }: Wrapper, lines: readonly Uint8Array[]): boolean {
  return !hasRecords(formatByName(`${name}:${plainFormatString({})}`), lines);
}

/** Returns undefined if the wrapper parses fewer than half of the lines, unless the others may continue its records. */
function detectInside(wrapper: Wrapper, sample: SampleLines, depth: number): string | undefined {
  const { sampled, referenceMs } = sample;
  const alike = (lines: readonly Uint8Array[]): readonly Uint8Array[] =>
    lines.filter((line) => wrapper.looksLike?.test(latin1Of(line)) !== false);
  if (wrapper.isShared === true && rejectsAll(wrapper, sampled)) return undefined;
  const probes = spread(sampled, GIVE_UP_LINES);
  const wrapsHalf = wrapsAtLeast(wrapper, alike(probes), probes.length / 2);
  if (!wrapsHalf && wrapper.takesBareLines !== true) return undefined;
  const [head = [], inner = []] = [sample.head, sampled].map((lines) => unwrapLines(wrapper, alike(lines)));
  const inside = { head, sampled: withoutComments(inner), referenceMs };
  // A wrapper that needs an inner format is rejected around any plain text, so its details are not worth inferring.
  const plainFormat = wrapper.needsInnerFormat === true ? () => plainFormatString({}) : inferPlain;
  const { format } = detectLines(inside, depth + 1, plainFormat);
  const whole = `${wrapper.name}:${format}`;
  const { startShapes, isPlain } = formatByName(format);
  if (startShapes === undefined || isPlain === true) return wrapsHalf ? whole : undefined;
  // A stack trace is part of one record in the inner format, but the wrapper has a separate line for each frame.
  return parsesHalf(fitOf(whole, sampled, 0), sampled) ? whole : `${wrapper.name}:${plainFormat(inside)}`;
}
