/** Chooses the format for the lines of a sample, and for the lines inside its wrappers. */

import { canonicalValue, RECORD_TIME } from "../canonical/canonical-fields.js";
import { canonicalOrigins } from "../canonical/sources.js";
import { withChanges } from "../definitions/changing-format.js";
import { FORMATS, formatByName, PAIRED_LOGS, shortName, wrapperByName } from "../definitions/formats.js";
import { flowFormatString, zeekFormatString } from "../definitions/headed-logs.js";
import { ACCESS_LOGS, accessLogsOf, arePlainCombined, COMBINED, TRAEFIK } from "../definitions/known/access-log.js";
import { CONTAINER_WRAPPERS, TIMESTAMPS } from "../definitions/known/container-logs.js";
import { NGINX_LOGS, nginxLogsOf } from "../definitions/known/nginx-logs.js";
import { prefixOf } from "../definitions/known/prefixes.js";
import { CADDY, TRAEFIK_JSON } from "../definitions/known/proxy-logs.js";
import { slowLogFormatString } from "../definitions/known/statement-logs.js";
import { JOURNAL_FULL, JOURNAL_ISO, SYSLOG_5424, SYSLOG_ISO } from "../definitions/known/syslog.js";
import { ANY_TIMED, TIMED_REQUESTS } from "../definitions/known/system-logs.js";
import { syslogFormatString, yearlessFormatString } from "../definitions/known/yearless-logs.js";
import { ltsvFormatString, withPairs } from "../definitions/pairs.js";
import { isPlain, PLAIN } from "../definitions/plain.js";
import { type RecordSpec, recordFormatString } from "../definitions/record-formats.js";
import { iisFormatString, W3C_DIRECTIVE, w3cFormatString } from "../definitions/w3c.js";
import { countWrapped, MAX_WRAPPERS, unwrapLines, type Wrapper, wrappedText } from "../definitions/wrappers.js";
import { csvDelimiters } from "../inference/csv-head.js";
import { inferCsv } from "../inference/infer-csv.js";
import { hasBareRequest, inferPlain } from "../inference/infer-plain.js";
import { inferJson, inferLogfmt } from "../inference/infer-records.js";
import { inferTemplate } from "../inference/infer-template.js";
import { runFieldProgram } from "../interpreter/field-program.js";
import { isFrame } from "../lines/line-roles.js";
import { hasShape, isException, isTrace } from "../lines/record-shapes.js";
import { isIndented, SAMPLED_LINES, type SampleLines, spread, withoutComments } from "../lines/sample-lines.js";
import { latin1Of } from "../model/latin1.js";
import { allFits, bestFit, type Fit, fitOf, GIVE_UP_LINES, parsesHalf } from "./format-fit.js";

export interface Detection {
  readonly format: string;
  /** Number of sampled lines that the format parses. */
  readonly parsed: number;
  readonly reason: () => string;
}

/** Number of runners-up to report. */
const NEAR_FORMATS = 3;

