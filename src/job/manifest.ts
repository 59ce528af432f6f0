/**
 * The manifest holds everything that determines a job's result, frozen at submission. It defines what to compute, but
 * not where.
 */

import { assert } from "../base/assert.js";
import { canonicalJson } from "../base/canonical-json.js";
import { compare } from "../base/compare.js";
import { digestOf } from "../base/digest.js";
import { getOrCreate } from "../base/get-or-create.js";
import type { Digest, JobId, NodeId } from "../base/ids.js";
import type { Extent } from "./extent.js";
import type { SourceGaps } from "./gap-summaries.js";
import type { AbsenceCause } from "./holder-failure.js";
import { fileCountOf, isFile, isListing, type ManifestEntry, type ManifestFile } from "./manifest-entry.js";
import type { Note } from "./note.js";
import type { FilePod } from "./pods.js";
import type { JobRequest, Seek } from "./request.js";
import { addCounters, maxCounters, type ScanCounters } from "./result.js";
import { assignSpans, type JobZone } from "./span-zones.js";
import { type SpanLevel, type TreeShape, vertexName } from "./tree.js";

/**
 * The version of everything that nodes share while they work: plans, partials, formats, functions and the messages about them. Nodes
 * with different numbers share no work, and no cache entry. Raise it once in a release that changes any of these.
 */
export const SEMANTICS_VERSION = 12;

export {
  type Encoding,
  type EncodingStep,
  isEncoding,
  type ManifestFile,
  stepsOf,
} from "./manifest-entry.js";

/** Files that planning need not distinguish. */
export interface FileKind extends Pick<ManifestFile, "source" | "format" | "doubts" | "hasUnlistedKeys" | "clauses"> {
  /** The digest of the format in the holders' lists. `format` changes when types are unified or widened. */
  readonly listedAs: Digest;
  readonly isEmpty?: boolean;
  /** Has only the names of the labels, which is enough for notes. */
  readonly pod?: FilePod;
  readonly hasInvalidUtf8?: boolean;
  /** The names of the sets of computed fields whose globs match the files. Absent if the request has no such set. */
  readonly fieldSets?: readonly string[];
  /** Set if a restricted node holds any of the job's files of this source. See `planner/restricted-scans.ts`. */
  readonly hasRestrictedHolder?: boolean;
  /** Set in all kinds if the job has more than one file. */
  readonly hasSeveralLogs?: boolean;
  /** The first distinct paths, for notes. */
  readonly paths: readonly string[];
}

/** Starts the generation of a file that is read from kept segments. The rest of it says which parts a job reads. */
export const KEPT_PREFIX = "kept:";

export const isKeptGeneration = (generation: string | undefined): generation is string =>
  generation?.startsWith(KEPT_PREFIX) === true;

/** Marks the generation of a whole file on a disk, such as `3f9a` or `3f9a/epoch`. See `FileGenerations`. */
export const fileGeneration = (generation: string): string => `file/${generation}`;

/** Returns the part of a {@link fileGeneration} that survives appends and renames, or undefined for any other generation. */
export const lineageOf = (generation: string): string | undefined => /^file\/([^\s/]+)\S*$/.exec(generation)?.[1];

/** Requested files that are omitted from the manifest because the client allowed an incomplete result. */
export interface MissingFileSet {
  readonly source: string;
  /** The holder of a private source. Null for a shared source. */
  readonly node: NodeId | null;
  /** Name of the unavailable holder. Null for files that a holder listed but could not read. */
  readonly holder: string | null;
  /** Why the holder did not list its files. See `Absence`. */
  readonly cause?: AbsenceCause;
  /** The last known file names, or else the requested glob. */
  readonly paths: readonly string[];
  /** The last known total size, or null if it is unknown. */
  readonly bytes: number | null;
}

/** A private source on one node, or a shared source. */
export type Holder = Pick<ManifestFile, "source" | "node">;

