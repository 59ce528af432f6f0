/** Finds out that another process runs with this node's identity: its data directory, or that of the other, is a copy. */

import { monotonicMs } from "../../../runtime/clock.js";
import type { Trust } from "../../security/trust.js";
import { OWN_START } from "./own-start.js";
import { whoAt } from "./who.js";

/** An address is asked again after this time: accounts of this node's earlier addresses travel for a while. */
const ASK_AGAIN_MS = 60_000;

export class TwinCheck {
  readonly #self: string;
  readonly #onOlder: (address: string) => void;
  readonly #trust: Trust | undefined;
  readonly #askedAtMs = new Map<string, number>();

  /** `onOlder` hears where a process answers that has the same identity and was started earlier. */
  constructor(self: string, onOlder: (address: string) => void, trust?: Trust) {
    this.#self = self;
    this.#onOlder = onOlder;
    this.#trust = trust;
  }

  /** Members say that this node is at `address` (`HOST:PORT` of gRPC), where it is not. */
  async meet(address: string): Promise<void> {
    const nowMs = monotonicMs();
    if (nowMs - (this.#askedAtMs.get(address) ?? Number.NEGATIVE_INFINITY) < ASK_AGAIN_MS) return;
    this.#askedAtMs.set(address, nowMs);
    const answer = await whoAt(address, this.#trust?.credential);
    // This process itself may have another address, too.
    if (answer?.id !== this.#self || answer.start === "" || answer.start === OWN_START.id) return;
    if (Number(answer.runningMs) > monotonicMs() - OWN_START.atMs) this.#onOlder(address);
  }
}
