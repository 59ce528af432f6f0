/**
 * The lists of this node's files that small queries read. They have no digests, and stay in memory while the queries of their
 * snapshot run. If one of those continues as a job, its lists get their digests and move to the `ListingStore`.
 */

import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { definedOnly } from "../../base/defined-only.js";
import { digestOf } from "../../base/digest.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { IdleCache } from "../../base/idle-cache.js";
import type { Digest, NodeId } from "../../base/ids.js";
import type { ManifestFile } from "../../job/manifest.js";
import { isFile, type ManifestListing } from "../../job/manifest-entry.js";
import type { IndexNeedles } from "../../job/needles.js";
import { limitsKeyOf } from "../../job/source-rights.js";
import type { Submitter } from "../../job/submitter.js";
import type { Clock } from "../../ports/clock.js";
import type { Question } from "../../ports/holder-requests.js";
import type { DescribeRequest, FileDescription, Listing, StandInRequest } from "../../ports/source-catalog.js";
import { callCatalog } from "../../sources/model/listing.js";
import { withoutRuledOut } from "../manifest-state.js";
import type { ListingCatalog } from "./listing-catalog.js";
import type { ListingStore, StoredListing } from "./listing-store.js";
import { ruleOutFiles } from "./search-indexes.js";
import { splitRequest } from "./selections.js";
import { withDigests } from "./with-digests.js";

/** Longer than the pause between two queries of a snapshot, which may wait in a queue or for a slow reader. */
const OF_SNAPSHOTS = { ...CACHES.snapshotLists, idleMs: 5 * 60_000 };
/** A single query that loses its list continues as a job, which lists the files again. */
const OF_SINGLE_QUERIES = { ...CACHES.queryLists, idleMs: 10_000 };
/** A list that was used this recently is saved to disk if it must leave the memory. */
const IN_USE_MS = 60_000;
/** An estimate of what a file takes in memory. */
const FILE_BYTES = 400;
const NO_DIGESTS: readonly Digest[] = [];

export interface HeldList extends StoredListing {
  /** The request that found the files. */
  readonly question: Question;
  /** See `SpanChoice`. */
  readonly dividesTails: boolean;
}

/** What is left of a list after a search of the indexes. */
interface NarrowedList {
  readonly files: readonly ManifestFile[];
  /** The decoded size of the rest. */
  readonly ruledOutBytes: number;
}