export interface MissingInput {
  /** Only holders that are displaced or have never been reached are missing, which even a strict job accepts. */
  readonly isUntried?: true;
  /** Number of holders required: one per node for a private source, and one for a shared source. */
  readonly holders: number;
  readonly parts: readonly MissingFileSet[];
}

/** A node that is down. Its logs are missing if the holder that stands in for it fails. */
export interface ReplacedHolder extends Holder {
  readonly name: string;
  readonly standIn: NodeId;
}

/** The result of a subquery, used as input by the outer query. */
export interface ManifestSubquery {
  readonly id: number;
  /** Encoded with `encodeResult`. */
  readonly answer: string;
  readonly counters: ScanCounters;
  /** The FROM clause that it read; absent unless the manifest has `inputs`. */
  readonly from?: string;
  /** Set if its rows must not reach a restricted node. */
  readonly isPrivate?: boolean;
}

/** The files of a query whose FROM clauses differ. Each scan reads the files of one clause. */
export interface ManifestInputs {
  /** The files of all clauses, sorted like `Manifest.files`. */
  readonly files: readonly ManifestEntry[];
  /** The text of each clause, with the indexes of its files in `files`. */
  readonly filesByFrom: readonly (readonly [string, readonly number[]])[];
  /** The clause whose files are in `Manifest.files`. */
  readonly current: string;
  /** The other clauses whose files are there, because the scan is for a join. */
  readonly joined?: readonly string[];
}

/** The files of a job that does not scan all of them, because substring indexes show that some have no selected record. */
export interface IndexedFiles {
  /** All files, sorted like `Manifest.files`. They determine the plan, and a job that continues this one inherits them. */
  readonly files: readonly ManifestEntry[];
  /** The digest of the needles. A scan with other needles reads all files. */
  readonly needles: Digest;
  /**
   * An index in `files`, and the decoded bytes of that file that are not scanned. If the scan reads the rest, its generation
   * follows, and for listed files also its sizes.
   */
  readonly ruledOut: readonly (readonly [file: number, bytes: number, rest?: string, sizes?: ListedSizes])[];
}

export type ListedSizes = Required<Pick<ManifestFile, "scanSize" | "seekOffset">>;

/** The files of a job, and what is missing from them. A job that continues another copies all of it; see {@link snapshotOf}. */
export interface FileSnapshot {
  /** The value of `now()`, as Unix time in milliseconds. */
  readonly nowMs: number;
  readonly spanLevel: SpanLevel;
  /** Sorted by source, node and path. */
  readonly files: readonly ManifestEntry[];
  /** Set if any entry is a listing, or is on a restricted node. The kinds of all files then determine the plan, in place of `files`. */
  readonly kinds?: readonly FileKind[];
  /** The zones that hold the files. Absent if the cluster has only one zone. */
  readonly zones?: readonly JobZone[];
  /** Absent if all FROM clauses select the same files. */
  readonly inputs?: ManifestInputs;
  /** Absent if no file is ruled out, and if there are `inputs`. */
  readonly indexed?: IndexedFiles;
  /** What the `seekOffset` of the files was computed for. */
  readonly seek?: Seek;
  /** The files may lack the records outside this range. */
  readonly extent?: Extent;
  /** Set if the column types of any file were inferred from a sample, or if the query converts the text of a joined file. */
  readonly hasInferredTypes?: boolean;
  /** Set for a query of its own over access logs of different names, which may have the same requests. */
  readonly hasSeveralAccessLogs?: boolean;
  /** Set if an input is the view of `stored-view.ts`. */
  readonly readsStoredView?: boolean;
  /** Requested input that was unavailable. Absent if nothing is missing. */
  readonly lacking?: MissingInput;
  /** The nodes that are down, but need not be in `lacking`, because the kept logs have their lines. */
  readonly replaced?: readonly ReplacedHolder[];
  /** The holders that failed after planning. See `dropped-holders.ts`. */
  readonly dropped?: readonly Holder[];
  /** Set if the files of missing nodes were left out because the filter excludes them. No job may continue this one. */
  readonly omitsHolders?: boolean;
  /** What an earlier job lacked, if the filter of this one excludes it. A job that continues this one may need it again. */
  readonly unneeded?: MissingInput;
  /** The gaps of each input. The notes have only those that the filter does not exclude. */
  readonly gaps?: readonly SourceGaps[];
}

