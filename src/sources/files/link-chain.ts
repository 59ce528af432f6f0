/** Resolves a path one symlink at a time. `realpath` shows only where the last one leads. */

import { lstatSync, readlinkSync } from "node:fs";
import { isAbsolute, join } from "node:path";

/** The limit of Linux. */
const MAX_LINKS = 40;

/**
 * Yields the location of each symlink that `path` passes through, and then its target. It starts at the resolved directory
 * `root`, and ends early at a location that is missing or inaccessible.
 */
export function* linkChain(root: string, path: string): Generator<string, void> {
  const names = path.split("/");
  let location = root;
  for (let links = 0; names.length > 0 && links <= MAX_LINKS; ) {
    const next = join(location, names.shift() ?? "");
    let target: string | undefined;
    try {
      target = lstatSync(next).isSymbolicLink() ? readlinkSync(next) : undefined;
    } catch {
      return yield join(next, ...names);
    }
    if (target === undefined) location = next;
    else {
      yield next;
      links += 1;
      names.unshift(...target.split("/"));
      if (isAbsolute(target)) location = "/";
    }
  }
  if (names.length === 0) yield location;
}
