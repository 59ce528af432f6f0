/** Lets the listings that discover a blocked port use the relay that is then found, so that their results lack no holder. */

import type { NodeId } from "../base/ids.js";
import { Lifetime } from "../base/lifetime.js";
import { isFull, type Member, memberIn, type View } from "../cluster/member.js";
import type { CallFailure } from "../job/holder-failure.js";
import type { Cancel, Clock } from "../ports/clock.js";

/**
 * The port check fails as the call did, at once or after up to 7 s, and then another member makes its own. After a crash, the member
 * soon becomes suspect, which ends the wait.
 */
const FIND_RELAY_MS: Readonly<Record<CallFailure, number>> = {
  unreachable: 4_000,
  malformed: 4_000,
  interrupted: 9_000,
  "declared-dead": 9_000,
  "timed-out": 9_000,
};
const POLL_MS = 250;

type Done<Outcome> = (outcome: Outcome | CallFailure) => void;

export class RelayWait {
  readonly #clock: Pick<Clock, "setTimer">;
  readonly #view: () => View;
  /** The members to which a call has recently failed. */
  readonly #failed = new Set<NodeId>();

  constructor(clock: Pick<Clock, "setTimer">, view: () => View) {
    this.#clock = clock;
    this.#view = view;
  }

  /**
   * Makes a call, and repeats it if it fails while a relay is being found. The first call that fails does not wait, because
   * the planner repeats it, and the two waits would add up.
   */
  call<Outcome extends object>(
    { id }: Member,
    start: (done: Done<Outcome>) => Cancel | undefined,
    done: Done<Outcome>,
  ): Cancel {
    const lifetime = new Lifetime();
    const end = lifetime.endWith(done);
    const [hadRelay, mayWait] = [this.#hasRelay(id), this.#failed.has(id)];
    const attempt = (then: Done<Outcome>): void => {
      const cancel = start(lifetime.guard(then));
      if (cancel !== undefined) lifetime.own(cancel);
    };
    const poll = (failure: CallFailure): void => {
      if (this.#hasRelay(id)) attempt(end);
      else if (mayWait && this.#expectsRelay(id)) lifetime.own(this.#clock.setTimer(POLL_MS, () => poll(failure)));
      else end(failure);
    };
    attempt((outcome) => {
      if (typeof outcome !== "string" || hadRelay) return end(outcome);
      if (!mayWait) this.#noteFailure(id, outcome);
      poll(outcome);
    });
    return lifetime.end;
  }

  #noteFailure(id: NodeId, failure: CallFailure): void {
    if (this.#failed.has(id)) return;
    this.#failed.add(id);
    this.#clock.setTimer(FIND_RELAY_MS[failure], () => this.#failed.delete(id));
  }

  #hasRelay(id: NodeId): boolean {
    return this.#view().obstacles?.get(id)?.relay !== undefined;
  }

  #expectsRelay(id: NodeId): boolean {
    const view = this.#view();
    const isUsable = (member: Member | undefined): boolean =>
      member?.state === "alive" && isFull(member) && !member.isUntried && !view.obstacles?.has(member.id);
    return (
      this.#failed.has(id) &&
      isUsable(memberIn(view, id)) &&
      view.members.some((other) => other.id !== id && other.id !== view.self && isUsable(other))
    );
  }
}
