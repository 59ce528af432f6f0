/**
 * Encodes the persisted member list. It lets a node rejoin when its seeds are gone, and keeps a dead holder reported as
 * missing after all other nodes restart.
 */

import type { NodeId } from "../../base/ids.js";
import { decodeJson, encodeJson } from "../../base/json-bytes.js";
import type { Member } from "../member.js";
import { isMember } from "./messages.js";

/** Store key of the member list. */
export const MEMBERS_STATE_KEY = "members";

/** Store key of the absence durations. */
export const ABSENCES_STATE_KEY = "absences";

export const encodeAbsences = (absentMs: ReadonlyMap<NodeId, number>): Uint8Array =>
  encodeJson(Object.fromEntries(absentMs));

export function decodeAbsences(bytes: Uint8Array): ReadonlyMap<NodeId, number> {
  try {
    const known = Object.entries(decodeJson(bytes) as object);
    return new Map(known.flatMap(([id, ms]) => (typeof ms === "number" && ms >= 0 ? [[id as NodeId, ms]] : [])));
  } catch {
    return new Map();
  }
}

export const encodeMembers = (members: readonly Member[]): Uint8Array => encodeJson(members);

/** Skips malformed records, which another version may have written. */
export function decodeMembers(bytes: Uint8Array): readonly Member[] {
  try {
    const members: unknown = decodeJson(bytes);
    return Array.isArray(members) ? members.filter(isMember) : [];
  } catch {
    return [];
  }
}
