/**
 * Finds the formats of the sampled lines that a file's main format does not account for. See mixed-formats.ts.
 *
 * A bare sentence among structured records does not make a file mixed. Nothing distinguishes it from a damaged record,
 * which must count as unparsed.
 */

import { canonicalValue, RECORD_TIME } from "../canonical/canonical-fields.js";
import { formatByName, wrapperByName } from "../definitions/formats.js";
import { canMix, isSyslog, mixedFormatString, supplyOf } from "../definitions/mixed-formats.js";
import { plainFormatString } from "../definitions/plain.js";
import { messageWrapper, unwrapLines } from "../definitions/wrappers.js";
import { startsWithBanner, strayShapes, tracesAsRecords } from "../inference/choose-shapes.js";
import { inferLevel, inferTimed } from "../inference/infer-plain.js";
import { CLOCK, classifyLine } from "../lines/classify-line.js";
import { hasShape, startsRecord } from "../lines/line-kinds.js";
import { literal, RULES } from "../lines/record-shapes.js";
import { isIndented, withoutComments } from "../lines/sample-lines.js";
import type { Format, OtherFormats } from "../model/format.js";
import { MAX_OTHER_FORMATS } from "../model/format-spec.js";
import { latin1Of } from "../model/latin1.js";
import { printPrefix, splitPrefix, withPrefix } from "../model/spec-syntax.js";
import { type SampleLines, SCORED_PRIORITIES } from "../model/traits.js";
import type { Wrapper } from "../model/wrapper.js";
import { readLine, runFieldProgram } from "../parsing/parse-line.js";
import { withCheckedName } from "./bare-names.js";
import { dropsEndOfTimestamp, rankOf, recordsAmong } from "./format-fit.js";
import { proposals } from "./proposals.js";

type Lines = readonly Uint8Array[];
type Supply = OtherFormats["supply"];

/** Returns the format string with `or(…)` inside its wrappers, if the sample has records of other formats. */
export function withOtherFormats(format: string, { sampled, referenceMs }: SampleLines, isShared = false): string {
  const { prefix, inner } = splitPrefix(format);
  if (prefix?.kind === "wrapper") {
    const wrapper = wrapperByName(printPrefix(prefix));
    const lines = withoutComments(unwrapLines(wrapper, sampled));
    const mixed = withOtherFormats(inner, sampleOf(lines, referenceMs), wrapper.isShared);
    const hasOther = mixed === inner && hasOtherProgram(wrapper, format, formatByName(inner), sampled);
    return withPrefix(prefix, hasOther ? mixedFormatString([plainFormatString({ level: "marked" })], inner) : mixed);
  }
  const main = formatByName(format);
  if (!canMix(main) || main.mixing === "none" || main.startShapes?.includes(RULES.only)) return format;
  const sample = sampleOf(sampled, referenceMs);
  const mixed = mixedWith(format, supplyOf(main), sample, isShared);
  // If syslog messages contain no records, the lines without a syslog header can be rows, as in an application log.
  if (mixed !== format || !isSyslog(main)) return mixed;
  const withRows = mixedWith(format, "rows", sample, isShared);
  const details = withRows === format ? [...proposals(["syslog-details"], sample)] : [];
  return details.length > 0 ? mixedFormatString(details, format) : withRows;
}

/** Whether a wrapper names a program without any record of the application log `inner`. Its lines are not damaged records. */
function hasOtherProgram({ program }: Wrapper, format: string, inner: Format, lines: Lines): boolean {
  if (program === undefined || !canMix(inner) || supplyOf(inner) !== "rows") return false;
  const programIn = (line: Uint8Array): string | undefined => program.exec(classifyLine(line).start)?.[1];
  const programs = new Set(lines.flatMap((line) => programIn(line) ?? []));
  const hasRecord = (name: string): boolean =>
    lines.some((line) => programIn(line) === name && readLine(formatByName(format), line) !== "unparsed");
  return programs.size > 1 && ![...programs].every(hasRecord);
}

