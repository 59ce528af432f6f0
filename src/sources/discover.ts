/**
 * File discovery, for local queries and for nodes. Logs are renamed, compressed, copied and truncated while they are listed, so
 * discovery repeats until it has a consistent snapshot in which every line occurs once.
 */

import { resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { orElse } from "../base/or-else.js";
import { originalOfLeftover } from "../base/rotated-names.js";
import { FormatError } from "../engine/front/formats.js";
import { binaryLogNote } from "../job/containers.js";
import { monotonicMs } from "../runtime/clock.js";
import { closing } from "../runtime/with-file.js";
import { CompressedCopies } from "./duplicates/compressed-copies.js";
import { plainNamesOf } from "./duplicates/copy-names.js";
import { duplicateNotes, findDuplicates, NO_DUPLICATES } from "./duplicates/find-duplicates.js";
import { type Attempt, type CopiedFile, GrowingCopies, mayBeGrowing } from "./duplicates/growing-copies.js";
import { PlainCopies } from "./duplicates/plain-copies.js";
import { identityOf } from "./files/file-identity.js";
import { readerAt, readRange } from "./files/read-at.js";
import { existedAt, mayMissFiles } from "./files/snapshot.js";
import type { FileStat, Snapshot } from "./model/file-state.js";
import { asInputError, InputError } from "./model/input-error.js";
import type { DescribedFile, Listing, Source } from "./model/source.js";

/** How long discovery waits for rotation to finish. Renames take milliseconds, and copying a large log takes seconds. */
const TIMEOUT_MS = 5_000;
const MIN_BACKOFF_MS = 5;
const MAX_BACKOFF_MS = 100;

export interface DiscoveryRequest<File extends DescribedFile> {
  readonly patterns: readonly string[];
  /** Returns the source of a pattern or of a path that was listed. */
  readonly sourceOf: (name: string) => Source<File>;
  /** The time when discovery starts, in milliseconds since the epoch. */
  readonly wallMs: number;
  /** Keeps second names and copies, for a caller that examines each file separately. */
  readonly keepsDuplicates?: boolean | undefined;
}

export interface Discovered<File> {
  /** In the order of the patterns, then of the paths. */
  readonly files: readonly File[];
  /** Paths that cannot be read. A result is incomplete without them, unless the code is `skipped`. */
  readonly problems: readonly InputError[];
  /** The identities of the files that were skipped because another file has their lines. */
  readonly duplicates: readonly string[];
  /** For those that are uncompressed copies, or archives with one, the identity and the path that is read instead. */
  readonly copiedPaths: readonly (readonly [identity: string, original: string])[];
}

/** A file that was still moving when discovery gave up. */
export class MovedFileError extends InputError {
  readonly identity: string | undefined;

  constructor(path: string, stat: FileStat | undefined) {
    super("changed", path, `"${path}" changed while it was listed. Run the query again.`);
    this.identity = stat && identityOf(stat);
  }
}

interface Described<File> extends Discovered<File> {
  /** Listed paths that yielded no file. */
  readonly failedPaths: readonly string[];
}

/** Caches file comparisons between calls, so a node keeps one instance. */
export class Discovery {
  readonly #copies: Pick<CompressedCopies, "compare">;
  readonly #plainCopies = new PlainCopies();
  readonly #mirrors = new Set<string>();

  constructor(copies: Pick<CompressedCopies, "compare"> = new CompressedCopies()) {
    this.#copies = copies;
  }

  /** Throws what `Source.list` throws, and a FormatError if `--format` does not fit a file. */
  async discover<File extends DescribedFile>(request: DiscoveryRequest<File>): Promise<Discovered<File>> {
    const growing = new GrowingCopies(this.#mirrors);
    const startedMs = monotonicMs();
    for (let backoffMs = MIN_BACKOFF_MS; ; backoffMs = Math.min(backoffMs * 2, MAX_BACKOFF_MS)) {
      const elapsedMs = monotonicMs() - startedMs;
      const attempt = { elapsedMs, isLast: elapsedMs >= TIMEOUT_MS };
      const found = await this.#attempt({ ...request, wallMs: request.wallMs + elapsedMs }, attempt, growing);
      if (found !== undefined) return found;
      await setTimeout(backoffMs);
    }
  }

  /** Returns undefined if files moved and there is time for another attempt. */
  async #attempt<File extends DescribedFile>(
    request: DiscoveryRequest<File>,
    attempt: Attempt,
    growing: GrowingCopies,
  ): Promise<Discovered<File> | undefined> {
    const startedMs = Date.now();
    const listing = await listAll(request);
    const listedMs = Date.now();
    const before = listing.files;
    const described = await this.#describeAll(request, before);
    const { files, problems, failedPaths, duplicates, copiedPaths } = described;
    // This precedes the second listing, which then detects a log that was truncated during the comparison.
    const copy = findGrowingCopy(files, before, request, (candidates) =>
      growing.find(candidates, request.wallMs, attempt),
    );
    if (copy !== undefined && !attempt.isLast) return undefined;
    const after = listing.isCurrent?.() === true ? before : (await listAll(request)).files;
    if (!attempt.isLast) {
      const hasMoved =
        mayMissFiles(before, after, listedMs) ||
        files.some((file) => wasReplaced(file, before) || (after !== before && wasMoved(file, after))) ||
        failedPaths.some((path) => !isUnchanged(before.get(path), after.get(path)));
      if (hasMoved) return undefined;
    }
    const missed = attempt.isLast ? missedFiles(described, before, after, startedMs) : [];
    const replaced = files.filter((file) => wasReplaced(file, before));
    // The lines of these files could be counted twice.
    const unsettled = [
      ...(copy ? [copy] : []),
      ...replaced.map(({ path }) => new MovedFileError(path, before.get(path))),
    ];
    const unsettledPaths = new Set([...unsettled, ...missed].map(({ path }) => path));
    return {
      files: unsettledPaths.size === 0 ? files : files.filter(({ path }) => !unsettledPaths.has(path)),
      problems: [...listing.problems, ...problems, ...unsettled, ...missed],
      duplicates,
      copiedPaths,
    };
  }

  async #describeAll<File extends DescribedFile>(
    { patterns, sourceOf, wallMs, keepsDuplicates = false }: DiscoveryRequest<File>,
    snapshot: Snapshot,
  ): Promise<Described<File>> {
    const batches = new Map(
      [...new Set(patterns.map(sourceOf))].map((source) => [source, source.describeBatch?.(snapshot)]),
    );
    const batched = (path: string): File | undefined => batches.get(sourceOf(path))?.get(path);
    const options = {
      open: (path: string) => sourceOf(path).open(path),
      headChecksumOf: (path: string) => batched(path)?.version?.headCrc32 ?? 0,
      copies: this.#copies,
      wallMs,
    };
    const duplicates = keepsDuplicates ? NO_DUPLICATES : await findDuplicates(snapshot, options);
    const files: File[] = [];
    const problems = [...duplicates.unfinished];
    const failedPaths: string[] = [];
    for (const path of snapshot.keys()) {
      if (duplicates.skipped.has(path)) continue;
      const [known, count] = [batched(path), files.length];
      for (const found of known ? [known] : await describeOrFail(sourceOf(path), path, snapshot)) {
        if (found instanceof InputError) problems.push(found);
        else files.push(found);
      }
      if (files.length === count) failedPaths.push(path);
    }
    const copies = keepsDuplicates ? [] : await this.#plainCopies.find(files, sourceOf, wallMs);
    const copyPaths = copies.map(({ copy, original }) => ({ copy: copy.path, original: original.path }));
    const notes = keepsDuplicates ? undefined : duplicateNotes(snapshot, duplicates, copyPaths, options);
    for (const file of files) {
      const listedPath = file.versionPath ?? file.path;
      const note = notes?.get(listedPath) ?? binaryLogNote(listedPath);
      if (note !== undefined) file.note = `${note} ${file.note ?? ""}`.trim();
    }
    const skipped = new Set(copies.map(({ copy }) => copy));
    const copiedPaths = copies.flatMap(({ copy, original }) =>
      identitiesOf([copy.versionPath ?? copy.path], snapshot).map((identity) => [identity, original.path] as const),
    );
    return {
      files: skipped.size === 0 ? files : files.filter((file) => !skipped.has(file)),
      problems,
      failedPaths,
      duplicates: [
        ...skippedIdentities(duplicates.skipped, failedPaths, snapshot),
        ...copiedPaths.map(([identity]) => identity),
      ],
      copiedPaths,
    };
  }
}

