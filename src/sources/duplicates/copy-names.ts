/** The names that people and rotation give to a copy of a log. A name only nominates a file for a comparison. */

import { isRotatedPath, originalNamesOf, uncompressedPath, unrotatedPath } from "../../base/rotated-names.js";

const WORD = "(?:bak|bkp|backup|old|orig|copy|save|saved|prev|archive)";
/** Matches the end of `app.log.bak`, `app.log-old.2` and `app.log~`. */
const SUFFIX = new RegExp(`(?<=[^/])(?:[._-]${WORD}s?[\\d._-]*|~|\\.~\\d+~)$`, "i");
/** Matches the middle of `app.bak.log`, `app copy 2.log`, `app - Copy.log`, `app (copy).log` and `app (1).log`. */
const INFIX = new RegExp(`(?<=[^/])(?:(?: - |[ ._-])${WORD}(?: \\d+)?| ?\\((?:${WORD}|\\d+)\\))(?=\\.[a-z]\\w*$)`, "i");
/** Matches the start of `copy-of-app.log` and `Copy of app.log`. */
const PREFIX = new RegExp(`(?<=^|/)${WORD}(?:[ _-]of)?[ _-](?=[^/]+$)`, "i");
/** Matches the directories of `backup/app.log`, `old-2026-03-02/app.log` and `backup/2026-03-02/app.log`. */
const DIRECTORY = new RegExp(`(?<=^|/)${WORD}s?[\\d._-]*/(?:\\d{4}[\\d._T:-]*/)?(?=[^/]+$)`, "i");
/** Matches the end of `app.log.before-upgrade`, and also that of `app.log.web-1`, which may be a replica of `app.log.web-2`. */
const LABEL = /(?<=[^/]\.(?:log|out|txt|csv|jsonl?|ndjson))[._-][^/]+(?<!\.log)$/i;
const MARKS = [SUFFIX, INFIX, PREFIX, DIRECTORY];

const withoutBackupMarks = (path: string): string => MARKS.reduce((rest, mark) => rest.replace(mark, ""), path);

export const isBackupPath = (path: string): boolean => MARKS.some((mark) => mark.test(path));

/** Whether any text follows the name of a log. */
export const isLabeledPath = (path: string): boolean => LABEL.test(path);

/** Returns a key that a log shares with its possible copies: `logs/app` for `logs/app.log`, `logs/app.bak` and `logs/old/app.log.1`. */
export function homeOf(path: string): string {
  const unmarked = withoutBackupMarks(path);
  const unrotated = isRotatedPath(unmarked) ? withoutBackupMarks(unrotatedPath(unmarked)) : unmarked;
  return unrotated.replace(LABEL, "").replace(/^\.\/|\.log$/g, "");
}

/** Returns the path of the log of which a compressed file may be a backup: `app.log` for `app.log.bak.gz` and `backup/app.log.gz`. */
export function backedUpPathOf(path: string): string | undefined {
  const plain = uncompressedPath(path);
  return plain !== path && isBackupPath(plain) ? withoutBackupMarks(plain) : undefined;
}

/** Returns all paths of which a compressed file may be a copy. */
export const plainNamesOf = (path: string): readonly string[] =>
  [originalNamesOf(path), backedUpPathOf(path) ?? []].flat();
