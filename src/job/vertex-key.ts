/**
 * Content-addressed keys of vertices. Equal keys mean equal partials, on any node and in any later job.
 *
 * A range is fingerprinted by the first page of each leaf (1 MiB). These digests are folded sixteen at a time, so a
 * range's digest does not depend on the job's span level. The file's generation covers edits between the sampled pages.
 * A range that ends before the file's last newline is sealed, meaning that appends cannot change it. The key of any
 * other range includes the file's exact size and mtime. That includes a range that ends exactly at the end of its file,
 * so an edit that misses the only sampled page of a small file is still detected.
 */

import { assert } from "../base/assert.js";
import { canonicalJson } from "../base/canonical-json.js";
import { digestOf } from "../base/digest.js";
import { getOrCreate } from "../base/get-or-create.js";
import type { Digest, VertexKey } from "../base/ids.js";
import { arrivalsWithin } from "./arrivals.js";
import { formatWithin } from "./format-segments.js";
import { type Manifest, type ManifestFile, manifestDigest, treeShapeOf } from "./manifest.js";
import { isListing, type ManifestEntry } from "./manifest-entry.js";
import { onlyMasks } from "./masks.js";
import {
  type ByteRange,
  childrenOf,
  FAN_IN,
  gridChildrenOf,
  isRun,
  LEAF_BYTES,
  type RangeVertex,
  rangeOf,
  type SpanLevel,
  type TreeShape,
  topLevelOf,
  type Vertex,
  vertexName,
  withoutRun,
} from "./tree.js";

export const SAMPLE_PAGE_BYTES = 4096;

/** Returns the sampled page of each leaf, in order. An empty file has none. */
export function samplePagesOf(fileBytes: number): readonly ByteRange[] {
  return Array.from({ length: Math.ceil(fileBytes / LEAF_BYTES) }, (_, leaf) => ({
    start: leaf * LEAF_BYTES,
    end: Math.min(leaf * LEAF_BYTES + SAMPLE_PAGE_BYTES, fileBytes),
  }));
}

/** Folds the digests of adjacent ranges into the digests of the ranges `levels` higher. */
export function foldDigests(digests: readonly Digest[], levels: number): readonly Digest[] {
  let folded = digests;
  for (let level = 0; level < levels; level += 1) {
    const parents: Digest[] = [];
    for (let first = 0; first < folded.length; first += FAN_IN) {
      parents.push(digestOf(...folded.slice(first, first + FAN_IN)));
    }
    folded = parents;
  }
  return folded;
}

/** Returns the level of a file's spans. The manifest has one digest per span. */
export function spanRangeLevel(spanLevel: SpanLevel, fileBytes: number): number {
  const top = topLevelOf(fileBytes);
  return spanLevel.kind === "files" ? top : Math.min(spanLevel.level, top);
}

/** Like {@link spanRangeLevel}, except that an encoded file is always a single span. */
export function spanRangeLevelOf(spanLevel: SpanLevel, file: Pick<ManifestFile, "scanSize" | "encoding">): number {
  return file.encoding === undefined ? spanRangeLevel(spanLevel, file.scanSize) : topLevelOf(file.scanSize);
}

/** A file that has not been modified for this long is unlikely to grow soon. Only efficiency depends on this guess. */
export const IDLE_FILE_MS = 600_000;

/** Returns `ManifestFile.tailDigests`, given the digests of all leaves. */
export function tailDigestsOf(file: ManifestFile, leaves: readonly Digest[], spanLevel: SpanLevel): readonly Digest[] {
  const spanLeaves = FAN_IN ** spanRangeLevelOf(spanLevel, file);
  const sealedSpans = Math.floor(Math.max(0, file.sealedSize - 1) / (spanLeaves * LEAF_BYTES));
  return leaves.slice(sealedSpans * spanLeaves);
}

const isSealed = (file: ManifestFile, range: ByteRange): boolean => range.end < file.sealedSize;

const keysIn = new WeakMap<Manifest, VertexKeys>();

/** Cached per manifest. */
export const vertexKeysOf = (manifest: Manifest): VertexKeys =>
  getOrCreate(keysIn, manifest, (one) => new VertexKeys(one));

/** Computes and memoizes the keys of one manifest's vertices. */
export class VertexKeys {
  readonly #manifest: Manifest;
  readonly #shape: TreeShape;
  readonly #masks: string | undefined;
  readonly #keys = new Map<string, VertexKey>();

