/**
 * Decides whether a submission waits for missing holders. Members that shut down gracefully are expected back. A silent
 * member may be shutting down, and will soon be known to be dead or away.
 */

import type { NodeId } from "../../base/ids.js";
import { isBlockedIn, type View } from "../member.js";
import { isPlaced } from "../placement/ring.js";
import type { Protocol } from "../protocol.js";
import type { Submit } from "./job-events.js";

type Groups = readonly (readonly NodeId[])[];

export class AbsentHolders {
  readonly #protocol: Protocol;
  readonly #submit: Submit;
  readonly #sinceMs: number;
  /** The last time at which every missing member was away. The timeout for silent members starts then. */
  #awayUntilMs: number;
  #triedAtMs: number;
  #groups: Groups | undefined;

  constructor(nowMs: number, submit: Submit, protocol: Protocol) {
    this.#protocol = protocol;
    this.#submit = submit;
    this.#sinceMs = nowMs;
    this.#awayUntilMs = nowMs;
    this.#triedAtMs = nowMs;
  }

  /** Whether the submission is waiting instead of being planned. */
  get isWaiting(): boolean {
    return this.#groups !== undefined;
  }

  /** Tests whether the client's explicit wait for missing members is still in effect. */
  shouldWait(nowMs: number): boolean {
    return nowMs - this.#sinceMs < (this.#submit.waitLimits?.waitMs ?? 0);
  }

  /** Records that planning needs one member of each group. Returns true if the submission should wait. */
  miss(nowMs: number, groups: Groups, view: View): boolean {
    this.#triedAtMs = nowMs;
    this.#groups = this.#isWorthWaiting(nowMs, groups, view) ? groups : undefined;
    return this.isWaiting;
  }

  /** Returns true if it is time to plan again, because the holders may be back or the wait has timed out. */
  isReadyToReplan(nowMs: number, view: View): boolean {
    const groups = this.#groups;
    if (groups === undefined) return false;
    if (this.#isWorthWaiting(nowMs, groups, view)) {
      if (nowMs - this.#triedAtMs < this.#protocol.replanMs) return false;
      // A holder that has left the cluster, for example because it was replaced, is no longer needed.
      const isDead = (id: NodeId): boolean =>
        view.members.some((member) => member.id === id && member.state === "dead");
      if (groups.some((group) => group.length > 0 && group.every(isDead))) return false;
    }
    this.#groups = undefined;
    return true;
  }

  #isWorthWaiting(nowMs: number, groups: Groups, view: View): boolean {
    const { members, awaited } = view;
    const { request, waitLimits = {} } = this.#submit;
    if (nowMs - this.#sinceMs >= (waitLimits.timeoutMs ?? Number.POSITIVE_INFINITY)) return false;
    if (waitLimits.waitMs !== undefined) return this.shouldWait(nowMs);
    if (request.allowIncomplete) return false;
    const isAwaited = (id: NodeId): boolean => awaited?.has(id) === true;
    if (groups.every((group) => group.some(isAwaited))) {
      this.#awayUntilMs = nowMs;
      return true;
    }
    if (nowMs - this.#awayUntilMs >= this.#protocol.silentHolderMs) return false;
    const mayAnswer = (id: NodeId): boolean =>
      isAwaited(id) || members.some((member) => member.id === id && isPlaced(member) && !isBlockedIn(view, id));
    return groups.every((group) => group.some(mayAnswer));
  }
}
