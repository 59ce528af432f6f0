/** Ends a job at its deadline, either with an incomplete result or with an error that names the unreadable files. */

import { nameList } from "../../base/name-list.js";
import { computes } from "../../job/capable-members.js";
import { isDropped, type Manifest, treeShapeOf } from "../../job/manifest.js";
import { fileName, plannedFraction } from "../../job/missing-input.js";
import { NOTHING_SKIPPED, skippedBytes } from "../../job/skipped.js";
import { bytesOf, rootOf } from "../../job/tree.js";
import { addressText, isRetired, memberIn, type View } from "../member.js";
import { placementOf } from "../placement/placement.js";
import { isPlaced } from "../placement/ring.js";
import type { CoverAnswer } from "./job-events.js";
import { blockedHolderText } from "./job-holders.js";
import { failedRecord, incompleteRecord, type JobFailure, type JobRecord } from "./job-record.js";
import { endedRecord } from "./skipped-record.js";

/** The result that the root could assemble, if any, and the indexes of the missing files. */
export interface Covered {
  readonly answer?: CoverAnswer | undefined;
  readonly missing: readonly number[];
}

/**
 * Returns the final record: the usual one if nothing is missing, INCOMPLETE if that is allowed and there is a result,
 * or FAILED.
 */
export function coveredRecord(record: JobRecord, { answer, missing }: Covered, view: View): JobRecord {
  const { manifest } = record;
  if (answer !== undefined && missing.length === 0) return endedRecord(record, answer);
  if (answer === undefined || !manifest.request.allowIncomplete) {
    return failedRecord(record, deadlineFailure(manifest, missing, view));
  }
  const shape = treeShapeOf(manifest);
  const { result, counters, skipped = NOTHING_SKIPPED } = answer;
  const doneBytes = answer.doneBytes - skippedBytes(skipped);
  const coverage = (plannedFraction(manifest) * doneBytes) / bytesOf(shape, rootOf(shape));
  return incompleteRecord(record, { result, counters, coverage, missing, skipped });
}

/** Tests whether any member can run the job. */
export const isComputable = (manifest: Manifest, view: View): boolean =>
  view.members.some((member) => isPlaced(member) && computes(manifest)(member));

/** Returns why a job from the store cannot continue, if it was planned before this node's upgrade or rollback. */
export const versionFailure = ({ semanticsVersion }: Manifest, view: View): JobFailure | undefined =>
  semanticsVersion === memberIn(view, view.self)?.semanticsVersion
    ? undefined
    : { code: "SCAN_FAILED", message: "the job was planned by another version of logmr; resubmit with a new --id" };

/** Returns the indexes of the files that no live member can read. */
export const unreadableFiles = (manifest: Manifest, view: View): readonly number[] =>
  placementOf(manifest, view).unreadableFiles();

/** Returns the names of the files whose only holder was retired. */
export function retiredFiles(manifest: Manifest, { members }: View): readonly string[] {
  const retired = new Set(members.filter(isRetired).map(({ id }) => id));
  if (retired.size === 0) return [];
  return manifest.files
    .filter((file) => file.node !== null && retired.has(file.node) && !isDropped(manifest, file))
    .map(fileName);
}

function deadlineFailure(manifest: Manifest, missing: readonly number[], view: View): JobFailure {
  const namesOf = (files: readonly number[]): string =>
    files.map((index) => fileName(manifest.files[index])).join(", ");
  const retired = retiredFiles(manifest, view);
  if (retired.length > 0) {
    const advice = "resubmit with a new --id";
    return { code: "DEADLINE", message: `${retired.join(", ")} was on a member that has been retired; ${advice}` };
  }
  const seconds = manifest.request.deadlineMs / 1000;
  const passed = `the deadline of ${seconds} s passed`;
  if (!isComputable(manifest, view)) {
    const advice = "resubmit with a new --id";
    return { code: "DEADLINE", message: `${passed}, and no member can run the job; ${advice}` };
  }
  const unreadable = unreadableFiles(manifest, view);
  if (unreadable.length > 0) {
    const advice = "raise --deadline or restart the holders";
    return { code: "DEADLINE", message: `${passed} while no member could read ${namesOf(unreadable)}; ${advice}` };
  }
  const blocked = blockedHolderText(manifest, view);
  if (blocked !== undefined) return { code: "DEADLINE", message: `${passed}: ${blocked}` };
  if (missing.length === 0) return { code: "DEADLINE", message: `${passed} before the job finished; raise --deadline` };
  const advice = "resubmit with a new --id if the files were truncated or replaced, or raise --deadline";
  const nodes = new Set(missing.map((index) => manifest.files[index]?.node));
  const holders = view.members.flatMap((member) =>
    nodes.has(member.id) && member.id !== view.self ? `${member.name} (${addressText(member)})` : [],
  );
  const check = holders.length === 0 ? "" : `. logmr doctor checks the connection to ${nameList(holders)}`;
  return {
    code: "DEADLINE",
    message: `${passed} before any member had read all of ${namesOf(missing)}; ${advice}${check}`,
  };
}
