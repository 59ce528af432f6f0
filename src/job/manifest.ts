/**
 * The manifest: everything that decides a job's answer, frozen at submit. What there is to compute is a pure function of
 * it; who computes what is not in it.
 */

import { canonicalJson } from "../base/canonical-json.js";
import { digestOf } from "../base/digest.js";
import type { Digest, JobId, NodeId } from "../base/ids.js";
import type { JobRequest } from "./request.js";
import { mostSeen, type ScanCounters } from "./result.js";
import type { SpanLevel, TreeShape } from "./tree.js";

/**
 * Part of every vertex key: raise it when the same bytes and plan would give another partial, and when a query may name a
 * format or a function that older nodes lack. They decline its jobs.
 */
export const SEMANTICS_VERSION = 11;

/**
 * What makes text of bytes. `cr` makes newlines of carriage returns that stand alone. `json` and `json-member` make JSON lines of JSON documents; with the second, the records are in
 * the one array that an object has.
 */
const ENCODING_STEPS = ["gzip", "bzip2", "xz", "zstd", "utf-16le", "utf-16be", "cr", "json", "json-member"] as const;

export type EncodingStep = (typeof ENCODING_STEPS)[number];

/** How the bytes of a file stand for its text, where they are not that: steps in the order they are undone, as in `gzip+json`. */
export type Encoding = EncodingStep | `${EncodingStep}+${string}`;

export const stepsOf = (encoding: Encoding): readonly EncodingStep[] => encoding.split("+").filter(isStep);

const isStep = (name: string): name is EncodingStep => (ENCODING_STEPS as readonly string[]).includes(name);

export const isEncoding = (name: string): name is Encoding => name.split("+").every(isStep);

export interface ManifestFile {
  /** Name of the source; the empty text for a file named on the command line. */
  readonly source: string;
  /** Relative to the source's directory; as given on the command line when embedded. */
  readonly path: string;
  /** The one node that holds it, for a private source; null when every node that offers the source does. */
  readonly node: NodeId | null;
  readonly format: string;
  /** Set if its bytes are not its text: sizes are those of the bytes, and it is one range, read whole. */
  readonly encoding?: Encoding;
  /** Size when the job was planned. A holder whose copy is shorter is not eligible. */
  readonly size: number;
  /** Bytes the job reads: `size`, or less where the unterminated last line is still being written. */
  readonly scanSize: number;
  /**
   * Ranges that end before it never change again: the offset after the last newline within `scanSize`, less how far behind a
   * range a record may go on that begins in it.
   */
  readonly sealedSize: number;
  readonly mtimeMs: number;
  /** One digest of sampled pages for each of the file's span ranges, in order; see `vertex-key.ts`. */
  readonly spanDigests: readonly Digest[];
  /** Part of every vertex key. Changes when the file is replaced, truncated or rewritten, but not when it is appended to. */
  readonly generation?: string;
  /** The source that owns the file, if `path` is a symlink into another source. Reading the file requires rights to both. */
  readonly linkedSource?: string;
}

/** Some files that were asked for and are not in the manifest, because the submitter allowed an incomplete answer. */
export interface LackingPart {
  readonly source: string;
  /** The private source's node; null for a shared one. */
  readonly node: NodeId | null;
  /** Name of the holder that could not be asked; null for files that a holder named but could not read. */
  readonly holder: string | null;
  /** The files, where somebody remembers them; otherwise the glob that was asked for. */
  readonly paths: readonly string[];
  /** Their size when they were last seen; null if nobody remembers. */
  readonly bytes: number | null;
}

export interface Lacking {
  /** Holders that the answer needs in all: nodes with a private source, and one for a shared source. */
  readonly holders: number;
  readonly parts: readonly LackingPart[];
}

/** The answer of a query within the one that was asked, which goes on with it. */
export interface ManifestPart {
  readonly id: number;
  /** As `encodeResult` writes it. */
  readonly answer: string;
  readonly counters: ScanCounters;
}

export interface Manifest {
  readonly jobId: JobId;
  readonly clientKey: string;
  readonly request: JobRequest;
  readonly semanticsVersion: number;
  /** What `now()` is, in milliseconds since 1970 UTC. */
  readonly nowMs: number;
  /** When a job was submitted that has the `nowMs` of another one; absent where that is `nowMs`. */
  readonly submittedMs?: number;
  readonly planner: NodeId;
  readonly planDigest: Digest;
  readonly spanLevel: SpanLevel;
  /** Sorted by source, node, path. */
  readonly files: readonly ManifestFile[];
  /** What was asked for and could not be had; absent when nothing is lacking. */
  readonly lacking?: Lacking;
  /** Absent for none. */
  readonly parts?: readonly ManifestPart[];
  /** How often the job has begun anew: with wider types, because values did not fit, or with a part more. Absent for never. */
  readonly widenings?: number;
  /** What the holders tell of the files, for whoever reads the answer; absent for nothing. */
  readonly notes?: readonly string[];
}

/** By the clock of the node that took the job, in milliseconds since 1970 UTC. */
export const submittedMsOf = ({ nowMs, submittedMs }: Manifest): number => submittedMs ?? nowMs;

const digests = new WeakMap<Manifest, Digest>();

/** Computed once for each manifest: every pull names it. `known`: what it is, where it was written down with the manifest. */
export function manifestDigest(manifest: Manifest, known?: Digest): Digest {
  const digest = digests.get(manifest) ?? known ?? digestOf(canonicalJson(manifest));
  digests.set(manifest, digest);
  return digest;
}

/** What was seen of the job's files, in the scans for its parts and in the last one. */
export const seenOf = ({ parts = [] }: Manifest, counters: ScanCounters): ScanCounters =>
  parts.reduce((seen, part) => mostSeen(part.counters, seen), counters);

/** The order of `Manifest.files`. */
export function compareFiles(
  left: Pick<ManifestFile, "source" | "node" | "path">,
  right: Pick<ManifestFile, "source" | "node" | "path">,
): number {
  return (
    compareText(left.source, right.source) ||
    compareText(left.node ?? "", right.node ?? "") ||
    compareText(left.path, right.path)
  );
}

/** Who has to give the manifest's files: a node for each private source, one for a shared source. */
export const holderOf = (file: Pick<ManifestFile, "source" | "node">): string => `${file.source}\0${file.node ?? ""}`;

const compareText = (left: string, right: string): number => (left < right ? -1 : left > right ? 1 : 0);

const shapes = new WeakMap<Manifest, TreeShape>();

/** Built once for each manifest. */
export function treeShapeOf(manifest: Manifest): TreeShape {
  const shape = shapes.get(manifest) ?? {
    spanLevel: manifest.spanLevel,
    files: manifest.files.map((file) => ({
      bytes: file.scanSize,
      group: holderOf(file),
      ...(file.encoding === undefined ? {} : { isWhole: true }),
    })),
  };
  shapes.set(manifest, shape);
  return shape;
}
