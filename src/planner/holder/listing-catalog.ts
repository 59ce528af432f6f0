/** The holder's side of `job/listed-files.ts`: a catalog that keeps the lists of its files, and returns summaries of them. */

import { definedOnly } from "../../base/defined-only.js";
import { gather } from "../../base/gather.js";
import { groupsOf } from "../../base/group-by.js";
import type { Digest } from "../../base/ids.js";
import type { Member } from "../../cluster/member.js";
import type { ListingSummary, SummaryRequest } from "../../job/listed-files.js";
import type { ListedSizes, ManifestFile } from "../../job/manifest.js";
import { isFile } from "../../job/manifest-entry.js";
import { limitsKeyOf } from "../../job/source-rights.js";
import type { Clock } from "../../ports/clock.js";
import type {
  DescribeRequest,
  FileDescription,
  ListDescription,
  Listing,
  PruneRequest,
  SourceCatalog,
  StandInRequest,
} from "../../ports/source-catalog.js";
import { callCatalog, EMPTY_LISTING } from "../../sources/model/listing.js";
import { selectAccessLogs } from "../access-logs.js";
import { chooseSpans } from "../choose-spans.js";
import { formatsToScan } from "../columns/query-state.js";
import { isEmptyFile, kindsOf } from "../file-kinds.js";
import { compareDescribed, manifestFiles } from "../manifest-files.js";
import { withoutRuledOut } from "../manifest-state.js";
import type { ListingStore, StoredListing } from "./listing-store.js";
import { ruleOutFiles } from "./search-indexes.js";
import { mergeResponses, splitRequest, unionOf } from "./selections.js";

/** These bound the size of a summary. */
const MAX_NOTES = 100;
const MAX_ON_DISK = 256;
const MAX_KIND_CHARACTERS = 2 * 1024 * 1024;

type Holder = Pick<Member, "id" | "zone" | "threads">;
type Files = readonly FileDescription[];
type Done = (listing: Listing) => void;
/** Returns the key of the list. See `SpanChoice` for `dividesTails`. */
type KeepList = (listing: StoredListing, dividesTails: boolean) => Digest;

export class ListingCatalog implements SourceCatalog {
  readonly #catalog: SourceCatalog;
  readonly #listings: ListingStore;
  readonly #self: Holder;
  readonly #clock: Pick<Clock, "wallMs">;

  constructor(catalog: SourceCatalog, listings: ListingStore, self: Holder, clock: Pick<Clock, "wallMs">) {
    this.#catalog = catalog;
    this.#listings = listings;
    this.#self = self;
    this.#clock = clock;
  }

