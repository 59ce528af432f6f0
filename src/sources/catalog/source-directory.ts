/**
 * One declared directory: the only way from a name that a job gives to a file. What lies outside of it, or is no regular
 * file, is not there. Links may lead to directories that are allowed.
 */

import { closeSync, constants, existsSync, fstatSync, openSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { join, sep } from "node:path";
import { splitGlob } from "../../base/glob.js";
import { codeOf, isAbsence, type Listing, walkFiles } from "../walk-files.js";

/** A listing with more files is refused: ask with a narrower glob. */
const MAX_FILES = 100_000;

/** A link is not followed (the path is resolved before), and opening a FIFO does not wait for a writer. */
const OPEN_FLAGS = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

export class SourceDirectory {
  readonly #root: string;
  /** What a path may lead to: its own root, and where links may go. */
  readonly #allowed: readonly string[];

  /** `linkTargets`: directories that links may lead to. Throws an Error of the operating system when `directory` does not exist. */
  constructor(directory: string, linkTargets: readonly string[] = []) {
    this.#root = realpathSync(directory);
    this.#allowed = [this.#root, ...linkTargets.flatMap((target) => (existsSync(target) ? realpathSync(target) : []))];
  }

  /** The paths that match the glob. Links to directories are followed, but for those that `**` would find. */
  async list(glob: string): Promise<Omit<Listing, "loops">> {
    const { directory, below } = splitGlob(glob);
    const start = directory === "" ? this.#root : this.#locate(directory.slice(0, -1));
    if (typeof start !== "string") return { paths: [], problems: start };
    const found = await walkFiles(start, below, {
      mayFollow: (path) => typeof this.#locate(directory + path) === "string",
    });
    const problems = found.problems.map(({ path, problem }) => ({ path: directory + path, problem }));
    if (found.paths.length <= MAX_FILES) return { paths: found.paths.map((path) => directory + path), problems };
    const problem = `matches ${found.paths.length} files; ${MAX_FILES} is the most`;
    return { paths: [], problems: [...problems, { path: glob, problem }] };
  }

  /** Where a directory of the source lies; otherwise the problems with it, none for one that is not there. */
  #locate(path: string): string | Listing["problems"] {
    if (!isRelative(path)) return [];
    try {
      const resolved = realpathSync(join(this.#root, path));
      return resolved === this.#root || this.#contains(resolved) ? resolved : [];
    } catch (error) {
      return isAbsence(error) ? [] : [{ path, problem: `cannot be listed: ${codeOf(error)}` }];
    }
  }

  /**
   * A descriptor of the regular file at a relative path, for the caller to close. `absent`: there is no such file in the
   * source. `outside`: it is a link to a directory that is not allowed. `unreadable`: this process cannot open it.
   */
  open(path: string): number | "absent" | "outside" | "unreadable" {
    if (!isRelative(path)) return "absent";
    let descriptor: number | undefined;
    try {
      const resolved = realpathSync(join(this.#root, path));
      if (!this.#contains(resolved)) return "outside";
      descriptor = openSync(resolved, OPEN_FLAGS);
      if (fstatSync(descriptor).isFile() && this.#isStillInside(descriptor)) return descriptor;
    } catch (error) {
      if (!isAbsence(error)) return "unreadable";
    }
    if (descriptor !== undefined) closeSync(descriptor);
    return "absent";
  }

  /** Where a path leads through a regular file: the archive, and the name of its member. */
  archiveOf(path: string): { readonly archive: string; readonly member: string } | undefined {
    if (!isRelative(path)) return undefined;
    for (let end = path.indexOf("/"); end >= 0; end = path.indexOf("/", end + 1)) {
      const archive = path.slice(0, end);
      if (isFile(join(this.#root, archive))) return { archive, member: path.slice(end + 1) };
    }
    return undefined;
  }

  #contains(resolved: string): boolean {
    return this.#allowed.some((root) => resolved.startsWith(root === sep ? sep : root + sep));
  }

  /** Where the kernel tells what was opened, a directory swapped for a link in between is noticed. */
  #isStillInside(descriptor: number): boolean {
    if (process.platform !== "linux") return true;
    return this.#contains(readlinkSync(`/proc/self/fd/${descriptor}`));
  }
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** Names only: no way up, no root, nothing empty. */
const isRelative = (path: string): boolean =>
  !path.includes("\0") && path.split("/").every((segment) => segment !== "" && segment !== "." && segment !== "..");
