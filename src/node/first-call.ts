import { MEMBERS_STATE_KEY } from "../cluster/membership/stored-members.js";
import type { Store } from "../ports/store.js";

/** Store key for whether another node has ever reached this one. */
const REACHED = "reached";
const YES = "yes";

/**
 * Tracks whether another node has ever reached this node's gRPC port. Until then, queries skip its files with a note,
 * so that a new node behind a firewall cannot block the whole cluster. Afterward, its files are required.
 */
export class FirstCall {
  readonly #store: Pick<Store, "getState" | "putState">;
  readonly #onFirst: () => void;
  #isUntried: boolean;

  /** `isJoining` says whether the node has seeds. `onFirst` is called once, on the first incoming call. */
  constructor(store: Pick<Store, "getState" | "putState">, isJoining: boolean, onFirst: () => void) {
    this.#store = store;
    this.#onFirst = onFirst;
    const stored = store.getState(REACHED);
    // Older versions stored the members but not this key.
    const isNew = stored === undefined ? store.getState(MEMBERS_STATE_KEY) === undefined : !isYes(stored);
    this.#isUntried = isJoining && isNew;
    store.putState(REACHED, Buffer.from(this.#isUntried ? "no" : YES));
  }

  get isUntried(): boolean {
    return this.#isUntried;
  }

  /** Records an incoming call. */
  called(): void {
    if (!this.#isUntried) return;
    this.#isUntried = false;
    this.#store.putState(REACHED, Buffer.from(YES));
    this.#onFirst();
  }
}

const isYes = (stored: Uint8Array): boolean => Buffer.from(stored).toString() === YES;
