/** The files below a directory, for a node's sources and for the arguments of a command alike. */

import type { Dirent } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { compileGlob } from "../base/glob.js";
import type { QuietDirectories } from "./copies/quiet-directories.js";

export interface Listing {
  /** Paths below the directory, sorted. */
  readonly paths: readonly string[];
  /** Links to files that lead back to themselves: nothing is behind them, and somebody meant something else. */
  readonly loops: readonly string[];
  /** Directories that could not be listed, and other reasons why paths may be missing. */
  readonly problems: readonly { readonly path: string; readonly problem: string }[];
}

interface WalkOptions {
  /** Whether a link to a directory, at a path below the root, may be followed; any may if it is absent. */
  readonly mayFollow?: (path: string) => boolean;
  /** Takes down what tells later whether the paths still mean the same files. */
  readonly directories?: QuietDirectories;
}

/**
 * The paths below `root` that match the glob: regular files, links to them, and links behind which this process may not
 * look. Below `**` links to directories are not followed: what they lead to counts once, where it is. Elsewhere they are, if
 * they may be. A root that is not there is empty.
 */
export async function walkFiles(
  root: string,
  glob: string,
  { mayFollow = () => true, directories }: WalkOptions = {},
): Promise<Listing> {
  const { matches, reachesInto } = compileGlob(glob);
  const paths: string[] = [];
  const loops: string[] = [];
  const problems: { path: string; problem: string }[] = [];
  const walk = async (relative: string): Promise<void> => {
    directories?.note(join(root, relative));
    const entries = await readdir(join(root, relative), { withFileTypes: true }).catch((error: unknown) => {
      if (!isAbsence(error)) problems.push({ path: relative, problem: `cannot be listed: ${codeOf(error)}` });
      return [];
    });
    for (const entry of entries) {
      const path = relative === "" ? entry.name : `${relative}/${entry.name}`;
      if (entry.isSymbolicLink()) directories?.doubt();
      if (entry.isDirectory()) {
        if (reachesInto(path)) await walk(path);
      } else if (matches(path) && (entry.isFile() || (await isFile(entry, join(root, path))))) paths.push(path);
      else if (matches(path) && (await isLoop(entry, join(root, path)))) loops.push(path);
      else if (entry.isSymbolicLink() && reachesInto(path, "link") && mayFollow(path)) await walk(path);
    }
  };
  await walk("");
  return { paths: paths.sort(), loops, problems };
}

async function isFile(entry: Dirent, path: string): Promise<boolean> {
  if (!entry.isSymbolicLink()) return entry.isFile();
  try {
    return (await stat(path)).isFile();
  } catch (error) {
    return !isAbsence(error);
  }
}

async function isLoop(entry: Dirent, path: string): Promise<boolean> {
  const failure = entry.isSymbolicLink() ? await stat(path).catch(codeOf) : "";
  return failure === "ELOOP";
}

/** Not there, a link where none may be, a socket or a device without a driver. */
export const isAbsence = (error: unknown): boolean => ["ENOENT", "ENOTDIR", "ELOOP", "ENXIO"].includes(codeOf(error));

export const codeOf = (error: unknown): string =>
  error instanceof Error && "code" in error ? String(error.code) : String(error);
