/** The part of a view that determines where replicas belong and which confirmations are still valid. */

import { lifeOf, type View } from "../member.js";
import { isPlaced, weightOf } from "../placement/ring.js";

const places = new WeakMap<View, string>();

/**
 * Returns a key that is equal for views with the same ring members, generations and states. It ignores `demoted`, which
 * changes often and does not affect replicas.
 */
export function copyPlacesOf(view: View): string {
  const known = places.get(view);
  if (known !== undefined) return known;
  const made = view.members
    .filter(isPlaced)
    .map((member) => `${member.id} ${weightOf(member)} ${member.state} ${lifeOf(member.incarnation)}`)
    .join("\n");
  places.set(view, made);
  return made;
}
