/**
 * Watches the parts of one request to holders: the calls to other nodes, and this node's own task. A part is late only compared with
 * the others, so a cluster that is slow as a whole omits nothing.
 */

import type { NodeId } from "../../base/ids.js";
import type { Lifetime } from "../../base/lifetime.js";
import { memberIn } from "../../cluster/member.js";
import { repeatEvery } from "../../ports/clock.js";
import type { SmallPorts } from "./small-ports.js";

export interface StragglerTerms {
  /** Whether a late part is given up. */
  readonly omitsLate: boolean;
  /** The number of holders that have answered an earlier attempt, which this request repeats for the rest. */
  readonly answered?: number;
  /** Called while a few holders have taken several times as long as the others, even if they make progress. */
  readonly onUneven?: ((holders: readonly NodeId[]) => void) | undefined;
  /** Whether this node refuses searches, although the cluster as a whole has enough CPU time. */
  readonly isRefusing?: (() => boolean) | undefined;
  /** Called whenever the request has long been waiting for only a few holders. */
  readonly onStalled?: ((holders: readonly NodeId[]) => void) | undefined;
}

/** The last holders must take this long, and this many times as long as the others. Under an even overload, they rarely do. */
const UNEVEN = { minMs: 1_000, factor: 2 };

/**
 * Other nodes find a slow holder late once their tasks queue up on it. Its own searches are refused before that happens, so it gives up
 * its own task once that alone has held up a request for this long, and for longer than the other holders took.
 */
const OWN_TASK_MS = 2_500;

interface Part {
  readonly holder: NodeId;
  /** The number of holders for which it replies. */
  readonly size: number;
  /** Must end the part's lifetime. */
  onFailed(failure: "declared-dead" | "late"): void;
}

export class Stragglers {
  readonly #ports: Pick<SmallPorts, "clock" | "driver">;
  readonly #terms: StragglerTerms;
  /** How long each part has been among the last ones without making progress. */
  readonly #idleMs = new Map<Part, number>();
  #answered: number;
  #stalledMs = 0;
  /** How long only this node's own task has been left. */
  #ownMs = 0;
  #reported = "";
  readonly #startMs: number;
  #checkedAtMs: number;

  constructor(ports: Pick<SmallPorts, "clock" | "driver">, terms: StragglerTerms, lifetime: Lifetime) {
    this.#ports = ports;
    this.#terms = terms;
    this.#answered = terms.answered ?? 0;
    this.#startMs = ports.clock.nowMs();
    this.#checkedAtMs = this.#startMs;
    lifetime.own(repeatEvery(ports.clock, ports.driver.protocol.idleTickMs, () => this.#check()));
  }

  /** Watches a part until its lifetime ends. Returns the function that records its progress. */
  watch(part: Part, lifetime: Lifetime): () => void {
    this.#idleMs.set(part, 0);
    lifetime.own(() => this.#idleMs.delete(part));
    return lifetime.guard(() => this.#idleMs.set(part, 0));
  }

  countAnswers(holders: number): void {
    this.#answered += holders;
  }

  #check(): void {
    const { clock, driver } = this.#ports;
    const { idleTickMs, pullStallMs } = driver.protocol;
    const [view, parts] = [driver.view(), [...this.#idleMs.keys()]];
    const elapsedMs = clock.nowMs() - this.#checkedAtMs;
    this.#checkedAtMs += elapsedMs;
    const pending = parts.reduce((sum, { size }) => sum + size, 0);
    const areLast = pending <= this.#answered;
    for (const part of parts) {
      const idleMs = this.#idleMs.get(part);
      if (idleMs === undefined) continue;
      // Counting the checks, rather than the time, does not blame another node for a stall of this one.
      const longerMs = areLast ? idleMs + (part.holder === view.self ? elapsedMs : idleTickMs) : 0;
      this.#idleMs.set(part, longerMs);
      const member = memberIn(view, part.holder);
      if (member?.state === "dead" && member.away === undefined) part.onFailed("declared-dead");
      else if (this.#terms.omitsLate && longerMs > pullStallMs) part.onFailed("late");
    }
    this.#stalledMs = areLast || pending === 1 ? this.#stalledMs + idleTickMs : 0;
    const othersMs = this.#checkedAtMs - this.#startMs - this.#stalledMs;
    if (areLast && this.#stalledMs >= Math.max(UNEVEN.minMs, UNEVEN.factor * othersMs))
      this.#terms.onUneven?.(parts.map(({ holder }) => holder));
    if (this.#stalledMs > pullStallMs) this.#report();
    if (this.#terms.omitsLate && areLast) this.#checkOwnTask(view.self, elapsedMs);
  }

  #checkOwnTask(self: NodeId, elapsedMs: number): void {
    const [last, ...others] = this.#idleMs.keys();
    if (last?.holder !== self || others.length > 0) return;
    this.#ownMs += elapsedMs;
    const othersMs = this.#checkedAtMs - this.#startMs - this.#ownMs;
    if (this.#ownMs > Math.max(OWN_TASK_MS, othersMs) && this.#terms.isRefusing?.()) last.onFailed("late");
  }

  #report(): void {
    const holders = [...this.#idleMs.keys()].map(({ holder }) => holder);
    if (holders.length === 0 || holders.join() === this.#reported) return;
    this.#reported = holders.join();
    this.#terms.onStalled?.(holders);
  }
}
