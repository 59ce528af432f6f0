/** Finds the nodes that should scan the spans of a run that is divided. */

import type { NodeId } from "../../../base/ids.js";
import { filesOf, type Vertex } from "../../../job/tree.js";
import type { JobContext } from "../job-context.js";
import type { ReductionState } from "../reduction-state.js";
import { medianOf, VERY_SLOW_SHARE } from "../speeds/slowness.js";

export interface RunHelpers {
  /** Those that have finished their own spans. */
  readonly idle: readonly NodeId[];
  readonly busy: readonly NodeId[];
}

/** Returns the healthy holders that are not known to be very slow, in ring order from the run's position. */
export function helpersOf(context: JobContext, run: Vertex, state: ReductionState): RunHelpers {
  const { jobs, view, alive, healthy, rates } = state;
  const { manifest, shape } = context;
  const [work, source] = [context.workOf(run), manifest.files[filesOf(shape, run).first]?.source ?? ""];
  const minRate = VERY_SLOW_SHARE * medianOf(rates.of(work));
  const isFit = (id: NodeId): boolean =>
    alive.has(id) &&
    healthy.has(id) &&
    (rates.at(work, id) ?? minRate) >= minRate &&
    context.placement(view).mayAssist(id, source);
  const fit = context.candidatesOf(run, view).filter(isFit);
  const reports = jobs.get(manifest.jobId)?.idleReports;
  return { idle: fit.filter((id) => reports?.isIdle(id)), busy: fit.filter((id) => !reports?.isIdle(id)) };
}
