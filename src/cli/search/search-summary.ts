/** The lines after the records of a search: a histogram, the number of matches, and what was read. */

import { formatByteSize } from "../../base/byte-size.js";
import { microsOf } from "../../base/unix-time.js";
import { wrapWords } from "../../base/wrap-words.js";
import type { TimeRange } from "../../client/query-client.js";
import type { MatchCount } from "../../client/search/histogram.js";
import type { SearchSummary } from "../../client/search/search-logs.js";
import type { RecordPrinter } from "./record-printer.js";

const MAX_BARS = 60;
const SECOND = 1_000_000n;
const MINUTE = 60n * SECOND;

/** Returns one line, or an empty string if the matches do not span any time. */
export function histogramLine(counts: readonly MatchCount[], range: TimeRange, printer: RecordPrinter): string {
  const timed = counts.flatMap(([time, count]) => (time === null ? [] : [{ time, count }]));
  timed.sort((left, right) => Number(left.time - right.time));
  const [first, last] = [timed[0]?.time, timed.at(-1)?.time];
  if (first === undefined || last === undefined || timed.length < 2 || first === last) return "";
  const start = range.sinceMs === undefined ? first : microsOf(range.sinceMs);
  const end = range.untilMs === undefined ? last + 1n : microsOf(range.untilMs);
  if (end <= start) return "";
  const [from, to] = [printer.clock(start), printer.clock(end)];
  const clockLength = end - start < 10n * MINUTE ? "14:20:00".length : "14:20".length;
  const labelOf = ({ date, time }: typeof from): string =>
    `${from.date === to.date ? "" : `${date} `}${time.slice(0, clockLength)}`;
  const space = Math.max(10, Math.min(MAX_BARS, printer.options.width - 2 * (labelOf(from).length + 1)));
  // Each bar covers a whole number of the units that were counted, so that a steady rate looks flat.
  const unit = timed.every(({ time }) => time % MINUTE === 0n) ? MINUTE : SECOND;
  const step = ((end - start - 1n) / (BigInt(space) * unit) + 1n) * unit;
  const bars = new Array<number>(Number((end - start - 1n) / step) + 1).fill(0);
  for (const { time, count } of timed) {
    const index = Math.max(0, Math.min(bars.length - 1, Number((time - start) / step)));
    bars[index] = (bars[index] ?? 0) + count;
  }
  return `${labelOf(from)} ${printer.sparkline(bars)} ${labelOf(to)}\n`;
}

const number = (count: number): string => String(count).replace(/\B(?=(?:\d{3})+$)/g, ",");

/** Returns lines with newlines, wrapped at `width`. `counts` are those of all matches, if known. */
export function summaryLines(
  { matches, cursor, bytes, ruledOutBytes = 0 }: SearchSummary,
  counts: readonly MatchCount[] | undefined,
  elapsedMs: number,
  { prefix, width, showsCursor }: { readonly prefix: string; readonly width: number; readonly showsCursor: boolean },
): readonly string[] {
  const total = counts?.reduce((sum, [, count]) => sum + count, 0);
  const noun = (count: number): string => `${number(count)} ${count === 1 ? "match" : "matches"}`;
  const newest = total === undefined ? noun(matches) : `${number(matches)} of ${noun(total)}`;
  const found = cursor !== null ? `Newest ${newest}` : matches === 0 ? "No matches" : noun(matches);
  const indexed = ruledOutBytes === 0 ? "" : `; the index ruled out ${formatByteSize(ruledOutBytes)}`;
  const line = `${found}. Read ${formatByteSize(bytes)} in ${(elapsedMs / 1000).toFixed(1)} s${indexed}.`;
  const lines = [`${wrapWords(prefix + line, width, prefix.length)}\n`];
  if (cursor === null) return lines;
  if (!showsCursor) return [...lines, `${prefix}For older matches, add --all or -n COUNT.\n`];
  // The flag stays with its value, so that both can be copied at once.
  const [advice, flag] = [`${prefix}For older matches, add --all or`, `--cursor ${cursor}`];
  return [...lines, `${advice}${advice.length + flag.length < width ? " " : "\n"}${flag}\n`];
}
