/** Detects another process with this node's identity, which happens when a data directory is copied. */

import { monotonicMs } from "../../../../runtime/clock.js";
import type { Trust } from "../../../security/trust.js";
import { identityAt } from "./node-identity.js";
import { PROCESS_START } from "./process-start.js";

/** Minimum time between checks of one address. Stale records of this node's old addresses circulate for a while. */
const RECHECK_MS = 60_000;

export class DuplicateIdentityCheck {
  readonly #self: string;
  readonly #onOlder: (address: string) => void;
  readonly #trust: Trust | undefined;
  readonly #checkedAtMs = new Map<string, number>();

  /** `onOlder` is called with the address of a process that has the same identity and started earlier. */
  constructor(self: string, onOlder: (address: string) => void, trust?: Trust) {
    this.#self = self;
    this.#onOlder = onOlder;
    this.#trust = trust;
  }

  /** Checks a gRPC address that is attributed to this node but is not its advertised one. */
  async probe(address: string): Promise<void> {
    const nowMs = monotonicMs();
    if (nowMs - (this.#checkedAtMs.get(address) ?? Number.NEGATIVE_INFINITY) < RECHECK_MS) return;
    this.#checkedAtMs.set(address, nowMs);
    const answer = await identityAt(address, this.#trust?.credential);
    // The address may lead to this same process.
    if (answer?.id !== this.#self || answer.start === "" || answer.start === PROCESS_START.id) return;
    if (Number(answer.runningMs) > monotonicMs() - PROCESS_START.atMs) this.#onOlder(address);
  }
}
