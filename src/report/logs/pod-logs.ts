/** A report on pods is by workload, because their paths are unreadable and change with every rollout. */

import type { Snapshot } from "../../client/query-client.js";
import { CRI_PREFIX } from "../../client/search/container-line.js";
import { CONTAINER_NAME } from "../../job/containers.js";
import { parsePodPath } from "../../job/pods.js";

/** SQL for a name such as `shop/api`, or the path of any other log. */
export const WORKLOAD = "coalesce(_namespace || '/' || _workload, _workload, _file)";

/** Whether a log is Docker's, or the first record is from a pod. The pod columns are hidden, so a snapshot does not list them. */
export async function hasPodLogs({ traits, fields, peek }: Snapshot): Promise<boolean> {
  if (fields.has(CONTAINER_NAME)) return true;
  if (!traits.hasContainerText) return false;
  const [[file, raw] = []] = (await peek({ sql: "SELECT _file, _raw FROM logs LIMIT 1" })).table.rows;
  return parsePodPath(String(file)) !== undefined && CRI_PREFIX.test(String(raw));
}
