/** Distinguishes a holder that was too slow for a query from one that is down. */

import { blockageOf, type Member, memberIn, type View } from "../../cluster/member.js";
import { workViewOf } from "../../cluster/work-view.js";
import type { Absence } from "../../job/holder-failure.js";
import type { JobStatus } from "../../job/status.js";
import { offersOf } from "../../planner/finding/source-files.js";
import type { NodeService } from "../node-service.js";

/** A member that lagged and is then declared dead has probably only been too slow to refute that, unless it stays dead for this long. */
const REFUTE_MS = 20_000;

const membersOf = (view: View, { source, node }: Absence): readonly Member[] =>
  node === null ? offersOf(view, source).shared : [memberIn(view, node) ?? []].flat();

function couldAnswer(view: View, member: Member): boolean {
  return (
    (member.state === "alive" || member.state === "suspect") &&
    member.isUntried !== true &&
    blockageOf(view, member.id) === undefined
  );
}

/** Whether a result lacks the logs of a member that is running and could have answered. */
export function hasLateHolder(
  { absences = [] }: Pick<JobStatus, "absences">,
  node: Pick<NodeService, "view" | "absentMs">,
): boolean {
  const view = workViewOf(node.view());
  const mayRefute = ({ id, state, demoted, away }: Member): boolean =>
    state === "dead" &&
    !view.otherVersions?.has(id) &&
    demoted === true &&
    away === undefined &&
    node.absentMs(id) < REFUTE_MS;
  // A member that refuses connections has crashed, even if the view does not show that yet.
  const hasCrashed = ({ cause }: Absence): boolean => cause === "unreachable";
  return absences.some((absence) =>
    membersOf(view, absence).some((member) => mayRefute(member) || (!hasCrashed(absence) && couldAnswer(view, member))),
  );
}
