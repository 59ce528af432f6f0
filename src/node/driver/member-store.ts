/** Persists the member list for the next start. */

import type { NodeId } from "../../base/ids.js";
import type { Member } from "../../cluster/member.js";
import { type Epoch, staying } from "../../cluster/membership/epoch.js";
import {
  ABSENCES_STATE_KEY,
  decodeAbsences,
  decodeMembers,
  encodeAbsences,
  encodeMembers,
  MEMBERS_STATE_KEY,
} from "../../cluster/membership/stored-members.js";
import type { Store } from "../../ports/store.js";

/** Store key of the issuer whose epoch the member list belongs to. */
const EPOCH_STATE_KEY = "issuer";

export class MemberStore {
  readonly #store: Store;
  #epoch: Epoch | undefined;

  constructor(store: Store, epoch: Epoch | undefined) {
    this.#store = store;
    this.#epoch = epoch;
  }

  /** Returns undefined on the first start. Applies the current epoch if a crash came before the list was rewritten. */
  load(): { readonly members: readonly Member[]; readonly absentMs: ReadonlyMap<NodeId, number> } | undefined {
    const stored = this.#store.getState(MEMBERS_STATE_KEY);
    if (stored === undefined) return undefined;
    const absences = this.#store.getState(ABSENCES_STATE_KEY);
    const members = decodeMembers(stored);
    const written = Buffer.from(this.#store.getState(EPOCH_STATE_KEY) ?? []).toString();
    const epoch = this.#epoch;
    const isCurrent = epoch === undefined || epoch.stays.length === 0 || epoch.issuer === written;
    return {
      members: isCurrent ? members : staying(members, epoch),
      absentMs: absences === undefined ? new Map() : decodeAbsences(absences),
    };
  }

  /** Sets the epoch of subsequent writes. */
  begin(epoch: Epoch): void {
    this.#epoch = epoch;
  }

  save(members: readonly Member[], absentMs: ReadonlyMap<NodeId, number>, written: (durable: boolean) => void): void {
    this.#store.putState(ABSENCES_STATE_KEY, encodeAbsences(absentMs));
    this.#store.putState(MEMBERS_STATE_KEY, encodeMembers(members), written);
    if (this.#epoch !== undefined) this.#store.putState(EPOCH_STATE_KEY, Buffer.from(this.#epoch.issuer));
  }
}