/** Lists all patterns. A file that several of them match occurs once. */
export async function listAll({
  patterns,
  sourceOf,
}: Pick<DiscoveryRequest<DescribedFile>, "patterns" | "sourceOf">): Promise<Listing> {
  const listings: Listing[] = [];
  for (const pattern of patterns) listings.push(await sourceOf(pattern).list(pattern));
  const [first] = listings;
  if (listings.length === 1 && first !== undefined) return first;
  const files = new Map<string, FileStat | undefined>();
  const seen = new Set<string>();
  for (const [path, stat] of listings.flatMap((listing) => [...listing.files])) {
    const key = stat === undefined ? path : resolve(path);
    if (!seen.has(key)) files.set(path, stat);
    seen.add(key);
  }
  // A shell that expands `0.log*` names the temporary files of rotation too.
  for (const path of files.keys()) {
    const original = originalOfLeftover(path);
    if (original !== undefined && (files.has(original) || files.has(`${original}.gz`))) files.delete(path);
  }
  const isCurrent = (): boolean => listings.every((listing) => listing.isCurrent?.() === true);
  return { files, problems: listings.flatMap(({ problems }) => problems), isCurrent };
}

const describeOrFail = <File extends DescribedFile>(
  source: Source<File>,
  path: string,
  snapshot: Snapshot,
): Promise<readonly (File | InputError)[]> =>
  source.describe(path, snapshot).catch((cause: unknown) => {
    const error = cause instanceof FormatError ? cause : asInputError(cause, path);
    if (error instanceof InputError) return [error];
    throw error;
  });

