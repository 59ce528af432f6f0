/** The single job for simulations that study a job rather than faults. */

import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES } from "../../src/job/request.js";
import type { FinishedJob } from "../../src/node/node-service.js";
import type { SimulatedNode } from "./simulated-node.js";

/** Submits through a node that stays healthy. The returned function gives the outcome once there is one. */
export function submitJob(through: SimulatedNode, clientKey = "job"): () => FinishedJob | undefined {
  let finished: FinishedJob | undefined;
  const request = {
    sql: "SELECT key, count(*)",
    allowIncomplete: false,
    deadlineMs: DEFAULT_DEADLINE_MS,
    maxResultBytes: DEFAULT_MAX_RESULT_BYTES,
  };
  through.driver?.submit(clientKey, request, (outcome) => {
    if ("code" in outcome) throw new Error(outcome.message);
    through.driver?.result(outcome.jobId, (job) => {
      finished = job;
    });
  });
  return () => finished;
}
