/** Shares the expansion of a glob among all that list it on one thread: queries, the keeper, feeds and gap watchers. */

import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { type Walk, walkFiles } from "./walk-files.js";

/** A change to the rights of this process, or a mount, need not show in the times of a directory. */
const MAX_AGE_MS = 60_000;
/** The memory of a path and of its directories, apart from their text. */
const PATH_BYTES = 400;

const walks = new Cache<string, { readonly walk: Walk; readonly atMs: number }>({
  ...CACHES.directoryWalks,
  bytesOf: ({ walk }, key) =>
    walk.paths.reduce((sum, path) => sum + PATH_BYTES + 2 * path.length, PATH_BYTES + key.length),
});

/** Like {@link walkFiles}. While no directory changes, it costs one `stat` for each. */
export async function currentWalk(...request: Parameters<typeof walkFiles>): Promise<Walk> {
  const [root, glob, , coversRotations = false] = request;
  const [key, atMs] = [`${root}\0${glob}\0${coversRotations}`, performance.now()];
  const known = walks.get(key);
  if (known !== undefined && atMs - known.atMs < MAX_AGE_MS && known.walk.isCurrent()) return known.walk;
  const walk = await walkFiles(...request);
  // Whether a symlink to a directory is followed depends on the caller.
  if (walk.isDirect) walks.set(key, { walk, atMs });
  else walks.delete(key);
  return walk;
}
