/** Identifies the files that restricted nodes have written. See `common-type.ts` for what that changes. */

import { nameOfKeeper } from "../base/ids.js";
import { isFull, type View } from "../cluster/member.js";
import type { FileKind } from "../job/manifest.js";
import type { SourceFile, SourceList } from "./finding/source-files.js";

type HeldFile = Pick<SourceList, "holders" | "keepers"> & {
  readonly list?: SourceList["list"] | undefined;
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

/** Marks the kinds whose format only untrusted files have. */
export function withTrust(kinds: readonly FileKind[], files: readonly HeldFile[], view: View): readonly FileKind[] {
  const isUntrusted = untrustedIn(view);
  const trusted = files.filter((file) => !isUntrusted(file));
  if (trusted.length === files.length) return kinds;
  const formats = new Set(
    trusted.flatMap(({ list, description }) => list?.kinds.map(({ format }) => format) ?? description?.format ?? []),
  );
  return kinds.map((kind) => (formats.has(kind.format) ? kind : { ...kind, isUntrusted: true }));
}