/** Returns `formatString` unchanged if no other format has anything to supply. */
function mixedWith(
  formatString: string,
  supply: Supply,
  { sampled, referenceMs }: SampleLines,
  isInSharedWrapper: boolean,
): string {
  const main = formatByName(formatString);
  const own = supply === "rows" ? main.startShapes : undefined;
  const hasBanner = own !== undefined && startsWithBanner(sampled, own);
  const isShared = hasBanner || isInSharedWrapper || main.indentsMessages === true;
  const strayStarts = own === undefined ? [] : strayShapes(own, sampled, isShared);
  const strays = sampled.filter(
    (line) => strayStarts.length > 0 && startsRecord(line, strayStarts) && !startsRecord(line, own ?? []),
  );
  const lines = [...new Set([...otherLines(main, supply, sampled), ...strays])];
  if (lines.length === 0 && !hasBanner) return formatString;
  const { formats, rest } = formatsOf(lines, referenceMs);
  if (supply === "details") {
    const details = main.isPlain === true ? [...proposals(["plain-details"], sampleOf(rest, referenceMs))] : [];
    const all =
      main.isPlain === true
        ? [...formats, ...details, ...otherLayouts(main, rest, referenceMs, 2 - details.length)]
        : formats.flatMap((format) => [formatByName(format).refineInSyslog?.(lines) ?? [], format].flat());
    return all.length === 0 ? formatString : mixedFormatString(all, formatString);
  }
  const ofText = strays.length > 0 ? strayStarts : supply === "rows" ? traceShapes(main, sampled) : undefined;
  const ofPairs = own === undefined ? [] : pairShapes(formats, lines, [...own, ...(ofText ?? [])]);
  const startShapes = ofPairs.length === 0 ? ofText : [...(ofText ?? []), ...ofPairs];
  const last = plainFormatString({ level: "marked", ...inferLevel(rest), ...(startShapes && { begins: startShapes }) });
  const all = [...formats, ...otherLayouts(formatByName(last), rest, referenceMs, 1), last];
  // A damaged line does not make a file mixed. In syslog, every line is a record of some program.
  const isMixed =
    isShared ||
    lines.some((line) => classifyLine(line).isLabeled) ||
    formats.some((format) => formatByName(format).priority !== "fallback") ||
    all.some((format) => lines.some((line) => isRecord(formatByName(format), line, main)));
  return isMixed ? mixedFormatString(all, formatString) : formatString;
}

const MAX_PAIR_SHAPES = 4;

/** Returns shapes for the first keys of the logfmt records that have a time and a level, but that `known` would append to a record. */
function pairShapes(formats: readonly string[], lines: Lines, known: readonly string[]): readonly string[] {
  const pairs = formats.map(formatByName).find(({ required }) => required[0]?.kind === "logfmt");
  if (pairs === undefined) return [];
  const records = lines.filter((line) => !startsRecord(line, known) && foundIn(pairs, line) === EVIDENCE.size);
  const keys = records.flatMap((line) => /^[^\s=]+=/.exec(classifyLine(line).start) ?? []);
  return [...new Set(keys.map(literal))].slice(0, MAX_PAIR_SHAPES);
}

/** For a format with one line per record, returns shapes that join the stack traces of other programs, if there are any. */
function traceShapes(main: Format, lines: Lines): readonly string[] | undefined {
  if (main.startShapes !== undefined) return undefined;
  const shapes = tracesAsRecords(lines);
  const isOwn = (line: Uint8Array | undefined): boolean => line !== undefined && readLine(main, line) !== "unparsed";
  const joined = [...lines.entries()].filter(([, line]) => !startsRecord(line, shapes));
  // The message of a record such as a JSON object cannot show the lines that are appended to it.
  const hidesLines = joined.some(([index, line]) => isOwn(line) || isOwn(lines[index - 1]));
  return joined.length === 0 || hidesLines ? undefined : shapes;
}

/** Returns up to two more formats for the lines in which a plain format finds no time. */
function otherLayouts(main: Format, lines: Lines, referenceMs: number, count = 2): readonly string[] {
  const untimed = lines.filter(
    (line) => typeof runFieldProgram(main, line, EVIDENCE)?.values.get(RECORD_TIME) !== "bigint",
  );
  const formatString = count === 0 ? undefined : inferTimed(sampleOf(untimed, referenceMs));
  return formatString === undefined
    ? []
    : [formatString, ...otherLayouts(formatByName(formatString), untimed, referenceMs, count - 1)];
}

const sampleOf = (lines: Lines, referenceMs: number): SampleLines => ({ head: lines, sampled: lines, referenceMs });

/** A record's timestamp is within this many bytes. */
const HEADER_BYTES = 64;

const FIRST_PAIR = /^[A-Za-z_@][\w.@-]*=/;
const UNIX_TIME = /="?[1-4]\d{9}/;
const LEVEL_PAIR = /(?:level|lvl|severity)\w*=/i;