  describe(request: DescribeRequest | StandInRequest, done: Done): void {
    this.list(request, (listing) => this.#listings.put(listing), done);
  }

  /** Like `describe`, but passes the lists to `keep`. */
  list({ summary, ...request }: DescribeRequest | StandInRequest, keep: KeepList, done: Done): void {
    const ask = (one: DescribeRequest, answer: Done): void => callCatalog(this.#catalog, one, answer);
    gather(splitRequest(request), ask, (responses) => {
      const listing = (request.selections ? undefined : responses[0]) ?? mergeResponses(responses);
      done(summary ? { ...listing, ...this.#withSummaries(listing.files, request, summary, keep) } : listing);
    });
  }

  standIn(request: StandInRequest, done: Done): void {
    this.describe(request, done);
  }

  prune({ listing, ...request }: PruneRequest, done: Done): void {
    if (listing === undefined) callCatalog(this.#catalog, request, done);
    else this.#searchIndexes(listing, request, done);
  }

  searchBlocks(...[question, done]: Parameters<NonNullable<SourceCatalog["searchBlocks"]>>): void {
    if (this.#catalog.searchBlocks === undefined) done([]);
    else this.#catalog.searchBlocks(question, done);
  }

  open(...given: Parameters<SourceCatalog["open"]>): void {
    this.#catalog.open(...given);
  }

  /** Replaces the readable files with summaries, unless the planner needs them. */
  #withSummaries(
    all: Files,
    request: DescribeRequest,
    wanted: SummaryRequest,
    keep: KeepList,
  ): Pick<Listing, "files" | "lists"> {
    const readable = all.filter(({ problem }) => problem === undefined);
    // A file that is named like the glob excludes the other matches on all holders.
    const isLiteral = splitRequest(request).some(
      ({ glob }) => /[*?[{]/.test(glob) && all.some(({ path }) => path === glob),
    );
    // The files of a small query mean nothing to other nodes.
    if (readable.length <= (request.detail === "sizes" ? 0 : wanted.maxFiles) || isLiteral) return { files: all };
    const groups = listsOf(readable, wanted).map((files) => ({
      files,
      list: this.#summarize(files, request, wanted, keep),
    }));
    const unlisted = groups.flatMap(({ files, list }) => (list === undefined ? files : []));
    return {
      lists: groups.flatMap(({ list }) => list ?? []),
      files: [...unlisted, ...all.filter(({ problem }) => problem !== undefined)],
    };
  }

  /** Stores one list. Returns undefined if a summary cannot describe the files. */
  #summarize(
    readable: Files,
    request: DescribeRequest,
    wanted: SummaryRequest,
    keep: KeepList,
  ): ListDescription | undefined {
    const [{ source, selections, seekMs: sinceMs, bisects }, { newestBytes, repeats }] = [request, wanted];
    const [linkedSource, ...otherLinks] = new Set(readable.flatMap((file) => file.linkedSource ?? []));
    if (otherLinks.length > 0) return undefined;

    const found = readable
      .map((description) => ({ source, node: this.#self.id, holders: [this.#self], description }))
      .sort(compareDescribed);
    const formats = formatsToScan(
      found.map(({ description }) => description.format),
      request.format,
    );
    const seek = (sinceMs ?? newestBytes) === undefined ? undefined : definedOnly({ sinceMs, bisects, newestBytes });
    const nowMs = this.#clock.wallMs();
    const { spanLevel, dividesTails } = chooseSpans(found, {
      ...request,
      threads: this.#self.threads,
      seek,
      repeats,
      nowMs,
    });
    const files = manifestFiles(found, { spanLevel, formats, seek, dividesTails, nowMs }).filter(isFile);
    const kinds = kindsOf(found, files, request.format);
    if (JSON.stringify(kinds).length > MAX_KIND_CHARACTERS) return undefined;

    const summary: ListingSummary = {
      fileCount: files.length,
      ...(files.length <= wanted.maxFiles && request.detail === "sizes" && { paths: files.map(({ path }) => path) }),
      kinds,
      notes: [...new Set(readable.flatMap(({ note }) => note ?? []))].slice(0, MAX_NOTES),
      onDisk: readable
        .filter(({ isKept }) => !isKept)
        .slice(0, MAX_ON_DISK)
        .map(({ path, size }) => [path, size]),
    };
    const digest = keep({ limits: limitsKeyOf(request.submitter?.sources), spanLevel, files }, dividesTails);
    const selectedBy = selections && [...new Set(readable.flatMap((file) => file.selectedBy ?? []))];
    const glob = unionOf(selections?.filter((_, index) => selectedBy?.includes(index)) ?? [request]);
    const sample = wanted.separatesAccessLogs ? readable.find((file) => !isEmptyFile(file)) : undefined;
    const sampleFormat = sample?.format ?? "plain";
    return { ...summary, glob, digest, sampleFormat, ...sizesOf(files), ...definedOnly({ linkedSource, selectedBy }) };
  }

  /** Stores the rest as a second list, so that the value of a span never depends on the state of an index. */
  #searchIndexes(digest: string, { needles, ...request }: PruneRequest, done: Done): void {
    const listing = this.#listings.get(digest, request.source, request.submitter);
    if (listing === undefined) {
      done(EMPTY_LISTING);
      return;
    }
    const job = { files: listing.files, isOldSkipped: request.seekMs !== undefined, questions: splitRequest(request) };
    ruleOutFiles(
      job,
      needles,
      (_, question, answer) => callCatalog(this.#catalog, question, answer),
      (ruledOut) => {
        if (ruledOut.length === 0) return done(EMPTY_LISTING);
        const files = withoutRuledOut(listing.files, ruledOut).filter(isFile);
        const rest = files.length > 0 && { rest: this.#listings.put({ ...listing, files }), sizes: sizesOf(files) };
        const ruledOutBytes = ruledOut.reduce((sum, [, bytes]) => sum + bytes, 0);
        done({ files: [], narrowed: [{ generation: digest, ruledOutBytes, ...rest }] });
      },
    );
  }
}

/** Divides files so that a job reads either all or none of each list in a scan. */
function listsOf(files: Files, { separatesAccessLogs, separatesSelections }: SummaryRequest): readonly Files[] {
  const candidates = separatesAccessLogs ? files.map((file) => ({ ...file, isEmpty: isEmptyFile(file), file })) : [];
  const skipped = new Set(selectAccessLogs(candidates).skipped.map(({ file }) => file));
  return groupsOf(files, (file) => `${skipped.has(file)} ${separatesSelections && file.selectedBy}`);
}

const sizesOf = (files: readonly ManifestFile[]): ListedSizes => ({
  scanSize: files.reduce((sum, { scanSize }) => sum + scanSize, 0),
  seekOffset: files.reduce((sum, { seekOffset = 0 }) => sum + seekOffset, 0),
});
