/** Selects the gaps of kept logs that concern a request. */

import { compileGlob } from "../../base/glob.js";
import { unrotatedPath } from "../../base/rotated-names.js";
import type { Gap } from "../../job/gaps.js";
import { compilePermitted, permittedGlobs } from "../../job/source-rights.js";
import type { DescribeRequest, GapSummary } from "../../ports/source-catalog.js";
import { describeGaps } from "../../sources/gaps/describe-gaps.js";
import { keptNameAt } from "./select-streams.js";

/**
 * `paths` are the files and streams that the glob matched. A gap has the path from when it occurred, and the lines around it
 * have moved on since, so it counts for every file of its log.
 */
export function describeKeptGaps(
  gaps: readonly Gap[],
  { source, glob, extent, submitter }: DescribeRequest,
  paths: readonly string[],
): readonly GapSummary[] {
  if (gaps.length === 0) return [];
  const { matches } = compileGlob(glob);
  const permitted = compilePermitted(permittedGlobs(submitter?.sources, source));
  const logs = new Set(paths.map(unrotatedPath));
  const isRead = (path: string, { toMs }: Gap): boolean =>
    permitted.matches(path) && (matches(path) || logs.has(unrotatedPath(path)) || matches(keptNameAt(path, toMs)));
  return describeGaps(gaps, extent, isRead);
}
