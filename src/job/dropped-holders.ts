/**
 * Continues a job without holders that failed after it was planned. Their files stay in the manifest, and only the tree
 * omits them. The plan, the file indexes and the keys of all other spans are unchanged, so finished partials are reused.
 */

import {
  allFilesOf,
  type Holder,
  holderOf,
  type Manifest,
  type MissingFileSet,
  type ReplacedHolder,
} from "./manifest.js";
import { pathsOf } from "./manifest-entry.js";

export interface FailedHolder extends Holder {
  /** The member's name, or `a or b` for a shared source. */
  readonly name: string;
}

/** Returns the nodes that are down, and whose kept logs one of the `failed` holders reads. */
export const replacedBy = (
  { replaced = [] }: Pick<Manifest, "replaced">,
  failed: readonly Holder[],
): readonly ReplacedHolder[] =>
  replaced.filter(({ source, standIn }) =>
    failed.some((holder) => holder.source === source && holder.node === standIn),
  );

/** Records the holders as dropped, and their files as missing. None of them may be dropped already. */
export function withoutHolders(manifest: Manifest, failed: readonly FailedHolder[]): Manifest {
  const { lacking, dropped = [] } = manifest;
  const files = allFilesOf(manifest);
  const parts = failed.map(({ source, node, name }): MissingFileSet => {
    const own = files.filter((file) => file.node === node && file.source === source);
    const bytes = own.reduce((sum, { scanSize }) => sum + scanSize, 0);
    return { source, node, holder: name, paths: [...new Set(own.flatMap(pathsOf))], bytes };
  });
  return {
    ...manifest,
    dropped: [...dropped, ...failed.map(({ source, node }) => ({ source, node }))],
    lacking: {
      holders: lacking?.holders ?? new Set(files.map(holderOf)).size,
      parts: [...(lacking?.parts ?? []), ...parts],
    },
  };
}
