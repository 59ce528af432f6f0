/** Limits the findings in the partial of a restricted node. The query runs again with wider types, and that scan reports the others. */

import { crc32 } from "node:zlib";
import { type Finding, isContradiction } from "../../job/findings.js";
import { NO_COUNTERS } from "../../job/result.js";
import { endOfPartial, partialEndsOf, remarksIn } from "./partial-format.js";

/** Findings are part of each status of a job. `characters` is the sum over their fields. */
export const FINDING_LIMITS = { count: 1_024, characters: 128 * 1024 } as const;

/** Contradictions are omitted first, because they widen no type. One finding always stays, so that no misfit goes unreported. */
function withinLimits(findings: readonly Finding[]): ReadonlySet<Finding> {
  let characters = 0;
  const fits = ({ field }: Finding, index: number): boolean => {
    characters += field.length;
    return index === 0 || (index < FINDING_LIMITS.count && characters <= FINDING_LIMITS.characters);
  };
  return new Set(
    findings.toSorted((left, right) => Number(isContradiction(left)) - Number(isContradiction(right))).filter(fits),
  );
}

/** Returns the same partial if its findings are within the limits. */
export function withBoundedFindings(partial: Uint8Array): Uint8Array {
  const { findings: all = [], ...others } = remarksIn(partial);
  const kept = withinLimits(all);
  if (kept.size === all.length) return partial;
  const start = partial.subarray(0, partial.length - partialEndsOf(partial).end.length);
  const counters = { ...NO_COUNTERS, ...others, findings: all.filter((finding) => kept.has(finding)) };
  return Buffer.concat([start, endOfPartial(crc32(start), { counters })]);
}