/** `depth` is the number of wrappers around the lines. */
export function detectLines(sample: SampleLines, depth = 0): Detection {
  const { head, sampled } = sample;
  const declared = declaredText(head, depth);
  if (sampled.length === 0) return { format: declared ?? PLAIN.name, parsed: 0, reason: () => "the file has no lines" };
  const explained = (format: string, parsed: number): Detection => ({
    format: withDetails(format, sampled),
    parsed,
    reason: () => {
      const others = allFits(candidateTexts(sample, depth), sampled).filter(({ text }) => text !== format);
      const near = others.slice(0, NEAR_FORMATS).map(({ text, parsed: count }) => `${shortName(text)} ${count}`);
      return `parses ${parsed} of ${sampled.length} sampled lines${near.length === 0 ? "" : `; others: ${near.join(", ")}`}`;
    },
  });
  const { areAll, valid } = arePlainCombined(sampled);
  if (areAll && valid === sampled.length) return explained(COMBINED.name, valid);
  const slowLog = slowLogFormatString(head);
  if (slowLog !== undefined) return explained(slowLog, sampled.length);
  // A later header may change the columns, so only the lines after the first one are evidence.
  const start = declared === undefined ? [] : withoutComments(head).slice(0, SAMPLED_LINES);
  if (declared !== undefined && parsesHalf(fitOf(declared, start, 0), start)) {
    return explained(declared, fitOf(declared, sampled, 0).parsed);
  }
  const container = bestFit(containerTexts(sample, depth), sampled);
  const isContainer = container !== undefined && (parsesHalf(container, sampled) || RUNTIME.test(container.text));
  const best = isContainer ? container : bestCandidate(sample, depth);
  if (best !== undefined && (isContainer || parsesHalf(best, recordLines(best, sampled))))
    return explained(best.text, best.parsed);
  const nearest =
    best === undefined ? "" : `; nearest: ${shortName(best.text)} with ${best.parsed} of ${sampled.length}`;
  return {
    format: inferPlain(sample),
    parsed: sampled.length,
    reason: () => `no format parses half of the sampled lines${nearest}`,
  };
}

/** Whether a syslog line has a facility and a severity after its host, as in `auth.info`. */
const hasSelector = (line: Uint8Array): boolean =>
  /^.{16}\S+ [a-z\d]+\.(?:debug|info|notice|warn|err|crit|alert|emerg) /.test(latin1Of(line.subarray(0, 128)));

/** Adds what some of the lines have beyond the format. */
function withDetails(format: string, lines: readonly Uint8Array[]): string {
  if (format === ANY_TIMED.name && lines.some(hasBareRequest)) return TIMED_REQUESTS.name;
  if (/^syslog:[\d-]+$/.test(format) && lines.every(hasSelector)) return format.replace("syslog", "busybox");
  return PAIRED_LOGS.some(({ name }) => name === format) ? withPairs(format, lines) : format;
}

/** The stack trace of a crash does not count against an application log that cannot join it, such as JSON or klog. */
function recordLines({ text, hasRequests }: Fit, lines: readonly Uint8Array[]): readonly Uint8Array[] {
  const { startShapes, joins } = formatByName(text);
  if (hasRequests || joins !== undefined || !lines.some(isFrame)) return lines;
  // A multiline format joins every trace except a panic of Go, which starts a record.
  const first = startShapes === undefined ? 0 : lines.findIndex((line) => hasShape(line, ["panic: ", "fatal error: "]));
  return first < 0 ? lines : lines.filter((line, index) => index < first || isException(line) || !isTrace(line));
}

/** Formats that lines of other logs match by accident: a number in brackets, or `key=value` anywhere in a line. */
const LOOSE = /^(?:dmesg$|prefix\([^)]*\):logfmt)/;

/** Returns the best fit, unless it is a loose format that misses a time or a level that most lines have. */
function bestCandidate(sample: SampleLines, depth: number): Fit | undefined {
  const best = bestFit(candidateTexts(sample, depth), sample.sampled);
  if (best === undefined || !LOOSE.test(best.text)) return best;
  // Heroku's router writes only pairs, with the level under `at`.
  const probes = spread(sample.sampled, GIVE_UP_LINES).filter((line) => !latin1Of(line).includes(" at="));
  const countOf = (text: string, name: string): number =>
    probes.filter((line) => runFieldProgram(formatByName(text), line, new Set([name]))?.values.get(name)).length;
  const plain = inferPlain(sample);
  const names = best.text === "dmesg" ? [RECORD_TIME] : [RECORD_TIME, canonicalValue("_level")];
  if (!names.some((name) => (countOf(plain, name) - countOf(best.text, name)) * 2 > probes.length)) return best;
  const others = [...candidateTexts(sample, depth)].filter((text) => !LOOSE.test(text));
  return bestFit(others, sample.sampled);
}

/** The wrappers that cannot be mistaken for anything else, even if a record is too long to be joined. */
const RUNTIME = /^(?:docker|cri):/;

