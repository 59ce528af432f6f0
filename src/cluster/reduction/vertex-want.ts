/** What a node requests of a vertex: its whole partial, or some of its groups. */

import { canonicalJson } from "../../base/canonical-json.js";
import { digestOf } from "../../base/digest.js";
import { getOrCreate } from "../../base/get-or-create.js";
import type { Digest, VertexKey } from "../../base/ids.js";
import type { FinishedVertex, HashBucket } from "../../job/hash-bucket.js";

export type VertexWant =
  /** The partial, or only its location if it exceeds `inlineBytes`. */
  | { readonly kind: "value"; readonly inlineBytes?: number }
  /** The groups of one bucket, cut from the partial. The request fails unless the partial has the given digest. */
  | { readonly kind: "slice"; readonly part: HashBucket; readonly partialDigest: string }
  /** Like `slice`, for several of the vertex's pieces on one node or in one zone, merged there. */
  | { readonly kind: "slices"; readonly part: HashBucket; readonly finished: readonly FinishedVertex[] }
  /**
   * The groups of one bucket that can be in the result, merged from slices of the `finished` partials. `finish` is the
   * digest of HAVING, ORDER BY and LIMIT.
   */
  | {
      readonly kind: "part";
      readonly part: HashBucket;
      readonly finished: readonly FinishedVertex[];
      readonly finish: Digest;
    }
  /** The first `rows` rows of the input. Used only for a root, and always computed locally. */
  | { readonly kind: "first"; readonly rows: number }
  /** The groups of all buckets that can be in the result. Only looked up in the local store. */
  | { readonly kind: "answer"; readonly finish: Digest };

/** A request that is merged from slices. */
export type BucketWant = Extract<VertexWant, { kind: "part" | "slices" }>;

export const isBucket = (want: VertexWant): want is BucketWant => want.kind === "part" || want.kind === "slices";

/** Tests whether a request is part of a merge by hash bucket. */
export const isShuffled = (want: VertexWant): boolean => want.kind === "slice" || isBucket(want);

export const WHOLE: VertexWant = { kind: "value" };

/** Tests whether the request needs the contents, as opposed to accepting a location. */
export const isWhole = (want: VertexWant): boolean => want.kind !== "value" || want.inlineBytes === undefined;

/** Returns the key of a requested value. Equal keys imply equal bytes. */
export function keyOfWant(vertex: VertexKey, want: VertexWant): VertexKey {
  switch (want.kind) {
    case "value":
      return vertex;
    case "slice":
      return keyOf("slice", vertex, want.part, want.partialDigest);
    case "slices":
      return keyOf("slices", vertex, want.part, basesOf(want.finished));
    case "part":
      return keyOf("part", vertex, want.part, basesOf(want.finished), want.finish);
    case "first":
      return keyOf("first", vertex, want.rows);
    case "answer":
      return keyOf("answer", vertex, want.finish);
  }
}

const keyOf = (...identity: readonly unknown[]): VertexKey => digestOf(canonicalJson(identity)) as string as VertexKey;

const known = new WeakMap<readonly FinishedVertex[], Digest>();

/** Returns a digest of the partials that is independent of their locations. Cached across buckets. */
function basesOf(finished: readonly FinishedVertex[]): Digest {
  return getOrCreate(known, finished, () =>
    digestOf(canonicalJson(finished.map(({ vertex, partialDigest }) => [vertex, partialDigest]))),
  );
}
