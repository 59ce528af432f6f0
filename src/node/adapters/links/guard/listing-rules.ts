/** Rebuilds the listing of a restricted node, so that it describes that node's own files and nothing else. */

import { inflateJson } from "../../../../base/deflated-json.js";
import type { Digest } from "../../../../base/ids.js";
import { messageOf } from "../../../../base/message-of.js";
import type { Arrival } from "../../../../job/arrivals.js";
import { DESCRIPTION_LIMITS, LISTING_LIMITS } from "../../../../job/description-limits.js";
import type { GapSummary } from "../../../../job/gap-summaries.js";
import type { FileKind, ListedSizes } from "../../../../job/manifest.js";
import { type Encoding, isEncoding } from "../../../../job/manifest-entry.js";
import type { FilePod, PodMetadata, PodScope } from "../../../../job/pods.js";
import { includesPartOf } from "../../../../job/source-rights.js";
import { LEAF_BYTES } from "../../../../job/tree.js";
import { parseGeneration } from "../../../../keep/serving/kept-version.js";
import { MAX_PATHS } from "../../../../planner/file-kinds.js";
import type {
  CatalogRequest,
  FileDescription,
  ListDescription,
  Listing,
  NarrowedFile,
} from "../../../../ports/source-catalog.js";
import { EMPTY_LISTING } from "../../../../sources/model/listing.js";
import { InvalidReply, type ListingReply, MAX_REPLY_JSON_BYTES } from "../link-protocol.js";
import * as rule from "./rules.js";

/** The planner divides files that are not in a list into spans. */
const MAX_EXPLICIT_BYTES = 2 ** 40;
const { files: MAX_FILES, formats: MAX_FORMATS, items: MAX_ITEMS } = LISTING_LIMITS;

const { dropped, flag, list, object, optional, sentence, size, text, time } = rule;
export const format = text(DESCRIPTION_LIMITS.formatLength);
export const words = list(text(DESCRIPTION_LIMITS.doubtLength), DESCRIPTION_LIMITS.doubts);
export const encoding = optional(rule.refined(rule.matching<Encoding>(/^.{1,100}$/), isEncoding));
export const metadata = object<PodMetadata>({
  workload: text(),
  labels: rule.dictionary(text(DESCRIPTION_LIMITS.labelValueLength), DESCRIPTION_LIMITS.labels),
  container: optional(object({ name: text(), project: text(), image: text() })),
});
export const podScope = object<PodScope>({ namespace: text(), workload: optional(text()), pod: optional(text()) });
const pod = optional<FilePod>((value, path) => (value === "unknown" ? value : metadata(value, path)));
/** Only a stand-in may describe what another node has kept. */
const generation = rule.refined(text(1 << 20), (given) => parseGeneration(given)?.node === undefined);

type Item<Key extends keyof Listing> = Required<Listing>[Key][number];

const gaps = rule.refined(
  object<GapSummary>({
    count: rule.count(2 ** 32),
    kinds: list(rule.matching(/^[a-z-]{1,40}$/), 32),
    fromMs: time,
    latest: list(
      object<GapSummary["latest"][number]>({ fromMs: time, toMs: time, path: optional(text()), node: dropped }),
      MAX_ITEMS,
    ),
    pods: optional(podScope),
    nodes: dropped,
    keptNode: dropped,
  }),
  ({ latest, kinds }) => latest.length > 0 && kinds.length > 0,
);

const narrowed = object<NarrowedFile>({
  generation,
  ruledOutBytes: size,
  rest: optional(generation),
  sizes: optional(object<ListedSizes>({ scanSize: size, seekOffset: size })),
});

const link = optional(text(64));
const selectedBy = optional(list(rule.count(MAX_ITEMS), MAX_ITEMS));

const anyFile = object<FileDescription>({
  ...{ path: text(), format, encoding, pod, linkedSource: link, selectedBy },
  ...{ size, scanSize: size, sealedSize: size, holeSize: optional(size), seekOffset: optional(size) },
  ...{ mtimeMs: time, startMs: optional(time), firstMs: optional(time), lastMs: optional(time) },
  ...{ hasEmptyText: optional(flag), isFullySampled: optional(flag), hasInvalidUtf8: optional(flag) },
  ...{ isKept: optional(flag), isBeingKept: optional(flag), problem: optional(sentence), note: optional(sentence) },
  grewAtMs: optional(time),
  arrivals: optional(list(object<Arrival>({ start: size, end: size, timeMs: time }), MAX_ITEMS)),
  generation: optional(generation),
  doubts: optional(words),
  leafDigests: list(rule.matching<Digest>(/^[0-9a-f]{32}$/), 1 << 20),
  ruledOutBytes: optional(size),
  // It would fail the whole query. Without it, the file is unreadable.
  hasFormatError: dropped,
  ...{ listedVersion: dropped, identity: dropped, keptNode: dropped },
});

/** The format of an unreadable file is never checked, so nothing may use it. */
const file: rule.Rule<FileDescription> = (value, path) => {
  const given = anyFile(value, path);
  return given.problem === undefined ? given : { ...given, format: "" };
};

