/** Converts the failures of vertices and plans into those of jobs. */

import type { PlanRefusal } from "../../cluster/job/job-events.js";
import type { JobFailure } from "../../cluster/job/job-record.js";
import type { VertexFailure } from "../../cluster/reduction/reduction-events.js";

export function failureOf(failure: VertexFailure, detail: string): JobFailure {
  if (failure === "input-changed") {
    return {
      code: "INPUT_CHANGED",
      message: `${detail} changed while the job was reading it; resubmit with a new --id`,
    };
  }
  if (failure === "not-holder") {
    return { code: "INPUT_CHANGED", message: `${detail} is missing or shorter than when the job was planned` };
  }
  return { code: "SCAN_FAILED", message: detail };
}

export const invalidQuery = ({ message, queryError }: PlanRefusal): JobFailure => ({
  code: "INVALID_QUERY",
  message,
  ...(queryError && { queryError }),
});
