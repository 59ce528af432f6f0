/** The logs that a node may read. No job can read anything outside the node's configured directories. */

import type { Digest } from "../base/ids.js";
import type { ArrivalRequest } from "../job/arrivals.js";
import type { Extent } from "../job/extent.js";
import type { GapSummary } from "../job/gap-summaries.js";
import type { ListingSummary, Selection, SummaryRequest } from "../job/listed-files.js";
import type { Encoding, ListedSizes, ManifestFile } from "../job/manifest.js";
import type { DiskVersion, ReportedFile } from "../job/manifest-entry.js";
import type { IndexNeedles } from "../job/needles.js";
import type { Submitter } from "../job/submitter.js";
import type { ByteRange } from "../job/tree.js";
import type { Locator, ScanRange } from "./executor.js";

/** The current state of a file on its holder. */
export interface FileDescription extends ReportedFile {
  /** The digest of each leaf's sampled page. */
  readonly leafDigests: readonly Digest[];
  /** The latest of the first few timestamps, in Unix milliseconds. Set for an encoded file, and for others when seeking. */
  readonly startMs?: number;
  /** The timestamps of the first and the last line, in Unix milliseconds. Meant for the detail `names`; absent if unknown. */
  readonly firstMs?: number;
  readonly lastMs?: number;
  /** Where the records from `seekMs` on start in a plain file. */
  readonly seekOffset?: number;
  /** For the detail `sizes`. See `ManifestFile.listedVersion`. */
  readonly listedVersion?: DiskVersion;
  /** The device and inode of a file in a directory. It does not leave the holder. */
  readonly identity?: string;
  /** Whether the format is based on the whole text. */
  readonly isFullySampled?: boolean;
  /** Whether the sample is in another encoding than UTF-8. */
  readonly hasInvalidUtf8?: boolean;
  /** The size of the decoded text, if the file's index rules out the needles of the request. */
  readonly ruledOutBytes?: number;
  /** Whether `problem` is that the requested format is invalid or does not fit the file. */
  readonly hasFormatError?: boolean;
  /** Why the file cannot be read, in which case the sizes are 0. Absent for a readable file. */
  readonly problem?: string;
  /**
   * Shown with every result. If `problem` is also set, the path was skipped on purpose, and the result is still
   * complete.
   */
  readonly note?: string;
  /** The indexes of the request's `selections` that match the file, or any file of the list. */
  readonly selectedBy?: readonly number[];
  /** Whether the text is read from segments. */
  readonly isKept?: boolean;
  /** For the detail `names`, marks a live file of a source that the holder is keeping, without a pause. */
  readonly isBeingKept?: boolean;
  /** In the response of a stand-in, the name of the node that kept the file. */
  readonly keptNode?: string;
}

/** Readable files whose list stays on their holder. See `ManifestListing`. */
export interface ListDescription
  extends ListingSummary,
    ListedSizes,
    Pick<FileDescription, "linkedSource" | "selectedBy"> {
  readonly glob: string;
  readonly digest: string;
  /** With `separatesAccessLogs`, the format of any of the files. The planner keeps or skips the whole list by it. */
  readonly sampleFormat: string;
}

/** In the response of a stand-in, `keptNode` is the name of the node that an item is about. */
type OfNode<Item> = Item & Pick<FileDescription, "keptNode">;

/** A holder's response. An absent list is empty. */
export interface Listing {
  readonly files: readonly FileDescription[];
  /** The response to `DescribeRequest.summary`, in place of their files. */
  readonly lists?: readonly ListDescription[];
  /** The parts of the kept logs that cannot be read, such as `segment 7`. They make a result incomplete. */
  readonly unreadable?: readonly OfNode<{ readonly part: string; readonly problem: string }>[];
  readonly gaps?: readonly GapSummary[];
  /** The time up to which each absent node's logs are kept, in Unix milliseconds. */
  readonly watermarks?: readonly { readonly keptNode: string; readonly timeMs: number }[];
  /** Sentences to show with the result. */
  readonly notes?: readonly OfNode<{ readonly text: string }>[];
  /** The identities of the files that were skipped because another has their lines. They do not leave the holder. */
  readonly duplicates?: readonly string[];
  /** For those that are uncompressed copies, the identity and the path that is read instead. They do not leave the holder either. */
  readonly copiedPaths?: readonly (readonly [identity: string, original: string])[];
  /** The response to `PruneRequest.keptGenerations`. */
  readonly narrowed?: readonly NarrowedFile[];
}

/** A kept file of which the indexes rule out a part. `rest` is the generation of what remains, if anything. */
export interface NarrowedFile {
  readonly generation: string;
  readonly ruledOutBytes: number;
  readonly rest?: string;
  /** The sizes of the rest of a stored list. */
  readonly sizes?: ListedSizes;
}

/**
 * A manifest's file on this node. Where the platform allows, the locator refers to an open descriptor, which survives
 * rotation.
 */
export interface OpenedFile {
  /** Call it if a scan that included this file has found damaged data. */
  readonly onDamaged?: () => void;
  readonly locator: Locator;
  readonly encoding?: Encoding;
  /** Keeps the locator valid until the returned function is called, even if the file is deleted. */
  readonly lease?: () => () => void;
  /** Its path no longer refers to it, so a scan that has used the path must be repeated. */
  readonly hasMoved?: boolean;
  readonly bundled?: NonNullable<ScanRange["bundled"]>;
  /** If set, only these ranges of the file are scanned. A record may extend to the `scanSize` of its range. */
  readonly parts?: readonly Pick<ScanRange, "start" | "end" | "scanSize">[];
  /** The values of `_node` and `_zone`, if another node kept the file. */
  readonly origin?: { readonly node: string; readonly zone: string | undefined; readonly isRestricted?: boolean };
}