  constructor(manifest: Manifest) {
    this.#masks = onlyMasks(manifest.request.format);
    this.#manifest = manifest;
    this.#shape = treeShapeOf(manifest);
  }

  keyOf(vertex: Vertex): VertexKey {
    const name = vertexName(vertex);
    const known = this.#keys.get(name);
    if (known !== undefined) return known;
    const key = this.#isLocal
      ? (digestOf(manifestDigest(this.#manifest), "\0", name) as string as VertexKey)
      : vertex.kind === "range" && vertex.zone === undefined
        ? this.#rangeKey(vertex)
        : this.#parentKey(vertex);
    this.#keys.set(name, key);
    return key;
  }

  /** A local query shares no vertices with other jobs, so its keys need not depend on content. */
  get #isLocal(): boolean {
    return this.#manifest.files[0]?.source === "";
  }

  #rangeKey(vertex: RangeVertex): VertexKey {
    const file = this.#fileOf(vertex);
    const arrivals = isListing(file) ? undefined : arrivalsWithin(file, rangeOf(vertex, file.scanSize));
    const identity = { ...this.#contentOf(vertex), zone: file.zone, arrivals, plan: this.#manifest.planDigest };
    return digestOf(canonicalJson(identity)) as string as VertexKey;
  }

  #fileOf(vertex: RangeVertex): ManifestEntry {
    const file = this.#manifest.files[vertex.file];
    assert(file !== undefined, `the manifest has a file ${vertex.file}`);
    return file;
  }

  #contentOf(vertex: RangeVertex): Readonly<Record<string, unknown>> {
    const file = this.#fileOf(vertex);
    const range = rangeOf(vertex, file.scanSize);
    const common = {
      source: file.source,
      node: file.node,
      masks: this.#masks,
      range: [range.start, range.end],
      semantics: this.#manifest.semanticsVersion,
    };
    if (isListing(file)) return { ...common, glob: file.glob, listing: file.digest };
    return {
      ...common,
      path: file.path,
      format: formatWithin(file.format, range),
      hole: file.holeSize,
      // Without the level, a parent with one child would have its key, and wait for itself.
      content: file.listedVersion ? [manifestDigest(this.#manifest), vertex.level] : this.#rangeDigest(file, vertex),
      generation: file.generation,
      version: isSealed(file, range) ? undefined : [file.size, file.mtimeMs],
      grewAtMs: isSealed(file, range) ? undefined : file.grewAtMs,
    };
  }

  /**
   * A range below the span level uses its span's digest, which covers the same bytes and more. In a growing span it has
   * a digest of its own, which stays the same as the span grows.
   */
  #rangeDigest(file: ManifestFile, vertex: RangeVertex): Digest | undefined {
    if (isRun(vertex)) {
      return digestOf(...withoutRun(vertex).map((span) => this.#rangeDigest(file, span) ?? ""));
    }
    const spanLevel = spanRangeLevelOf(this.#manifest.spanLevel, file);
    const { tailDigests = [], scanSize } = file;
    const leaf = vertex.index * FAN_IN ** vertex.level - (Math.ceil(scanSize / LEAF_BYTES) - tailDigests.length);
    if (vertex.level < spanLevel && leaf >= 0)
      return foldDigests(tailDigests.slice(leaf, leaf + FAN_IN ** vertex.level), vertex.level)[0];
    if (vertex.level < spanLevel)
      return file.spanDigests[Math.floor(vertex.index / FAN_IN ** (spanLevel - vertex.level))];
    const width = FAN_IN ** (vertex.level - spanLevel);
    const below = file.spanDigests.slice(vertex.index * width, (vertex.index + 1) * width);
    return foldDigests(below, vertex.level - spanLevel)[0];
  }

  /** A zone vertex may have the same children as the root. Their keys differ, because the root waits for it. */
  #parentKey(vertex: Vertex): VertexKey {
    const { planDigest: plan, semanticsVersion: semantics } = this.#manifest;
    const isZone = vertex.zone === undefined ? undefined : true;
    const children = (isZone ? childrenOf : gridChildrenOf)(this.#shape, vertex).map((child) => this.keyOf(child));
    const identity = { children, plan, semantics, isZone };
    return digestOf(canonicalJson(identity)) as string as VertexKey;
  }
}
