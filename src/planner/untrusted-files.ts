/** Identifies the files that restricted nodes have written. */

import { nameOfKeeper } from "../base/ids.js";
import { isFull, type View } from "../cluster/member.js";
import type { SourceFile, SourceList } from "./finding/source-files.js";

type HeldFile = Pick<SourceList, "holders" | "keepers"> & {
  readonly description?: SourceFile["description"] | undefined;
};

/** Whether a restricted node holds any of the files, or has kept one that a stand-in serves. */
export function hasUntrustedFiles(files: readonly HeldFile[], { members }: View): boolean {
  const names = new Set(members.flatMap((member) => (isFull(member) ? [] : member.name)));
  const isRestricted = (keeper: string): boolean => names.has(keeper) || nameOfKeeper(keeper) !== keeper;
  return files.some(
    ({ holders, description, keepers = [description?.keptNode ?? ""] }) =>
      !holders.every(isFull) || keepers.some(isRestricted),
  );
}