/** What a holder needs, apart from its own files, to compile the plan of one scan. See {@link scanHeaderOf}. */
export interface ScanHeader extends Pick<FileSnapshot, "nowMs" | "kinds"> {
  readonly jobId: JobId;
  readonly clientKey: string;
  readonly request: JobRequest;
  readonly planner: NodeId;
  readonly semanticsVersion: number;
  /** Absent in a local query. */
  readonly isClusterJob?: true;
  /** The job continues without the holders that fail. See `dropped-holders.ts`. */
  readonly mayDropHolders?: true;
  /** Results of the finished subqueries, if any. */
  readonly parts?: readonly ManifestSubquery[];
  /** The JSON of the scan's `MapPlan`. A restricted node receives it in place of `parts`, which have the rows of other nodes. */
  readonly compiledMap?: string;
}

export interface Manifest extends FileSnapshot, ScanHeader {
  /** Submission time of a job that inherits `nowMs` from another job. Absent if it equals `nowMs`. */
  readonly submittedMs?: number;
  readonly planDigest: Digest;
  /** In a manifest that has only some files of its job, the number of files before them. */
  readonly precedingFiles?: number;
  /** Set if the files are those of one listed entry: the digest of the job's manifest. Only their holder has such a manifest. */
  readonly expandedFrom?: Digest;
  /** Set for the later jobs of a series. Their client reads the result at once, so a large one is not retained for long. */
  readonly isFollowUp?: boolean;
  /** See `JobRequest`. */
  readonly endsWithCaller?: boolean;
  /** Number of restarts, either to widen types or to add a subquery result. Absent if zero. */
  readonly widenings?: number;
  /** Notes about the files, shown with the result. */
  readonly notes?: readonly string[];
  /** The same notes with their codes. Read both with `loadNotes`. */
  readonly typedNotes?: readonly Note[];
}

/** Returns the submission time as Unix milliseconds, by the clock of the node that accepted the job. */
export const submittedMsOf = ({ nowMs, submittedMs }: Manifest): number => submittedMs ?? nowMs;

/** Converts every entry of a manifest that has listings, in order to encode or decode it. */
export function mapEntries(manifest: Manifest, convert: (entry: ManifestEntry) => ManifestEntry): Manifest {
  const { kinds, files, inputs, indexed } = manifest;
  if (kinds === undefined) return manifest;
  return {
    ...manifest,
    files: files.map(convert),
    ...(inputs && { inputs: { ...inputs, files: inputs.files.map(convert) } }),
    ...(indexed && { indexed: { ...indexed, files: indexed.files.map(convert) } }),
  };
}

/** Returns a file that is scanned. A holder expands a listing before it scans anything. */
export function fileAt({ files }: Pick<Manifest, "files">, index: number): ManifestFile {
  const file = files[index];
  assert(isFile(file), `the manifest has a file ${index}`);
  return file;
}

const digests = new WeakMap<Manifest, Digest>();

/**
 * Returns the manifest's digest, cached because every pull includes it. Pass `known` if it was stored with the
 * manifest.
 */
export function manifestDigest(manifest: Manifest, known?: Digest): Digest {
  return getOrCreate(digests, manifest, () => known ?? digestOf(canonicalJson(manifest)));
}

/** Returns the files that any scan of the job may read. */
export const allFilesOf = (manifest: Pick<Manifest, "files" | "inputs" | "indexed">): readonly ManifestEntry[] =>
  manifest.inputs?.files ?? manifest.indexed?.files ?? manifest.files;

/** Returns how many bytes at the start of a file the job skips. */
export const seekOffsetOf = ({ request }: Pick<Manifest, "request">, { seekOffset = 0 }: ManifestEntry): number =>
  request.seek === undefined ? 0 : seekOffset;

