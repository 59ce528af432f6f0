/** Implements the `SourceCatalog` port over the directories that a node serves. */

import { closeSync } from "node:fs";
import { join } from "node:path";
import { Cache, type CacheSizes } from "../../base/cache.js";
import { definedOnly } from "../../base/defined-only.js";
import type { SourceOffer } from "../../cluster/member.js";
import { isEncoding, type ManifestFile } from "../../job/manifest.js";
import { includesPartOf, permittedGlobs } from "../../job/source-rights.js";
import type { Sources } from "../../job/submitter.js";
import type { Clock } from "../../ports/clock.js";
import type { Log } from "../../ports/log.js";
import type {
  DescribeRequest,
  FileDescription,
  Listing,
  OpenOutcome,
  PruneRequest,
  SourceCatalog,
} from "../../ports/source-catalog.js";
import { ConfinedDirectory, type SourceScope } from "../files/confined-directory.js";
import { exactFstat, identityOf } from "../files/file-identity.js";
import { type FileMark, hasMark, markOf } from "../files/file-mark.js";
import { PinnedFiles } from "../files/pinned-files.js";
import type { WatchedSource } from "../gaps/gap-watcher.js";
import { InputError } from "../model/input-error.js";
import { EMPTY_LISTING } from "../model/listing.js";
import { unreadableFile } from "../model/unreadable-file.js";
import type { UnreadableLog } from "../table/unreadable-logs.js";
import { HeldFiles, isContentOf, openedAt } from "./held-files.js";
import type { MemberRequest } from "./inspector.js";
import { TableClient } from "./table-client.js";
import { TableThread } from "./table-thread.js";

export interface NamedDirectory extends SourceOffer, Pick<SourceScope, "directory" | "excluded"> {
  /** The zone of timestamps that have none, unless a query names one. */
  readonly logZone?: string;
}

/** Idle files are closed by a timer, because the next request may be weeks away. */
const CLOSE_IDLE_EVERY_MS = 5_000;

/** About 10,000 described versions. */
const MAX_VERSION_BYTES = 2.5 * 1024 * 1024;
/** Smaller archives are reported at most this often, because starting the indexer costs more than many scans of one. */
const SMALL_ARCHIVE = { bytes: 64 * 1024, everyMs: 10 * 60_000 };

/** Identifies a version of a file by the fields of its manifest entry. */
const versionOf = (source: string, { path, size, mtimeMs }: Pick<ManifestFile, "path" | "size" | "mtimeMs">): string =>
  `${source}\0${path}\0${size}\0${mtimeMs}`;

