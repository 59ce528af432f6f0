/**
 * Encodes the persisted member list. It lets a node rejoin when its seeds are gone, and keeps a dead holder reported as
 * missing after all other nodes restart.
 */

import type { NodeId } from "../../base/ids.js";
import { decodeFields, decodeValidJson, encodeJson } from "../../base/json-bytes.js";
import type { Member } from "../member.js";
import { isMember } from "./messages.js";

/** Store key of the member list. */
export const MEMBERS_STATE_KEY = "members";

/** Store key of the absence durations. */
export const ABSENCES_STATE_KEY = "absences";

export const encodeAbsences = (absentMs: ReadonlyMap<NodeId, number>): Uint8Array =>
  encodeJson(Object.fromEntries(absentMs));

export function decodeAbsences(bytes: Uint8Array): ReadonlyMap<NodeId, number> {
  const known = Object.entries(decodeFields(bytes));
  return new Map(known.flatMap(([id, ms]) => (typeof ms === "number" && ms >= 0 ? [[id as NodeId, ms]] : [])));
}

export const encodeMembers = (members: readonly Member[]): Uint8Array => encodeJson(members);

/** Skips malformed records, which another version may have written. */
export function decodeMembers(bytes: Uint8Array): readonly Member[] {
  return decodeValidJson(bytes, Array.isArray)?.filter(isMember) ?? [];
}
