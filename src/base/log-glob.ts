/**
 * The glob of a cluster input. If it ends in a name without wildcards, as `access.log` and `{a,b}/0.log` do, it selects a log, and so
 * also the rotated and kept files of that log. Rights and exclusions use plain globs, which match only whole paths.
 */

import { compileGlob, type Glob } from "./glob.js";
import { expandBraces } from "./glob-braces.js";
import { unrotatedPath } from "./rotated-names.js";

export interface LogSelection {
  readonly glob: string;
  /** Set if a name means one file, as for a table. */
  readonly isExact?: boolean | undefined;
}

/** Returns the alternatives of a glob that name a log. */
export const namedLogsOf = (glob: string): readonly string[] =>
  expandBraces(glob).filter((one) => /(?:^|\/)[^/*?[]+$/.test(one));

export function compileLogGlob({ glob, isExact }: LogSelection): Glob {
  const files = compileGlob(glob);
  const logs = isExact === true ? [] : namedLogsOf(glob).map(compileGlob);
  if (logs.length === 0) return files;
  const isRotated = (path: string): boolean => {
    const log = unrotatedPath(path);
    return log !== path && logs.some(({ matches }) => matches(log));
  };
  return { ...files, matches: (path) => files.matches(path) || isRotated(path) };
}

/** Returns a glob that selects one file without its rotated files: `access.lo[g]` for `access.log`. */
export const exactGlobOf = (path: string): string => path.replace(/[^/\]!^]$/u, "[$&]");

/** The inverse of {@link exactGlobOf}. Returns any other glob as it is. */
export const pathOfExactGlob = (glob: string): string => glob.replace(/\[([^/\]!^])\]$/u, "$1");
