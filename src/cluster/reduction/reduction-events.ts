/** Inputs and effects of the reduction core. The core handles only keys; the driver holds the values. */

import type { JobId, NodeId, VertexKey } from "../../base/ids.js";
import type { FinishedVertex, HashBucket } from "../../job/hash-bucket.js";
import type { Manifest } from "../../job/manifest.js";
import type { Vertex } from "../../job/tree.js";
import type { View } from "../member.js";
import type { CacheHint } from "./cache-hints.js";
import type { VertexWant } from "./vertex-want.js";

/** The driver's ID for an incoming pull. */
export type Puller = number;
/** The core's ID for an outgoing pull. */
export type Pull = number;

/** Progress of a vertex on the node that computes it. */
export interface VertexProgress {
  readonly doneBytes: number;
  /** Total bytes queued on that node, across all jobs. */
  readonly queuedBytes: number;
  /** The vertex is a span that is waiting for a thread. */
  readonly isWaiting: boolean;
  /** A counter that changes while the vertex progresses, or while it is queued on a node that is making progress. */
  readonly activity: number;
  /** Some nodes that have long made no progress on private files of the vertex. Absent if there are none. */
  readonly stalled?: readonly NodeId[];
  /** The node with the most work left below the vertex, if that is another one. It is only for display. */
  readonly slowest?: NodeId;
  /** The report stands for data of the reply that has arrived. */
  readonly isTransfer?: true;
}

/**
 * - `unknown-job`: the node does not have the manifest yet.
 * - `not-holder`: it cannot read the file.
 * - `declined`: it may not run the job, or is shutting down.
 * - `input-changed`: the file no longer matches the manifest.
 * - `failed`: any other error.
 */
export type VertexFailure =
  | "unknown-job"
  | "not-holder"
  | "declined"
  | "input-changed"
  | "failed"
  | "code-failed"
  | "unreachable";

/** The requests that a peer can send over the network. */
export type PulledWant =
  | Extract<VertexWant, { kind: "value" | "slice" | "slices" }>
  | Omit<Extract<VertexWant, { kind: "part" }>, "finish">;

export type ReductionInput =
  | { readonly kind: "view"; readonly view: View }
  /**
   * Work on a job. With `root`, compute its root. With `isNew`, speculatively start the spans that this node owns.
   * Repeating the input is harmless.
   */
  | { readonly kind: "work"; readonly manifest: Manifest; readonly root: boolean; readonly isNew: boolean }
  /** The local root's deadline has passed. Assemble a cover while the root continues. */
  | { readonly kind: "cover"; readonly jobId: JobId }
  /** The cover was not merged, because the store lost these values. */
  | { readonly kind: "cover-lost"; readonly jobId: JobId; readonly keys: readonly VertexKey[] }
  /** Stop local work on the job. Incoming pulls continue. */
  | { readonly kind: "rest"; readonly jobId: JobId }
  /** `want` defaults to the whole value. For a bucket, the receiver derives the finish digest itself. */
  | {
      readonly kind: "pulled";
      readonly puller: Puller;
      readonly manifest: Manifest;
      readonly vertex: Vertex;
      readonly want?: PulledWant;
    }
  /** The value to serve was lost from the store and must be recomputed. */
  | {
      readonly kind: "value-lost";
      readonly puller: Puller;
      readonly manifest: Manifest;
      readonly vertex: Vertex;
      readonly want: VertexWant;
    }
  | { readonly kind: "hint"; readonly from: NodeId; readonly hint: CacheHint }
  | { readonly kind: "cache-cleared" }
  | { readonly kind: "puller-gone"; readonly puller: Puller }
  | { readonly kind: "task-progress"; readonly key: VertexKey; readonly doneBytes: number }
  /** With `spans`, the scan of a run ended after that many. The driver then holds the value under the key of that prefix. */
  | { readonly kind: "task-done"; readonly key: VertexKey; readonly spans?: number }
  /** The merge did not run, because the store lost these children. */
  | { readonly kind: "children-lost"; readonly key: VertexKey; readonly children: readonly VertexKey[] }
  | {
      readonly kind: "task-failed";
      readonly key: VertexKey;
      readonly failure: VertexFailure;
      readonly detail: string;
    }
  /** The rows of a `candidates-ready` effect did not contain the whole result. */
  | { readonly kind: "candidates-failed"; readonly jobId: JobId }
  | { readonly kind: "pull-progress"; readonly pull: Pull; readonly progress: VertexProgress }
  /** The value arrived, and the driver holds it under the vertex's key. `isFound`: it was cached. */
  | { readonly kind: "pull-done"; readonly pull: Pull; readonly isFound: boolean }
  /** The value is too large to send. These are the locations of its pieces. */
  | {
      readonly kind: "pull-placed";
      readonly pull: Pull;
      readonly finished: readonly FinishedVertex[];
      readonly isFound: boolean;
    }
  | { readonly kind: "pull-failed"; readonly pull: Pull; readonly failure: VertexFailure; readonly detail: string }
  /**
   * Collect the finished parts of a vertex within a timeout. `root` is the node to ask, or null to start from this
   * node's own tasks.
   */
  | {
      readonly kind: "preview";
      readonly asker: Puller;
      readonly manifest: Manifest;
      readonly vertex: Vertex;
      readonly root: NodeId | null;
      readonly withinMs: number;
    }
  | { readonly kind: "preview-gone"; readonly asker: Puller }
  /** A peer's finished parts, held under `key`. Undefined if it has none. */
  | {
      readonly kind: "preview-answered";
      readonly pull: Pull;
      readonly key: VertexKey | undefined;
      readonly doneBytes: number;
    }
  /** `lagMs`: how late the timer has fired. */
  | { readonly kind: "tick"; readonly lagMs?: number };

