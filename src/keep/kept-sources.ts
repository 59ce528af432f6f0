/** The kept sources of a node, as the keeper thread has them. Its public methods are the operations of that thread. */

import { digestOf } from "../base/digest.js";
import type { ManifestFile } from "../job/manifest.js";
import { compilePermitted, permittedGlobs } from "../job/source-rights.js";
import { storedGlobOf } from "../job/stored-view.js";
import type { Log } from "../ports/log.js";
import type { DescribeRequest, FileDescription, OpenOutcome } from "../ports/source-catalog.js";
import { dataKey } from "../runtime/encryption.js";
import { ConfinedDirectory } from "../sources/files/confined-directory.js";
import { isS3Url } from "../sources/model/object-url.js";
import { unreadableFile } from "../sources/model/unreadable-file.js";
import type { ForgetRequest, Forgotten } from "./forgetting/forget.js";
import { DISK_BYTES, footersDirectory, keptDirectory } from "./keep-settings.js";
import { Keeper } from "./keeper.js";
import type { KeeperStatus } from "./keeper-status.js";
import { SegmentArchive } from "./segments/segment-archive.js";
import { describeKept } from "./serving/describe-kept.js";
import { describeKeptGaps } from "./serving/kept-gaps.js";
import { parseGeneration } from "./serving/kept-version.js";
import { narrowKept } from "./serving/narrow-kept.js";
import { openKept } from "./serving/open-kept.js";
import {
  type Selection,
  type StreamFilter,
  selectStreams,
  streamsOfAbsent,
  unreadableSegments,
} from "./serving/select-streams.js";
import { StandIn } from "./serving/stand-in.js";
import { openDestination } from "./stores/destination.js";
import { DirectoryStore } from "./stores/directory-store.js";
import { nodeDirectory } from "./stores/segment-store.js";
import { COUNTERS, type ThreadStart } from "./thread-protocol.js";

/** A request for which the source's directory has just been listed. */
export interface ListedRequest {
  readonly request: DescribeRequest;
  /** The paths of the readable files. */
  readonly listed: readonly string[];
  /** The value of `COUNTERS.changes` before the listing. */
  readonly seenChange: number;
}

export class KeptSources {
  readonly #keepers = new Map<string, Keeper>();
  readonly #standIns = new Map<string, StandIn>();
  #forgetting: Promise<unknown> = Promise.resolve();

  constructor(start: ThreadStart, log: Log, onStatus: () => void) {
    const { node, zone, dataDir, destination, counters, delayMs, minFreeShare } = start;
    const spool = new DirectoryStore(keptDirectory(dataDir), { key: dataKey() });
    const remote =
      destination === undefined
        ? undefined
        : openDestination(destination, {
            encryption: start.encryption,
            onWarning: (message) => log.warn({ destination }, message),
          });
    const footers = new DirectoryStore(footersDirectory(dataDir), { key: dataKey() }).below(
      digestOf(destination ?? ""),
    );
    const onRemoved = (): void => void Atomics.add(counters, COUNTERS.removals, 1);
    const nextChange = (): number => Atomics.add(counters, COUNTERS.changes, 1) + 1;
    for (const { source, scope, requested, ageMs, maxBytes: given } of start.sources) {
      const own = `${source}/${nodeDirectory(node)}`;
      const local = spool.below(own);
      const archive = new SegmentArchive({ local, remote: remote?.below(own), footers: footers.below(own) }, onRemoved);
      const maxBytes = given ?? (isS3Url(destination ?? "") ? Number.POSITIVE_INFINITY : DISK_BYTES);
      const options = { source, node, zone, scope, requested, archive, local, ageMs, maxBytes, delayMs, minFreeShare };
      const keeper = new Keeper({ ...options, log, nextChange, onStatus });
      this.#keepers.set(source, keeper);
      if (remote === undefined) continue;
      const stores = { remote: remote.below(source), footers: footers.below(source) };
      this.#standIns.set(source, new StandIn({ ...stores, node, ageMs, onRemoved, steadyMs: () => keeper.steadyMs }));
    }
  }

