/** Compares the timestamps of a sample with the file's modification time, to find their year. */

import { DAY_MS } from "../../../base/time-units.js";
import { parseTime } from "../../time/time-layouts.js";
import { formatByName } from "../definitions/formats.js";
import { CONTAINER_WRAPPERS } from "../definitions/known/container-logs.js";
import { monthOf } from "../definitions/known/yearless-logs.js";
import { splitLines } from "../lines/lines.js";
import { type FormatSample, linesOf, partsOf, spread } from "../lines/sample-lines.js";
import type { Format } from "../model/format.js";
import { type FormatSpec, hasMonth, mapMonths } from "../model/format-spec.js";
import { latin1Of } from "../model/latin1.js";
import { parseSpec, printBase, printPrefix, printSpec } from "../model/spec-syntax.js";
import { lineTime } from "../parsing/parse-line.js";
import { EDGE_BYTES, EDGE_LINES } from "./wall-clock.js";

const YEAR_MS = 365.25 * DAY_MS;

/** Returns the first or the last timestamp of a sample, in Unix milliseconds. */
export function edgeTimeMs(format: Format, sample: FormatSample, edge: "first" | "last"): number | undefined {
  const text = partsOf(sample).at(edge === "first" ? 0 : -1) ?? sample.bytes;
  const lines =
    edge === "first" ? splitLines(text.subarray(0, EDGE_BYTES)) : splitLines(text.subarray(-EDGE_BYTES)).toReversed();
  for (const line of lines.slice(0, EDGE_LINES)) {
    const time = lineTime(format, line);
    if (typeof time === "bigint") return Number(time / 1000n);
  }
  return undefined;
}

/** If the first line seems to be this many months before the last, the lines are probably not in order. */
const MAX_SPAN_MONTHS = 10;

/**
 * Corrects the latest possible month of a format without years. A copy of a file can be much newer than its lines. The
 * last line cannot be in the future, and the first line precedes it, even across a year boundary. A timestamp
 * with a year in the same file overrides both.
 */
export function withYearOfSample(format: string, sample: FormatSample): string {
  if (!isYearless(format)) return format;
  const reference = monthsOf(sample.referenceMs + DAY_MS);
  const inMonth = (text: string, from: number, to: number): string =>
    printSpec(mapMonths(parseSpec(text), (month) => (month === monthText(from) ? monthText(to) : month)));
  const latest = Math.min(reference, latestMonth(formatByName(format), sample) ?? reference);
  const bounded = inMonth(format, reference, latest);
  const years = Math.round((yearLeadMs(bounded, sample) ?? 0) / YEAR_MS);
  return years <= 0 ? bounded : inMonth(bounded, latest, latest - 12 * years);
}

export const isYearless = (format: string): boolean => hasMonth(parseSpec(format));

const monthsOf = (ms: number): number => new Date(ms).getUTCFullYear() * 12 + new Date(ms).getUTCMonth();
const monthText = (months: number): string => monthOf(Date.UTC(Math.floor(months / 12), months % 12));

function latestMonth(format: Format, sample: FormatSample): number | undefined {
  const [firstMs, lastMs] = (["first", "last"] as const).map((edge) => edgeTimeMs(format, sample, edge));
  if (firstMs === undefined || lastMs === undefined) return undefined;
  const last = monthsOf(lastMs) - (lastMs > sample.referenceMs + DAY_MS ? 12 : 0);
  const span = (((last - monthsOf(firstMs)) % 12) + 12) % 12;
  const isRecent = monthsOf(sample.referenceMs + DAY_MS) - Math.min(last, monthsOf(firstMs)) < 24;
  return span < MAX_SPAN_MONTHS && (isRecent || isInContainer(format)) ? last - span + 11 : undefined;
}

/** A container runtime dates every line, so the year is certain however old the log is. */
const isInContainer = ({ name }: Format): boolean =>
  parseSpec(name).prefixes.some(
    (prefix) => prefix.kind === "wrapper" && CONTAINER_WRAPPERS.some((wrapper) => wrapper.name === prefix.name),
  );

