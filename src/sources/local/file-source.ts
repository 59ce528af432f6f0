/** The local file system as a source. Unlike in a node's directory, a pattern that matches nothing is an error. */

import { closeSync, existsSync, fstatSync, openSync, readSync, type Stats, statSync } from "node:fs";
import { devNull, tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { isUnnamedMetadata } from "../../base/container-metadata.js";
import { compileGlob, preferExactMatch, splitGlob } from "../../base/glob.js";
import { orElse } from "../../base/or-else.js";
import { NO_ZONE } from "../../engine/front/formats.js";
import type { Locator } from "../../ports/executor.js";
import { platform } from "../../runtime/platform.js";
import { fileAbove, MemberPatterns } from "../archives/member-patterns.js";
import { localArchive, openArchive } from "../archives/open-archive.js";
import { FileVersions, versionWith } from "../files/file-version.js";
import { CHECKED_BYTES } from "../files/fingerprint.js";
import { growthTimeOf } from "../files/growth-time.js";
import { snapshotOf } from "../files/snapshot.js";
import { skippedLink, walkFiles } from "../files/walk-files.js";
import { type Confinement, confinement, forbiddenInput } from "../model/confinement.js";
import type { FileVersion, Snapshot } from "../model/file-state.js";
import { asInputError, InputError, isLikeSource } from "../model/input-error.js";
import { isUrl } from "../model/object-url.js";
import type { InputFile, Listing, Source, ZoneReason } from "../model/source.js";
import { fileLocator } from "../reading/open-reader.js";
import { formatOf } from "../reading/sample.js";
import { type DescribeOptions, describeFile } from "../sampling/describe-file.js";
import { type FileHead, readHeads, sendToHelper } from "../sampling/file-heads.js";
import { knownFormats } from "../sampling/known-formats.js";

/** With more files than this, the small ones are described in a batch. */
const MANY_FILES = 100;
/** Limits the memory of the samples that deferred detection keeps, to about 64 MiB. */
const MAX_DEFERRED_FILES = 256;

let hasTemporaryFiles = false;

/** Whether the process may hold temporary files that are released only when it exits. */
export const holdsTemporaryFiles = (): boolean => hasTemporaryFiles;

export function holdTemporaryFiles(): void {
  hasTemporaryFiles = true;
}

export interface SamplingOptions extends Pick<DescribeOptions, "isTable" | "findsDoubts" | "defersDetection"> {
  /** The value of `--format`. */
  readonly format?: string | undefined;
  /** Number of threads that may read samples. The default is 1. */
  readonly threads?: number | undefined;
}

let detect = formatOf;

/** Makes a process that serves many requests reuse the formats of files, also while they grow. */
export function rememberFormats(): void {
  detect = knownFormats();
}

export class FileSource implements Source<InputFile> {
  readonly #options: SamplingOptions;
  readonly #patterns = new MemberPatterns();

  constructor(options: SamplingOptions) {
    this.#options = options;
  }

  async list(pattern: string): Promise<Listing> {
    const limits = confinement();
    if (limits !== undefined && !limits.files.includes(pattern)) return await listWithin(limits, pattern);
    const path = platform.withSlashes(pattern);
    const archive = existsSync(path) ? undefined : fileAbove(path);
    this.#patterns.add(path, archive);
    return await listPattern(archive ?? pattern);
  }

  async locateMember({ locator }: InputFile): Promise<InputFile["locator"]> {
    return locator;
  }

  async describe(path: string, snapshot: Snapshot): Promise<readonly (InputFile | InputError)[]> {
    const { format, findsDoubts = true, isTable = false } = this.#options;
    if (snapshot.get(path)?.isRegular !== true) return [specialFile(path, format)];
    const descriptor = openSync(path, "r");
    try {
      // Files in /proc have content but no size. The second `stat` rules out an empty log that was just written to.
      const seemsEmpty = snapshot.get(path)?.size === 0;
      if (seemsEmpty && readSync(descriptor, Buffer.alloc(1), 0, 1, 0) > 0 && fstatSync(descriptor).size === 0) {
        throw InputError.about("not-a-file", path, `does not report its size. Read it as standard input: - < ${path}`);
      }
      // A decompressed archive stays open until the process exits.
      const open = (): ReturnType<typeof openArchive> => {
        holdTemporaryFiles();
        return openArchive(localArchive(path, descriptor, path), tmpdir());
      };
      const defersDetection = this.#options.defersDetection === true && snapshot.size <= MAX_DEFERRED_FILES;
      const found = await describeFile(path, descriptor, {
        format,
        isTable,
        findsDoubts,
        defersDetection,
        isOnlyInput: snapshot.size === 1,
        formatOf: detect,
        realPath: path,
        location: resolve(path),
        openArchive: open,
        isSelected: this.#patterns.selectionOf(path),
      });
      return [...found, ...this.#patterns.unmatched(path, found)];
    } finally {
      closeSync(descriptor);
    }
  }

  open(path: string): number | undefined {
    return orElse(() => (statSync(path).isFile() ? openSync(path, "r") : undefined), undefined);
  }

  /** Describes the small files that are plain text. */
  describeBatch(snapshot: Snapshot): ReadonlyMap<string, InputFile> {
    const inputs = new Map<string, InputFile>();
    if (this.#options.format !== undefined || this.#options.isTable === true || snapshot.size <= MANY_FILES)
      return inputs;
    const paths = [...snapshot.keys()];
    const stats = [...snapshot.values()].map((stat) => (stat?.isRegular === true ? stat : undefined));
    const versions = new FileVersions(paths.length);
    const readers = { threads: this.#options.threads ?? 1, startHelper: sendToHelper };
    readHeads(paths, stats, readers, (index, { format, zoneReason, crc32 }) => {
      const [path, stat] = [paths[index], stats[index]];
      if (path === undefined || stat === undefined) return;
      versions.set(index, versionWith(stat, crc32, Math.min(stat.size, CHECKED_BYTES)));
      inputs.set(
        path,
        new SmallFile(path, { format, zoneReason, hasGrown: growthTimeOf(stat) !== undefined }, versions, index),
      );
    });
    return inputs;
  }
}

async function listPattern(written: string): Promise<Listing> {
  const pattern = platform.withSlashes(written);
  const stats = statIfExists(pattern);
  if (!(stats?.isDirectory() ?? /[*?[{]/.test(pattern))) return { files: snapshotOf([pattern]), problems: [] };
  const { directory, below } = stats === undefined ? splitGlob(pattern) : { directory: pattern, below: "**" };
  const walk = await walkFiles(directory, below);
  const root = platform.withSlashes(resolve(directory));
  const paths = walk.paths.filter((path) => !isUnnamedMetadata(`${root}/${path}`, below));
  const problems = [
    ...walk.problems.map(({ path, problem }) => unlistable(join(directory, path), problem)),
    ...walk.skippedLinks.map((path) => skippedLink(join(directory, path))),
  ];
  if (paths.length + problems.length === 0) {
    const hint = isLikeSource(pattern) ? " To query a cluster, pass --node." : "";
    const problem = stats === undefined ? `matches no file.${hint}` : "has no files.";
    throw InputError.about("no-match", pattern, problem);
  }
  const prefix = platform.withSlashes(join(directory, "-")).slice(0, -1);
  // With `+`, V8 would keep a concatenation object in addition to each flat string.
  return {
    files: snapshotOf(paths.map((path) => [prefix, path].join(""))),
    problems,
    isCurrent: walk.isCurrent,
  };
}

/** Selects from the permitted files by name. The pattern never reaches the file system, so it cannot lead elsewhere. */
async function listWithin(limits: Confinement, pattern: string): Promise<Listing> {
  const relativeOf = (path: string): string => platform.withSlashes(relative(".", path));
  const wanted = relativeOf(pattern);
  const globs = [wanted, platform.withSlashes(join(wanted, "**"))].map(compileGlob);
  const isWanted = (path: string): boolean => globs.some(({ matches }) => matches(relativeOf(path)));
  const listings = await Promise.all(
    limits.files.filter((name) => !isUrl(name)).map((name) => listPattern(name).catch(() => undefined)),
  );
  const matches = listings.flatMap((listing) => [...(listing?.files ?? [])].filter(([path]) => isWanted(path)));
  if (matches.length === 0) throw forbiddenInput(pattern, limits);
  return {
    files: new Map(preferExactMatch(wanted, matches, ([path]) => relativeOf(path))),
    problems: listings.flatMap((listing) => listing?.problems ?? []).filter(({ path }) => isWanted(path)),
  };
}

const NO_DOUBTS: readonly string[] = [];
const WITHOUT_ZONE: readonly string[] = [NO_ZONE];

/** A file from a batch. It stores little, because a query can have hundreds of thousands of them. */
class SmallFile implements InputFile {
  readonly path: string;
  format: string;
  readonly zoneReason: ZoneReason;
  readonly doubts: readonly string[];
  readonly isEmpty = false;
  readonly isFullySampled = true;
  readonly hasInvalidUtf8 = false;
  readonly #versions: FileVersions;
  readonly #index: number;
  readonly #hasGrown: boolean;

  constructor(
    path: string,
    { format, zoneReason, hasGrown }: Omit<FileHead, "crc32"> & { readonly hasGrown: boolean },
    versions: FileVersions,
    index: number,
  ) {
    this.path = path;
    this.format = format;
    this.zoneReason = zoneReason;
    this.doubts = zoneReason === "none" ? WITHOUT_ZONE : NO_DOUBTS;
    this.#versions = versions;
    this.#index = index;
    this.#hasGrown = hasGrown;
  }

  get locator(): Locator {
    return fileLocator(this.path);
  }

  get version(): FileVersion {
    return this.#versions.get(this.#index);
  }

  get size(): number {
    return this.version.size;
  }

  get mtimeMs(): number {
    return this.version.mtimeMs;
  }

  get grewAtMs(): number | undefined {
    return this.#hasGrown ? this.mtimeMs : undefined;
  }
}

const unlistable = (path: string, problem: string): InputError =>
  InputError.about("unreadable", path, `${problem}. Run as a user who can read it, or name other files.`);

function statIfExists(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw asInputError(error, path);
  }
}

/** Returns the null device as an empty input. Throws for anything else, without opening it: a FIFO would wait for a writer. */
function specialFile(path: string, format: string | undefined): InputFile {
  const stats = statSync(path);
  if (stats.isCharacterDevice() && stats.rdev === statSync(devNull).rdev) {
    const sampled = formatOf({ bytes: new Uint8Array(), isWhole: true, referenceMs: Date.now() }, format);
    return { path, locator: fileLocator(path), version: undefined, size: 0, mtimeMs: 0, ...sampled };
  }
  if (stats.isFile()) throw InputError.about("changed", path, "changed while it was listed. Run the query again.");
  const advice = stats.isFIFO() ? ` Read a pipe as standard input: - < ${path}` : "";
  throw InputError.about("not-a-file", path, `is not a regular file.${advice}`);
}
