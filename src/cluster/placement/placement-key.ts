/** Placement keys. Views with equal keys place every job identically. */

import type { Member, View } from "../member.js";
import { isPlaced, weightOf } from "./ring.js";

const memberKeys = new WeakMap<Member, string>();

/** Returns the fields of a member that affect placement, or an empty string if the member gets no work. */
export function memberPlacementKey(member: Member | undefined): string {
  if (member === undefined || !isPlaced(member)) return "";
  const known = memberKeys.get(member);
  if (known !== undefined) return known;
  const { id, state, demoted = false, semanticsVersion, revisions, sources, zone } = member;
  const key = `${id} ${state} ${weightOf(member)} ${demoted} ${semanticsVersion} ${JSON.stringify([sources, revisions, zone])}`;
  memberKeys.set(member, key);
  return key;
}

const viewKeys = new WeakMap<View, string>();

/** Returns the placement key of a whole view. */
export function viewPlacementKey(view: View): string {
  const known = viewKeys.get(view);
  if (known !== undefined) return known;
  const key = `${view.self}\n${view.members.map(memberPlacementKey).join("\n")}`;
  viewKeys.set(view, key);
  return key;
}
