/** Classifies the outcome of a query as exact, correctly marked as incomplete or failed, or a violation. */

import type { JobStatus } from "../../../src/job/status.js";

/** `lost` means that no node has the job, and as many disks were lost as it had replicas. */
export type Verdict =
  | { readonly kind: "exact" | "incomplete" | "input-changed" | "deadline" | "holder-retired" | "cancelled" | "lost" }
  | { readonly kind: "violation"; readonly what: string };

/** The files and holders that a result reports as missing. */
export type Gap = Pick<JobStatus, "missing" | "absentHolders">;

/** A job's outcome as reported by one node. `text` is the serialized result, if there is one. */
export interface JobEnd {
  readonly status: Pick<JobStatus, "state" | "coverage" | "error"> & Gap;
  readonly text: string | undefined;
}

/** The acceptable results, and the faults that may explain another outcome. */
export interface Expectations {
  readonly allowIncomplete: boolean;
  readonly isCancelled: boolean;
  /** The log was rotated, truncated or rewritten while the job ran. */
  readonly isChanged: boolean;
  /** A node with private files was killed, frozen or unreachable at some point. */
  readonly isHolderAway: boolean;
  /** A member with private files was retired and replaced. */
  readonly isHolderRetired: boolean;
  /** Returns the acceptable complete results. */
  readonly whole: () => Promise<readonly string[]>;
  /** Returns the acceptable results given a gap. */
  readonly without: (gap: Gap) => Promise<readonly string[]>;
}

const CHANGED = /changed while the job was reading it|is missing or shorter than when the job was planned/;
const DEADLINE = /^the deadline of .* passed/;
const RETIRED = / was on a member that has been retired; /;

const violation = (what: string): Verdict => ({ kind: "violation", what });

export async function judge({ status, text }: JobEnd, facts: Expectations): Promise<Verdict> {
  switch (status.state) {
    case "COMPLETED":
      return await judgeCompleted(status, text, await facts.whole());
    case "INCOMPLETE":
      return await judgeIncomplete(status, text, facts);
    case "FAILED":
      return judgeFailed(status.error ?? "", facts);
    case "CANCELLED":
      return facts.isCancelled ? { kind: "cancelled" } : violation("it is CANCELLED, and nobody cancelled it");
    case "RUNNING":
      return violation("it is still running");
  }
}

async function judgeCompleted(
  { coverage, missing }: JobEnd["status"],
  text: string | undefined,
  whole: readonly string[],
): Promise<Verdict> {
  if (coverage !== 1 || missing.length > 0) {
    return violation(`it is COMPLETED with coverage ${coverage} and lacks [${missing.join(", ")}]`);
  }
  if (text === undefined) return violation("it is COMPLETED, and has no result");
  return whole.includes(text) ? { kind: "exact" } : wrong(text, whole);
}

async function judgeIncomplete(
  { coverage, missing, absentHolders }: JobEnd["status"],
  text: string | undefined,
  { allowIncomplete, isHolderAway, without }: Expectations,
): Promise<Verdict> {
  if (!allowIncomplete) return violation("it is INCOMPLETE, which was not allowed");
  if (!isHolderAway) return violation(`it lacks ${missing.join(", ")}, and no holder was away`);
  if (coverage >= 1 || missing.length === 0 || text === undefined) {
    return violation(`it is INCOMPLETE with coverage ${coverage}, lacks [${missing.join(", ")}], result ${text}`);
  }
  const right = await without({ missing, absentHolders });
  return right.includes(text) ? { kind: "incomplete" } : wrong(text, right);
}

function judgeFailed(error: string, { isChanged, isHolderAway, isHolderRetired }: Expectations): Verdict {
  if (CHANGED.test(error) && isChanged) return { kind: "input-changed" };
  if (DEADLINE.test(error) && (isChanged || isHolderAway)) return { kind: "deadline" };
  if (RETIRED.test(error) && isHolderRetired) return { kind: "holder-retired" };
  return violation(`it FAILED, which no fault in this schedule explains: ${error}`);
}

const SHOWN_CHARACTERS = 600;

function wrong(text: string, right: readonly string[]): Verdict {
  const shown = right.map((one) => `  expected ${one.slice(0, SHOWN_CHARACTERS)}`);
  return violation(["the answer is wrong:", `  ${text.slice(0, SHOWN_CHARACTERS)}`, ...shown].join("\n"));
}