  get statuses(): readonly KeeperStatus[] {
    return [...this.#keepers.values()].map(({ status }) => status);
  }

  /** Returns what the segments add to a listing of the source's directory. */
  async describe({
    request,
    listed,
    seenChange,
  }: ListedRequest): Promise<Omit<Selection, "streams"> & { readonly files: readonly FileDescription[] }> {
    const keeper = this.#keeperOf(request.source);
    const { set } = keeper.options.archive;
    await keeper.options.archive.noticeRestores();
    const { streams, replaced, unsettled } = await keeper.inspect((copier) =>
      selectStreams(set, copier, filterOf(keeper, request), { listed: new Set(listed), seenChange }),
    );
    const files = await describeKept(streams, request, { needsColumns: listed.length === replaced.length });
    const gaps = describeKeptGaps(keeper.gaps, request, [...listed, ...streams.map(({ path }) => path)]);
    const note = keeper.unlistedReason && `Logs that were kept earlier may be missing: ${keeper.unlistedReason}`;
    return {
      files: [
        ...(note ? [{ ...unreadableFile("(kept logs)", note), note }] : []),
        ...files,
        ...unreadableSegments(set, request.extent),
        ...gaps,
      ],
      replaced,
      unsettled,
    };
  }

  /** Describes all streams as the segments have them. See `stored-view.ts`. */
  async describeStored(request: DescribeRequest): Promise<readonly FileDescription[]> {
    const keeper = this.#keeperOf(request.source);
    const { archive } = keeper.options;
    await keeper.commitNow();
    await archive.sync(true);
    const files = await describeKept(streamsOfAbsent(archive.set, filterOf(keeper, request)), request, {
      needsColumns: true,
    });
    return [...files, ...unreadableSegments(archive.set, request.extent)];
  }

  /** Describes the logs that absent nodes have kept. */
  async standIn(request: DescribeRequest): Promise<readonly FileDescription[]> {
    const filter = filterOf(this.#keeperOf(request.source), request);
    return (await this.#standIns.get(request.source)?.describe(filter)) ?? [];
  }

  async open(file: Pick<ManifestFile, "source" | "generation" | "scanSize" | "encoding">): Promise<OpenOutcome> {
    const version = parseGeneration(file.generation ?? "");
    if (version === undefined) return "not-holder";
    const archive = await this.#archiveOf(file.source, version.node);
    return archive === undefined ? "not-holder" : openKept(archive, version, file);
  }

  /** Applies the indexes to the kept files of a job. See `DescribeRequest.keptGenerations`. */
  async narrow({ source, needles, keptGenerations = [] }: DescribeRequest): Promise<readonly FileDescription[]> {
    return needles === undefined
      ? []
      : await narrowKept(keptGenerations, needles, (node) => this.#archiveOf(source, node));
  }

  /** Counts or removes records. Calls take turns, because each writes the next revision of a segment. */
  forget(request: ForgetRequest): Promise<readonly Forgotten[]> {
    const run = async (): Promise<readonly Forgotten[]> => {
      const { forgetRecords } = await import("./forgetting/forget.js");
      const keeper = this.#keeperOf(request.source);
      const { node, archive, requested } = keeper.options;
      const former = request.members && (await this.#standIns.get(request.source)?.formerNodes(request.members));
      const forgotten: Forgotten[] = [];
      for (const target of [{ node, archive }, ...(former ?? [])])
        forgotten.push(await forgetRecords({ ...target, requested }, request));
      return forgotten;
    };
    const result = this.#forgetting.then(run);
    this.#forgetting = result.catch(() => undefined);
    return result;
  }

  async flush(): Promise<void> {
    await Promise.all([...this.#keepers.values()].map((keeper) => keeper.flush()));
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#keepers.values()].map((keeper) => keeper.stop()));
  }

  /** `node` is the node for which this one stands in. Returns undefined if the segments are not known. */
  async #archiveOf(source: string, node: string | undefined): Promise<SegmentArchive | undefined> {
    const archive =
      node === undefined
        ? await this.#keepers.get(source)?.loadedArchive()
        : await this.#standIns.get(source)?.archiveOf(node);
    return node === undefined || archive?.isListed === true ? archive : undefined;
  }

  #keeperOf(source: string): Keeper {
    const keeper = this.#keepers.get(source);
    if (keeper === undefined) throw new Error(`"${source}" is not kept`);
    return keeper;
  }
}

function filterOf({ options }: Keeper, request: DescribeRequest): StreamFilter {
  if (storedGlobOf(request.glob) !== undefined) return { request, excludes: () => request.submitter !== undefined };
  const directory = new ConfinedDirectory(options.scope);
  const { matches } = compilePermitted(permittedGlobs(request.submitter?.sources, request.source));
  return { request, excludes: (path) => directory.excludes(path) || !matches(path) };
}
