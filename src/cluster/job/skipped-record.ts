/** Ends a job whose root finished, possibly without some ranges that crash the reader. */

import { treeShapeOf } from "../../job/manifest.js";
import { plannedFraction } from "../../job/missing-input.js";
import { isCutEnd, NOTHING_SKIPPED, skippedBytes, skippedNames } from "../../job/skipped.js";
import { bytesOf, rootOf } from "../../job/tree.js";
import type { JobInput } from "./job-events.js";
import { completedRecord, failedRecord, incompleteRecord, type JobRecord } from "./job-record.js";

/** Maximum number of ranges listed in an error message. */
const MAX_NAMED = 5;

export type WholeAnswer = Pick<Extract<JobInput, { kind: "root-done" }>, "result" | "counters" | "skipped">;

/**
 * Returns the usual final record if nothing was skipped. Otherwise the job is INCOMPLETE if that is allowed, or FAILED.
 */
export function endedRecord(
  record: JobRecord,
  { result, counters, skipped = NOTHING_SKIPPED }: WholeAnswer,
): JobRecord {
  if (skipped.length === 0) return completedRecord(record, result, counters);
  const { manifest } = record;
  if (!manifest.request.allowIncomplete) {
    const names = skippedNames(manifest, skipped);
    const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : "";
    const ranges = names.slice(0, MAX_NAMED).join("; ");
    const cause = skipped.every(isCutEnd) ? "some lines are lost" : "reading these ranges crashed three times in a row";
    const message = `${cause}: ${ranges}${more}; pass --allow-incomplete to skip them`;
    return failedRecord(record, { code: "INPUT_SKIPPED", message });
  }
  const shape = treeShapeOf(manifest);
  const share = 1 - skippedBytes(skipped) / Math.max(1, bytesOf(shape, rootOf(shape)));
  const coverage = plannedFraction(manifest) * share;
  return incompleteRecord(record, { result, counters, coverage, missing: [], skipped });
}
