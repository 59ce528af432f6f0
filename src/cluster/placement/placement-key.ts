/** Placement keys. Views with equal keys place every job identically. */

import { getOrCreate } from "../../base/get-or-create.js";
import type { Member, View } from "../member.js";
import { isPlaced, weightOf } from "./ring.js";

const memberKeys = new WeakMap<Member, string>();

/** Returns the fields of a member that affect placement, or an empty string if the member gets no work. */
export function memberPlacementKey(member: Member | undefined): string {
  if (member === undefined || !isPlaced(member)) return "";
  return getOrCreate(memberKeys, member, () => {
    const { id, state, demoted = false, semanticsVersion, allowsCode = false, sources, zone } = member;
    return `${id} ${state} ${weightOf(member)} ${demoted} ${semanticsVersion} ${allowsCode} ${JSON.stringify([sources, zone])}`;
  });
}

const viewKeys = new WeakMap<View, string>();

/** Returns the placement key of a whole view. */
export function viewPlacementKey(view: View): string {
  return getOrCreate(viewKeys, view, () => `${view.self}\n${view.members.map(memberPlacementKey).join("\n")}`);
}
