/** The holders that a job reads from, and their corresponding members. */

import { getOrCreate } from "../../base/get-or-create.js";
import { type Holder, holderOf, isDropped, type Manifest } from "../../job/manifest.js";
import { blockageOf, isBlockedIn, type Member, memberIn, type View } from "../member.js";
import { blockageRemedy, blockageText } from "../reachability/blocked-port.js";

/** Both are cached, because every tick of a stalled job needs them. */
const holdersIn = new WeakMap<Manifest, readonly Holder[]>();

/** Returns the holders of the current scan's files, except those that were dropped. */
export const neededHolders = (manifest: Manifest): readonly Holder[] =>
  getOrCreate(holdersIn, manifest, () => {
    const distinct = new Map(manifest.files.map((file) => [holderOf(file), { source: file.source, node: file.node }]));
    return [...distinct.values()].filter((holder) => !isDropped(manifest, holder));
  });

/** Returns the node of a private source, or all nodes that offer a shared one, whatever their state. */
export function membersOfHolder({ source, node }: Holder, view: View): readonly Member[] {
  if (node === null)
    return view.members.filter(({ sources }) => sources.some(({ name, shared }) => shared && name === source));
  const member = memberIn(view, node);
  return member === undefined ? [] : [member];
}

/** Returns a name such as `web-1`, or `a or b` for a shared source. */
export const holderNames = (holder: Holder, view: View): string =>
  membersOfHolder(holder, view)
    .map(({ name }) => name)
    .join(" or ") || "unknown";

/** Tests whether the job needs files that no alive and reachable member has. */
export const lacksHolder = (manifest: Manifest, view: View): boolean =>
  neededHolders(manifest).some((holder) =>
    membersOfHolder(holder, view).every(({ id, state }) => state !== "alive" || isBlockedIn(view, id)),
  );

/** Describes the first private holder of a job that this node cannot call, with the remedy. */
export function blockedHolderText(manifest: Manifest, view: View): string | undefined {
  for (const holder of view.obstacles === undefined ? [] : neededHolders(manifest)) {
    const problem = holder.node === null ? undefined : blockageOf(view, holder.node);
    if (problem !== undefined)
      return `${holderNames(holder, view)} ${blockageText(problem)}; ${blockageRemedy(problem)}`;
  }
  return undefined;
}