export class HeldLists {
  readonly #catalog: ListingCatalog;
  readonly #stored: ListingStore;
  readonly #self: NodeId;
  readonly #clock: Pick<Clock, "wallMs">;
  readonly #ofSnapshots: IdleCache<HeldList>;
  readonly #ofSingleQueries: IdleCache<HeldList>;
  /** Each query lists nearly the same files, and would otherwise hold its own copy of their paths and formats. */
  readonly #texts = new Cache<string, string>({
    ...CACHES.listTexts,
    bytesOf: (text) => text.length,
  });
  #listCount = 0;

  constructor(catalog: ListingCatalog, stored: ListingStore, self: NodeId, clock: Clock) {
    const common = {
      bytesOf: ({ files }: HeldList): number => (1 + files.length) * FILE_BYTES,
      servesRunningQueries: true,
    };
    const onEvicted = (key: string, list: HeldList, idleMs: number): void => {
      if (idleMs < IN_USE_MS) this.#save(key, list);
    };
    this.#ofSnapshots = new IdleCache(clock, { ...common, ...OF_SNAPSHOTS, onEvicted });
    this.#ofSingleQueries = new IdleCache(clock, { ...common, ...OF_SINGLE_QUERIES });
    this.#catalog = catalog;
    this.#stored = stored;
    this.#self = self;
    this.#clock = clock;
  }

  /**
   * Lists the files, and returns a summary in their place. If a summary cannot describe them, the response is that for a job.
   */
  list(
    question: Question,
    { isOfSnapshot }: { readonly isOfSnapshot: boolean },
    done: (listing: Listing) => void,
  ): void {
    const lists = isOfSnapshot ? this.#ofSnapshots : this.#ofSingleQueries;
    // Zones and blocks belong to a generation.
    this.#catalog.list(
      { ...question, detail: "sizes", needsLineage: true },
      (listing, dividesTails) => this.#hold(lists, { ...listing, question, dividesTails }),
      (listing) => (listing.files.some(isExplicit) ? this.#catalog.describe(question, done) : done(listing)),
    );
  }

  #hold(lists: IdleCache<HeldList>, list: HeldList): Digest {
    this.#listCount += 1;
    // Cache keys may come to include it, so it must never be reused.
    const key = digestOf(`logmr held list ${this.#self} ${this.#clock.wallMs()} ${this.#listCount}`);
    lists.set(key, { ...list, files: list.files.map((file) => this.#heldFile(file)) });
    return key;
  }

  #heldFile({ tailDigests: _, ...file }: ManifestFile): ManifestFile {
    const shared = (text: string): string => getOrCreate(this.#texts, text, () => text);
    const { path, format, generation, listedVersion, spanDigests } = file;
    return {
      ...file,
      path: shared(path),
      format: shared(format),
      ...(listedVersion && generation !== undefined && { generation: shared(generation) }),
      ...(spanDigests.length === 0 && { spanDigests: NO_DIGESTS }),
      listedVersion: listedVersion ?? { kind: "generation" },
    };
  }

  /** Returns undefined if the list is lost, or was made for another source or other rights. */
  get(
    { digest, source }: Pick<ManifestListing, "digest" | "source">,
    submitter: Submitter | undefined,
  ): HeldList | undefined {
    const list =
      this.#ofSnapshots.get(digest) ??
      this.#ofSingleQueries.get(digest) ??
      (this.#stored.get(savedKeyOf(digest), source, submitter) as HeldList | undefined);
    return list?.limits === limitsKeyOf(submitter?.sources) && list.question.source === source ? list : undefined;
  }

  /** Leaves out the text that the indexes rule out. */
  narrow({ files, question }: HeldList, needles: IndexNeedles, done: (rest: NarrowedList) => void): void {
    const { summary: _, standIn: _standIn, ...request }: DescribeRequest & Partial<StandInRequest> = question;
    // An archive is listed again, and is recognized by its path, size and time, rather than by its generation.
    const generations = new Map(files.map(({ path, generation }) => [path, generation]));
    const asListed = ({ generation: _current, ...file }: FileDescription): FileDescription => ({
      ...file,
      ...definedOnly({ generation: generations.get(file.path) }),
    });
    ruleOutFiles(
      { files, isOldSkipped: request.seekMs !== undefined, questions: splitRequest(request) },
      needles,
      (_file, prune, answer) =>
        this.#catalog.prune(prune, (found) => answer({ ...found, files: found.files.map(asListed) })),
      (ruledOut) =>
        done({
          files: withoutRuledOut(files, ruledOut).filter(isFile),
          ruledOutBytes: ruledOut.reduce((sum, [, bytes]) => sum + bytes, 0),
        }),
    );
  }

  /** Saves the lists that are in use, so that their snapshots survive a restart. */
  saveRecent(): void {
    for (const [key, list] of this.#ofSnapshots.usedWithin(IN_USE_MS)) this.#save(key, list);
  }

  #save(key: string, list: HeldList): void {
    this.#stored.put(list, savedKeyOf(key));
  }

  /** Makes a list available to jobs, under the same key. Does nothing if it is lost. */
  store(entry: ManifestListing, submitter: Submitter | undefined, done: () => void): void {
    const list = this.get(entry, submitter);
    if (list === undefined || this.#stored.get(entry.digest, entry.source, submitter) !== undefined) {
      done();
      return;
    }
    const { question, limits, spanLevel } = list;
    const { summary: _, ...explicit } = question;
    callCatalog(this.#catalog, explicit, ({ files: described }) =>
      withDigests(list, described, { catalog: this.#catalog, nowMs: this.#clock.wallMs() }, (files) => {
        this.#stored.put({ limits, spanLevel, files }, entry.digest as Digest);
        done();
      }),
    );
  }
}

const isExplicit = ({ problem }: FileDescription): boolean => problem === undefined;

/** The list's own key is reserved for its version with digests. */
const savedKeyOf = (key: string): Digest => digestOf("logmr saved list\0", key);