const kind = object<FileKind>({
  ...{ source: text(64), format, encoding, pod, doubts: optional(words), fieldSets: optional(words) },
  ...{ hasUnlistedKeys: optional(flag), isEmpty: optional(flag), hasInvalidUtf8: optional(flag) },
  paths: list(text(), MAX_PATHS),
  // The planner sets these.
  listedAs: rule.fixed("" as Digest),
  clauses: dropped,
  hasRestrictedHolder: dropped,
  hasSeveralLogs: dropped,
});

const onDisk: rule.Rule<readonly [string, number]> = (value, path) => {
  const [name, bytes] = list((item) => item, 2)(value, path);
  return [text()(name, path), size(bytes, path)];
};

const summary = object<ListDescription>({
  ...{
    glob: text(1 << 16),
    digest: text(64),
    sampleFormat: format,
    scanSize: size,
    seekOffset: size,
    linkedSource: link,
    selectedBy,
  },
  fileCount: rule.count(MAX_FILES, 1),
  paths: optional(list(text(), MAX_PATHS)),
  kinds: rule.refined(list(kind, MAX_ITEMS), ({ length }) => length > 0),
  notes: list(sentence, MAX_ITEMS),
  onDisk: list(onDisk, MAX_ITEMS),
});

const listing = object<Listing>({
  files: list(file, MAX_FILES),
  lists: optional(list(summary, 64)),
  unreadable: optional(
    list(object<Item<"unreadable">>({ part: sentence, problem: sentence, keptNode: dropped }), MAX_ITEMS),
  ),
  gaps: optional(list(gaps, MAX_ITEMS)),
  notes: optional(list(object<Item<"notes">>({ text: sentence, keptNode: dropped }), LISTING_LIMITS.notes)),
  narrowed: optional(list(narrowed, MAX_ITEMS)),
  watermarks: dropped,
  duplicates: dropped,
  copiedPaths: dropped,
});

const reply = object<ListingReply>({
  listings: optional(list(listing, MAX_ITEMS)),
  scanned: optional(object({ partials: rule.count(MAX_ITEMS), ruledOutBytes: size, skippedBytes: size })),
  isTooLarge: optional(flag),
});

/** Returns the formats that the planner will compile. */
export const formatsIn = ({ files, lists = [] }: Listing): readonly string[] => [
  ...new Set([
    ...files.flatMap(({ format, problem }) => (problem === undefined ? format : [])),
    ...lists.flatMap(({ sampleFormat, kinds }) => [sampleFormat, ...kinds.map(({ format }) => format)]),
  ]),
];

function problemWith(listed: Listing, question: CatalogRequest, granted: readonly string[]): string | undefined {
  const { files, lists = [] } = listed;
  const mayLink = (source: string): boolean =>
    granted.includes(source) && includesPartOf(question.submitter?.sources ?? "all", source);
  const isForeign =
    lists.some(({ kinds }) => kinds.some(({ source }) => source !== question.source)) ||
    [...files, ...lists].some(({ linkedSource }) => linkedSource !== undefined && !mayLink(linkedSource));
  if (isForeign) return "it names another source";
  if (lists.length > 0 && question.summary === undefined) return "it has a list that was not requested";
  // A vertex could otherwise have the key of its only child, and wait for itself.
  const lacksDigests = ({ problem, scanSize, leafDigests }: FileDescription): boolean =>
    problem === undefined && scanSize > Math.max(1, leafDigests.length) * LEAF_BYTES;
  if (question.detail === "versions" && files.some(lacksDigests)) return "a file lacks digests";
  return excessOf(listed, question);
}

/** Returns the limit that a listing exceeds as a whole, if any. */
function excessOf(listed: Listing, question: CatalogRequest): string | undefined {
  const { files, lists = [] } = listed;
  if (lists.reduce((sum, { fileCount }) => sum + fileCount, files.length) > MAX_FILES)
    return `it has more than ${MAX_FILES} files`;
  if (question.detail !== "names" && files.reduce((sum, { scanSize }) => sum + scanSize, 0) > MAX_EXPLICIT_BYTES)
    return "its files are too large";
  const formats = formatsIn(listed);
  if (formats.reduce((sum, { length }) => sum + length, 0) > LISTING_LIMITS.formatLength)
    return "its formats are too long";
  return formats.length > MAX_FORMATS ? `it has more than ${MAX_FORMATS} formats` : undefined;
}

/** For the node that lists: returns why the guard would reject the size of its listing, if it would. */
export function limitExceededBy(listed: Listing, question: CatalogRequest): string | undefined {
  try {
    return excessOf(listed, question) ?? void listing(listed, "listing");
  } catch (error) {
    return messageOf(error);
  }
}

/** `granted` are the sources in the node's certificate. Throws an {@link InvalidReply}. */
export function listingReplyOf(
  message: Uint8Array,
  questions: readonly CatalogRequest[],
  granted: readonly string[],
): ListingReply {
  const rebuilt = reply(inflateJson(message, MAX_REPLY_JSON_BYTES), "reply");
  if ((rebuilt.listings ?? questions).length !== questions.length) throw new InvalidReply("it answers other questions");
  for (const [index, question] of questions.entries()) {
    const problem = problemWith(rebuilt.listings?.[index] ?? EMPTY_LISTING, question, granted);
    if (problem !== undefined) throw new InvalidReply(problem);
  }
  return rebuilt;
}
