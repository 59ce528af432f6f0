/**
 * An excerpt is the part of a manifest that one vertex needs. A pull carries it, so that a holder needs no job record, and its
 * cost does not grow with the cluster. Vertices have the same names and keys as in the whole manifest.
 */

import { deflateJson, inflateJson } from "../base/deflated-json.js";
import { getOrCreate } from "../base/get-or-create.js";
import type { Digest } from "../base/ids.js";
import { ordinalOf } from "./listed-files.js";
import { type Manifest, manifestDigest, treeShapeOf } from "./manifest.js";
import { fileCountOf, type ManifestListing } from "./manifest-entry.js";
import { filesOf, type Vertex } from "./tree.js";

/** Limits the JSON of what every excerpt repeats. With larger code, tables or formats, each node fetches the record once. */
const MAX_COMMON_CHARACTERS = 256 * 1024;

interface EncodedExcerpt {
  /** Its `files` are those from `first` on, out of `count`. */
  readonly manifest: Manifest;
  readonly first: number;
  readonly count: number;
}

type Common = Omit<Manifest, "files">;

const commonParts = new WeakMap<Manifest, Common | null>();

const commonPartOf = (manifest: Manifest): Common | null => getOrCreate(commonParts, manifest, findCommonPart);

function findCommonPart(manifest: Manifest): Common | null {
  const {
    files,
    kinds,
    inputs: _f,
    indexed: _i,
    lacking: _l,
    unneeded: _u,
    notes: _n,
    typedNotes: _t,
    gaps: _g,
    ...rest
  } = manifest;
  // The owner of a shared span depends on all other spans.
  const isPrivate = kinds !== undefined && files.every((entry) => entry.node !== null || fileCountOf(entry) === 0);
  const common = isPrivate ? { ...rest, kinds: kinds.map((kind) => ({ ...kind, paths: [] })) } : null;
  return JSON.stringify(common).length <= MAX_COMMON_CHARACTERS ? common : null;
}

/** Whether the job's pulls carry excerpts. Only its entry node, its replicas and nodes with a client then have its record. */
export const usesExcerpts = (manifest: Manifest): boolean => commonPartOf(manifest) !== null;

/** Returns the excerpt that covers the vertices, or undefined if the job uses none. */
export function encodeExcerpt(manifest: Manifest, vertices: readonly Vertex[]): Uint8Array | undefined {
  const common = commonPartOf(manifest);
  return common === null ? undefined : excerptWith(common, manifest, vertices);
}

/** Like {@link encodeExcerpt}, for any job with kinds. The caller chooses what is sent beside the entries. */
export function excerptWith(common: Common, manifest: Manifest, vertices: readonly Vertex[]): Uint8Array {
  const ranges = vertices.map((vertex) => filesOf(treeShapeOf(manifest), vertex));
  const first = Math.min(...ranges.map((range) => range.first));
  const files = manifest.files.slice(first, Math.max(...ranges.map(({ end }) => end)));
  const part = { ...common, files, precedingFiles: ordinalOf(manifest, first) };
  return deflateJson({ manifest: part, first, count: manifest.files.length } satisfies EncodedExcerpt);
}

/** Returns a manifest with the job's `digest`, whose tree omits the other files, or undefined for invalid bytes. */
export function decodeExcerpt(bytes: Uint8Array, digest: Digest): Manifest | undefined {
  const { manifest: part, first = 0, count = 0 } = (inflateJson(bytes) ?? {}) as Partial<EncodedExcerpt>;
  if (part?.kinds?.[0] === undefined || !Array.isArray(part.files)) return undefined;

  const omitted: ManifestListing = {
    source: part.kinds[0].source,
    node: null,
    glob: "",
    digest: "",
    fileCount: 0,
    scanSize: 0,
  };
  const manifest = {
    ...part,
    files: Array.from({ length: count }, (_, at) => part.files[at - first] ?? omitted),
  };
  manifestDigest(manifest, digest);
  return manifest;
}