/** Yields the formats that can share a file with others: those that need neither a header nor a wrapper. */
export function* lineFormats(sample: SampleLines): Iterable<string> {
  for (const text of candidateTexts(sample, MAX_WRAPPERS)) if (!/^(?:csv|tsv|ltsv)$/.test(shortName(text))) yield text;
}

/** Lazily yields the candidate formats, most specific first. */
function* candidateTexts(sample: SampleLines, depth: number): Iterable<string> {
  const { head, sampled, referenceMs } = sample;
  if (sampled.every(isObject)) {
    if (sampled.some((line) => latin1Of(line).includes('"uri"'))) yield CADDY.name;
    yield* keyedText(inferJson, sample);
  }
  const accessLogs = accessLogsOf(sampled);
  yield* [...nginxLogsOf(sampled), ...accessLogs].map(({ name }) => name);
  const formats = FORMATS.filter(({ name }) => !TRIED_APART.has(name));
  for (const { name, isGeneral } of formats) if (isGeneral !== true) yield name;
  for (const name of ["klog", "logcat", "redis3", "redis2"]) yield* listOf(yearlessFormatString(name, referenceMs));
  for (const name of [syslogFormatString(referenceMs), SYSLOG_ISO.name, SYSLOG_5424.name, JOURNAL_FULL.name]) {
    yield* distinctiveText(wrapperByName(name), sample, depth);
  }
  for (const { name, isGeneral } of formats) if (isGeneral === true) yield name;
  const isJournal = [head, sampled].some((lines) => lines.some(isIndented));
  yield (isJournal ? JOURNAL_ISO : SYSLOG_ISO).name;
  yield* listOf(yearlessFormatString(isJournal ? "journal" : "syslog", referenceMs));
  yield* listOf(yearlessFormatString("journal-local", referenceMs));
  yield* keyedText(inferJson, sample);
  yield* keyedText(inferLogfmt, sample);
  yield* listOf(ltsvFormatString(head));
  for (const delimiter of csvDelimiters(head)) yield* recordTexts(inferCsv(head, delimiter, false));
  yield* prefixedText(sample, depth);
  if (accessLogs.length === 0) yield* listOf(inferTemplate(sampled));
  yield ANY_TIMED.name;
}

const isObject = (line: Uint8Array): boolean => line[0] === 0x7b && line.at(-1) === 0x7d;

/** Formats that `candidateTexts` yields at their own positions. */
const TRIED_APART: ReadonlySet<string> = new Set(
  [TRAEFIK, TRAEFIK_JSON, ...NGINX_LOGS, ...ACCESS_LOGS, SYSLOG_ISO, JOURNAL_ISO, ANY_TIMED, PLAIN].map(
    ({ name }) => name,
  ),
);

const listOf = (text: string | undefined): readonly string[] => (text === undefined ? [] : [text]);

const recordTexts = (spec: RecordSpec | undefined): readonly string[] => listOf(spec && recordFormatString(spec));

/** Infers JSON or logfmt columns from the start of the file or, if that is in another format, from all sampled lines. */
const keyedText = (infer: typeof inferJson, { head, sampled }: SampleLines): readonly string[] =>
  recordTexts(infer(head) ?? infer(sampled));

/**
 * Returns the format that a header defines. Directives inside a wrapper are ignored, because their offsets are not file
 * offsets.
 */
function declaredText(head: readonly Uint8Array[], depth: number): string | undefined {
  const text = head.some((line) => line[0] === 0x23) ? w3cFormatString(head) : undefined;
  if (text !== undefined) return depth === 0 ? withChanges(text, head) : text;
  return (
    zeekFormatString(head) ?? flowFormatString(head) ?? iisFormatString(withoutComments(head.slice(0, SAMPLED_LINES)))
  );
}

/**
 * Returns container runtime formats. They are unambiguous and are tried first, because a line that the inner format
 * rejects, such as a banner, would still match syslog or JSON.
 */
