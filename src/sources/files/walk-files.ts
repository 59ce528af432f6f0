/** Expands a glob below a directory. */

import { lstatSync } from "node:fs";
import { realpath, stat } from "node:fs/promises";
import { join, sep } from "node:path";
import { compileLogGlob } from "../../base/log-glob.js";
import { orElse } from "../../base/or-else.js";
import { originalOfLeftover } from "../../base/rotated-names.js";
import { InputError } from "../model/input-error.js";
import type { IsQuiet } from "../model/source.js";
import { type DirectoryState, directoryState, entriesOf, hasState } from "./directory-state.js";
import { exactStat, identityOf } from "./file-identity.js";

/** All paths are relative to the root of the walk. */
export interface Walk {
  /** Sorted. */
  readonly paths: readonly string[];
  /** Directories that could not be listed. */
  readonly problems: readonly { readonly path: string; readonly problem: string }[];
  /** Symlinks to directories that may contain matching files but were not followed. */
  readonly skippedLinks: readonly string[];
  /** Whether all its directories are on local file systems and can be listed, and no symlink leads to a directory. */
  readonly isDirect: boolean;
  /**
   * Returns true if every path certainly still refers to the same file. Adding, renaming or removing a file changes the time of
   * its directory, so one `stat` per directory replaces one per file.
   */
  readonly isCurrent: (isQuiet?: IsQuiet) => boolean;
}

/**
 * Finds regular files, symlinks to them, and symlinks that cannot be resolved, so that opening them reports the error. `**` does
 * not follow symlinks to directories, which could form cycles. A root that does not exist is empty. The temporary files of
 * rotation are omitted, unless the glob ends in `.tmp`. For `coversRotations`, see `log-glob.ts`.
 */
export async function walkFiles(
  root: string,
  glob: string,
  mayFollow: (link: string) => boolean = () => true,
  coversRotations = false,
): Promise<Walk> {
  const { matches, reachesInto } = compileLogGlob({ glob, isExact: !coversRotations });
  const paths: string[] = [];
  const skippedLinks: string[] = [];
  const problems: { path: string; problem: string }[] = [];
  const directories: (DirectoryState & { readonly path: string })[] = [];
  const linkTargets = new Map<string, string>();
  let hasLinkedDirectory = false;
  const visitLink = async (path: string): Promise<void> => {
    if (!matches(path) && !reachesInto(path)) return;
    linkTargets.set(join(root, path), targetOf(join(root, path)));
    const target = await targetKindOf(join(root, path));
    if (matches(path) && target !== "directory") {
      if (target !== "other" || hasUndecodableName(join(root, path))) paths.push(path);
    } else if ((target === "directory" || target === "inaccessible") && reachesInto(path)) {
      hasLinkedDirectory = true;
      const isNamed = reachesInto(path, "link");
      if (isNamed && mayFollow(path)) await walk(path);
      // A target below the root is visited under its own name.
      else if (isNamed || !(await leadsBelow(join(root, path), root))) skippedLinks.push(path);
    }
  };
  const walk = async (relative: string): Promise<void> => {
    const location = join(root, relative);
    const directory = directoryState(location);
    directories.push({ ...directory, path: location });
    const entries = await entriesOf(location, directory).catch((error: unknown) => {
      if (hasUndecodableName(location)) problems.push({ path: relative, problem: `cannot be listed: ${NOT_UTF8}` });
      else if (!isNotFound(error)) problems.push({ path: relative, problem: `cannot be listed: ${codeOf(error)}` });
      return [];
    });
    for (const entry of entries) {
      const path = relative === "" ? entry.name : `${relative}/${entry.name}`;
      if (entry.isSymbolicLink()) await visitLink(path);
      else if (entry.isDirectory()) {
        if (reachesInto(path)) await walk(path);
      } else if (path === glob || (entry.isFile() && matches(path))) paths.push(path);
    }
  };
  await walk("");
  const isCurrent = (isQuiet?: IsQuiet): boolean =>
    directories.every(
      (one) => one.state !== undefined && (isQuiet?.(one.path, one.state) || hasState(one.path, one)),
    ) && [...linkTargets].every(([link, target]) => target === targetOf(link));
  const logs = glob.endsWith(".tmp") ? paths : paths.filter((path) => originalOfLeftover(path) === undefined);
  const isDirect = !hasLinkedDirectory && problems.length === 0 && directories.every(({ isLocal }) => isLocal);
  return { paths: logs.sort(), problems, skippedLinks, isDirect, isCurrent };
}

export const NOT_UTF8 = "its name is not UTF-8, so rename it";

/** Whether a listed path cannot be opened, because decoding has replaced the bytes of its name that are not UTF-8. */
export function hasUndecodableName(location: string): boolean {
  return (
    location.includes("\ufffd") && orElse(() => lstatSync(location, { throwIfNoEntry: false }) === undefined, false)
  );
}

/** Identifies what a symlink leads to, or why it leads nowhere. */
function targetOf(link: string): string {
  try {
    const stats = exactStat(link);
    return `${identityOf(stats)} ${stats.birthtimeMs}`;
  } catch (error) {
    return codeOf(error);
  }
}

export const skippedLink = (path: string): InputError =>
  InputError.about("skipped", path, "was skipped: ** does not follow symlinks to directories. Name it to read it.");

async function targetKindOf(link: string): Promise<"file" | "directory" | "loop" | "inaccessible" | "other"> {
  try {
    const target = await stat(link);
    return target.isFile() ? "file" : target.isDirectory() ? "directory" : "other";
  } catch (error) {
    return isNotFound(error) ? "other" : codeOf(error) === "ELOOP" ? "loop" : "inaccessible";
  }
}

const leadsBelow = (link: string, root: string): Promise<boolean> =>
  Promise.all([realpath(link), realpath(join(root, "."))]).then(
    ([target, directory]) => isWithin(target, directory),
    () => false,
  );

/** Whether `path` is `directory` or below it. Both are absolute and resolved. */
export const isWithin = (path: string, directory: string): boolean =>
  path === directory || path.startsWith(directory === sep ? sep : directory + sep);

/** Whether the error means that there is no such file. ENOTDIR is ENOENT for a path that leads through a regular file. */
export const isNotFound = (error: unknown): boolean => ["ENOENT", "ENOTDIR"].includes(codeOf(error));

export const codeOf = (error: unknown): string =>
  error instanceof Error && "code" in error ? String(error.code) : String(error);
