/**
 * The limit of every in-memory cache. A cache spreads its row into its options: `new Cache({ ...CACHES.patterns, bytesOf })`.
 * docs/reference/caches.md is generated from the rows whose limit depends on `--memory`.
 */

const KIB = 2 ** 10;
const MIB = 2 ** 20;

export interface CacheLimit {
  /** The label of its metric. Caches of one name are added up. */
  readonly name: string;
  /** A function if the limit depends on `--memory`. */
  readonly maxBytes: number | (() => number);
}

export interface CacheDefinition extends CacheLimit {
  /** A noun phrase, as the manual prints it. */
  readonly holds: string;
  /** What has a cache of its own. Scan threads have only those of a `thread`. */
  readonly per: "node" | "thread" | "source" | "small object";
}

let memoryBytes = Number.POSITIVE_INFINITY;

/** Sets `--memory` for the caches of this thread. Without it, each has its highest limit. */
export function scaleCaches(bytes: number): void {
  memoryBytes = bytes;
}

/** Returns a limit that is a fraction of `--memory`, up to `maxBytes`. */
const scaled = (fraction: number, maxBytes: number) => (): number =>
  Math.min(maxBytes, Math.floor(fraction * memoryBytes));

const row = (
  name: string,
  maxBytes: CacheLimit["maxBytes"],
  per: CacheDefinition["per"],
  holds: string,
): CacheDefinition => ({
  name,
  maxBytes,
  per,
  holds,
});

export const CACHES = {
  fileTable: row("file-table", scaled(3 / 16, 192 * MIB), "node", "the size and format of each file, in about 2 KiB"),
  objectDescriptions: row(
    "object-descriptions",
    scaled(1 / 8, 128 * MIB),
    "node",
    "the same for each object in a bucket",
  ),
  directives: row("directives", scaled(1 / 24, 40 * MIB), "node", "the lines that change the columns of a W3C log"),

  directoryEntries: row("directory-entries", 4 * MIB, "thread", "the entries of unchanged directories"),
  directoryWalks: row("directory-walks", 4 * MIB, "thread", "the files that a glob has matched"),
  directoryNames: row(
    "directory-names",
    256 * KIB,
    "small object",
    "the names in the directories that one tail follows",
  ),
  rotatedFiles: row("log-zones", 1 * MIB, "thread", "the newest files of each rotated log"),
  rotatedZones: row("log-zones", 256 * KIB, "thread", "the time zones of those files"),
  localDevices: row("local-devices", 64 * KIB, "thread", "whether a file system is local"),
  containerNames: row("container-names", 4 * MIB, "node", "the names and labels of Docker's containers"),
  compressedCopies: row("compressed-copies", 2 * MIB, "node", "whether a compressed file repeats another file"),
  detectedFormats: row("detected-formats", 4 * MIB, "node", "the formats of sampled files"),
  describedVersions: row(
    "described-versions",
    2.5 * MIB,
    "node",
    "about 10,000 versions of files that jobs have listed",
  ),
  verifiedVersions: row(
    "described-versions",
    4 * MIB,
    "node",
    "about 10,000 versions of files that scans have verified",
  ),
  liveBlocks: row("live-blocks", 16 * MIB, "node", "the filters of the blocks of live files"),
  summarizedFiles: row("time-summaries", 4 * MIB, "thread", "the state of the local files that have summaries"),
  timeSummaries: row("time-summaries", 8 * MIB, "node", "the earliest and latest time of each block of a file"),

  listings: row("listings", 8 * MIB, "node", "the file lists of jobs; 200 files take about 15 KiB"),
  lastListings: row(
    "last-listings",
    16 * MIB,
    "node",
    "the files that each holder last listed, to name them if it is down",
  ),
  snapshotLists: row("held-lists", 8 * MIB, "node", "the file lists of searches in progress"),
  queryLists: row("held-lists", 4 * MIB, "node", "the file lists of single small queries"),
  listTexts: row("held-lists", 512 * KIB, "node", "the paths and formats that those lists share"),
  handovers: row("handovers", 8 * MIB, "node", "the manifests that jobs are about to continue"),
  listingForecasts: row("forecasts", 4 * MIB, "node", "the formats that a search expects to find"),
  sizeForecasts: row("forecasts", 4 * MIB, "node", "the queries that were too large to run without a job"),
  queryPlans: row("query-plans", 512 * KIB, "node", "compiled queries"),
  cacheHints: row("cache-hints", 50_000 * 128, "node", "where the last 50,000 partials are cached"),
  vettedFormats: row("vetted-formats", 1 * MIB, "node", "the formats of restricted nodes that have been checked"),
  alertEvidence: row("alert-evidence", 8 * MIB, "node", "the sample lines of notifications"),

  formatSpecs: row("format-specs", 2 * MIB, "thread", "parsed format strings"),
  formats: row("formats", 4 * MIB, "thread", "formats by their string"),
  adaptiveFormats: row("formats", 2 * MIB, "thread", "the same with the rules for unusual records"),
  keyedFormats: row("formats", 2 * MIB, "thread", "the same with the keys of a query"),
  keyPatterns: row("key-patterns", 512 * KIB, "node", "the patterns that find new keys"),
  xmlTags: row("xml-tags", 32 * KIB, "small object", "the patterns for the tags of one XML format"),
  maskLayouts: row("mask-layouts", 1 * MIB, "thread", "the columns that a mask covers"),
  patterns: row("patterns", 2 * MIB, "thread", "about 64 compiled regular expressions"),
  linePatterns: row("line-patterns", 2 * MIB, "thread", "about 64 compiled patterns of formats"),
  timePlans: row("time-plans", 2 * MIB, "node", "the plans that read the times of kept records"),

  keepRules: row("keep-rules", 4 * MIB, "source", "the rule of `--keep` for each path"),
  builtColumns: row("built-columns", 8 * MIB, "source", "the blocks that have stored columns"),
  journalFormats: row("journal-formats", 256 * KIB, "source", "the formats of a journal's streams"),
  segmentIndexes: row("segment-indexes", 1 * MIB, "node", "the indexes of small segments"),
  generationStreams: row("stream-ids", 16 * MIB, "node", "the kept stream of each file that a job reads"),
  listedStreams: row("stream-ids", 8 * MIB, "node", "the same for small queries"),
  packMatches: row("pack-matches", 8 * KIB, "small object", "whether one pack of old streams matches a glob"),
} as const satisfies Record<string, CacheDefinition>;

/** Returns the present limit in bytes. */
export const maxBytesOf = ({ maxBytes }: CacheLimit): number => (typeof maxBytes === "number" ? maxBytes : maxBytes());
