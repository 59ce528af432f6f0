/** Finds the formats of the sampled lines that a file's main format does not account for. See mixed-formats.ts. */

import { canonicalValue, RECORD_TIME } from "../canonical/canonical-fields.js";
import { formatByName, linesInside, shortName } from "../definitions/formats.js";
import { ANY_TIMED, RAILS_REQUEST, TIMED_WITH_ZONE, ZONED_START } from "../definitions/known/system-logs.js";
import { canMix, isSyslog, MAX_OTHER_FORMATS, mixedFormatString, supplyOf } from "../definitions/mixed-formats.js";
import { isPlain, plainFormatString, REQUEST_MESSAGES, STATUS_IN_PAIRS } from "../definitions/plain.js";
import { isWrapper, wrappedText } from "../definitions/wrappers.js";
import { startsWithBanner, strayShapes, timedShapes, tracesAsRecords } from "../inference/choose-shapes.js";
import { CLOCK, inferLevel, inferTimed } from "../inference/infer-plain.js";
import { readLine, runFieldProgram } from "../interpreter/field-program.js";
import { isLabeled, startOf } from "../lines/line-roles.js";
import { hasShape, startsRecord } from "../lines/record-shapes.js";
import { isIndented, type SampleLines, withoutComments } from "../lines/sample-lines.js";
import type { Format, OtherFormats } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { lineFormats } from "./detect-lines.js";
import { rankOf, recordsAmong } from "./format-fit.js";

type Lines = readonly Uint8Array[];
type Supply = OtherFormats["supply"];

/** Returns the format string with `or(…)` inside its wrappers, if the sample has records of other formats. */
export function withOtherFormats(text: string, { sampled, referenceMs }: SampleLines, isInSyslog = false): string {
  const wrapped = wrappedText(text);
  if (wrapped !== undefined && isWrapper(wrapped.outer)) {
    const { outer, inner } = wrapped;
    const lines = withoutComments(linesInside(outer, sampled));
    const mixed = withOtherFormats(inner, sampleOf(lines, referenceMs), /^(?:syslog|journal)/.test(outer));
    const isShared = mixed === inner && outer === "compose" && hasOtherService(text, formatByName(inner), sampled);
    return `${outer}:${isShared ? mixedFormatString([plainFormatString({ level: "marked" })], inner) : mixed}`;
  }
  const main = formatByName(text);
  if (!canMix(main) || /^(?:w3c|zeek|vpcflow)$/.test(shortName(text))) return text;
  const mixed = mixedWith(text, supplyOf(main), sampleOf(sampled, referenceMs), isInSyslog);
  // If syslog messages contain no records, the lines without a syslog header can be rows, as in an application log.
  if (mixed !== text || !isSyslog(main)) return mixed;
  const withRows = mixedWith(text, "rows", sampleOf(sampled, referenceMs), isInSyslog);
  return withRows === text && hasBareRequests(sampled) ? mixedFormatString([REQUEST_MESSAGES.name], text) : withRows;
}

/** Whether Compose shows a service without any record of the application log `inner`. Its lines are not damaged records. */
function hasOtherService(text: string, inner: Format, lines: Lines): boolean {
  if (!canMix(inner) || supplyOf(inner) !== "rows") return false;
  const serviceOf = (line: Uint8Array): string | undefined => /^([\w.@-]+) +\| .*\S/.exec(startOf(line))?.[1];
  const services = new Set(lines.flatMap((line) => serviceOf(line) ?? []));
  const hasRecord = (service: string): boolean =>
    lines.some((line) => serviceOf(line) === service && readLine(formatByName(text), line) !== "unparsed");
  return services.size > 1 && ![...services].every(hasRecord);
}

const HAS_STATUS = new RegExp(STATUS_IN_PAIRS);

/** Whether syslog lines have requests and no severities. A line that starts with `<` has a severity. */
const hasBareRequests = (lines: Lines): boolean =>
  lines.some((line) => HAS_STATUS.test(latin1Of(line.subarray(0, 512)))) && lines.every((line) => line[0] !== 0x3c);

const ZONED = new RegExp(`^${ZONED_START}`);

const hasZone = (line: Uint8Array): boolean => ZONED.test(latin1Of(line.subarray(0, HEADER_BYTES)));

