/** Lets the listings that discover a blocked port use the relay that is then found, so that their results lack no holder. */

import type { NodeId } from "../base/ids.js";
import { Lifetime } from "../base/lifetime.js";
import { isFull, type Member, memberIn, type View } from "../cluster/member.js";
import type { Cancel, Clock } from "../ports/clock.js";

/** A call that fails sooner was refused, as after a crash. */
const MIN_TIMEOUT_MS = 2_000;
/** The port check takes up to 7 s to fail, and then another member makes its own. */
const FIND_RELAY_MS = 9_000;
const POLL_MS = 250;

type Done<Outcome> = (outcome: Outcome | "unreachable") => void;

export class RelayWait {
  readonly #clock: Pick<Clock, "nowMs" | "setTimer">;
  readonly #view: () => View;
  /** The members to which a call has recently timed out. */
  readonly #timedOut = new Set<NodeId>();

  constructor(clock: Pick<Clock, "nowMs" | "setTimer">, view: () => View) {
    this.#clock = clock;
    this.#view = view;
  }

  /**
   * Makes a call, and repeats it if it fails while a relay is being found. The first call that times out does not wait, because
   * the planner repeats it, and the two waits would add up.
   */
  call<Outcome>({ id }: Member, start: (done: Done<Outcome>) => Cancel | undefined, done: Done<Outcome>): Cancel {
    const lifetime = new Lifetime();
    const end = lifetime.endWith(done);
    const [startMs, hadRelay, mayWait] = [this.#clock.nowMs(), this.#hasRelay(id), this.#timedOut.has(id)];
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
      if (!mayWait && this.#clock.nowMs() - startMs >= MIN_TIMEOUT_MS) this.#noteTimeout(id);
      poll();
    });
    return lifetime.end;
  }

  #noteTimeout(id: NodeId): void {
    if (this.#timedOut.has(id)) return;
    this.#timedOut.add(id);
    this.#clock.setTimer(FIND_RELAY_MS, () => this.#timedOut.delete(id));
  }

  #hasRelay(id: NodeId): boolean {
    return this.#view().obstacles?.get(id)?.relay !== undefined;
  }

  #expectsRelay(id: NodeId): boolean {
    const view = this.#view();
    const isUsable = (member: Member | undefined): boolean =>
      member?.state === "alive" && isFull(member) && !member.isUntried && !view.obstacles?.has(member.id);
    return (
      this.#timedOut.has(id) &&
      isUsable(memberIn(view, id)) &&
      view.members.some((other) => other.id !== id && other.id !== view.self && isUsable(other))
    );
  }
}
