/** Identifies the files that restricted nodes have written. */

import { nameOfKeeper } from "../base/ids.js";
import { isFull, type View } from "../cluster/member.js";
import type { SourceFile, SourceList } from "./finding/source-files.js";

type HeldFile = Pick<SourceList, "holders" | "keepers"> & {
  readonly description?: SourceFile["description"] | undefined;
};

/** Returns a test for whether a restricted node holds a file, or has kept one that a stand-in serves. */
function untrustedIn({ members }: View): (file: HeldFile) => boolean {
  const names = new Set(members.flatMap((member) => (isFull(member) ? [] : member.name)));
  const isRestricted = (keeper: string): boolean => names.has(keeper) || nameOfKeeper(keeper) !== keeper;
  return ({ holders, description, keepers = [description?.keptNode ?? ""] }) =>
    !holders.every(isFull) || keepers.some(isRestricted);
}

export const hasUntrustedFiles = (files: readonly HeldFile[], view: View): boolean => files.some(untrustedIn(view));
