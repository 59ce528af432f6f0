/** Says what an analysis could not decide or check. */

import { groupsOf } from "../../base/group-by.js";
import type { Clock } from "../causes/summary.js";
import { ERROR_WORDS } from "../error-conditions.js";
import type { Counted } from "../failures/count-failures.js";
import { errorKindsOf } from "../failures/error-kinds.js";
import { Services } from "../failures/services.js";
import { type MatchWords, slowNoun } from "../incidents/describe-incident.js";
import { undecidedErrors } from "../incidents/new-errors.js";
import type { Surge } from "../incidents/surges.js";
import type { RunQuery } from "../run-query.js";
import type { LogFile } from "../series/dimensions.js";
import { countText, quoted } from "../series/phrases.js";
import { MAX_KINDS, type Timeline } from "../series/timeline.js";

const MAX_LISTED = 5;

/** For logs without an incident of errors. */
export function undecidedSentences(
  { measures, timeline }: Counted,
  files: readonly LogFile[],
  clock: Clock,
): readonly string[] {
  const kinds = undecidedErrors(errorKindsOf(timeline, new Services(files, measures.serviceField)), timeline);
  if (kinds.length === 0) return [];
  const listed = kinds
    .slice(0, MAX_LISTED)
    .map(
      ({ service, pattern, count, firstMs }) =>
        `${quoted(pattern)} in ${service} (${countText(count)} since ${clock(firstMs, true)})`,
    );
  const more = kinds.length > MAX_LISTED ? `, and ${countText(kinds.length - MAX_LISTED)} more` : "";
  return [
    `The logs are too short to tell whether these errors are new: ${listed.join(", ")}${more}.`,
    "To decide, analyze a longer period, or name healthy logs with --baseline-input.",
  ];
}

export const kindLimitSentences = ({ kinds = [] }: Timeline): readonly string[] =>
  kinds.length < MAX_KINDS
    ? []
    : [
        `A rare new error may have been missed, because the files have over ${countText(MAX_KINDS)} error patterns in all. Select fewer inputs, or pass --since.`,
      ];

/** Mentions the largest blip of each kind. */
export const blipSentences = (blips: readonly Surge[], { noun, timing }: MatchWords, clock: Clock): readonly string[] =>
  groupsOf(blips, ({ thresholdMs, restarted }) => restarted ?? thresholdMs === undefined).map((own) => {
    const { thresholdMs, onsetMs, rise, restarted } = own.reduce((a, b) => (b.rise.matches > a.rise.matches ? b : a));
    const size = `${countText(rise.matches)} in all${own.length > 1 ? `, the largest of ${own.length} blips` : ""}`;
    if (restarted !== undefined)
      return `A blip of ${noun} at ${clock(onsetMs, true)} lasted only while ${restarted} restarted: ${size}.`;
    return `A blip of ${thresholdMs === undefined ? noun : slowNoun(timing, thresholdMs)} at ${clock(onsetMs, true)} is too brief or sparse for an incident${rise.isOngoing ? " so far" : ""}: ${size}.`;
  });

/** For logs without errors. Counts the warnings, or else the records of a lower level, that mention a failure. */
export async function lowerLevelSentences(run: RunQuery): Promise<readonly string[]> {
  const sql = `SELECT _level, count(*), min_by(_pattern, _time) FROM records() WHERE _level IN ('warn', 'info')
    AND _pattern ~ '${ERROR_WORDS}' GROUP BY 1 ORDER BY 1 DESC LIMIT 1`;
  return (await run({ sql })).table.rows.map(([level, count, pattern]) => {
    const records = `${level === "warn" ? "warning" : "info record"}${Number(count) === 1 ? " has" : "s have"}`;
    return `${countText(Number(count))} ${records} a word like "exception" or "failed", as in ${quoted(String(pattern))}.`;
  });
}
