/** Distinguishes a holder that was too slow for a query from one that is down. */

import { blockageOf, type Member, memberIn, type View } from "../../cluster/member.js";
import type { Absence } from "../../job/holder-failure.js";
import { isOutdated } from "../../job/releases.js";
import type { JobStatus } from "../../job/status.js";
import { offersOf } from "../../planner/finding/source-files.js";
import type { NodeService } from "../node-service.js";

/** Nodes of 0.8 report no cause. A query of theirs that ended sooner has not waited for a holder, so that holder has crashed. */
const MIN_WAIT_MS = 1_000;
/** A member that lagged and is then declared dead has probably only been too slow to refute that, unless it stays dead for this long. */
const REFUTE_MS = 20_000;

type Status = Pick<JobStatus, "absences" | "submitted" | "ended">;

const membersOf = (view: View, { source, node }: Absence): readonly Member[] =>
  node === null ? offersOf(view, source).shared : [memberIn(view, node) ?? []].flat();

function couldAnswer(view: View, member: Member): boolean {
  return (
    (member.state === "alive" || member.state === "suspect") &&
    member.isUntried !== true &&
    member.semanticsVersion === memberIn(view, view.self)?.semanticsVersion &&
    !isOutdated(member) &&
    blockageOf(view, member.id) === undefined
  );
}

/** Whether a result lacks the logs of a member that is running and could have answered. */
export function hasLateHolder(
  { absences = [], submitted, ended }: Status,
  node: Pick<NodeService, "view" | "absentMs">,
  elapsedMs: number,
): boolean {
  const view = node.view();
  const mayRefute = ({ id, state, demoted, away }: Member): boolean =>
    state === "dead" && demoted === true && away === undefined && node.absentMs(id) < REFUTE_MS;
  // Another node may have started the job.
  const jobMs = submitted === null || ended === null ? 0 : Date.parse(ended) - Date.parse(submitted);
  // A member that refuses connections has crashed, even if the view does not show that yet.
  const hasCrashed = ({ cause }: Absence): boolean =>
    cause === undefined ? Math.max(elapsedMs, jobMs) < MIN_WAIT_MS : cause === "unreachable";
  return absences.some((absence) =>
    membersOf(view, absence).some((member) => mayRefute(member) || (!hasCrashed(absence) && couldAnswer(view, member))),
  );
}
