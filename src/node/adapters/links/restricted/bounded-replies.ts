/** Keeps the replies of a restricted node within the limits of the guard. What cannot fit is replaced with the reason. */

import { deflateRawSync } from "node:zlib";
import { formatByteSize } from "../../../../base/byte-size.js";
import { deflateJson } from "../../../../base/deflated-json.js";
import { encodeJson } from "../../../../base/json-bytes.js";
import { NodeHealth } from "../../../../generated/logmr/v1/cluster.js";
import type { FeedBatch, TailRecord } from "../../../../generated/logmr/v1/tail.js";
import { boundedTime, DESCRIPTION_LIMITS, LISTING_LIMITS, textWithin } from "../../../../job/description-limits.js";
import { type GapSummary, limitSummaries } from "../../../../job/gap-summaries.js";
import type { CatalogRequest, Listing, SourceCatalog } from "../../../../ports/source-catalog.js";
import { boundedFiles } from "../../../../sources/model/bounded-files.js";
import { callCatalog } from "../../../../sources/model/listing.js";
import { unreadableFile } from "../../../../sources/model/unreadable-file.js";
import { limitExceededBy } from "../guard/listing-rules.js";
import { MAX_SENTENCE_LENGTH } from "../guard/rules.js";
import { MAX_BATCH_FIELDS, MAX_TAIL_MICROS } from "../guard/service-rules.js";
import { type ListingReply, MAX_REPLY_JSON_BYTES, MAX_REPORT_BYTES } from "../link-protocol.js";

const MAX_GAP_ITEMS = 400;
/** Leaves half of a batch to its positions, gaps and notes. */
const MAX_RECORD_FIELDS = MAX_BATCH_FIELDS / 2;
/** The lengths to which the lists of a health report are cut, until it fits. */
const HEALTH_LIST_LENGTHS = [32, 8, 2, 0];

export const boundedSentence = (text: string): string => textWithin(text, MAX_SENTENCE_LENGTH);

/** Bounds the files before they are summarized, so that the stored lists agree with what the planner sees. */
export function boundedCatalog(catalog: SourceCatalog): SourceCatalog {
  const call = (request: CatalogRequest, done: (listing: Listing) => void): void =>
    callCatalog(catalog, request, (listing) => done({ ...listing, files: boundedFiles(listing.files) }));
  return { describe: call, prune: call, standIn: call, open: (...given) => catalog.open(...given) };
}

/** The times of evicted lines come from the log. */
const withBoundedTimes = (summary: GapSummary): GapSummary => ({
  ...summary,
  fromMs: boundedTime(summary.fromMs),
  latest: summary.latest.map((gap) => ({ ...gap, fromMs: boundedTime(gap.fromMs), toMs: boundedTime(gap.toMs) })),
});

/** A file that is missing from `narrowed` is read in full. */
function withShortLists({
  gaps,
  notes,
  unreadable,
  narrowed,
  duplicates: _,
  copiedPaths: _copied,
  ...listing
}: Listing): Listing {
  const omitted = (notes?.length ?? 0) - (LISTING_LIMITS.notes - 1);
  const rest = omitted > 1 ? [{ text: `${omitted} more notes about these logs were omitted.` }] : [];
  return {
    ...listing,
    ...(gaps && { gaps: limitSummaries(gaps, MAX_GAP_ITEMS).map(withBoundedTimes) }),
    ...(notes && { notes: [...notes.slice(0, LISTING_LIMITS.notes - rest.length), ...rest] }),
    ...(unreadable && { unreadable: unreadable.slice(0, LISTING_LIMITS.items) }),
    ...(narrowed && { narrowed: narrowed.slice(0, LISTING_LIMITS.items) }),
  };
}

const refusedListing = (problem: string): Listing => ({
  files: [unreadableFile("**", `${problem}; use a narrower glob`)],
});

/** Returns the message, and whether it still announces the partials of the scan. */
export function encodeListings(
  reply: ListingReply,
  questions: readonly CatalogRequest[],
): { readonly message: Uint8Array; readonly hasScan: boolean } {
  let { scanned } = reply;
  const listings = reply.listings?.map((whole, index) => {
    const [listing, question] = [withShortLists(whole), questions[index]];
    const excess = question && limitExceededBy(listing, question);
    if (excess === undefined) return listing;
    scanned = undefined;
    return refusedListing(`the source exceeds a limit for restricted nodes: ${excess}`);
  });
  const json = encodeJson({ ...reply, listings, scanned });
  if (json.length <= MAX_REPLY_JSON_BYTES) return { message: deflateRawSync(json), hasScan: scanned !== undefined };
  const problem = `a restricted node can describe at most ${formatByteSize(MAX_REPLY_JSON_BYTES)} of file names`;
  const message = deflateJson({ listings: listings?.map(() => refusedListing(problem)) } satisfies ListingReply);
  return { message, hasScan: false };
}

/** Divides a batch of many short records. The positions go with the last part, so that resuming loses none of them. */
export function boundedBatches({ container, ...batch }: FeedBatch): readonly FeedBatch[] {
  const nameOf = (name: string): string => textWithin(name, DESCRIPTION_LIMITS.nameLength);
  const origin = {
    feed: batch.feed,
    path: batch.path,
    container: container && {
      name: nameOf(container.name),
      project: nameOf(container.project),
      service: nameOf(container.service),
    },
  };
  const parts: TailRecord[][] = [[]];
  let fields = 0;
  for (const record of batch.records) {
    // The guard counts one for the record, and a quarter for each of its fields.
    const own = 3 + record.values.length / 4;
    fields += own;
    if (fields > MAX_RECORD_FIELDS) {
      parts.push([]);
      fields = own;
    }
    const { time = 0n } = record;
    parts.at(-1)?.push(time > MAX_TAIL_MICROS || time < -MAX_TAIL_MICROS ? { ...record, time: undefined } : record);
  }
  return parts.map((records, index) =>
    index === parts.length - 1
      ? { ...batch, ...origin, records }
      : { ...origin, records, gaps: [], positions: [], removed: [] },
  );
}

/** Returns the encoded report, with as many of the largest logs, quotas and failures as fit. */
export function encodeHealth(health: NodeHealth): Uint8Array {
  let encoded = NodeHealth.encode(health).finish();
  const shortened = (text: string): string => textWithin(text, MAX_SENTENCE_LENGTH / 10);
  for (const length of HEALTH_LIST_LENGTHS) {
    if (encoded.length < MAX_REPORT_BYTES) break;
    const keepers = health.keepers.map((keeper) => ({
      ...keeper,
      largest: keeper.largest.slice(0, length),
      largestWithoutQuota: keeper.largestWithoutQuota.slice(0, length),
      quotas: keeper.quotas.slice(0, Math.max(1, length)),
      failures: keeper.failures.map((failure) => ({ ...failure, reason: shortened(failure.reason) })),
    }));
    const unreadable = health.unreadable.map((logs) => ({
      ...logs,
      path: shortened(logs.path),
      problem: shortened(logs.problem),
    }));
    encoded = NodeHealth.encode({ ...health, keepers, unreadable }).finish();
  }
  return encoded;
}
