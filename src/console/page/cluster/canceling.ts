import type { JobStatus } from "../../../job/status.js";
import type { ConsoleStatus } from "../../routes/status.js";

/** An admin may cancel any job, and a user with the role `submit` their own. */
export const mayCancel = (user: ConsoleStatus["user"], { submitter }: Pick<JobStatus, "submitter">): boolean =>
  user === undefined || user.roles.includes("admin") || (user.roles.includes("submit") && user.name === submitter);

/** Words the state in which a request to cancel has left a job. It may have ended first. */
export function cancelText({ state }: Pick<JobStatus, "state">): string {
  if (state === "CANCELLED") return "Job canceled.";
  if (state === "RUNNING") return "The job is still running.";
  return `The job had already ${state === "FAILED" ? "failed" : "finished"}.`;
}