/** Returns how far the timestamps without a year are ahead of those with one, or undefined if there is no evidence. */
export const yearLeadMs = (text: string, sample: FormatSample): number | undefined =>
  headerLeadMs(text, sample) ?? neighborLeadMs(text, sample);

const DATED = /^.{0,120}?(\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:.*|\d\d\/\w{3}\/\d{4}:.*)/;
const PROBED_LINES = 10;

/** Returns the sampled timestamps that have no year. Only those depend on the month in the format string. */
export function yearlessTimesMs(text: string, lines: readonly Uint8Array[]): readonly number[] {
  const timesBy = (name: string): readonly unknown[] => {
    const format = formatByName(name);
    return [format, ...(format.others?.formats ?? [])].flatMap((one) =>
      spread(lines, PROBED_LINES).map((line) => lineTime(one, line)),
    );
  };
  const shifted = timesBy(printSpec(mapMonths(parseSpec(text), () => "2000-12")));
  return timesBy(text).flatMap((time, index) =>
    typeof time === "bigint" && time !== shifted[index] ? Number(time / 1000n) : [],
  );
}

/** Compares them with any timestamp of the same day near the start of a line. The latest year counts. */
function neighborLeadMs(text: string, sample: FormatSample): number | undefined {
  const { sampled } = linesOf(sample);
  const dated = sampled.flatMap((line) => {
    const time = parseTime("any", DATED.exec(latin1Of(line.subarray(0, 160)))?.[1] ?? "");
    return time === undefined ? [] : Number(time.micros / 1000n);
  });
  if (dated.length === 0) return undefined;
  const leads = yearlessTimesMs(text, sampled)
    .flatMap((timeMs) => dated.map((datedMs) => timeMs - datedMs))
    .filter((leadMs) => leadMs > -DAY_MS && Math.abs(leadMs - Math.round(leadMs / YEAR_MS) * YEAR_MS) < 1.5 * DAY_MS);
  return leads.length === 0 ? undefined : Math.min(...leads);
}

/** Separates the outermost header without a year from the main format of the text after it. */
function splitHeader({ prefixes, base }: FormatSpec): { readonly header?: string; readonly message: FormatSpec } {
  const wrapper = prefixes.find((prefix) => prefix.kind === "wrapper" && prefix.month !== undefined);
  const others = prefixes.filter((prefix) => prefix !== wrapper && prefix.kind !== "mixed");
  if (wrapper !== undefined) return { header: printPrefix(wrapper), message: { prefixes: others, base } };
  if (base.kind !== "yearless") return { message: { prefixes: others, base } };
  return { header: printBase(base), message: { prefixes: others, base: { kind: "plain", options: {} } } };
}

/**
 * Returns how far a syslog header is ahead of a timestamp in its own message, if both denote the same moment apart from
 * the year and the zone. Returns undefined if no message has such a timestamp with a year.
 */
function headerLeadMs(text: string, sample: FormatSample): number | undefined {
  const { header } = splitHeader(parseSpec(text));
  if (header === undefined || header === text || formatByName(header).takesYearFromMessage !== true) return undefined;
  const format = formatByName(text);
  const inZone = (one: Format): Format => (format.zone === undefined ? one : { ...one, zone: format.zone });
  const outer = inZone(formatByName(header));
  const inner = (format.others?.supply === "details" ? format.others.formats.map(inZone) : [format]).filter(
    ({ name }) => !hasMonth(splitHeader(parseSpec(name)).message),
  );
  for (const line of linesOf(sample).sampled) {
    const timeBy = (one: Format): unknown => lineTime(one, line);
    const [own, headers] = [inner.map(timeBy).find((time) => time !== undefined), timeBy(outer)];
    if (typeof own !== "bigint" || typeof headers !== "bigint" || own === headers) continue;
    const leadMs = Number((headers - own) / 1000n);
    if (Math.abs(leadMs - Math.round(leadMs / YEAR_MS) * YEAR_MS) < 2 * DAY_MS) return leadMs;
  }
  return undefined;
}

/** Returns a format string for another file of the same log, which was last modified at a Unix time. */
export const formatAsOf = (format: string, mtimeMs: number): string =>
  isYearless(format) ? printSpec(mapMonths(parseSpec(format), () => monthOf(mtimeMs))) : format;
