/** Limits the holders of a job with user code to those that may run it. */

import { getOrCreate } from "../../base/get-or-create.js";
import type { Member } from "../../cluster/member.js";
import type { CachedFile } from "./last-listings.js";
import type { FoundFiles, SourceFile, SourceList, UnreachableHolder } from "./source-files.js";

/** Removes the holders without `--allow-code`. A file without another running holder becomes unavailable. */
export function withCodeHolders(found: FoundFiles): FoundFiles {
  const lost = new Map<
    SourceFile["node"],
    { readonly members: readonly Member[]; readonly remembered: CachedFile[] }
  >();
  const withHolders = <Entry extends SourceFile | SourceList>(entry: Entry, cached: CachedFile): readonly Entry[] => {
    const holders = entry.holders.filter(({ allowsCode }) => allowsCode);
    if (holders.some(({ state }) => state !== "dead")) return [{ ...entry, holders }];
    const members = entry.holders.filter(({ allowsCode }) => !allowsCode);
    getOrCreate(lost, entry.node, () => ({ members, remembered: [] })).remembered.push(cached);
    return [];
  };
  const lists = found.lists.flatMap((listed) =>
    withHolders(listed, { path: listed.list.glob, bytes: listed.list.scanSize }),
  );
  const files = found.files.flatMap((file) => {
    const { path, size, scanSize } = file.description;
    return withHolders(file, { path, bytes: size || scanSize });
  });
  const unreachable = [...lost].map(
    ([node, group]): UnreachableHolder => ({ ...group, node, why: "no-code", cause: "not-asked" }),
  );
  return { ...found, files, lists, unreachable: [...found.unreachable, ...unreachable] };
}
