/** A job's ring successors store its record, and the first successor computes its root. */

import { getOrCache, getOrCreate } from "../../base/get-or-create.js";
import type { JobId, NodeId } from "../../base/ids.js";
import { ringHash } from "../../base/ring-hash.js";
import { blockageOf, fullView, type View } from "../member.js";
import { ringOf } from "./ring.js";

/** The alive members of a view, apart from blocked ones. */
interface Eligible {
  /** The zone of each member that is not ephemeral. */
  readonly durable: ReadonlyMap<NodeId, string>;
  /** The number of distinct zones in `durable`. */
  readonly zones: number;
  readonly ephemeral: ReadonlySet<NodeId>;
}

const eligibleIn = new WeakMap<View, Eligible>();

function eligibleOf(view: View): Eligible {
  return getOrCreate(eligibleIn, view, () => {
    const alive = fullView(view).members.filter((member) => member.state === "alive" && !blockageOf(view, member.id));
    const durable = new Map(alive.filter(({ ephemeral }) => ephemeral !== true).map(({ id, zone }) => [id, zone]));
    const ephemeral = new Set(alive.filter(({ id }) => !durable.has(id)).map(({ id }) => id));
    return { durable, zones: new Set(durable.values()).size, ephemeral };
  });
}

/** Size limit of the per-view cache. A stable cluster can keep one view for days. */
const MAX_CACHED_JOBS = 4096;

/** Every tick looks up the successors of every running job, and a view lasts for many ticks. */
const successorsIn = new WeakMap<View, Map<string, readonly NodeId[]>>();

function cached(view: View, name: string, find: () => readonly NodeId[]): readonly NodeId[] {
  const cache = getOrCreate(successorsIn, view, () => new Map());
  return getOrCache(cache, MAX_CACHED_JOBS, name, find);
}

/**
 * Returns the `count` members that store a job's record. Among the alive, non-ephemeral members clockwise from its ID,
 * these are the first one of each zone, and then the others.
 */
export const successorsOf = (id: JobId, view: View, count: number): readonly NodeId[] =>
  cached(view, `${count} ${id}`, () => {
    const { durable, zones } = eligibleOf(view);
    const firstOfZone = new Map<string, NodeId>();
    const others: NodeId[] = [];
    ringOf(view).firstFrom(ringHash(id), (member) => {
      const zone = durable.get(member);
      if (zone === undefined) return false;
      if (firstOfZone.has(zone)) others.push(member);
      else firstOfZone.set(zone, member);
      return firstOfZone.size >= Math.min(zones, count) && firstOfZone.size + others.length >= count;
    });
    return [...firstOfZone.values(), ...others].slice(0, count);
  });

/**
 * Returns all alive members clockwise from the job's ID. The first computes the root, and the others take over in
 * order. Ephemeral members come last, because the collected partials are lost if the root node stops.
 */
export const rootRanks = (id: JobId, view: View): readonly NodeId[] =>
  cached(view, `root ${id}`, () => {
    const { durable, ephemeral } = eligibleOf(view);
    const order = ringOf(view).orderFrom(ringHash(id));
    return [...order.filter((member) => durable.has(member)), ...order.filter((member) => ephemeral.has(member))];
  });
