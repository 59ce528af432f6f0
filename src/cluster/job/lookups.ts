/** Looks up unknown jobs, first at their ring successors and then at all other members. */

import type { JobId, NodeId } from "../../base/ids.js";
import type { View } from "../member.js";
import { fullView } from "../member.js";
import { successorsOf } from "../placement/successors.js";
import type { Protocol } from "../protocol.js";
import { aliveMembers } from "./job-entry.js";
import type { JobEffect } from "./job-events.js";

/** A submission checks only the successors. Other client requests check all members. */
export type LookupScope = "successors" | "everyone";

/** A lookup that found nothing. */
export interface FailedLookup {
  readonly id: JobId;
  /** Members that might have the job: those that did not answer, suspects, and those of other versions. */
  readonly silent: readonly NodeId[];
}

interface Lookup {
  scope: LookupScope;
  readonly queried: Set<NodeId>;
  /** Members that replied that they do not have the job. */
  readonly answered: Set<NodeId>;
  readonly pending: Set<NodeId>;
  deadlineMs: number;
}

export class Lookups {
  readonly #protocol: Protocol;
  readonly #open = new Map<JobId, Lookup>();

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  /** Starts a lookup, or widens one in progress. If there are no peers, the next {@link advance} ends it. `hint` is a member that has announced the job. */
  start(id: JobId, scope: LookupScope, view: View, nowMs: number, hint?: NodeId): JobEffect[] {
    const open = this.#open.get(id);
    if (open !== undefined) {
      if (scope === "everyone") open.scope = scope;
      return [];
    }
    const deadlineMs = nowMs + this.#protocol.lookupMs;
    const lookup: Lookup = { scope, queried: new Set(), answered: new Set(), pending: new Set(), deadlineMs };
    this.#open.set(id, lookup);
    const successors = successorsOf(id, view, this.#protocol.recordCopies);
    return this.#request(id, lookup, hint === undefined ? successors : [...new Set([hint, ...successors])], view);
  }

  /** Records that a peer does not have the job. */
  answered(id: JobId, from: NodeId): void {
    this.#open.get(id)?.answered.add(from);
    this.unanswered(id, from);
  }

  /** Stops waiting for an unreachable peer, without counting that as a reply. */
  unanswered(id: JobId, from: NodeId): void {
    this.#open.get(id)?.pending.delete(from);
  }

  /** Ends a lookup. */
  finish(id: JobId): void {
    this.#open.delete(id);
  }

  /** Advances every lookup that is not waiting for a reply. Returns those that ended without a record. */
  advance(view: View, nowMs: number, effects: JobEffect[]): readonly FailedLookup[] {
    const ended: FailedLookup[] = [];
    for (const [id, lookup] of this.#open) {
      if (lookup.pending.size > 0 && nowMs < lookup.deadlineMs) continue;
      const rest = aliveMembers(view).map((member) => member.id);
      const requests = lookup.scope === "everyone" ? this.#request(id, lookup, rest, view) : [];
      lookup.deadlineMs = nowMs + this.#protocol.lookupMs;
      effects.push(...requests);
      if (requests.length > 0) continue;
      this.#open.delete(id);
      ended.push({ id, silent: silentOf(lookup, view) });
    }
    return ended;
  }

  #request(id: JobId, lookup: Lookup, members: readonly NodeId[], view: View): JobEffect[] {
    const targets = members.filter((member) => member !== view.self && !lookup.queried.has(member));
    lookup.pending.clear();
    for (const target of targets) {
      lookup.queried.add(target);
      lookup.pending.add(target);
    }
    return targets.map((from) => ({ kind: "fetch", from, jobId: id }));
  }
}

/** A suspect may still be alive and have the job, and so may a member of another version. Dead members are excluded: a job known only to them is lost. */
function silentOf({ queried, answered }: Lookup, view: View): readonly NodeId[] {
  const mayAnswer = fullView(view).members.filter(
    ({ id, state }) => queried.has(id) || state === "suspect" || view.otherVersions?.has(id),
  );
  return mayAnswer.map(({ id }) => id).filter((id) => id !== view.self && !answered.has(id));
}