/** Returns `text` unchanged if no other format has anything to supply. */
function mixedWith(text: string, supply: Supply, { sampled, referenceMs }: SampleLines, isInSyslog: boolean): string {
  const main = formatByName(text);
  const own = supply === "rows" ? main.startShapes : undefined;
  const hasBanner = own !== undefined && startsWithBanner(sampled, own);
  // .NET indents every line of a message.
  const isShared = hasBanner || isInSyslog || main.name === "dotnet";
  const strayStarts = own === undefined ? [] : [...strayShapes(own, sampled, isShared), ...timedShapes(own, sampled)];
  const strays = sampled.filter(
    (line) => strayStarts.length > 0 && startsRecord(line, strayStarts) && !startsRecord(line, own ?? []),
  );
  const lines = [...new Set([...otherLines(main, supply, sampled), ...strays])];
  if (lines.length === 0 && !hasBanner) return text;
  const { formats, rest } = formatsOf(lines, referenceMs);
  if (supply === "details") {
    const rails = rest.some((line) => readLine(RAILS_REQUEST, line) !== "unparsed") ? [RAILS_REQUEST.name] : [];
    const zoned = formats.includes(ANY_TIMED.name) && lines.some(hasZone) ? [TIMED_WITH_ZONE.name] : [];
    const all = isPlain(main)
      ? [...formats, ...rails, ...otherLayouts(main, rest, referenceMs, 2 - rails.length)]
      : formats.flatMap((format) => (format === ANY_TIMED.name ? [...zoned, format] : format));
    return all.length === 0 ? text : mixedFormatString(all, text);
  }
  const startShapes = strays.length > 0 ? strayStarts : supply === "rows" ? traceShapes(main, sampled) : undefined;
  const last = plainFormatString({ level: "marked", ...inferLevel(rest), ...(startShapes && { begins: startShapes }) });
  const all = [...formats, ...otherLayouts(formatByName(last), rest, referenceMs, 1), last];
  // A damaged line does not make a file mixed. In syslog, every line is a record of some program.
  const isMixed =
    isShared ||
    lines.some(isLabeled) ||
    formats.some((format) => format !== ANY_TIMED.name) ||
    all.some((format) => lines.some((line) => isRecord(formatByName(format), line, main)));
  return isMixed ? mixedFormatString(all, text) : text;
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
  const text = count === 0 ? undefined : inferTimed(sampleOf(untimed, referenceMs));
  return text === undefined ? [] : [text, ...otherLayouts(formatByName(text), untimed, referenceMs, count - 1)];
}

const sampleOf = (lines: Lines, referenceMs: number): SampleLines => ({ head: lines, sampled: lines, referenceMs });

/** A record's timestamp is within this many bytes. */
const HEADER_BYTES = 64;

/** In an access log, a line with its timestamp or with a request and a status is a damaged record. */
const REQUEST = /\[\d\d\/\w{3}\/\d{4}:| HTTP\/[\d.]+" \S/;

/** Returns the texts that may be records of another format. */
function otherLines(main: Format, supply: Supply, lines: Lines): Lines {
  if (isSyslog(main) && supply === "details") return withoutComments(linesInside(main.name, lines));
  const { startShapes, required } = main;
  const isJson = required[0]?.kind === "json";
  const isAccessLog = supply === "records";
  const areAllIndented = lines.every(isIndented);
  return lines.filter((line) => {
    if ((isIndented(line) && !areAllIndented) || (isJson && line[0] === 0x7b)) return false;
    if (isAccessLog && REQUEST.test(latin1Of(line))) return false;
    const continues = startShapes !== undefined && !startsRecord(line, startShapes);
    if (continues && !CLOCK.test(latin1Of(line.subarray(0, HEADER_BYTES)))) return false;
    return isPlain(main) || readLine(main, line) === "unparsed";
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
  const candidates = [...new Set(lineFormats(sampleOf(lines, referenceMs)))].flatMap((text) => {
    const format = formatByName(text);
    // Any line with a timestamp and enough words parses as a request of a load balancer, but has no status.
    const evidence = supplyOf(format) === "records" ? 2 : 1;
    const records = groups
      .flatMap((group) => recordsAmong(format, group))
      .filter((line) => foundIn(format, line) >= evidence);
    // The format will also supply the columns of the lines that it parses by accident.
    const isReliable =
      records.length > 0 && records.length * 2 > lines.filter((line) => readLine(format, line) !== "unparsed").length;
    return isReliable && canMix(format) ? { text, format, records } : [];
  });
  let rest = lines;
  while (formats.length < MAX_OTHER_FORMATS - 2) {
    const open = new Set(rest);
    const scores = candidates.map(
      ({ format, records }) => rankOf(format) * records.filter((line) => open.has(line)).length,
    );
    const best = Math.max(0, ...scores);
    const chosen = best > 0 ? candidates[scores.indexOf(best)] : undefined;
    if (chosen === undefined) break;
    formats.push(chosen.text);
    rest = rest.filter((line) => readLine(chosen.format, line) === "unparsed");
  }
  // A general format may also parse the lines of a specific one, so it is tried later.
  return { formats: formats.toSorted((left, right) => rankOf(formatByName(right)) - rankOf(formatByName(left))), rest };
}
