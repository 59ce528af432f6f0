/** A degraded member is avoided because others are faster. If many are degraded, the cluster is overloaded, and none is. */

import type { View } from "../member.js";
import { isFull } from "../member.js";

const MIN_DEGRADED = 3;
const MIN_DEGRADED_SHARE = 1 / 3;

export function isOverloaded({ members }: View): boolean {
  const alive = members.filter(isFull).filter(({ state }) => state === "alive" || state === "suspect");
  const degraded = alive.filter(({ demoted }) => demoted === true).length;
  return degraded >= MIN_DEGRADED && degraded > MIN_DEGRADED_SHARE * alive.length;
}

/** Returns the view in which to place work. */
export const withoutOverload = (view: View): View =>
  isOverloaded(view) ? { ...view, members: view.members.map(({ demoted: _demoted, ...member }) => member) } : view;
