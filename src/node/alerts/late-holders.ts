/** Distinguishes a holder that was too slow for a query from one that is down. */

import { blockageOf, type Member } from "../../cluster/member.js";
import { isOutdated } from "../../job/releases.js";
import type { JobStatus } from "../../job/status.js";
import type { NodeService } from "../node-service.js";

/** A query that ended sooner has not waited for a holder. One that it lacks has crashed, even if the view does not show that yet. */
const MIN_WAIT_MS = 1_000;
/** A member that lagged and is then declared dead has probably only been too slow to refute that, unless it stays dead for this long. */
const REFUTE_MS = 20_000;

type Status = Pick<JobStatus, "absentHolders" | "submitted" | "ended">;

/** Whether a result lacks the logs of a member that is running and could have answered. */
export function hasLateHolder(
  { absentHolders, submitted, ended }: Status,
  node: Pick<NodeService, "view" | "absentMs">,
  elapsedMs: number,
): boolean {
  if (absentHolders.length === 0) return false;
  const view = node.view();
  const names = new Set(absentHolders.flatMap((holder) => [holder, ...holder.split(" or ")]));
  const absent = view.members.filter(({ name }) => names.has(name));
  const mayRefute = ({ id, state, demoted, away }: Member): boolean =>
    state === "dead" && demoted === true && away === undefined && node.absentMs(id) < REFUTE_MS;
  if (absent.some(mayRefute)) return true;
  // Another node may have started the job.
  const jobMs = submitted === null || ended === null ? 0 : Date.parse(ended) - Date.parse(submitted);
  if (Math.max(elapsedMs, jobMs) < MIN_WAIT_MS) return false;
  const self = view.members.find(({ id }) => id === view.self);
  const couldAnswer = (member: Member): boolean =>
    (member.state === "alive" || member.state === "suspect") &&
    member.isUntried !== true &&
    member.semanticsVersion === self?.semanticsVersion &&
    !isOutdated(member) &&
    blockageOf(view, member.id) === undefined;
  return absent.some(couldAnswer);
}