export type ReductionEffect =
  | { readonly kind: "scan"; readonly key: VertexKey; readonly manifest: Manifest; readonly vertex: Vertex }
  | {
      readonly kind: "merge";
      readonly key: VertexKey;
      readonly manifest: Manifest;
      readonly children: readonly VertexKey[];
      /** If set, merge only this bucket, and keep only the groups that can be in the result. */
      readonly part: HashBucket | undefined;
      /** If set, merge only this bucket, and keep all of its groups. */
      readonly slice?: HashBucket;
      /** Only this node needs the value, so the merge may be deferred until it is used. */
      readonly isOwn: boolean;
    }
  /** Group local values under `key` as the input of a bucket merge, which reads only that bucket. */
  | { readonly kind: "slice"; readonly key: VertexKey; readonly of: readonly VertexKey[] }
  /** End the scan of a run after its current span, if the executor can. */
  | { readonly kind: "stop-scan"; readonly key: VertexKey }
  | { readonly kind: "cancel-task"; readonly key: VertexKey }
  | {
      readonly kind: "pull";
      readonly pull: Pull;
      readonly from: NodeId;
      readonly manifest: Manifest;
      readonly vertex: Vertex;
      readonly want: VertexWant;
      readonly key: VertexKey;
    }
  /** Complete a local pull with one bucket, cut from local values and merged. */
  | {
      readonly kind: "cut";
      readonly pull: Pull;
      readonly key: VertexKey;
      readonly of: readonly VertexKey[];
      readonly manifest: Manifest;
      readonly part: HashBucket;
    }
  | { readonly kind: "cancel-pull"; readonly pull: Pull }
  /** Request a peer's finished parts of a vertex, to be held under a temporary key. */
  | {
      readonly kind: "preview-pull";
      readonly pull: Pull;
      readonly from: NodeId;
      readonly manifest: Manifest;
      readonly vertex: Vertex;
      readonly key: VertexKey;
      readonly previewMs: number;
    }
  /** Merge these disjoint values, possibly none, for this requester only. */
  | {
      readonly kind: "preview-ready";
      readonly asker: Puller;
      readonly manifest: Manifest;
      readonly keys: readonly VertexKey[];
      readonly doneBytes: number;
    }
  /** Keep a value in memory, because slices will be cut from it. */
  | { readonly kind: "lend"; readonly key: VertexKey }
  /** Cache a locally computed value. */
  | { readonly kind: "keep"; readonly key: VertexKey }
  | { readonly kind: "send-hint"; readonly to: readonly NodeId[]; readonly hint: CacheHint }
  /** `isFound`: the value was cached. */
  | {
      readonly kind: "serve";
      readonly puller: Puller;
      readonly key: VertexKey;
      readonly manifest: Manifest;
      readonly vertex: Vertex;
      /** The value, or a slice of it. */
      readonly want: VertexWant;
      readonly isFound: boolean;
    }
  /** Reply with one bucket, cut from local values and merged. */
  | {
      readonly kind: "serve-slices";
      readonly puller: Puller;
      readonly keys: readonly VertexKey[];
      readonly manifest: Manifest;
      readonly part: HashBucket;
    }
  /** Reply with the locations of the value's pieces. */
  | {
      readonly kind: "serve-places";
      readonly puller: Puller;
      readonly finished: readonly FinishedVertex[];
      readonly isFound: boolean;
    }
  | { readonly kind: "refuse"; readonly puller: Puller; readonly failure: VertexFailure; readonly detail: string }
  | { readonly kind: "progress"; readonly puller: Puller; readonly progress: VertexProgress }
  | {
      readonly kind: "root-progress";
      readonly jobId: JobId;
      readonly doneBytes: number;
      readonly doneSpans: number;
      readonly stalled?: readonly NodeId[];
    }
  | { readonly kind: "root-ready"; readonly manifest: Manifest; readonly key: VertexKey }
  /**
   * All buckets of the root have arrived. Merge them under `key`; they contain every group that can be in the result.
   */
  | {
      readonly kind: "parts-ready";
      readonly manifest: Manifest;
      readonly key: VertexKey;
      readonly parts: readonly VertexKey[];
    }
  /** Merge the top-k candidate rows under `key`. They are the result if the last row's sort value reaches `threshold`. */
  | {
      readonly kind: "candidates-ready";
      readonly manifest: Manifest;
      readonly key: VertexKey;
      readonly partials: readonly Uint8Array[];
      readonly threshold: number;
    }
  /** The available part of the root: disjoint vertices that may cover none, some or all of it. */
  | {
      readonly kind: "cover-ready";
      readonly manifest: Manifest;
      readonly keys: readonly VertexKey[];
      readonly doneBytes: number;
      readonly missing: readonly number[];
    }
  | {
      readonly kind: "root-failed";
      readonly manifest: Manifest;
      readonly failure: VertexFailure;
      readonly detail: string;
    }
  /** Release a value that is no longer needed. */
  | { readonly kind: "forget"; readonly key: VertexKey };
