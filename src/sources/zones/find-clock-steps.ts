/**
 * Finds where the timestamps of a file step back: at the end of daylight saving time, and after twelve months without a year.
 * A scan reports a step that this search misses in a note.
 */

import { orElse } from "../../base/or-else.js";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../base/time-units.js";
import {
  type ClockStep,
  directiveOf,
  formatAsOf,
  isYearless,
  splitZone,
  steppedSegmentsOf,
  withSteps,
} from "../../engine/front/formats.js";
import { offsetsOf, timeZoneNamed } from "../../engine/front/time.js";
import { type ReadAt, readerOfBytes } from "../files/read-at.js";
import type { SampledFormat } from "../model/source.js";
import { LineTimes, type TimedLine } from "./line-times.js";

export interface PlainText {
  readonly size: number;
  readonly mtimeMs: number;
  /** Calls `use` with a reader of the text. Only a format that can have steps needs it. */
  readonly open: <Result>(use: (read: ReadAt) => Result) => Result;
}

/** The local times from `startMs` to `endMs` occur twice, because the clocks are set back at the Unix time `atMs`. */
interface SetBack {
  readonly atMs: number;
  readonly startMs: number;
  readonly endMs: number;
}

const YEAR_MS = 365 * DAY_MS;
/** A log that seems to go back by a year less this pause has continued in the next year. A clock that is reset makes other leaps. */
const MAX_PAUSE_MS = 31 * DAY_MS;
/** This many lines must stay in the new year. */
const CONFIRMING_LINES = 3;
/** Lines that are a little late are no sign of the second hour. */
const MIN_SET_BACK_MS = 5 * MINUTE_MS;
/** No zone sets its clocks back by more than this. */
const MAX_SET_BACK_MS = 2 * HOUR_MS;
/** More steps mean that the lines are not in order. */
const MAX_STEPS = 32;

/** The modification time at which a file was last found to have no steps. A file that only grows keeps its object. */
const steplessAtMs = new WeakMap<SampledFormat, number>();

function setBacksOf(zone: string | undefined): readonly SetBack[] {
  const rules = zone === undefined ? undefined : timeZoneNamed(zone)?.rules;
  const { starts = [], offsets = [] } = rules === undefined ? {} : offsetsOf(rules);
  return starts.flatMap((start, period) => {
    const [atMs, beforeMs, afterMs] = [start, offsets[period - 1], offsets[period]].map((micros = 0n) =>
      Number(micros / 1000n),
    ) as [number, number, number];
    return period > 0 && afterMs < beforeMs ? { atMs, startMs: atMs + afterMs, endMs: atMs + beforeMs } : [];
  });
}

/** Returns the format string with the steps of a file, if it has any. A scan reports any error in reading the file. */
export function formatWithSteps(sampled: SampledFormat, { size, mtimeMs, open }: PlainText): string {
  const { format } = sampled;
  const { zone, format: local } = splitZone(format);
  const setBacks = setBacksOf(zone);
  if ((setBacks.length === 0 && !isYearless(local)) || size === 0 || directiveOf(format) !== undefined) return format;
  // The month in the format changes before a new line can start another year.
  const knownMs = steplessAtMs.get(sampled);
  const isNew = ({ atMs }: SetBack): boolean => atMs <= mtimeMs && atMs + MAX_SET_BACK_MS > (knownMs ?? 0);
  const isKnown = knownMs !== undefined && knownMs <= mtimeMs && !setBacks.some(isNew);
  const steps = isKnown ? [] : orElse(() => open((read) => findSteps(read, size, local, setBacks)), []);
  if (steps.length === 0) steplessAtMs.set(sampled, mtimeMs);
  return steps.length > MAX_STEPS ? format : withSteps(format, steps);
}

/**
 * Like {@link formatWithSteps}, for a text that must be decoded. `decode` returns all of it, or undefined if it is too long. It is
 * called only if the clocks were set back between the first timestamp, `firstMs`, and the last write.
 */
export function encodedFormatWithSteps(
  sampled: SampledFormat,
  { firstMs, mtimeMs }: { readonly firstMs?: number | undefined; readonly mtimeMs: number },
  decode: () => Uint8Array | undefined,
): string {
  const isWithin = ({ atMs }: SetBack): boolean => firstMs !== undefined && atMs >= firstMs && atMs <= mtimeMs;
  const text = setBacksOf(splitZone(sampled.format).zone).some(isWithin) ? orElse(decode, undefined) : undefined;
  return text === undefined ? sampled.format : formatOfWholeText(sampled, text, mtimeMs);
}

export const formatOfWholeText = (sampled: SampledFormat, text: Uint8Array, mtimeMs: number): string =>
  formatWithSteps(sampled, { size: text.length, mtimeMs, open: (use) => use(readerOfBytes(text)) });

function findSteps(read: ReadAt, size: number, format: string, setBacks: readonly SetBack[]): readonly ClockStep[] {
  const years = isYearless(format) ? yearSteps(read, size, format) : [];
  if (setBacks.length === 0) return years;
  const segments = steppedSegmentsOf(withSteps(format, years));
  const hours = segments.flatMap((segment, index) => {
    const times = new LineTimes(read, size, segment.format);
    const [first, last] = [times.from(segment.start), times.before(segments[index + 1]?.start ?? size)];
    return first && last ? setBacks.flatMap((setBack) => hourStep(times, setBack, first, last) ?? []) : [];
  });
  return [...years, ...hours];
}

function yearSteps(read: ReadAt, size: number, format: string): readonly ClockStep[] {
  const times = new LineTimes(read, size, format);
  const [first, last] = [times.from(0), times.before(size)];
  if (first === undefined || last === undefined) return [];
  const lacksYear = ({ start, localMs }: TimedLine): boolean =>
    new LineTimes(read, size, formatAsOf(format, 0)).from(start)?.localMs !== localMs;
  return times.stepsBack(DAY_MS, first, last).flatMap(([before, after]) => {
    let line: TimedLine | undefined = after;
    for (let count = 0; count < CONFIRMING_LINES && line !== undefined; count += 1) {
      if (before.localMs - line.localMs < (count === 0 ? YEAR_MS - MAX_PAUSE_MS : YEAR_MS / 2)) return [];
      line = times.from(line.end);
    }
    return lacksYear(before) && lacksYear(after) ? { start: after.start } : [];
  });
}

function hourStep(times: LineTimes, setBack: SetBack, first: TimedLine, last: TimedLine): ClockStep | undefined {
  const { atMs, startMs, endMs } = setBack;
  if (first.localMs >= endMs || last.localMs < startMs) return undefined;
  const [from, to] = [times.lastBefore(startMs, first, last), times.lastBefore(endMs, first, last)];
  const isRepeated = ({ localMs }: TimedLine): boolean => localMs >= startMs && localMs < endMs;
  const steps = times.stepsBack(MIN_SET_BACK_MS, from, to).filter((pair) => pair.every(isRepeated));
  const [[, after] = []] = steps;
  return after === undefined || steps.length > 1 ? undefined : { start: after.start, setBackSeconds: atMs / 1000 };
}
