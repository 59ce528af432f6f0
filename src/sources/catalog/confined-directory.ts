/**
 * A directory that a node serves. This is the only way from a path in a job to a file, and it confines the path: symlinks may
 * lead only into `--follow-links` directories and into other sources that the submitter may read.
 */

import { closeSync, constants, fstatSync, openSync, readdirSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { join, normalize } from "node:path";
import { compileGlob, type Glob, splitGlob } from "../../base/glob.js";
import { snapshotOf } from "../files/snapshot.js";
import { codeOf, isNotFound, isWithin, skippedLink, walkFiles } from "../files/walk-files.js";
import { InputError } from "../model/input-error.js";
import type { Listing } from "../model/source.js";

/** Maximum number of files that one glob may match. */
const MAX_FILES = 100_000;

/** The path is already resolved, so a symlink means it was swapped. O_NONBLOCK keeps a FIFO from waiting for a writer. */
const OPEN_FLAGS = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

/** A directory outside the source that symlinks may lead into. */
export interface LinkTarget {
  readonly directory: string;
  /** The source that this directory is. Absent for a `--follow-links` directory. */
  readonly source?: string;
  /** Whether the submitter may read it. */
  readonly isPermitted: boolean;
}

export interface SourceScope {
  readonly directory: string;
  readonly linkTargets: readonly LinkTarget[];
  /** Absolute globs. The matching paths, and everything under them, are treated as nonexistent. */
  readonly excluded?: readonly string[];
}

export interface ConfinedFile {
  readonly descriptor: number;
  /** The other source that owns the file, if the path links into one. */
  readonly linkedSource: string | undefined;
}

export class ConfinedDirectory {
  readonly #root: string;
  readonly #linkTargets: readonly LinkTarget[];
  /** The root as it was configured, which may be a symlink. */
  readonly #declaredRoot: string;
  /** Each glob with its literal directory prefix, which rules out most paths cheaply. */
  readonly #excluded: readonly { readonly prefix: string; readonly glob: Glob }[];

  constructor({ directory, linkTargets, excluded = [] }: SourceScope) {
    this.#declaredRoot = directory;
    this.#excluded = excluded
      .map((glob) => normalize(glob).replace(/\/$/, ""))
      .map((glob) => ({ prefix: splitGlob(glob).directory, glob: compileGlob(glob) }));
    this.#root = resolvedOr(directory);
    this.#linkTargets = linkTargets;
  }

  async list(glob: string): Promise<Listing> {
    const failed = (problem?: InputError): Listing => ({ files: new Map(), problems: problem ? [problem] : [] });
    try {
      statSync(this.#root);
    } catch (error) {
      // A missing root is probably an unmounted file system, not an empty source.
      return failed(unreadable(glob, `cannot open ${this.#root}: ${codeOf(error)}`));
    }
    const { directory, below } = splitGlob(glob);
    const start = directory === "" ? this.#root : this.#resolve(directory.slice(0, -1));
    if (typeof start !== "string") return failed(start);
    const walk = await walkFiles(start, below, (link) => typeof this.#resolve(directory + link) === "string");
    const isIncluded = (path: string): boolean => !this.excludes(directory + path);
    const paths = walk.paths.filter(isIncluded).map((path) => directory + path);
    if (paths.length > MAX_FILES) {
      return failed(unreadable(glob, `matches ${paths.length} files; the limit is ${MAX_FILES}`));
    }
    const problems = [
      ...walk.problems
        .filter(({ path }) => isIncluded(path))
        .map(({ path, problem }) => unreadable(directory + path, problem)),
      ...walk.skippedLinks.filter(isIncluded).map((link) => {
        const target = this.#resolve(directory + link);
        return target instanceof InputError ? target : skippedLink(directory + link);
      }),
    ];
    return { files: snapshotOf(paths, (path) => this.locate(path)), problems, isCurrent: walk.isCurrent };
  }

  /** Returns the names in a directory, or none if it is outside the source. Throws if it cannot be listed. */
  namesIn(directory: string): readonly string[] {
    const resolved = directory === "." ? this.#root : this.#resolve(directory);
    const names = typeof resolved === "string" ? readdirSync(resolved) : [];
    return names.filter((name) => !this.excludes(join(directory, name)));
  }

  /** False for a root that is missing or empty, as when its file system is not mounted yet. */
  hasEntries(): boolean {
    try {
      return readdirSync(this.#root).length > 0;
    } catch {
      return false;
    }
  }

  /** Returns the absolute path, without resolving or checking it. */
  locate(path: string): string {
    return join(this.#root, path);
  }

  /** Opens a regular file, which the caller must close. Returns undefined if there is no such file. */
  open(path: string): ConfinedFile | InputError | undefined {
    const target = this.#resolve(path);
    if (typeof target !== "string") return target;
    let descriptor: number | undefined;
    let problem: string | undefined;
    try {
      descriptor = openSync(target, OPEN_FLAGS);
      // Checking again what the kernel opened catches a parent directory that was swapped for a symlink in between.
      const opened = process.platform === "linux" ? readlinkSync(`/proc/self/fd/${descriptor}`) : target;
      const owner = this.#ownerOf(opened);
      if (!fstatSync(descriptor).isFile()) problem = "is not a regular file";
      else if (typeof owner === "string") problem = "was replaced by a symlink while it was opened";
      else return { descriptor, linkedSource: owner.source };
    } catch (error) {
      if (!isNotFound(error)) problem = `cannot be opened by this node's user: ${codeOf(error)}`;
    }
    if (descriptor !== undefined) closeSync(descriptor);
    return problem === undefined ? undefined : unreadable(path, problem);
  }

  /** Splits a path that leads through a regular file into the archive and the name of its member. */
  archiveOf(path: string): { readonly archive: string; readonly member: string } | undefined {
    if (!isRelative(path)) return undefined;
    for (let end = path.indexOf("/"); end >= 0; end = path.indexOf("/", end + 1)) {
      const archive = path.slice(0, end);
      if (isFile(join(this.#root, archive))) return { archive, member: path.slice(end + 1) };
    }
    return undefined;
  }

  /** Resolves symlinks and checks where they lead. Returns undefined if the path does not exist. */
  #resolve(path: string): string | InputError | undefined {
    if (!isRelative(path) || this.excludes(path)) return undefined;
    try {
      const resolved = realpathSync(join(this.#root, path));
      if (this.#isExcluded(resolved)) return skipped(path, "to an excluded path");
      const owner = this.#ownerOf(resolved);
      if (owner === "forbidden") return skipped(path, "into a source that you may not read");
      if (owner !== "outside") return resolved;
      return skipped(path, `to ${resolved}, outside the source. To read it, start that node with --follow-links DIR`);
    } catch (error) {
      return isNotFound(error) ? undefined : unreadable(path, `cannot be opened by this node's user: ${codeOf(error)}`);
    }
  }

  /** Whether a path within the source is excluded. */
  excludes(path: string): boolean {
    return (
      this.#excluded.length > 0 && [this.#root, this.#declaredRoot].some((root) => this.#isExcluded(join(root, path)))
    );
  }

  #isExcluded(absolute: string): boolean {
    return this.#excluded.some(
      ({ prefix, glob }) =>
        absolute.startsWith(prefix) &&
        [...absolute.matchAll(/(?<=.)\/|$/g)].some(({ index }) => glob.matches(absolute.slice(0, index))),
    );
  }

  /**
   * The deepest directory that contains a path decides who may read it. If that is a source, any enclosing source that the
   * submitter may read will do, because the submitter could read the file through that source.
   */
  #ownerOf(resolved: string): Pick<LinkTarget, "source"> | "outside" | "forbidden" {
    if (isWithin(resolved, this.#root)) return {};
    const enclosing = this.#linkTargets
      .map((target) => ({ ...target, directory: resolvedOr(target.directory) }))
      .filter(({ directory }) => isWithin(resolved, directory))
      .sort((left, right) => right.directory.length - left.directory.length);
    const [deepest] = enclosing;
    if (deepest === undefined) return "outside";
    if (deepest.source === undefined) return deepest;
    return enclosing.find(({ source, isPermitted }) => source !== undefined && isPermitted) ?? "forbidden";
  }
}

/** The message follows the path and the node's name in the error that the client sees. */
const unreadable = (path: string, problem: string): InputError => new InputError("unreadable", path, problem);

const skipped = (path: string, reason: string): InputError =>
  new InputError("skipped", path, `"${path}" was skipped: it is a symlink ${reason}.`);

function resolvedOr(directory: string): string {
  try {
    return realpathSync(directory);
  } catch {
    return directory;
  }
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** Whether the path consists of plain names only: no `..`, no `.`, no leading or doubled slash. */
const isRelative = (path: string): boolean =>
  !path.includes("\0") && path.split("/").every((segment) => segment !== "" && segment !== "." && segment !== "..");