/** Whether the file that was described is not the one that was listed. */
function wasReplaced({ path, versionPath = path, version }: DescribedFile, before: Snapshot): boolean {
  const listed = before.get(versionPath);
  return version !== undefined && (listed?.ino !== version.inode || listed.size > version.size);
}

/** Whether the file was renamed, removed or truncated after it was described. */
function wasMoved({ path, versionPath = path, version }: DescribedFile, after: Snapshot): boolean {
  const now = after.get(versionPath);
  return version !== undefined && (now?.ino !== version.inode || now.size < version.size);
}

const isUnchanged = (before: FileStat | undefined, after: FileStat | undefined): boolean =>
  before?.ino === after?.ino &&
  before?.size === after?.size &&
  before?.mtimeMs === after?.mtimeMs &&
  before?.ctimeMs === after?.ctimeMs;

const identitiesOf = (paths: readonly string[], snapshot: Snapshot): readonly string[] =>
  paths.flatMap((path) => snapshot.get(path) ?? []).map(identityOf);

/** A second name or a compressed copy is no duplicate if the original has not been read. */
function skippedIdentities(
  skipped: ReadonlySet<string>,
  failedPaths: readonly string[],
  snapshot: Snapshot,
): readonly string[] {
  const [paths, identities] = [new Set(failedPaths), new Set(identitiesOf(failedPaths, snapshot))];
  const copies = [...skipped].filter((path) => ![path, ...plainNamesOf(path)].some((name) => paths.has(name)));
  return identitiesOf(copies, snapshot).filter((identity) => !identities.has(identity));
}

/** Returns the files that existed at the Unix time `startedMs` and still do, but were neither described nor reported. */
function missedFiles(
  { files, problems, failedPaths, duplicates }: Described<DescribedFile>,
  before: Snapshot,
  after: Snapshot,
  startedMs: number,
): readonly InputError[] {
  const paths = [
    ...files.map(({ path, versionPath = path }) => versionPath),
    ...problems.map(({ path }) => path),
    ...failedPaths.filter((path) => isUnchanged(before.get(path), after.get(path))),
  ];
  const known = new Set([...identitiesOf(paths, before), ...duplicates]);
  return [...after].flatMap(([path, stat]) => {
    const isMissed = stat?.isRegular && stat.size > 0 && !known.has(identityOf(stat)) && existedAt(stat, startedMs);
    return isMissed ? new MovedFileError(path, stat) : [];
  });
}

/** Finds a file that `copytruncate` is still writing. Until the original is truncated, both have the same lines. */
function findGrowingCopy(
  files: readonly DescribedFile[],
  snapshot: Snapshot,
  { sourceOf, wallMs }: DiscoveryRequest<DescribedFile>,
  find: (candidates: readonly CopiedFile[]) => ReturnType<GrowingCopies["find"]>,
): InputError | undefined {
  if (!files.some(({ version }) => version !== undefined && mayBeGrowing(version, wallMs))) return undefined;
  const paths = new Map<string, string>();
  const candidates = files.flatMap(({ path, version, encoding, prefix }): readonly CopiedFile[] => {
    const stat = snapshot.get(path);
    if (stat === undefined || version === undefined || encoding !== undefined) return [];
    // Rotation reuses paths, so files are named by identity.
    paths.set(identityOf(stat), path);
    const read = (position: number, bytes: number): Uint8Array =>
      prefix !== undefined && position + bytes <= prefix.length
        ? Buffer.from(prefix.slice(position, position + bytes), "latin1")
        : readPage(sourceOf(path).open(path), position, bytes);
    return [
      { name: identityOf(stat), size: version.size, mtimeMs: version.mtimeMs, birthtimeMs: stat.birthtimeMs, read },
    ];
  });
  const found = find(candidates);
  if (found === undefined) return undefined;
  const [copy = "", original] = [paths.get(found.copy), paths.get(found.original)];
  return InputError.about("changed", copy, `is being copied from "${original}". Try again when that is done.`);
}

/** Closes the descriptor. A file that cannot be read is empty here: its scan reports the error. */
function readPage(descriptor: number | undefined, position: number, bytes: number): Uint8Array {
  const read = (open: number): Uint8Array => orElse(() => readRange(readerAt(open), position, bytes), Buffer.alloc(0));
  return descriptor === undefined ? new Uint8Array() : closing(descriptor, read);
}