/** Returns how much text the indexes rule out. Of a file that is still scanned, seeking may have skipped some of that already. */
export function ruledOutBytesOf(manifest: Manifest): number {
  const { files = [], ruledOut = [] } = manifest.indexed ?? {};
  return ruledOut.reduce((sum, [position, bytes, rest, sizes]) => {
    const file = files[position];
    if (file === undefined || rest === undefined) return sum + bytes;
    const skippedBytes = seekOffsetOf(manifest, { ...file, ...sizes });
    // Listed files may be compressed, so their size does not bound their text.
    return sum + (sizes !== undefined && skippedBytes === 0 ? bytes : Math.min(bytes, file.scanSize - skippedBytes));
  }, 0);
}

/**
 * Combines the counters of a query's scans: the maximum among the scans of one FROM clause, summed over the clauses. The last
 * scan has also read the clauses in `joined`.
 */
export function combineScans(
  scans: readonly { readonly from?: string | undefined; readonly counters: ScanCounters }[],
  joined: readonly (string | null)[] = [],
): ScanCounters {
  const byFrom = new Map<string | undefined, ScanCounters>();
  for (const { from, counters } of scans) {
    if (from === undefined || !joined.includes(from))
      byFrom.set(from, maxCounters(byFrom.get(from) ?? counters, counters));
  }
  return [...byFrom.values()].reduce(addCounters);
}

/** Combines the counters of the job's last scan with those of its subqueries. */
export const totalCountersOf = ({ parts = [], inputs }: Manifest, counters: ScanCounters): ScanCounters =>
  combineScans([...parts, { from: inputs?.current, counters }], inputs?.joined);

/** Defines the order of `Manifest.files`. */
export function compareFiles(
  left: Pick<ManifestFile, "source" | "node" | "path">,
  right: Pick<ManifestFile, "source" | "node" | "path">,
): number {
  return (
    compare(left.source, right.source) || compare(left.node ?? "", right.node ?? "") || compare(left.path, right.path)
  );
}

/** Returns a key for the holder of a file: one per node for a private source, and one for a shared source. */
export const holderOf = (file: Pick<ManifestFile, "source" | "node">): string => `${file.source}\0${file.node ?? ""}`;

/** Tests whether a file's holder was dropped, so that no scan reads the file. */
export const isDropped = ({ dropped }: Pick<Manifest, "dropped">, file: Holder): boolean =>
  dropped?.some(({ source, node }) => node === file.node && source === file.source) === true;

const shapes = new WeakMap<Manifest, TreeShape>();

/** Cached per manifest. */
export const treeShapeOf = (manifest: Manifest): TreeShape => getOrCreate(shapes, manifest, buildShape);

function buildShape(manifest: Manifest): TreeShape {
  const { spanLevel, files, zones } = manifest;
  if (manifest.dropped !== undefined && files.every((file) => isDropped(manifest, file)))
    return { spanLevel, files: [] };
  const grid: TreeShape = {
    spanLevel,
    files: files.map((file) => ({
      bytes: file.scanSize,
      group: holderOf(file),
      ...(isFile(file) && file.encoding !== undefined && { isWhole: true }),
      ...(isFile(file) && file.tailDigests !== undefined && { growsFrom: file.sealedSize }),
      ...(isFile(file) && spanLevel.hasRuns && { sealedBytes: file.sealedSize }),
      ...(isListing(file) && { isWhole: true, isAlone: true }),
      ...((fileCountOf(file) === 0 || isDropped(manifest, file)) && { bytes: 0, isOmitted: true }),
    })),
  };
  if (zones === undefined) return grid;
  let assigned: ReadonlyMap<string, number> | undefined;
  return {
    ...grid,
    zoneOf: (span) => {
      assigned ??= assignSpans(grid, files, zones);
      return assigned.get(vertexName(span));
    },
  };
}
