/**
 * Finds the files of a job that substring indexes rule out. The job is first planned over all files, so that its columns and types
 * do not depend on any index. Their holders then search their indexes for the needles of the plan.
 */

import { gather } from "../../base/gather.js";
import { groupsOf } from "../../base/group-by.js";
import { countSkipped, maySkip } from "../../base/skip-steps.js";
import type { Member, View } from "../../cluster/member.js";
import { needlesFor } from "../../engine/front/text-index.js";
import {
  holderOf,
  type IndexedFiles,
  isDropped,
  isKeptGeneration,
  type Manifest,
  type ManifestFile,
} from "../../job/manifest.js";
import { isFile, isListing, type ManifestEntry } from "../../job/manifest-entry.js";
import type { IndexNeedles } from "../../job/needles.js";
import { usesIndexes } from "../../job/request.js";
import type {
  DescribeRequest,
  FileDescription,
  Listing,
  NarrowedFile,
  PruneRequest,
} from "../../ports/source-catalog.js";
import { EMPTY_LISTING } from "../../sources/model/listing.js";
import { offersOf, type SourceFinder } from "../finding/source-files.js";
import { needlesDigest } from "../manifest-state.js";

/** Keeps a request within the size limit of a message. */
const MAX_GENERATIONS = 2_000;

interface IndexSearch {
  readonly view: View;
  readonly finder: Pick<SourceFinder, "searchIndexes">;
  /** The requests that list the job's files. */
  readonly questions: readonly DescribeRequest[];
}

/** The files of a manifest or of a holder's list. */
interface SearchedJob extends Pick<Manifest, "files" | "dropped">, Pick<IndexSearch, "questions"> {
  /** Whether the job seeks to a time. */
  readonly isOldSkipped: boolean;
}

/** Sends a request to a holder of the file. Calls `done` once. */
type AskHolder = (file: ManifestEntry, request: PruneRequest, done: (found: Listing) => void) => void;

const searchedJobOf = (manifest: Manifest, questions: IndexSearch["questions"]): SearchedJob => ({
  ...manifest,
  questions,
  isOldSkipped: manifest.request.seek?.sinceMs !== undefined,
});

export function mayUseIndexes(manifest: Manifest): boolean {
  const { request, inputs, indexed } = manifest;
  if (!usesIndexes(request) || inputs !== undefined || indexed !== undefined) return false;
  const job = searchedJobOf(manifest, []);
  return job.files.some((file) => isCandidate(job, file));
}

/** A search for the newest matches skips old files only for now, so it gains from knowing that they have none. */
function isCandidate(job: SearchedJob, file: ManifestEntry): boolean {
  if (isDropped(job, file)) return false;
  // A compressed file has an index of its decoded text, and a segment has one of the text as it was written.
  const mayHaveIndex = isListing(file) || isKeptGeneration(file.generation) === (file.encoding === undefined);
  return mayHaveIndex && (!job.isOldSkipped || (file.seekOffset ?? 0) < file.scanSize);
}

/** Calls `done` once, with undefined if nothing is ruled out. */
export function searchIndexes(
  manifest: Manifest,
  needles: IndexNeedles,
  { view, finder, questions }: IndexSearch,
  done: (indexed: IndexedFiles | undefined) => void,
): void {
  const ask: AskHolder = (file, request, answer) => {
    const holder = liveHolderOf(view, file);
    if (holder === undefined) answer(EMPTY_LISTING);
    else finder.searchIndexes(view, holder, request, answer);
  };
  ruleOutFiles(searchedJobOf(manifest, questions), needles, ask, (ruledOut) =>
    done(ruledOut.length === 0 ? undefined : { files: manifest.files, needles: needlesDigest(needles), ruledOut }),
  );
}

