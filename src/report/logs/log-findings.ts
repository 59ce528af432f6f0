/** Finds what needs attention in a message log. */

import { formatCount, formatShare } from "../figures.js";
import { during, type Finding, MAX_USUAL_ERROR_SHARE, sparseEnd, unparsedLines } from "../verdict/findings.js";
import type { Periods } from "../verdict/periods.js";
import type { LevelClass } from "./level-classes.js";

/** A message template and its counts. */
export interface LogMessage {
  readonly template: string;
  readonly level: LevelClass;
  readonly hits: number;
  /** Counts in the two compared periods. */
  readonly now: number;
  readonly before: number;
}

export interface LogState {
  readonly messages: readonly LogMessage[];
  readonly periods: Periods | undefined;
  readonly lines: number;
  readonly unparsed: number;
  /** False if most levels were inferred from keywords. */
  readonly hasLevels: boolean;
  /** Whether the incidents include new errors. Only they are then `bad`. */
  readonly isAnalyzed: boolean;
}

const MIN_ERRORS = 10;
const MUCH_ERROR_SHARE = 0.01;
const MUCH_WARNING_SHARE = 0.1;
/**
 * Above this fraction, the log is assumed to contain only errors (or only warnings), so the fraction is not a finding.
 */
const ONE_LEVEL_SHARE = 0.9;
const MAX_LISTED = 3;
/** A new error with fewer occurrences is only a warning. */
const SEVERAL = 3;
/** The probability that some old error has all its occurrences in the last period. */
const MAX_CHANCE = 0.01;

export function logFindings(state: LogState): readonly Finding[] {
  const { messages, periods } = state;
  const sparse = periods === undefined ? [] : sparseEnd(sumOf(messages, "now"), sumOf(messages, "hits"), "levels");
  return [
    ...sparse,
    ...shareOf("error", "Errors", state),
    ...newErrors(state),
    ...shareOf("warning", "Warnings", state),
    ...unparsedLines(state),
  ];
}

/** Tests whether a template first appears in the comparison period. */
export const isNew = ({ now, hits }: LogMessage, periods: Periods | undefined): boolean =>
  periods !== undefined && now > 0 && now === hits;

/** Sums one of the counts of some templates. */
export const sumOf = (messages: readonly LogMessage[], figure: "hits" | "now" | "before"): number =>
  messages.reduce((sum, message) => sum + message[figure], 0);

/** Whether `count` errors or warnings among `all` messages are a finding, even if they have not risen. */
export function isFrequent(
  level: LevelClass,
  { count, all }: { readonly count: number; readonly all: number },
  { isCompared, hasLevels }: { readonly isCompared: boolean; readonly hasLevels: boolean },
): boolean {
  const share = count / Math.max(1, all);
  // A keyword in nearly every record is part of the format, such as `Killed: 0`.
  if (level === "error" && !isCompared) return share >= MUCH_ERROR_SHARE && (hasLevels || share <= ONE_LEVEL_SHARE);
  const minShare = level === "error" ? MAX_USUAL_ERROR_SHARE : MUCH_WARNING_SHARE;
  return count >= MIN_ERRORS && share >= minShare && share <= ONE_LEVEL_SHARE;
}

/** Most logs have a few errors and warnings. Whether they rose is decided by the incidents. */
function shareOf(level: LevelClass, subject: string, { messages, periods, hasLevels }: LogState): readonly Finding[] {
  const time = periods === undefined ? "hits" : "now";
  const own = messages.filter((message) => message.level === level);
  const share = { count: sumOf(own, time), all: sumOf(messages, time) };
  if (!isFrequent(level, share, { isCompared: periods !== undefined, hasLevels })) return [];
  const text = `are ${formatShare(share.count / share.all)} of messages${during(periods?.subject)}`;
  return [{ tone: "warn", subject, text, panel: "levels" }];
}

function newErrors({ messages, periods, isAnalyzed }: LogState): readonly Finding[] {
  const errors = messages.filter(({ level }) => level === "error");
  const fresh = errors.filter((message) => isNew(message, periods));
  // Where rare errors keep turning up, a first occurrence is no news (Good, 1953).
  const areRareUsual = errors.some((message) => message.hits < SEVERAL && !isNew(message, periods));
  const recent = sumOf(messages, "now") / sumOf(messages, "hits");
  const found = fresh.filter(({ now }) => !areRareUsual || recent ** now * errors.length < MAX_CHANCE);
  if (found.length > MAX_LISTED) {
    const text = "appeared for the first time";
    const tone = !isAnalyzed && found.some(({ now }) => now >= SEVERAL) ? "bad" : "warn";
    return [{ tone, subject: `${found.length} distinct errors`, text, panel: "new-messages" }];
  }
  return found.map(({ template, now }) => {
    const times = now === 1 ? "once" : `${formatCount(now)} times`;
    const tone = isAnalyzed || now < SEVERAL ? "warn" : "bad";
    return { tone, subject: template, text: `is a new error, seen ${times}`, panel: "new-messages" };
  });
}