export class DirectoryCatalog implements SourceCatalog {
  /** Called when a job lists an encoded file for the first time, but only rarely for a small one. */
  onNewArchive: (() => void) | undefined;
  readonly thread: TableThread;
  #smallArchiveAtMs = Number.NEGATIVE_INFINITY;
  #sources: readonly NamedDirectory[] = [];
  readonly #clock: Pick<Clock, "nowMs" | "wallMs">;
  readonly #table: TableClient;
  #linkTargets: readonly string[] = [];
  readonly #held: HeldFiles;
  readonly #pinned = new PinnedFiles();
  /** The identity of the file behind each version that this node described. */
  readonly #described = new Cache<string, string>({
    name: "described-versions",
    maxBytes: MAX_VERSION_BYTES,
    bytesOf: (identity, version) => identity.length + version.length,
    servesRunningQueries: true,
  });
  readonly #idleTimer: NodeJS.Timeout;

  /**
   * `dataDir` holds decompressed archives and the files' generations. `linkTargets` are the `--follow-links`
   * directories.
   */
  constructor(
    sources: readonly NamedDirectory[],
    clock: Pick<Clock, "nowMs" | "wallMs">,
    dataDir: string,
    linkTargets: readonly string[] = [],
    log?: Log,
  ) {
    this.thread = new TableThread(dataDir, log);
    this.#table = new TableClient(this.thread);
    this.#held = new HeldFiles((source, ...rest) => this.#table.digests(this.#isShared(source), ...rest), clock);
    this.offer(sources, linkTargets);
    this.#clock = clock;
    this.#idleTimer = setInterval(() => {
      this.#held.closeIdle(clock.nowMs(), true);
      this.#pinned.closeIdle(clock.nowMs());
    }, CLOSE_IDLE_EVERY_MS).unref();
  }

  /** Replaces the sources and the `--follow-links` directories. */
  offer(sources: readonly NamedDirectory[], linkTargets: readonly string[]): void {
    this.#sources = sources;
    this.#linkTargets = linkTargets;
  }

  /** Replaces the sources whose descriptions include their gaps. */
  watchGaps(sources: readonly WatchedSource[], isKeeping = false): void {
    this.#table.watchGaps(sources, isKeeping);
  }

  cacheSizes(): Promise<CacheSizes> {
    return this.#table.cacheSizes();
  }

  #isShared(source: string): boolean {
    return this.#sources.some(({ name, shared }) => name === source && shared);
  }

  /** Returns what a job may reach through a source if it may read the `permitted` sources. */
  scopeOf(source: string, permitted: Sources): SourceScope | undefined {
    const own = this.#sources.find(({ name }) => name === source);
    // Keepers and jobs that open a file pass rights without the source itself.
    const partOf = (name: string): Pick<SourceScope, "permitted"> =>
      includesPartOf(permitted, name) ? definedOnly({ permitted: permittedGlobs(permitted, name) }) : {};
    const linkTargets = [
      // Sources come first: they win over a `--follow-links` of the same directory.
      ...this.#sources.map(({ name, directory }) => ({
        directory,
        source: name,
        isPermitted: includesPartOf(permitted, name),
        ...partOf(name),
      })),
      ...this.#linkTargets.map((directory) => ({ directory, isPermitted: true })),
    ];
    return own && { directory: own.directory, excluded: own.excluded ?? [], linkTargets, ...partOf(source) };
  }

  /** Returns undefined if the thread fails. */
  async unreadableLogs(source: string, scope: SourceScope): Promise<readonly UnreadableLog[] | undefined> {
    const logs = await this.#table.tableOf(this.#isShared(source))("unreadableLogs", scope);
    return logs instanceof Error ? undefined : logs;
  }

  describe(request: DescribeRequest, done: (listing: Listing) => void): void {
    this.#inspect(request, done);
  }

  #inspect(
    { source, submitter, ...selection }: DescribeRequest | PruneRequest,
    done: (listing: Listing) => void,
  ): void {
    const scope = this.scopeOf(source, submitter?.sources ?? "all");
    if (scope === undefined) {
      done(EMPTY_LISTING);
      return;
    }
    const needsFiles = selection.detail !== "names";
    const pinned = needsFiles ? this.#pinned.identities : new Set<string>();
    const call = this.#table.tableOf(this.#isShared(source));
    void call("describe", { ...scope, ...selection, source, pinned, wallMs: this.#clock.wallMs() }).then(
      (described) => {
        if (described instanceof Error) {
          // Files must not be omitted silently because one of them crashed the thread.
          const problem = "one of these files crashed the thread that describes them";
          return done({ files: [unreadableFile(selection.glob, problem)], gaps: [] });
        }
        const { loan, gaps = [], ...listing } = described;
        const nowMs = this.#clock.nowMs();
        for (const file of listing.files) {
          if (needsFiles && file.identity !== undefined) this.#pinned.touch(file.identity, nowMs);
          // A mark has the identity.
          if (selection.detail !== "sizes" || file.encoding !== undefined) this.#remember(source, file);
        }
        for (const [identity, descriptor] of loan?.descriptors ?? []) this.#pinned.add(identity, descriptor, nowMs);
        if (loan === undefined) done({ ...listing, gaps });
        else void call("release", loan.id).then(() => done({ ...listing, gaps }));
      },
    );
  }

  #remember(source: string, file: FileDescription): void {
    const version = versionOf(source, file);
    if (file.encoding !== undefined && !this.#described.has(version)) this.#reportArchive(file.size);
    if (file.identity !== undefined) this.#described.set(version, file.identity);
  }

  #reportArchive(bytes: number): void {
    if (bytes < SMALL_ARCHIVE.bytes) {
      if (this.#clock.nowMs() - this.#smallArchiveAtMs < SMALL_ARCHIVE.everyMs) return;
      this.#smallArchiveAtMs = this.#clock.nowMs();
    }
    this.onNewArchive?.();
  }

  prune(request: PruneRequest, done: (listing: Listing) => void): void {
    this.#inspect(request, done);
  }

  open(file: ManifestFile, done: (outcome: OpenOutcome) => void): void {
    const scope = this.scopeOf(file.source, file.linkedSource === undefined ? [] : [file.linkedSource]);
    if (scope === undefined || (file.encoding !== undefined && !isEncoding(file.encoding))) {
      done("not-holder");
      return;
    }
    const nowMs = this.#clock.nowMs();
    const mark = markOf(file);
    if (mark !== undefined && this.#openPinned(file, mark, done)) return;
    if (mark === undefined && this.#held.reopen(file, nowMs, done)) return;
    const directory = new ConfinedDirectory(scope);
    const member = directory.archiveOf(file.path);
    if (member !== undefined) {
      const request = { ...scope, ...member, mark, fileBytes: file.scanSize, wallMs: this.#clock.wallMs() };
      this.#openMember(file, request, done);
      return;
    }
    if (mark !== undefined) {
      done(openByPath(file, mark, directory));
      return;
    }
    const pinned = this.#pinned.open(this.#described.get(versionOf(file.source, file)) ?? "");
    const opened = pinned === undefined ? directory.open(file.path) : { descriptor: pinned };
    const descriptor = opened !== undefined && "descriptor" in opened ? opened.descriptor : undefined;
    // No other node has a private file, so the job would wait for a deleted or shorter one until its deadline.
    const isPrivate = this.#sources.some(({ name, shared }) => name === file.source && !shared);
    if (descriptor === undefined) {
      done(isPrivate && opened === undefined && directory.hasEntries() ? "input-changed" : "not-holder");
    } else if (this.#wasReplaced(file, descriptor) || (isPrivate && exactFstat(descriptor).size < file.size)) {
      closeSync(descriptor);
      done("input-changed");
    } else {
      this.#held.hold(file, descriptor, join(scope.directory, file.path), nowMs, done);
    }
  }

  /** Returns false, without calling `done`, if the marked file is not open or is an archive. */
  #openPinned(file: ManifestFile, mark: FileMark, done: (outcome: OpenOutcome) => void): boolean {
    const pinned = mark.isArchive ? undefined : this.#pinned.get(mark.identity);
    if (pinned === undefined) return false;
    const { descriptor, lease } = pinned;
    const isIntact = (): boolean => hasMark(descriptor, mark);
    done(isIntact() ? { ...openedAt(file, `/proc/self/fd/${descriptor}`), lease, isIntact } : "input-changed");
    return true;
  }

  #openMember(file: ManifestFile, request: MemberRequest, done: (outcome: OpenOutcome) => void): void {
    void this.thread.inspector.call("member", request).then((found) => {
      if (found === undefined || found instanceof Error)
        done(request.mark === undefined ? "not-holder" : "input-changed");
      else if (!isContentOf(file, found.digests)) done("input-changed");
      else done({ locator: found.locator, ...(file.encoding === undefined ? {} : { encoding: file.encoding }) });
    });
  }

  /** Stops the threads and closes all files. */
  async close(): Promise<void> {
    clearInterval(this.#idleTimer);
    await this.#table.close();
    this.#held.closeAll();
    this.#pinned.closeAll();
  }

  /** Whether this node described the manifest's version, and the file has since changed by more than an append. */
  #wasReplaced(file: ManifestFile, descriptor: number): boolean {
    const described = this.#described.get(versionOf(file.source, file));
    if (described === undefined) return false;
    const now = exactFstat(descriptor);
    return (
      identityOf(now) !== described || now.size < file.size || (now.size === file.size && now.mtimeMs !== file.mtimeMs)
    );
  }
}

/** Scans of a marked file that is not held open use its path. */
function openByPath(file: ManifestFile, mark: FileMark, directory: ConfinedDirectory): OpenOutcome {
  const isIntact = (): boolean => {
    const opened = directory.open(file.path);
    if (opened === undefined || opened instanceof InputError) return false;
    const isSame = hasMark(opened.descriptor, mark);
    closeSync(opened.descriptor);
    return isSame;
  };
  return isIntact() ? { ...openedAt(file, directory.locate(file.path)), isIntact } : "input-changed";
}
