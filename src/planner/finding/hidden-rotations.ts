/** Reports that a user's rights include a log, but not its rotated files. It depends only on the rights, so it reveals no hidden file. */

import { namedLogsOf } from "../../base/log-glob.js";
import { nameList } from "../../base/name-list.js";
import { type Note, noteOf } from "../../job/note.js";
import { compilePermitted, permittedGlobs } from "../../job/source-rights.js";
import type { DescribeRequest } from "../../ports/source-catalog.js";

/** The most common suffixes that rotation and keeping add. */
const SUFFIXES = [".1", ".2.gz", "-20260302", "-20260302T101500Z"];

export function hiddenRotationNotes({ source, glob, isExact, submitter }: DescribeRequest): readonly Note[] {
  const permitted = permittedGlobs(submitter?.sources, source);
  if (permitted === undefined || isExact === true) return [];
  const { matches } = compilePermitted(permitted);
  const logs = namedLogsOf(glob)
    .filter((log) => matches(log) && !SUFFIXES.every((suffix) => matches(log + suffix)))
    .map((log) => `${source}:${log}`);
  if (logs.length === 0) return [];
  const problem = `your token does not permit the rotated files of ${nameList(logs)}, so older lines may be missing`;
  return [noteOf("rotations-hidden", `${problem}; ask an admin for ${nameList(logs.map((log) => `${log}*`))}`, logs)];
}
