/** Placement keys. Views with equal keys place every job identically. */

import type { Member, View } from "../member.js";
import { isPlaced, weightOf } from "./ring.js";

const ofMembers = new WeakMap<Member, string>();

/** Returns the fields of a member that affect placement, or an empty string if the member gets no work. */
export function placeOf(member: Member | undefined): string {
  if (member === undefined || !isPlaced(member)) return "";
  const known = ofMembers.get(member);
  if (known !== undefined) return known;
  const { id, state, demoted = false, semanticsVersion, sources } = member;
  const place = `${id} ${state} ${weightOf(member)} ${demoted} ${semanticsVersion} ${JSON.stringify(sources)}`;
  ofMembers.set(member, place);
  return place;
}

const ofViews = new WeakMap<View, string>();

/** Returns the placement key of a whole view. */
export function placesOf(view: View): string {
  const known = ofViews.get(view);
  if (known !== undefined) return known;
  const places = `${view.self}\n${view.members.map(placeOf).join("\n")}`;
  ofViews.set(view, places);
  return places;
}
