/** Finds what needs attention in a message log. */

import { formatCount, formatShare } from "../figures.js";
import { type Finding, MAX_USUAL_ERROR_SHARE, sparseEnd, unparsedLines } from "../verdict/findings.js";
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
}

const MIN_ERRORS = 10;
const MUCH_ERROR_SHARE = 0.01;
const MUCH_WARNING_SHARE = 0.1;
/**
 * Above this fraction, the log is assumed to contain only errors (or only warnings), so the fraction is not a finding.
 */
const ONE_LEVEL_SHARE = 0.9;
const MUCH_MORE = 1.5;
/** In standard deviations. */
const MIN_DISTANCE = 2.6;
const MAX_LISTED = 3;
/** A new error with fewer occurrences is only a warning. */
const SEVERAL = 3;
/** The probability that some old error has all its occurrences in the last period. */
const MAX_CHANCE = 0.01;

export function logFindings(state: LogState): readonly Finding[] {
  const { messages, periods } = state;
  const sparse = periods === undefined ? [] : sparseEnd(count(messages, "now"), count(messages, "hits"), "levels");
  return [...sparse, ...errorsOf(state), ...newErrors(state), ...warningsOf(state), ...unparsedLines(state)];
}

/** Tests whether a template first appears in the comparison period. */
export const isNew = ({ now, hits }: LogMessage, periods: Periods | undefined): boolean =>
  periods !== undefined && now > 0 && now === hits;

const count = (messages: readonly LogMessage[], figure: "hits" | "now" | "before"): number =>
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

function shareFinding(subject: string, share: number, suffix = ""): Finding {
  return { tone: "warn", subject, text: `are ${formatShare(share)} of messages${suffix}`, panel: "levels" };
}

function errorsOf({ messages, periods, hasLevels }: LogState): readonly Finding[] {
  const errors = messages.filter(({ level }) => level === "error");
  const time = periods === undefined ? "hits" : "now";
  const [now, all, before] = [count(errors, time), count(messages, time), count(errors, "before")];
  const isMuch = isFrequent("error", { count: now, all }, { isCompared: periods !== undefined, hasLevels });
  if (periods === undefined) return isMuch ? [shareFinding("Errors", now / all)] : [];
  if (now < MIN_ERRORS) return [];
  // Errors that only follow the traffic have not risen. In a log with little else, that cannot be known.
  const [others, othersBefore] = [all - now, count(messages, "before") - before];
  const expected = before * (othersBefore > before ? Math.max(1, others / othersBefore) : 1);
  const hasRisen = now > expected * MUCH_MORE && now - expected > MIN_DISTANCE * Math.sqrt(now + expected + 1);
  if (hasRisen) {
    const text = `rose from ${formatCount(before)} to ${formatCount(now)}`;
    return [{ tone: "bad", subject: "Errors", text, panel: "levels" }];
  }
  return isMuch ? [shareFinding("Errors", now / all, ` in ${periods.subject}, about the same as before`)] : [];
}

/** Reports warnings only if they are frequent, since most logs have a few. */
function warningsOf({ messages, periods, hasLevels }: LogState): readonly Finding[] {
  const time = periods === undefined ? "hits" : "now";
  const warnings = count(
    messages.filter(({ level }) => level === "warning"),
    time,
  );
  const all = count(messages, time);
  if (!isFrequent("warning", { count: warnings, all }, { isCompared: periods !== undefined, hasLevels })) return [];
  return [shareFinding("Warnings", warnings / all, periods === undefined ? "" : ` in ${periods.subject}`)];
}

function newErrors({ messages, periods }: LogState): readonly Finding[] {
  const errors = messages.filter(({ level }) => level === "error");
  const fresh = errors.filter((message) => isNew(message, periods));
  // Where rare errors keep turning up, a first occurrence is no news (Good, 1953).
  const areRareUsual = errors.some((message) => message.hits < SEVERAL && !isNew(message, periods));
  const recent = count(messages, "now") / count(messages, "hits");
  const found = fresh.filter(({ now }) => !areRareUsual || recent ** now * errors.length < MAX_CHANCE);
  if (found.length > MAX_LISTED) {
    const text = "appeared for the first time";
    const tone = found.some(({ now }) => now >= SEVERAL) ? "bad" : "warn";
    return [{ tone, subject: `${found.length} distinct errors`, text, panel: "new-messages" }];
  }
  return found.map(({ template, now }) => {
    const times = now === 1 ? "once" : `${formatCount(now)} times`;
    const tone = now < SEVERAL ? "warn" : "bad";
    return { tone, subject: template, text: `is a new error, seen ${times}`, panel: "new-messages" };
  });
}
