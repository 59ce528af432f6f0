/** Lets the listings that discover a blocked port use the relay that is then found, so that their results lack no holder. */

import type { NodeId } from "../base/ids.js";
import { Lifetime } from "../base/lifetime.js";
import { isFull, type Member, memberIn, type View } from "../cluster/member.js";
import type { Cancel, Clock } from "../ports/clock.js";

/** A call that fails sooner was refused. After a crash, the member soon becomes suspect, which ends the wait. */
const MIN_TIMEOUT_MS = 2_000;
/** The port check fails as the call did, at once or after up to 7 s, and then another member makes its own. */
const FIND_RELAY_MS = { refused: 4_000, timedOut: 9_000 };
const POLL_MS = 250;

type Done<Outcome> = (outcome: Outcome | "unreachable") => void;

export class RelayWait {
  readonly #clock: Pick<Clock, "nowMs" | "setTimer">;
  readonly #view: () => View;
  /** The members to which a call has recently failed. */
  readonly #failed = new Set<NodeId>();

  constructor(clock: Pick<Clock, "nowMs" | "setTimer">, view: () => View) {
    this.#clock = clock;
    this.#view = view;
  }

  /**
   * Makes a call, and repeats it if it fails while a relay is being found. The first call that fails does not wait, because
   * the planner repeats it, and the two waits would add up.
   */
  call<Outcome>({ id }: Member, start: (done: Done<Outcome>) => Cancel | undefined, done: Done<Outcome>): Cancel {
    const lifetime = new Lifetime();
    const end = lifetime.endWith(done);
    const [startMs, hadRelay, mayWait] = [this.#clock.nowMs(), this.#hasRelay(id), this.#failed.has(id)];
    const attempt = (then: Done<Outcome>): void => {
      const cancel = start(lifetime.guard(then));
      if (cancel !== undefined) lifetime.own(cancel);
    };
    const poll = (): void => {
      if (this.#hasRelay(id)) attempt(end);
      else if (mayWait && this.#expectsRelay(id)) lifetime.own(this.#clock.setTimer(POLL_MS, poll));
      else end("unreachable");
    };
    attempt((outcome) => {
      if (outcome !== "unreachable" || hadRelay) return end(outcome);
      if (!mayWait) this.#noteFailure(id, this.#clock.nowMs() - startMs < MIN_TIMEOUT_MS ? "refused" : "timedOut");
      poll();
    });
    return lifetime.end;
  }

  #noteFailure(id: NodeId, kind: keyof typeof FIND_RELAY_MS): void {
    if (this.#failed.has(id)) return;
    this.#failed.add(id);
    this.#clock.setTimer(FIND_RELAY_MS[kind], () => this.#failed.delete(id));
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
