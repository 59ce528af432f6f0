/** Decides which jobs read old kept logs in bundles. Otherwise, a search of 100,000 former pods would have as many files. */

import { MIN_UNBUNDLED_LOGS } from "../job/bundled-files.js";
import { allFilesOf, type Manifest } from "../job/manifest.js";
import { fileCountOf } from "../job/manifest-entry.js";
import type { JobRequest } from "../job/request.js";
import { isLimited } from "../job/source-rights.js";
import type { PlanJob } from "../ports/planner.js";
import { labelColumnsOf } from "./columns/query-pods.js";

/** Workloads, labels, limited rights and overlapping globs need the path of each file. A plain query keeps its order of files. */
export const mayBundleLogs = ({ request }: PlanJob, globsOfSource: number): boolean =>
  request.dropsHolders === true &&
  globsOfSource === 1 &&
  labelColumnsOf(request) === undefined &&
  !isLimited(request.submitter?.sources);

/** Whether a request needs the pods of logs that an earlier job may have bundled. */
export function needsUnbundledLogs(request: JobRequest, earlier: Manifest): boolean {
  if (labelColumnsOf(request) === undefined || labelColumnsOf(earlier.request) !== undefined) return false;
  const counts = new Map<string | null, number>();
  for (const entry of allFilesOf(earlier)) counts.set(entry.node, (counts.get(entry.node) ?? 0) + fileCountOf(entry));
  return [...counts.values()].some((count) => count >= MIN_UNBUNDLED_LOGS);
}
