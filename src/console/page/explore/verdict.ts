/** Sums up the counts of a search in the page's headline. */

import { findOnset, type Rise } from "../../../analysis/series/find-onset.js";
import { percentText } from "../../../analysis/series/phrases.js";
import { keptText, namesWithVerb, omittedNodes, type Shortfall } from "../../../analysis/shortfall.js";
import { HOUR_MS, MINUTE_MS } from "../../../base/time-units.js";
import type { Counts, Histogram, Interval } from "../../explore/model.js";
import { counted, numberOf } from "../format.js";
import { spanOf, timeIn } from "../times.js";
import { incidentText } from "./incident-text.js";
import type { Incidents } from "./use-incidents.js";
import type { SearchResult } from "./use-search.js";
import { FOCUSES } from "./view.js";

export interface Verdict {
  readonly tone: "good" | "warn" | "error" | "none" | "busy";
  readonly title: string;
  readonly detail: string;
  /** Whether What's different is the next step. */
  readonly invitesWhy?: boolean;
}

/** A rise of the errors or the warnings in the histogram, which What's different selects by default. */
export interface Spike extends Rise {
  readonly focus: "error" | "warn";
  readonly interval: Interval;
}

const NUMBER_WORDS = ["Two", "Three", "Four"];
const NOTABLE_ERROR_SHARE = 0.01;
const MIN_SILENT_BUCKETS = 6;
/** Buffered writers can lag by less than this. */
const MIN_SILENCE_MS = 2 * MINUTE_MS;

const errorsOf = ({ levels }: Counts): number => (levels.error ?? 0) + (levels.fatal ?? 0);

export const extentOf = ({ startMs, stepMs, buckets }: Histogram): Interval => ({
  sinceMs: startMs,
  untilMs: startMs + buckets * stepMs,
});

/** Returns the lines per bucket that have one of the levels. */
export const seriesOf = ({ buckets, levels }: Histogram, names: readonly string[]): readonly number[] =>
  Array.from({ length: buckets }, (_, index) => names.reduce((sum, name) => sum + (levels[name]?.[index] ?? 0), 0));

/** Returns the number of buckets up to the last line, or all of them unless the logs fell silent for an unusual time. */
function activeBuckets(histogram: Histogram): number {
  const lines = seriesOf(histogram, Object.keys(histogram.levels));
  const active = lines.findLastIndex((count) => count > 0) + 1;
  const silent = histogram.buckets - active;
  const wasSteady =
    active > 0 && lines.slice(Math.max(0, active - MIN_SILENT_BUCKETS * 3), active).every((count) => count > 0);
  return wasSteady && silent >= MIN_SILENT_BUCKETS && silent * histogram.stepMs >= MIN_SILENCE_MS
    ? active
    : histogram.buckets;
}

/** Errors come first. */
export function spikesOf({ counts, search, start, isCounted }: SearchResult): readonly Spike[] {
  const whole = counts?.counts.histogram;
  if (!isCounted || !whole) return [];
  // A rise is not over just because the logs have ended.
  const histogram = search?.text === "" ? { ...whole, buckets: activeBuckets(whole) } : whole;
  return (["error", "warn"] as const).flatMap((focus) => {
    const names = focus === "error" ? ["error", "fatal"] : ["warn"];
    const others = Object.keys(histogram.levels).filter((name) => !names.includes(name));
    const traffic = others.length > 0 && { traffic: seriesOf(histogram, others) };
    const rise = findOnset({ ...histogram, matches: seriesOf(histogram, names), ...traffic });
    if (rise === undefined) return [];
    const { sinceMs = rise.fromMs, untilMs = rise.untilMs } = start?.range ?? {};
    const interval = { sinceMs: Math.max(sinceMs, rise.fromMs), untilMs: Math.min(untilMs, rise.untilMs) };
    return { ...rise, focus, interval };
  });
}

/** Returns a sentence that names what a result lacks, or an empty string. */
export function gapOf(shortfall: Shortfall): string {
  const omitted = shortfall.absentNodes.length > 0 ? omittedNodes(shortfall) : shortfall.missing;
  const kept = keptText(shortfall, (timeMs) => timeIn({ sinceMs: timeMs, untilMs: Date.now() }, timeMs));
  return [omitted.length > 0 && `${namesWithVerb(omitted)} not included.`, kept && `${kept}.`]
    .filter(Boolean)
    .join(" ");
}

