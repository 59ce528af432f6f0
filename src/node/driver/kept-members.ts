/** Persists the member list for the next start. */

import type { NodeId } from "../../base/ids.js";
import type { Member } from "../../cluster/member.js";
import { type Epoch, staying } from "../../cluster/membership/epoch.js";
import {
  decodeAbsences,
  decodeRemembered,
  encodeAbsences,
  encodeRemembered,
  REMEMBERED_ABSENCES,
  REMEMBERED_MEMBERS,
} from "../../cluster/membership/remembered.js";
import type { Store } from "../../ports/store.js";

/** Store key of the issuer whose epoch the member list belongs to. */
const REMEMBERED_EPOCH = "issuer";

export class KeptMembers {
  readonly #store: Store;
  #epoch: Epoch | undefined;

  constructor(store: Store, epoch: Epoch | undefined) {
    this.#store = store;
    this.#epoch = epoch;
  }

  /** Returns undefined on the first start. Applies the current epoch if a crash came before the list was rewritten. */
  load(): { readonly members: readonly Member[]; readonly absentMs: ReadonlyMap<NodeId, number> } | undefined {
    const remembered = this.#store.getState(REMEMBERED_MEMBERS);
    if (remembered === undefined) return undefined;
    const absences = this.#store.getState(REMEMBERED_ABSENCES);
    const members = decodeRemembered(remembered);
    const written = Buffer.from(this.#store.getState(REMEMBERED_EPOCH) ?? []).toString();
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

  keep(members: readonly Member[], absentMs: ReadonlyMap<NodeId, number>, written: (durable: boolean) => void): void {
    this.#store.putState(REMEMBERED_ABSENCES, encodeAbsences(absentMs));
    this.#store.putState(REMEMBERED_MEMBERS, encodeRemembered(members), written);
    if (this.#epoch !== undefined) this.#store.putState(REMEMBERED_EPOCH, Buffer.from(this.#epoch.issuer));
  }
}
