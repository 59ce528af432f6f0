/**
 * Nodes share work only with the same semantics version. To jobs, queries, rules and tails, a member with another one is on the far
 * side of a partition. Membership still sees it running, so it is not retired or replaced, and its segments do not expire.
 */

import { getOrCreate } from "../base/get-or-create.js";
import { type Member, memberIn, type NodeDescription, type View } from "./member.js";
import { isPlaced } from "./placement/ring.js";

const workViews = new WeakMap<View, View>();

/** Returns a view in which the running members of other versions are dead, and listed in `otherVersions`. */
export const workViewOf = (view: View): View =>
  getOrCreate(workViews, view, () => {
    const own = memberIn(view, view.self)?.semanticsVersion;
    const differs = (member: Member): boolean => isPlaced(member) && member.semanticsVersion !== own;
    if (own === undefined || !view.members.some(differs)) return view;
    // After a restart of the whole cluster, the stored record of an awaited member may predate its upgrade.
    const confirmed = view.members.filter((member) => differs(member) && view.awaited?.has(member.id) !== true);
    return {
      ...view,
      members: view.members.map((member) => (differs(member) ? { ...member, state: "dead" } : member)),
      otherVersions: new Set(confirmed.map(({ id }) => id)),
    };
  });

/** Returns text such as `version 0.9.0, semantics 11`. Two builds of an unfinished release can differ only in the second number. */
export const versionText = ({
  version = "0.1",
  semanticsVersion,
}: Pick<NodeDescription, "version" | "semanticsVersion">): string =>
  `version ${version}, semantics ${semanticsVersion}`;

/** Says why a running member cannot take part in some work. It completes a sentence that starts with the member's name. */
export const otherVersionText = (member: Member): string =>
  `runs another version of logmr (${versionText(member)}); run the same version on all nodes`;
