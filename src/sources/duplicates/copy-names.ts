/** The names that people and rotation give to a copy of a log. A name only nominates a file for a comparison. */

import { isRotatedPath, unrotatedPath } from "../../base/rotated-names.js";

const WORD = "(?:bak|bkp|backup|old|orig|copy|save|saved|prev|archive)";
/** Matches the end of `app.log.bak`, `app.log-old.2` and `app.log~`. */
const SUFFIX = new RegExp(`(?<=[^/])(?:[._-]${WORD}s?[\\d._-]*|~|\\.~\\d+~)$`, "i");
/** Matches the middle of `app.bak.log`, `app copy 2.log`, `app - Copy.log`, `app (copy).log` and `app (1).log`. */
const INFIX = new RegExp(`(?<=[^/])(?:(?: - |[ ._-])${WORD}(?: \\d+)?| ?\\((?:${WORD}|\\d+)\\))(?=\\.[a-z]\\w*$)`, "i");
/** Matches the directory of `backup/app.log` and `old-2026-03-02/app.log`. */
const DIRECTORY = new RegExp(`(?<=^|/)${WORD}s?[\\d._-]*/(?=[^/]+$)`, "i");

const withoutBackupMarks = (path: string): string => path.replace(SUFFIX, "").replace(INFIX, "").replace(DIRECTORY, "");

export const isBackupPath = (path: string): boolean => SUFFIX.test(path) || INFIX.test(path) || DIRECTORY.test(path);

/** Returns the path of the log of which a file may be a copy: `logs/app.log` for `logs/backup/app.log.1.bak`. */
export function homeOf(path: string): string {
  const unmarked = withoutBackupMarks(path);
  return isRotatedPath(unmarked) ? withoutBackupMarks(unrotatedPath(unmarked)) : unmarked.replace(/^\.\//, "");
}