/** Calls `done` once. */
export function ruleOutFiles(
  job: SearchedJob,
  needles: IndexNeedles,
  ask: AskHolder,
  done: (ruledOut: IndexedFiles["ruledOut"]) => void,
): void {
  const { files, questions } = job;
  const answers = new Map<string, Partial<NarrowedFile>>();
  const finish = (): void => {
    const ruledOut = files.flatMap((file, position): IndexedFiles["ruledOut"] => {
      const { ruledOutBytes, rest, sizes = { scanSize: 0, seekOffset: 0 } } = answers.get(answerKey(file)) ?? {};
      if (ruledOutBytes === undefined) return [];
      if (rest === undefined) return [[position, ruledOutBytes]];
      return [isFile(file) ? [position, ruledOutBytes, rest] : [position, ruledOutBytes, rest, sizes]];
    });
    for (const [, bytes] of ruledOut) countSkipped("substring-index", bytes);
    done(ruledOut);
  };
  const candidates = files.filter((file) => maySkip("substring-index") && isCandidate(job, file));
  const requests = groupsOf(candidates, (file, at) => (isFile(file) ? holderOf(file) : String(at))).flatMap((group) => {
    const own = questions.filter(({ source }) => source === group[0].source);
    return requestsFor(group, own, needles).map((request) => ({ first: group[0], request }));
  });
  const send = ({ first, request }: (typeof requests)[number], settle: (found: Listing) => void): void =>
    ask(first, request, (found) => {
      for (const file of found.files) answers.set(archiveKey(first, file), file);
      for (const file of found.narrowed ?? []) answers.set(keptKey(first, file.generation), file);
      settle(found);
    });
  gather(requests, send, finish);
}

/** The files have one holder. Its compressed files are listed again, and its kept files are named. */
function requestsFor(
  files: readonly ManifestEntry[],
  questions: readonly DescribeRequest[],
  needles: IndexNeedles,
): readonly PruneRequest[] {
  const listings = questions.map((question): PruneRequest => ({ ...question, detail: "names", needles }));
  const [first] = files;
  if (isListing(first)) {
    const selections = questions.length > 1 && { selections: questions.map(({ glob }) => ({ glob, isJoined: false })) };
    return listings.slice(0, 1).map((request) => ({ ...request, ...selections, listing: first.digest }));
  }
  const kept = files.filter(isFile).filter(({ generation }) => isKeptGeneration(generation));
  const batches = groupsOf(kept, (file, at) => {
    const { joinsLines, isSingleLine } = needlesFor(needles, file.format);
    return `${Math.floor(at / MAX_GENERATIONS)} ${joinsLines} ${isSingleLine}`;
  });
  const named = batches.flatMap((batch) =>
    listings.slice(0, 1).map((listing) => ({
      ...listing,
      needles: needlesFor(needles, batch[0].format),
      keptGenerations: batch.flatMap(({ generation }) => generation ?? []),
    })),
  );
  return kept.length < files.length ? [...listings, ...named] : named;
}

function answerKey(entry: ManifestEntry): string {
  if (isListing(entry)) return keptKey(entry, entry.digest);
  return isKeptGeneration(entry.generation) ? keptKey(entry, entry.generation) : archiveKey(entry, entry);
}

const keptKey = (holder: ManifestEntry, generation: string | undefined): string => `${holderOf(holder)}\0${generation}`;

/** Prefers this node. */
function liveHolderOf(view: View, { source, node }: ManifestEntry): Member | undefined {
  const offers = offersOf(view, source);
  const holders = node === null ? offers.shared : [...offers.private, ...offers.shared].filter(({ id }) => id === node);
  const alive = holders.filter(({ state }) => state === "alive");
  return alive.find(({ id }) => id === view.self) ?? alive[0];
}

/** A file may have been rotated since the manifest listed it. Each holder of a shared file has its own generations. */
const archiveKey = (
  holder: Pick<ManifestFile, "source" | "node">,
  { path, size, mtimeMs, encoding, generation }: FileDescription | ManifestFile,
): string => JSON.stringify([holderOf(holder), path, size, mtimeMs, encoding, holder.node && generation]);
