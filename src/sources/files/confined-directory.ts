/**
 * A directory that a node serves. This is the only way from a path in a job to a file, and it confines the path: symlinks may
 * lead only into `--follow-links` directories and into other sources that the submitter may read. For a submitter who
 * may read only part of a source, the other files do not exist, nor do the symlinks that lead to them.
 */

import { closeSync, constants, openSync, readdirSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { join, normalize, relative } from "node:path";
import { isContainerMetadata } from "../../base/container-metadata.js";
import { compileGlob, type Glob, splitGlob } from "../../base/glob.js";
import { namedLogsOf } from "../../base/log-glob.js";
import { orElse } from "../../base/or-else.js";
import { compilePermitted } from "../../job/source-rights.js";
import { platform } from "../../runtime/platform.js";
import type { ExactStats } from "../model/file-state.js";
import { InputError } from "../model/input-error.js";
import type { Listing } from "../model/source.js";
import { exactFstat, exactStat, identityOf } from "./file-identity.js";
import { isReplacedByEmpty } from "./known-roots.js";
import { currentWalk } from "./known-walks.js";
import { linkChain } from "./link-chain.js";
import { snapshotOf } from "./snapshot.js";
import { codeOf, hasUndecodableName, isNotFound, isWithin, NOT_UTF8, skippedLink } from "./walk-files.js";

/** Maximum number of files that one glob may match. */
const MAX_FILES = 100_000;

/** The path is already resolved, so a symlink means it was swapped. O_NONBLOCK keeps a FIFO from waiting for a writer. */
const OPEN_FLAGS = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

/** A directory outside the source that symlinks may lead into. */
export interface LinkTarget {
  readonly directory: string;
  /** The source that this directory is. Absent for a `--follow-links` directory. */
  readonly source?: string;
  /** Whether the submitter may read at least part of it. */
  readonly isPermitted: boolean;
  /** See `SourceScope.permitted`. */
  readonly permitted?: readonly string[] | undefined;
}

export interface SourceScope {
  readonly directory: string;
  readonly linkTargets: readonly LinkTarget[];
  /** Absolute globs. The matching paths, and everything under them, are treated as nonexistent. */
  readonly excluded?: readonly string[];
  /** The globs of the files that the submitter may read. Undefined for all files. */
  readonly permitted?: readonly string[] | undefined;
}

type Kind = "file" | "directory";

export interface ConfinedFile {
  readonly descriptor: number;
  readonly stats: ExactStats;
  /** The other source that owns the file, if the path links into one. */
  readonly linkedSource: string | undefined;
}

const failed = (problem?: InputError): Listing => ({ files: new Map(), problems: problem ? [problem] : [] });

export class ConfinedDirectory {
  readonly #root: string;
  readonly #linkTargets: readonly (LinkTarget & { readonly files: Glob })[];
  readonly #permitted: Glob;
  /** Whether the submitter may read only part of this or another source. */
  readonly #isLimited: boolean;
  /** The root as it was configured, which may be a symlink. */
  readonly #declaredRoot: string;
  /** Each glob with its literal prefix, which rules out most paths cheaply. */
  readonly #excluded: readonly { readonly prefix: string; readonly glob: Glob }[];

  constructor({ directory, linkTargets, excluded = [], permitted }: SourceScope) {
    this.#declaredRoot = directory;
    this.#excluded = excluded
      .map((glob) => normalize(glob).replace(/\/$/, ""))
      .map((glob) => ({ prefix: /[*?[{\\]/.test(glob) ? splitGlob(glob).directory : glob, glob: compileGlob(glob) }));
    this.#root = resolvedOr(directory);
    this.#linkTargets = linkTargets.map((target) => ({ ...target, files: compilePermitted(target.permitted) }));
    this.#permitted = compilePermitted(permitted);
    this.#isLimited = permitted !== undefined || linkTargets.some((target) => target.permitted !== undefined);
  }

  /** With `coversRotations`, the name of a log selects its rotated files too. */
  async list(glob: string, coversRotations = false): Promise<Listing> {
    let identity: string;
    try {
      identity = identityOf(exactStat(this.#root));
    } catch (error) {
      // A missing root is probably an unmounted file system, not an empty source.
      return failed(unreadable(glob, `cannot open ${this.#root}: ${codeOf(error)}`));
    }
    const listing = await this.#listBelowRoot(glob, coversRotations);
    if (!isReplacedByEmpty(this.#declaredRoot, identity, listing.files.size > 0)) return listing;
    const problem = `${this.#root} is empty, and is not the directory that had the logs`;
    return failed(unreadable(glob, `${problem}; mount its file system, or create any file there`));
  }

  async #listBelowRoot(glob: string, coversRotations: boolean): Promise<Listing> {
    const { directory, below } = splitGlob(glob);
    const start = directory === "" ? this.#root : this.#resolve(directory.slice(0, -1), "directory");
    if (typeof start !== "string") return failed(start);
    const walk = await currentWalk(
      start,
      below,
      (link) => typeof this.#resolve(directory + link, "directory") === "string",
      coversRotations && namedLogsOf(glob).length > 0,
    );
    const isIncluded = (path: string, kind: Kind): boolean => this.#exists(directory + path, kind);
    // A directory that merely might contain permitted files is not named.
    const isNamed = (path: string): boolean => this.#permitted.matches(directory + path);
    const paths = walk.paths.filter((path) => isIncluded(path, "file")).map((path) => directory + path);
    if (paths.length > MAX_FILES) {
      return failed(unreadable(glob, `matches ${paths.length} files; the limit is ${MAX_FILES}`));
    }
    const problems = [
      ...paths
        .filter((path) => path.includes("\ufffd") && hasUndecodableName(this.locate(path)))
        .map((path) => unreadable(path, `cannot be opened: ${NOT_UTF8}`)),
      ...walk.problems
        .filter(({ path }) => isIncluded(path, "directory"))
        .map(({ path, problem }) => unreadable(isNamed(path) ? directory + path : glob, problem)),
      ...walk.skippedLinks
        .filter((link) => isNamed(link) && isIncluded(link, "directory"))
        .map((link) => {
          const target = this.#resolve(directory + link, "directory");
          return target instanceof InputError ? target : skippedLink(directory + link);
        }),
    ];
    const isDirect = walk.isDirect && start === join(this.#root, directory.slice(0, -1));
    return { files: snapshotOf(paths, (path) => this.locate(path)), problems, isDirect, isCurrent: walk.isCurrent };
  }

  /** Returns the names in a directory, or none if it is outside the source. Throws if it cannot be listed. */
  namesIn(directory: string): readonly string[] {
    const resolved = directory === "." ? this.#root : this.#resolve(directory, "directory");
    const names = typeof resolved === "string" ? readdirSync(resolved) : [];
    return names.filter((name) => this.#exists(join(directory, name), "file"));
  }

  /** False for a root that is missing or empty, as when its file system is not mounted yet. */
  hasEntries(): boolean {
    return orElse(() => readdirSync(this.#root).length > 0, false);
  }

  /** Returns the absolute path, without resolving or checking it. */
  locate(path: string): string {
    return join(this.#root, path);
  }

  /** Opens a regular file, which the caller must close. Returns undefined if there is no such file. */
  open(path: string): ConfinedFile | InputError | undefined {
    const target = this.#resolve(path, "file");
    if (typeof target !== "string") return target;
    let descriptor: number | undefined;
    let problem: string | undefined;
    try {
      descriptor = openSync(target, OPEN_FLAGS);
      // Checking again what the kernel opened catches a parent directory that was swapped for a symlink in between.
      const opened = process.platform === "linux" ? readlinkSync(`/proc/self/fd/${descriptor}`) : target;
      const owner = this.#ownerOf(opened, "file");
      const stats = exactFstat(descriptor);
      if (!stats.isFile()) problem = "is not a regular file";
      else if (typeof owner === "string") problem = "was replaced by a symlink while it was opened";
      else return { descriptor, stats, linkedSource: owner.source };
    } catch (error) {
      if (!isNotFound(error)) problem = `cannot be opened by this node's user: ${codeOf(error)}`;
    }
    if (descriptor !== undefined) closeSync(descriptor);
    return problem === undefined ? undefined : unreadable(path, problem);
  }

  /**
   * Like {@link open}, for a path that had no symlink when it was listed. Resolving a path takes a system call for each directory.
   * The kernel's name of the open file shows just as well that it has none.
   */
  openListed(path: string): ReturnType<ConfinedDirectory["open"]> {
    const location = this.locate(path);
    const mayBeDirect = process.platform === "linux" && isRelative(path) && this.#exists(path, "file");
    const descriptor = mayBeDirect ? orElse(() => openSync(location, OPEN_FLAGS), undefined) : undefined;
    if (descriptor === undefined) return this.open(path);
    const isDirect = (): boolean => readlinkSync(`/proc/self/fd/${descriptor}`) === location;
    const stats = orElse(() => (isDirect() ? exactFstat(descriptor) : undefined), undefined);
    if (stats?.isFile() === true) return { descriptor, stats, linkedSource: undefined };
    closeSync(descriptor);
    return this.open(path);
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
  #resolve(path: string, kind: Kind): string | InputError | undefined {
    if (!isRelative(path) || !this.#exists(path, kind)) return undefined;
    try {
      const resolved = realpathSync.native(join(this.#root, path));
      if (this.#isExcluded(resolved)) return skipped(path, "to an excluded path");
      const owner = this.#ownerOf(resolved, kind);
      if (owner === "hidden") return undefined;
      if (owner === "forbidden") return skipped(path, "into a source that you may not read");
      if (owner !== "outside") return resolved;
      return skipped(path, `to ${resolved}, outside the source. To read it, start that node with --follow-links DIR`);
    } catch (error) {
      return isNotFound(error) ? undefined : unreadable(path, `cannot be opened by this node's user: ${codeOf(error)}`);
    }
  }

  /** Returns the paths within the source that a symlink leads through or to. */
  targetsOf(link: string): readonly string[] {
    const locations = [...linkChain(this.#root, link)].slice(1);
    return locations.flatMap((location) => (isWithin(location, this.#root) ? relative(this.#root, location) : []));
  }

  /** False if the path is excluded, or if it or any symlink on its way is outside the submitter's part of a source. */
  #exists(path: string, kind: Kind): boolean {
    if (this.excludes(path)) return false;
    if (!this.#isLimited) return true;
    if (!permits(this.#permitted, path, kind)) return false;
    const chain = [...linkChain(this.#root, path)];
    const kindAt = (location: string): Kind =>
      location === chain.at(-1) ? kind : isFile(location) ? "file" : "directory";
    return chain.every((location) => this.#ownerOf(location, kindAt(location)) !== "hidden");
  }

  /** Whether a path within the source is excluded. A container's metadata always is. */
  excludes(path: string): boolean {
    if (this.#excluded.length === 0) return isContainerMetadata(platform.withSlashes(`${this.#root}/${path}`));
    return [this.#root, this.#declaredRoot].some((root) => this.#isExcluded(join(root, path)));
  }

  #isExcluded(absolute: string): boolean {
    if (isContainerMetadata(platform.withSlashes(absolute))) return true;
    return this.#excluded.some(
      ({ prefix, glob }) =>
        absolute.startsWith(prefix) &&
        [...absolute.matchAll(/(?<=.)\/|$/g)].some(({ index }) => glob.matches(absolute.slice(0, index))),
    );
  }

  /**
   * The deepest directory that contains a path decides who may read it. If that is a source, any enclosing source that the
   * submitter may read will do, because the submitter could read the file through that source. `hidden` is in
   * another part of a source that the submitter may read in part.
   */
  #ownerOf(resolved: string, kind: Kind): Pick<LinkTarget, "source"> | "outside" | "forbidden" | "hidden" {
    const isPermittedIn = (directory: string, files: Glob): boolean =>
      !this.#isLimited || permits(files, relative(directory, resolved), kind);
    if (isWithin(resolved, this.#root)) return isPermittedIn(this.#root, this.#permitted) ? {} : "hidden";
    const enclosing = this.#linkTargets
      .map((target) => ({ ...target, directory: resolvedOr(target.directory) }))
      .filter(({ directory }) => isWithin(resolved, directory))
      .sort((left, right) => right.directory.length - left.directory.length);
    const [deepest] = enclosing;
    if (deepest === undefined) return "outside";
    if (deepest.source === undefined) return deepest;
    const sources = enclosing.filter(({ source, isPermitted }) => source !== undefined && isPermitted);
    if (sources.length === 0) return "forbidden";
    return sources.find(({ directory, files }) => isPermittedIn(directory, files)) ?? "hidden";
  }
}

const permits = (files: Glob, path: string, kind: Kind): boolean =>
  kind === "file" ? files.matches(path) : path === "" || files.reachesInto(path);

/** The message follows the path and the node's name in the error that the client sees. */
const unreadable = (path: string, problem: string): InputError => new InputError("unreadable", path, problem);

const skipped = (path: string, reason: string): InputError =>
  InputError.about("skipped", path, `was skipped: it is a symlink ${reason}.`);

function resolvedOr(directory: string): string {
  return orElse(() => realpathSync.native(directory), directory);
}

function isFile(path: string): boolean {
  return orElse(() => statSync(path).isFile(), false);
}

/** Whether the path consists of plain names only: no `..`, no `.`, no leading or doubled slash. */
const isRelative = (path: string): boolean =>
  !path.includes("\0") && path.split("/").every((segment) => segment !== "" && segment !== "." && segment !== "..");
