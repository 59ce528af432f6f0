import { MEMBERS_STATE_KEY } from "../cluster/membership/stored-members.js";
import type { Store } from "../ports/store.js";

/** The store's name for whether others have got through to this node. */
const REACHED = "reached";
const YES = "yes";

/**
 * Whether anybody has ever got through to this node's gRPC port. Until then others leave its files out and say so: a newcomer
 * behind a firewall must not stop the queries of all. Afterwards its files are missed.
 */
export class FirstCall {
  readonly #store: Pick<Store, "getState" | "putState">;
  readonly #onFirst: () => void;
  #isUntried: boolean;

  /** `isJoining`: it was told to join others. `onFirst` is called once, at the first call. */
  constructor(store: Pick<Store, "getState" | "putState">, isJoining: boolean, onFirst: () => void) {
    this.#store = store;
    this.#onFirst = onFirst;
    const kept = store.getState(REACHED);
    // Released versions wrote down members, and not this.
    const isNew = kept === undefined ? store.getState(MEMBERS_STATE_KEY) === undefined : !isYes(kept);
    this.#isUntried = isJoining && isNew;
    store.putState(REACHED, Buffer.from(this.#isUntried ? "no" : YES));
  }

  get isUntried(): boolean {
    return this.#isUntried;
  }

  /** Somebody has called this node. */
  called(): void {
    if (!this.#isUntried) return;
    this.#isUntried = false;
    this.#store.putState(REACHED, Buffer.from(YES));
    this.#onFirst();
  }
}

const isYes = (kept: Uint8Array): boolean => Buffer.from(kept).toString() === YES;
