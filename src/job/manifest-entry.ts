/** The entries of a manifest: single files, and listings of the files that one node holds. */

import { definedOnly } from "../base/defined-only.js";
import type { Digest, NodeId } from "../base/ids.js";
import type { Arrival } from "./arrivals.js";
import type { FilePod } from "./pods.js";

/**
 * Steps that decode bytes into text. `cr` converts lone carriage returns to newlines. The `json` steps convert JSON documents
 * to JSON lines; see `JsonForm`.
 */
const ENCODING_STEPS = [
  "gzip",
  // The complete lines of a truncated file. A scan falls back to it, so it is never sent to another node.
  "gzip-prefix",
  "bzip2",
  "xz",
  "zstd",
  "age",
  "utf-16le",
  "utf-16be",
  "cr",
  "json",
  "json-member",
  "json-concatenated",
  "json-cloudwatch",
  "json-otlp-logs",
  "parquet",
] as const;

export type EncodingStep = (typeof ENCODING_STEPS)[number];

/** The decoding steps of a file that is not plain text, in the order in which they are applied, as in `gzip+json`. */
export type Encoding = EncodingStep | `${EncodingStep}+${string}`;

export const stepsOf = (encoding: Encoding): readonly EncodingStep[] => encoding.split("+").filter(isStep);

const isStep = (name: string): name is EncodingStep => (ENCODING_STEPS as readonly string[]).includes(name);

export const isEncoding = (name: string): name is Encoding => name.split("+").every(isStep);

/** Two samples of a text. See `sources/files/fingerprint.ts`. */
export interface Fingerprint {
  readonly offset: number;
  /** The CRC-32 of the first `headBytes`, and that of the bytes before `offset`. */
  readonly headBytes: number;
  readonly headCrc32: number;
  readonly lastCrc32: number;
}

/** A file in a directory as it was listed, when `offset` was its size. For a `member`, it describes the archive. */
export interface DiskVersion extends Fingerprint {
  readonly kind: "file" | "member";
  /** Device and inode. */
  readonly identity: string;
  readonly mtimeMs: number;
}

/** How a holder recognizes a file without digests. Kept text, an object and a copy of a journal need only their `generation`. */
export type ListedVersion = DiskVersion | { readonly kind: "generation" };

/** What a holder reports about a file, and a manifest records. */
export interface ReportedFile {
  /** Relative to the source's directory. For a local query, as given on the command line. */
  readonly path: string;
  readonly format: string;
  /** Set if the file must be decoded. Sizes then refer to the encoded bytes, and the file is read as one range. */
  readonly encoding?: Encoding;
  /** Size at planning time. A holder with a shorter copy is not eligible. */
  readonly size: number;
  /**
   * Number of NUL bytes at the start of the file, which are skipped. Absent if zero. `size` includes them; all other
   * sizes, offsets and digests refer to the bytes after them.
   */
  readonly holeSize?: number;
  /** Number of bytes to scan. Less than `size` if an unterminated last line is still being written. */
  readonly scanSize: number;
  /**
   * Appending cannot change ranges that end before this offset. It is the offset after the last newline within
   * `scanSize`, minus the distance that a record may extend past the range in which it starts.
   */
  readonly sealedSize: number;
  readonly mtimeMs: number;
  /** The modification time, if the file has grown at its end then, and was not copied. A crash at the end has this time. */
  readonly grewAtMs?: number | undefined;
  /** Set only for a request with `arrivals`. In order, without overlaps. */
  readonly arrivals?: readonly Arrival[];
  /** Part of every vertex key. Changes when the file is replaced, truncated or rewritten, but not when it is appended to. */
  readonly generation?: string;
  /** The source that owns the file, if `path` is a symlink into another source. Reading the file requires rights to both. */
  readonly linkedSource?: string;
  /** What is missing or guessed in the canonical columns of the sample, such as `no-level`. It only causes notes. */
  readonly doubts?: readonly string[];
  /** Set for the log of a pod whose node reads the Kubernetes API, and for that of a Docker container. */
  readonly pod?: FilePod;
  /** Set for an encoded file whose text is empty, so that it has no format. It is still scanned, which verifies it. */
  readonly hasEmptyText?: boolean;
}

export interface ManifestFile extends ReportedFile {
  /** Name of the source. Empty for a local file. */
  readonly source: string;
  /** The holder of a file in a private source. Null for a shared source. */
  readonly node: NodeId | null;
  /** The zone of `node`, which is the value of `_zone`. Absent if it has none. */
  readonly zone?: string;
  /** A digest of sampled pages for each span of the file, in order. See `vertex-key.ts`. */
  readonly spanDigests: readonly Digest[];
  /**
   * The digests of the leaves of the spans that appending can change. Only the jobs of alert rules have them, and only for
   * files that are growing. Those spans are divided; see `TreeShape`.
   */
  readonly tailDigests?: readonly Digest[];
  /**
   * Set for a file in a list that a holder keeps in memory for a small query. It has no digests, so nothing is cached under
   * its keys. It does not leave the holder.
   */
  readonly listedVersion?: ListedVersion;
  /** Set for a JSON or logfmt file that may have keys that `format` does not list. */
  readonly hasUnlistedKeys?: boolean;
  /** A job that seeks skips the records that start before this offset. See `seekOffsetOf`. */
  readonly seekOffset?: number;
  /** The FROM clauses that select the file. Set if they differ, in a job that has listings. */
  readonly clauses?: readonly string[];
}

/** Files whose list stays on their holder; see `listed-files.ts`. `scanSize` and `seekOffset` are sums. */
export interface ManifestListing
  extends Pick<ManifestFile, "source" | "node" | "zone" | "linkedSource" | "clauses" | "scanSize" | "seekOffset"> {
  readonly glob: string;
  /** The key of the list in the holder's cache. */
  readonly digest: string;
  /** It is 0 for the entries that an excerpt omits. */
  readonly fileCount: number;
  /** See `ListingSummary.paths`. */
  readonly paths?: readonly string[];
}

export type ManifestEntry = ManifestFile | ManifestListing;

export const isListing = (entry: ManifestEntry | undefined): entry is ManifestListing =>
  entry !== undefined && "glob" in entry;

export const isFile = (entry: ManifestEntry | undefined): entry is ManifestFile =>
  entry !== undefined && "path" in entry;

/** Returns the path of a file, or the glob of a listing. */
export const pathOf = (entry: Pick<ManifestFile, "path"> | ManifestListing): string =>
  "glob" in entry ? entry.glob : entry.path;

/** Like {@link pathOf}, but names the files of a listing if it has their paths. */
export const pathsOf = (entry: ManifestEntry): readonly string[] =>
  isListing(entry) ? (entry.paths ?? [entry.glob]) : [entry.path];

export const fileCountOf = (entry: ManifestEntry): number => (isListing(entry) ? entry.fileCount : 1);

/** Job records of releases up to 0.9 have a listing in the shape of a file. Converts that, and returns any other entry as it is. */
export function decodeEntry(
  entry: ManifestEntry & Pick<ManifestListing, "paths"> & { readonly listed?: number },
): ManifestEntry {
  if (isListing(entry) || entry.listed === undefined) return entry;
  const {
    source,
    node,
    zone,
    linkedSource,
    clauses,
    scanSize,
    seekOffset,
    path: glob,
    generation: digest = "",
  } = entry;
  const optional = definedOnly({ zone, linkedSource, clauses, seekOffset, paths: entry.paths });
  return { source, node, glob, digest, fileCount: entry.listed, scanSize, ...optional };
}