const containerTexts = (sample: SampleLines, depth: number): readonly string[] => [
  ...CONTAINER_WRAPPERS.flatMap((wrapper) => listOf(wrappedTextOf(wrapper, sample, depth))),
  ...distinctiveText(TIMESTAMPS, sample, depth),
];

/** A level or a message in the prefix would be lost, so the inner format must then have one of its own. */
function prefixedText(sample: SampleLines, depth: number): readonly string[] {
  const prefix = prefixOf(spread(sample.sampled, GIVE_UP_LINES));
  if (prefix === undefined) return [];
  const hasLevel = (text: string): boolean =>
    formatByName(text).fields.some(({ name }) => /^(?:level|severity)$/.test(name));
  const joinsLines = (text: string): boolean => {
    const { weight, parsed } = fitOf(text, sample.sampled, 0);
    return weight < parsed;
  };
  const losesText = (text: string): boolean =>
    prefix.hasText && LOOSE.test(text) && canonicalOrigins(formatByName(text))._message.length === 0;
  return distinctiveText(wrapperByName(prefix.name), sample, depth).filter(
    (text) => !losesText(text) && (!prefix.hasLevel || (hasLevel(text) && !joinsLines(text))),
  );
}

/**
 * Returns the wrapped format only if the inner lines have a format of their own. Otherwise a whole-line format fits
 * better.
 */
function distinctiveText(wrapper: Wrapper, sample: SampleLines, depth: number): readonly string[] {
  const isDistinctive = (text: string | undefined): boolean =>
    text !== undefined && !isMessage(shortName(wrappedText(text)?.inner ?? ""));
  // Unwrapping all lines is slow and usually finds plain messages. The first ones settle that, unless a later one lists columns.
  const brief = { ...sample, head: sample.head.slice(0, 2 * SAMPLED_LINES) };
  const first = wrappedTextOf(wrapper, brief, depth);
  const namesColumns = (line: Uint8Array): boolean => latin1Of(line).includes(W3C_DIRECTIVE);
  if (first === undefined || (!isDistinctive(first) && !sample.head.some(namesColumns))) return [];
  const text = brief.head.length < sample.head.length ? wrappedTextOf(wrapper, sample, depth) : first;
  return listOf(text).filter(isDistinctive);
}

/**
 * Formats that ordinary messages match by accident: sentences contain commas, and kernel messages start with the
 * uptime.
 */
const isMessage = (name: string): boolean =>
  name === PLAIN.name || /^(?:csv|tsv|syslog|journal|dmesg|timed|prefix|.*\$)/.test(name);

/** Returns undefined if the wrapper parses fewer than half of the lines. */
function wrappedTextOf(wrapper: Wrapper, sample: SampleLines, depth: number): string | undefined {
  if (depth === MAX_WRAPPERS) return undefined;
  const { sampled, referenceMs } = sample;
  const alike = (lines: readonly Uint8Array[]): readonly Uint8Array[] =>
    lines.filter((line) => wrapper.looksLike?.test(latin1Of(line)) !== false);
  const probes = spread(sampled, GIVE_UP_LINES);
  const candidates = alike(probes);
  const isHalf = (count: number): boolean => count * 2 >= probes.length;
  if (!isHalf(candidates.length) || !isHalf(countWrapped(wrapper, candidates))) return undefined;
  const [head = [], inner = []] = [sample.head, sampled].map((lines) => unwrapLines(wrapper, alike(lines)));
  const inside = { head, sampled: withoutComments(inner), referenceMs };
  const { format } = detectLines(inside, depth + 1);
  const text = `${wrapper.name}:${format}`;
  if (formatByName(format).startShapes === undefined || isPlain(formatByName(format))) return text;
  // A stack trace is part of one record in the inner format, but the wrapper has a separate line for each frame.
  return parsesHalf(fitOf(text, sampled, 0), sampled) ? text : `${wrapper.name}:${inferPlain(inside)}`;
}
