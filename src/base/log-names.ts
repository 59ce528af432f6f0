/** Names files in a message, with one name for a log and its rotated files. */

import { nameList } from "./name-list.js";
import { isRotatedPath, unrotatedPath } from "./rotated-names.js";

/** Groups the distinct paths by log. The current file, if there is one, is the first of its group. */
export function rotatedFamilies(paths: Iterable<string>): readonly (readonly [string, ...string[]])[] {
  const families = new Map<string, [string, ...string[]]>();
  for (const path of new Set(paths)) {
    const log = unrotatedPath(path);
    const family = families.get(log);
    if (family === undefined) families.set(log, [path]);
    else if (isRotatedPath(path)) family.push(path);
    else family.unshift(path);
  }
  return [...families.values()];
}

/** Returns a name for each log, such as `syslog (+4 rotated)`. */
export const logNames = (paths: Iterable<string>): readonly string[] =>
  rotatedFamilies(paths).map(([first, ...rotated]) =>
    rotated.length === 0 ? first : `${first} (+${rotated.length} rotated)`,
  );

export const logList = (paths: readonly string[]): string => nameList(logNames(paths));
