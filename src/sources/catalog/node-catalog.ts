/** The logs that a node serves. Implements the `SourceCatalog` port by passing each request to the catalog of its source. */

import { rm } from "node:fs/promises";
import { join } from "node:path";
import { addCacheSizes, type CacheSizes } from "../../base/cache.js";
import { requestInZone, withoutFieldSets } from "../../engine/front/formats.js";
import type { ManifestFile } from "../../job/manifest.js";
import type { Sources } from "../../job/submitter.js";
import type { Log } from "../../ports/log.js";
import type { CatalogRequest, Listing, OpenOutcome, PruneRequest, SourceCatalog } from "../../ports/source-catalog.js";
import type { SourceScope } from "../files/confined-directory.js";
import { isWithin } from "../files/walk-files.js";
import { BackgroundIndexer } from "../index/background-indexer.js";
import { nodeIndexDirectory } from "../index/index-directories.js";
import { callCatalog } from "../model/listing.js";
import { GENERATIONS_FILE, SHARED_GENERATIONS_FILE } from "../table/file-generations.js";
import type { UnreadableLog } from "../table/unreadable-logs.js";
import { DirectoryCatalog, type NamedDirectory } from "./directory-catalog.js";
import { type LocatedSource, type NodeContext, type ServedSource, sourceTypeOf } from "./source-types.js";
import type { TableThread } from "./table-thread.js";

export type DeclaredSource = NamedDirectory | LocatedSource;

export class NodeCatalog implements SourceCatalog {
  readonly #context: NodeContext;
  /** One catalog serves all directories, because links may lead from one to another. */
  readonly #directories: DirectoryCatalog;
  #sources: readonly DeclaredSource[] = [];
  /** The other sources, by name. */
  #served = new Map<string, { readonly location: string; readonly catalog: ServedSource }>();
  #indexer: BackgroundIndexer | undefined;

  /** `linkTargets` are the `--follow-links` directories. */
  constructor(sources: readonly DeclaredSource[], linkTargets: readonly string[], context: NodeContext) {
    this.#context = context;
    this.#directories = new DirectoryCatalog([], context.clock, context.dataDir, [], context.log);
    this.offer(sources, linkTargets);
  }

