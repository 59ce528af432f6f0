import { nameList } from "../../base/name-list.js";
import { safeText } from "../../base/safe-text.js";
import { EXIT } from "../../client/exit-codes.js";
import type { JobStatus } from "../../job/status.js";
import { percent } from "./percent.js";
import { standardError } from "./standard-streams.js";

/**
 * Says on stderr, and by the exit code, what an incomplete answer that was allowed lacks, or how much of its input a preview
 * covers; nothing of a complete one.
 */
export function noteIncomplete(
  status: Pick<JobStatus, "state" | "coverage" | "missing"> & Partial<Pick<JobStatus, "absentHolders">>,
): void {
  if (status.state === "RUNNING") {
    standardError().write(`logmr: preview: ${percent(status.coverage)} of the bytes so far; the job is running\n`);
    process.exitCode = EXIT.incomplete;
    return;
  }
  if (status.state !== "INCOMPLETE") return;
  const missing = status.missing.map(safeText).join(", ") || "unknown";
  const { absentHolders = [] } = status;
  const holders = absentHolders.length === 0 ? "" : ` of ${nameList(absentHolders.map(safeText))}`;
  standardError().write(
    `logmr: incomplete answer: ${percent(status.coverage)} of the bytes; missing: ${missing}${holders}\n`,
  );
  process.exitCode = EXIT.incomplete;
}
