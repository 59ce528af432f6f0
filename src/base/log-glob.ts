/**
 * The glob of a cluster input. If it ends in a name without wildcards, as `access.log` and `{a,b}/0.log` do, it selects a log, and so
 * also the rotated and kept files of that log. Rights and exclusions use plain globs, which match only whole paths.
 */

import { compileGlob, type Glob } from "./glob.js";
import { expandBraces } from "./glob-braces.js";
import { uncompressedPath, unrotatedPath } from "./rotated-names.js";

/** What logrotate appends. Removing only this keeps the number in the name of a log such as `web-1`. */
const LAST_SUFFIX = /(?:[.]\d{1,4}|-\d{8}(?:-?\d+)?|-\d{4}-\d\d-\d\d)$/;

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
    const name = uncompressedPath(path);
    const names = [unrotatedPath(path), ...(LAST_SUFFIX.test(name) ? [name.replace(LAST_SUFFIX, "")] : [])];
    return names.some((log) => log !== path && logs.some(({ matches }) => matches(log)));
  };
  return { ...files, matches: (path) => files.matches(path) || isRotated(path) };
}

/** Returns a glob that selects one file without its rotated files: `access.lo[g]` for `access.log`. */
export const exactGlobOf = (path: string): string => path.replace(/[^/\]!^]$/u, "[$&]");

/** The inverse of {@link exactGlobOf}. Returns any other glob as it is. */
export const pathOfExactGlob = (glob: string): string => glob.replace(/\[([^/\]!^])\]$/u, "$1");
