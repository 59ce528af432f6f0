/** A job's ring successors store its record, and the first successor computes its root. */

import type { JobId, NodeId } from "../../base/ids.js";
import { ringHash } from "../../base/ring-hash.js";
import type { View } from "../member.js";
import { ringOf } from "./ring.js";

const aliveIn = new WeakMap<View, ReadonlySet<NodeId>>();

function idsOfAlive(view: View): ReadonlySet<NodeId> {
  const known = aliveIn.get(view);
  if (known !== undefined) return known;
  const alive = new Set(view.members.filter((member) => member.state === "alive").map((member) => member.id));
  aliveIn.set(view, alive);
  return alive;
}

/** Size limit of the per-view cache. A stable cluster can keep one view for days. */
const MAX_CACHED_JOBS = 4096;

/** Every tick looks up the successors of every running job, and a view lasts for many ticks. */
const successorsIn = new WeakMap<View, Map<string, readonly NodeId[]>>();

/** Returns the members that store a job's record: the first `count` alive members clockwise from its ID. */
export function successorsOf(id: JobId, view: View, count: number): readonly NodeId[] {
  const cache = successorsIn.get(view) ?? new Map<string, readonly NodeId[]>();
  successorsIn.set(view, cache);
  const name = `${count} ${id}`;
  const known = cache.get(name);
  if (known !== undefined) return known;
  const found = findSuccessors(id, view, count);
  if (cache.size >= MAX_CACHED_JOBS) cache.clear();
  cache.set(name, found);
  return found;
}

function findSuccessors(id: JobId, view: View, count: number): readonly NodeId[] {
  const alive = idsOfAlive(view);
  const successors: NodeId[] = [];
  ringOf(view).firstFrom(ringHash(id), (member) => {
    if (alive.has(member)) successors.push(member);
    return successors.length >= count;
  });
  return successors;
}

/**
 * Returns all alive members clockwise from the job's ID. The first computes the root, and the others take over in
 * order.
 */
export const rootRanks = (id: JobId, view: View): readonly NodeId[] => successorsOf(id, view, Number.POSITIVE_INFINITY);
