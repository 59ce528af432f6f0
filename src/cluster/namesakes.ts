/** A restricted node chooses its name, so its rows would pass for those of any other member with that name. */

import { groupsOf } from "../base/group-by.js";
import { isFull, type Member } from "./member.js";

type Named = Pick<Member, "name" | "state"> & { readonly restricted?: unknown };

/** Returns the restricted members whose name another member has too, in any case. Members that have left do not count. */
export function restrictedNamesakes<One extends Named>(members: readonly One[]): readonly One[] {
  if (members.every(isFull)) return [];
  const present = members.filter(({ state }) => state !== "left");
  return groupsOf(present, ({ name }) => name.toLowerCase()).flatMap((group) =>
    group.length === 1 ? [] : group.filter((member) => !isFull(member)),
  );
}
