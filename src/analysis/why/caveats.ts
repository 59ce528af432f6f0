/** Says what an analysis could not decide or check. */

import { quoted } from "../causes/story-text.js";
import { type Clock, countText } from "../causes/summary.js";
import type { Counted } from "../failures/count-failures.js";
import { errorKindsOf } from "../failures/error-kinds.js";
import { Services } from "../failures/services.js";
import { undecidedErrors } from "../incidents/new-errors.js";
import type { LogFile } from "../series/dimensions.js";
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