export function verdictOf(result: SearchResult, incidents: Incidents): Verdict {
  const { counts, phase, mistake, isCounted } = result;
  if (phase === "failed") return { tone: "error", title: "The search failed.", detail: result.error ?? "" };
  if (mistake !== undefined && !result.isCurrent)
    return { tone: "warn", title: "The search is not valid.", detail: "" };
  if (counts === undefined || !isCounted) {
    const isPartial = result.isCurrent && counts?.key === result.key;
    const detail = isPartial ? `${counted(counts?.counts.lines ?? 0, "line")} so far, newest first.` : "";
    return phase === "stopped"
      ? { tone: "warn", title: "Search stopped.", detail }
      : { tone: "busy", title: "Searching.", detail };
  }
  const verdict = judge(result, counts.counts, incidents);
  const gap = [gapOf(counts.coverage), ...incidents.unchecked].join(" ").trim();
  if (gap === "") return verdict;
  const calm = { tone: "warn", title: `${counted(counts.counts.lines, "line")}.` } as const;
  return { ...verdict, ...(verdict.tone === "good" && calm), detail: `${gap} ${verdict.detail}` };
}

function judge({ search, start, columns }: SearchResult, counts: Counts, { list, rise, check }: Incidents): Verdict {
  const [lines, errors] = [counts.lines, errorsOf(counts)];
  if (lines === 0) return { tone: "none", title: "No lines match.", detail: "" };
  const total = { tone: "none", title: `${counted(lines, "line")}.` } as const;
  if (counts.histogram === null) return { ...total, detail: "They have no timestamps." };
  const range = extentOf(counts.histogram);
  const active = extentOf({ ...counts.histogram, buckets: activeBuckets(counts.histogram) });
  const hasEnded = search?.text === "" && active.untilMs < range.untilMs;
  const ended = hasEnded ? `No lines since ${timeIn(range, active.untilMs)}.` : "";
  if (list.length > 0 && (!hasEnded || list[0]?.kind !== "silent")) return incidentVerdict(list, range, ended);
  if (rise?.focus === "error") return riseVerdict(rise, range, ended);
  if (hasEnded) {
    const detail = `${counted(lines, "line")} before, with ${counted(errors, "error")}.`;
    return { tone: "warn", title: ended, detail, invitesWhy: true };
  }
  if (errors >= lines * NOTABLE_ERROR_SHARE) {
    const share = errors === lines ? "" : `${percentText(errors / lines)} of lines, `;
    const rate = numberOf((errors * MINUTE_MS) / (range.untilMs - range.sinceMs));
    return {
      tone: "warn",
      title: `${counted(errors, "error")}.`,
      detail: `${share}${rate} per minute.`,
      invitesWhy: true,
    };
  }
  if (rise !== undefined) return riseVerdict(rise, range);
  if ((counts.levels.none ?? 0) * 2 > lines)
    return { ...total, detail: "Most have no level, so errors are not counted." };
  const detail = `${errors === 0 ? "No errors" : counted(errors, "error")} from ${spanOf(range)}.`;
  // Short logs have no past that would show their errors to be normal.
  const isLongEnough = range.untilMs - range.sinceMs >= HOUR_MS || (start?.isFitted === true && errors === 0);
  const isWhole = search?.text === "" && isLongEnough;
  if (!isWhole || start?.logsEndMs !== null) return { ...total, detail };
  const unchecked = columns?.durations.length === 0 ? " No field has a response time to check." : "";
  if (check === "done") return { tone: "good", title: "Nothing looks wrong.", detail: detail + unchecked };
  const remark = check === "running" ? "Checking for other incidents." : "Response times could not be checked.";
  return { ...total, detail: `${detail} ${remark}` };
}

function incidentVerdict(incidents: Incidents["list"], range: Interval, remark: string): Verdict {
  const texts = incidents.map((incident) => incidentText(incident, range));
  const tone = texts.some((text) => text.tone === "error") ? "error" : "warn";
  const ongoing = incidents.filter(({ end }) => end === null).length;
  if (ongoing > 1) {
    return {
      tone,
      title: `${NUMBER_WORDS[ongoing - 2] ?? ongoing} things need attention.`,
      detail: remark,
      invitesWhy: true,
    };
  }
  const { title = "", figures = "", origin = "" } = texts[0] ?? {};
  return { tone, title: `${title}.`, detail: [figures, origin, remark].filter(Boolean).join(" "), invitesWhy: true };
}

function riseVerdict(rise: NonNullable<Incidents["rise"]>, range: Interval, remark = ""): Verdict {
  const { title, figures } = incidentText(rise, range, FOCUSES[rise.focus]);
  return { tone: rise.focus, title: `${title}.`, detail: `${figures} ${remark}`, invitesWhy: true };
}