/** Whether a line has a time where a record would. Pairs can have it anywhere, and as a number, if they also have a level. */
function mayBeRecord(line: Uint8Array): boolean {
  if (CLOCK.test(latin1Of(line.subarray(0, HEADER_BYTES)))) return true;
  if (!FIRST_PAIR.test(classifyLine(line).start)) return false;
  const text = latin1Of(line);
  return LEVEL_PAIR.test(text) && (CLOCK.test(text) || UNIX_TIME.test(text));
}

/** In an access log, a line with its timestamp or with a request and a status is a damaged record. */
const REQUEST = /\[\d\d\/\w{3}\/\d{4}:| HTTP\/[\d.]+" \S/;

/** Returns the texts that may be records of another format. */
function otherLines(main: Format, supply: Supply, lines: Lines): Lines {
  if (isSyslog(main) && supply === "details") return withoutComments(unwrapLines(messageWrapper(main), lines));
  const { startShapes, required } = main;
  const isJson = required[0]?.kind === "json";
  const isAccessLog = supply === "records";
  const areAllIndented = lines.every(isIndented);
  return lines.filter((line) => {
    if ((isIndented(line) && !areAllIndented) || (isJson && line[0] === 0x7b)) return false;
    if (isAccessLog && REQUEST.test(latin1Of(line))) return false;
    const continues = startShapes !== undefined && !startsRecord(line, startShapes);
    if (continues && !mayBeRecord(line)) return false;
    return main.isPlain === true || readLine(main, line) === "unparsed";
  });
}

const EVIDENCE = new Set(["_time", "_level"].map(canonicalValue));

/** Counts how many of a time and a level the format finds in a line. */
function foundIn(format: Format, line: Uint8Array): number {
  const values = runFieldProgram(format, line, EVIDENCE)?.values;
  return [...EVIDENCE].filter((name) => (values?.get(name) ?? null) !== null).length;
}

/** Whether a line has a level and at least a time of day, or a timestamp and another start than the main format's lines. */
function isRecord(format: Format, line: Uint8Array, { startShapes }: Format): boolean {
  const isForeign =
    startShapes !== undefined && (!hasShape(line, startShapes) || /^[A-Z][a-z]+: /.test(latin1Of(line)));
  return foundIn(format, line) >= (isForeign || /^\[?\d\d:\d\d:/.test(latin1Of(line)) ? 1 : 2);
}

/** Repeatedly chooses the format that finds a time or a level in the most remaining lines. */
function formatsOf(lines: Lines, referenceMs: number): { readonly formats: readonly string[]; readonly rest: Lines } {
  const formats: string[] = [];
  // A format is probed on a few lines of each group, so that rare requests are not missed.
  const isRequest = (line: Uint8Array): boolean => REQUEST.test(latin1Of(line));
  const groups = [lines.filter(isRequest), lines.filter((line) => !isRequest(line))];
  const candidates = [...new Set(proposals(SCORED_PRIORITIES, sampleOf(lines, referenceMs)))].flatMap(
    (formatString) => {
      const format = formatByName(formatString);
      if (format.mixing !== undefined) return [];
      // Any line with a timestamp and enough words parses as a request of a load balancer, but has no status.
      const evidence = supplyOf(format) === "records" ? 2 : 1;
      const records = groups
        .flatMap((group) => recordsAmong(format, group))
        .filter((line) => foundIn(format, line) >= evidence);
      // The format will also supply the columns of the lines that it parses by accident.
      const isReliable =
        records.length > 0 && records.length * 2 > lines.filter((line) => readLine(format, line) !== "unparsed").length;
      return isReliable && canMix(format) && !dropsEndOfTimestamp(format, records)
        ? { formatString, format, records }
        : [];
    },
  );
  let rest = lines;
  while (formats.length < MAX_OTHER_FORMATS - 2) {
    const open = new Set(rest);
    const scores = candidates.map(
      ({ format, records }) => rankOf(format) * records.filter((line) => open.has(line)).length,
    );
    const best = Math.max(0, ...scores);
    const chosen = best > 0 ? candidates[scores.indexOf(best)] : undefined;
    if (chosen === undefined) break;
    formats.push(withCheckedName(chosen.formatString, chosen.records));
    rest = rest.filter((line) => readLine(chosen.format, line) === "unparsed");
  }
  // A general format may also parse the lines of a specific one, so it is tried later.
  return { formats: formats.toSorted((left, right) => rankOf(formatByName(right)) - rankOf(formatByName(left))), rest };
}
