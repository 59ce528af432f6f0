/** Detects another process with this node's identity, which happens when a data directory is copied. */

import { monotonicMs } from "../../../runtime/clock.js";
import type { Trust } from "../../security/trust.js";
import { OWN_START } from "./own-start.js";
import { whoAt } from "./who.js";

/** Minimum time between checks of one address. Stale records of this node's old addresses circulate for a while. */
const ASK_AGAIN_MS = 60_000;

export class TwinCheck {
  readonly #self: string;
  readonly #onOlder: (address: string) => void;
  readonly #trust: Trust | undefined;
  readonly #askedAtMs = new Map<string, number>();

  /** `onOlder` is called with the address of a process that has the same identity and started earlier. */
  constructor(self: string, onOlder: (address: string) => void, trust?: Trust) {
    this.#self = self;
    this.#onOlder = onOlder;
    this.#trust = trust;
  }

  /** Checks a gRPC address that is attributed to this node but is not its advertised one. */
  async meet(address: string): Promise<void> {
    const nowMs = monotonicMs();
    if (nowMs - (this.#askedAtMs.get(address) ?? Number.NEGATIVE_INFINITY) < ASK_AGAIN_MS) return;
    this.#askedAtMs.set(address, nowMs);
    const answer = await whoAt(address, this.#trust?.credential);
    // The address may lead to this same process.
    if (answer?.id !== this.#self || answer.start === "" || answer.start === OWN_START.id) return;
    if (Number(answer.runningMs) > monotonicMs() - OWN_START.atMs) this.#onOlder(address);
  }
}