  /** Replaces the sources and the `--follow-links` directories. A source keeps its caches if its location is the same. */
  offer(sources: readonly DeclaredSource[], linkTargets: readonly string[]): void {
    const previous = this.#served;
    this.#sources = sources;
    this.#served = new Map();
    this.#directories.offer(
      sources.filter((source) => "directory" in source),
      linkTargets,
    );
    for (const source of sources.filter((source) => "location" in source)) {
      const { name, location } = source;
      const known = previous.get(name);
      const catalog =
        known?.location === location ? known.catalog : sourceTypeOf(location)?.serve(source, this.#context);
      if (catalog !== undefined) this.#served.set(name, { location, catalog });
    }
    for (const [name, { catalog }] of previous) if (this.#served.get(name)?.catalog !== catalog) void catalog.close();
  }

  /** Indexes the compressed files of the directories in the background, within `maxBytes` of the data directory. */
  startIndexing(maxBytes: number, log: Log): BackgroundIndexer {
    const scopes = (): readonly SourceScope[] => this.#sources.flatMap(({ name }) => this.scopeOf(name, "all") ?? []);
    const indexer = new BackgroundIndexer(() => ({ scopes: scopes(), dataDir: this.#context.dataDir, maxBytes }), log);
    this.#directories.onNewArchive = () => indexer.wake();
    this.#indexer = indexer;
    return indexer;
  }

  /** Deletes the saved generations of the files, even if no thread has loaded them. Rejects with a system error. */
  async clearGenerations(): Promise<void> {
    for (const name of [GENERATIONS_FILE, SHARED_GENERATIONS_FILE])
      await rm(join(this.#context.dataDir, name), { force: true });
  }

  /** Deletes the indexes of compressed files, which are then built again. Rejects with a system error. */
  async clearIndexes(): Promise<void> {
    await this.#indexer?.restart(() => rm(nodeIndexDirectory(this.#context.dataDir), { recursive: true, force: true }));
  }

  /** Watches the private directories for text that vanishes, except the `kept` ones, whose keepers do that. */
  watchGaps(kept: readonly string[]): void {
    const watched = this.#sources.flatMap(({ name: source, shared }) => {
      const scope = shared ? undefined : this.scopeOf(source, []);
      if (scope === undefined) return [];
      const { dataDir } = this.#context;
      const excluded = [...(scope.excluded ?? []), ...(isWithin(scope.directory, dataDir) ? [] : [dataDir])];
      const requested = this.formatFor(source, undefined);
      return { source, scope: { ...scope, excluded }, requested, isKept: kept.includes(source) };
    });
    this.#directories.watchGaps(watched, kept.length > 0);
  }

  /** The thread that the keepers and feeds share with the file table. */
  get thread(): TableThread {
    return this.#directories.thread;
  }

  /** Returns the sizes of the caches on the threads that serve the sources. */
  async cacheSizes(): Promise<CacheSizes> {
    const catalogs = [this.#directories, ...[...this.#served.values()].map(({ catalog }) => catalog)];
    return addCacheSizes(await Promise.all(catalogs.map((catalog) => catalog.cacheSizes?.() ?? {})));
  }

  /** Returns undefined for a directory, and for a source that this node does not serve. */
  locationOf(source: string): string | undefined {
    return this.#served.get(source)?.location;
  }

  /** Returns what a job may reach through a directory if it may read the `permitted` sources. */
  scopeOf(source: string, permitted: Sources): SourceScope | undefined {
    return this.#directories.scopeOf(source, permitted);
  }

  isShared(source: string): boolean {
    return this.#sources.some(({ name, shared }) => name === source && shared);
  }

  /** Returns the source's `--log-tz`. */
  logZoneOf(source: string): string | undefined {
    return this.#sources.find(({ name }) => name === source)?.logZone;
  }

  /** Adds the source's time zone to the requested format. */
  formatFor(source: string, requested: string | undefined): string | undefined {
    return requestInZone(requested, this.logZoneOf(source));
  }

  /** Returns the logs of a directory or journal that cannot be opened, or undefined if that check fails. */
  async unreadableLogs(source: string, permitted: Sources): Promise<readonly UnreadableLog[] | undefined> {
    const scope = this.scopeOf(source, permitted);
    if (scope !== undefined) return await this.#directories.unreadableLogs(source, scope);
    const request = { source, glob: "**", detail: "names", submitter: { name: "", sources: permitted } } as const;
    const { files } = await new Promise<Listing>((resolve) => this.describe(request, resolve));
    return files.flatMap(({ path, problem }) => (problem === undefined ? [] : { path, problem }));
  }

  prune(request: PruneRequest, done: (listing: Listing) => void): void {
    this.describe(request, done);
  }

  searchBlocks(...given: Parameters<NonNullable<SourceCatalog["searchBlocks"]>>): void {
    this.#directories.searchBlocks(...given);
  }

  describe({ format: requested, ...request }: CatalogRequest, done: (listing: Listing) => void): void {
    // Only a plan needs the computed fields, and cached descriptions must not depend on them.
    const format = this.formatFor(request.source, withoutFieldSets(requested));
    callCatalog(this.#catalogOf(request.source), { ...request, ...(format !== undefined && { format }) }, done);
  }

  open(file: ManifestFile, done: (outcome: OpenOutcome) => void, isCheck = false): void {
    this.#catalogOf(file.source).open(file, done, isCheck);
  }

  async close(): Promise<void> {
    await Promise.all([this.#directories.close(), ...[...this.#served.values()].map(({ catalog }) => catalog.close())]);
  }

  #catalogOf(source: string): SourceCatalog {
    return this.#served.get(source)?.catalog ?? this.#directories;
  }
}