/**
 * - `not-holder`: this node does not serve the source, the path leaves its directory, the file is missing or shorter
 *   than in the manifest, or its encoding is unsupported.
 * - `input-changed`: the sampled pages differ, or for unsealed ranges, the size or mtime. Also, a private file was
 *   deleted.
 */
export type OpenOutcome = OpenedFile | "not-holder" | "input-changed";

export interface DescribeRequest {
  readonly source: string;
  /** A name in it selects the rotated and kept files of that log too, unless `isExact` is set. */
  readonly glob: string;
  readonly isExact?: boolean;
  /**
   * - `versions`: everything that a job needs.
   * - `sizes`: the same without digests, for a scan that follows within seconds. Nothing is stored. Its versions mean
   *   something only to this catalog's `open`, so they must not leave the holder.
   * - `names`: enough for a listing, but not for a scan.
   */
  readonly detail: "versions" | "sizes" | "names";
  /** Whether the detail `sizes` includes generations, which can key what is known about the text of a growing file. */
  readonly needsLineage?: boolean;
  /** Whether a file that has grown may keep its generation for `MAX_PRESUMED_MS` without a comparison of its text. */
  readonly presumesAppends?: boolean;
  /** See `Seek.sinceMs` and `Seek.bisects`. */
  readonly seekMs?: number;
  readonly bisects?: boolean;
  /** The source may omit the records outside this range. */
  readonly extent?: Extent;
  /** Asks for the arrivals of each file within `extent`. */
  readonly arrivals?: ArrivalRequest;
  readonly summary?: SummaryRequest;
  /** If set, the holder lists these instead of `glob`, and returns each file once. */
  readonly selections?: readonly Selection[];
  /** The value of `--format`, which the holder resolves for each file. */
  readonly format?: string;
  /** Whether to sample more of each JSON or logfmt file, for `SELECT *`. */
  readonly samplesKeys?: boolean;
  /** Whether old kept logs may be listed in bundles, which have no pod metadata. */
  readonly bundlesLogs?: boolean;
  /** Absent under the same conditions as in `JobRequest`. */
  readonly submitter?: Submitter;
  /** The entries of a journal to omit, because its segments have them. It does not leave the holder. */
  readonly keptEntries?: KeptEntries;
}

export interface PruneRequest extends DescribeRequest {
  readonly needles: IndexNeedles;
  /** Selects the kept files with these generations instead of the files that match the glob. */
  readonly keptGenerations?: readonly string[];
  /** Applies the needles to the stored list with this digest instead, which is narrowed like one kept file. */
  readonly listing?: string;
}

export interface StandInRequest extends DescribeRequest {
  readonly standIn: Absences;
}

/** A call of a holder's catalog. */
export type CatalogRequest = DescribeRequest | PruneRequest | StandInRequest;

export interface KeptEntries {
  /** They start after this time, in Unix microseconds. */
  readonly afterMicros: number;
  /** The cursor of the last one, if the journal has later entries. */
  readonly lastCursor: string | undefined;
  /** Whether the request selects any of them. */
  readonly areSelected: boolean;
}

export interface Absences {
  /** The names of the nodes that describe their own logs. */
  readonly present: readonly string[];
  /** The names of the nodes that should, but cannot. */
  readonly dead: readonly string[];
  /** Those of them that are running another version. They still apply their own retention. */
  readonly running?: readonly string[];
  /** The members that have left and may have kept logs. `key` differs each time that a member leaves. */
  readonly departures: readonly { readonly node: string; readonly key: string }[];
}

/** A plain file of a held list. */
export interface BlockFile {
  readonly path: string;
  /** The format of the scan. */
  readonly format: string;
  /** The scan needs the records that start from here on. */
  readonly start: number;
  readonly scanSize: number;
  readonly generation: string;
  readonly version: DiskVersion;
  /** What the keeper's indexes say about the older text, in order. */
  readonly kept?: readonly KeptBlock[] | undefined;
}

/** A frame of a kept file. */
export interface KeptBlock extends ByteRange {
  /** The CRC-32 of its text. */
  readonly crc32: number;
  /** A bit for each clause whose needles are in none of its lines. */
  readonly absentClauses: number;
}

export interface BlockQuestion extends Pick<DescribeRequest, "source" | "submitter"> {
  readonly files: readonly BlockFile[];
  readonly needles?: IndexNeedles;
}

export interface NarrowedBlocks {
  /** Where a matching record can start, in order. */
  readonly ranges: readonly ByteRange[];
}

export interface SourceCatalog {
  /** Passes what is left of each file, or undefined if all of it must be read. Absent if the catalog has no plain files. */
  searchBlocks?(question: BlockQuestion, done: (narrowed: readonly (NarrowedBlocks | undefined)[]) => void): void;
  describe(request: DescribeRequest, done: (listing: Listing) => void): void;
  /** Lists the files that indexes rule out, each with `ruledOutBytes`. Absent if the catalog has no indexes. */
  prune?(request: PruneRequest, done: (listing: Listing) => void): void;
  /** Lists the logs that absent nodes have kept. Absent if the catalog keeps nothing. */
  standIn?(request: StandInRequest, done: (listing: Listing) => void): void;
  /**
   * Calls `done` once, synchronously if nothing has to be read. With `isCheck`, the caller does not use the locator.
   *
   * A file that was described with the detail `sizes` has no `spanDigests`. It is found by its identity, also after a rename,
   * and is `input-changed` if it was truncated or replaced. Take its `lease` within `done`, and open it again after the scan.
   */
  open(file: ManifestFile, done: (outcome: OpenOutcome) => void, isCheck?: boolean): void;
}
