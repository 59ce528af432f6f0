/**
 * The data plane between nodes: job replicas, vertex pulls and file descriptions. It uses gRPC in production. A call
 * has at most one outcome, and may have none if the peer is gone, so callers need their own timeouts.
 *
 * Contract suite: test/contract/exchange.ts.
 */

import type { JobId, NodeId } from "../base/ids.js";
import type { Member } from "../cluster/member.js";
import type { PulledWant, VertexFailure, VertexProgress } from "../cluster/reduction/reduction-events.js";
import type { FinishedVertex } from "../job/hash-bucket.js";
import type { CallFailure } from "../job/holder-failure.js";
import type { Manifest } from "../job/manifest.js";
import type { SkippedRange } from "../job/skipped.js";
import type { Vertex } from "../job/tree.js";
import type { Cancel } from "./clock.js";
import type { HolderEvents, HolderReply, HolderRequest } from "./holder-requests.js";
import type { CatalogRequest, Listing } from "./source-catalog.js";
import type { PartialSource, ReceivingDraft } from "./stored-partial.js";

export interface PullRequest {
  readonly jobId: JobId;
  /** `map`: the vertex is a span and is scanned. `reduce`: it is merged from its children. */
  readonly kind: "map" | "reduce";
  /** The vertex, as returned by `vertexName`. */
  readonly vertex: string;
  /** Digest of the puller's manifest. A node with a different manifest fetches the puller's. */
  readonly manifestDigest: string;
  /** Requests a preview: only the finished parts, collected within this time. Starts no work. */
  readonly previewMs?: number;
  /** Defaults to the whole partial. */
  readonly want?: PulledWant;
  /** Replaces the job's record; see `job/excerpt.ts`. */
  readonly excerpt?: Uint8Array;
  /** The key that the puller derived for the vertex. A node that derives another one refuses the pull. */
  readonly vertexKey?: string;
  /** Set in place of the last two for a restricted node. It does not leave the puller. */
  readonly guarded?: { readonly manifest: Manifest; readonly vertex: Vertex };
}

export type PullProgress = VertexProgress;
export type PullFailure = VertexFailure;

export interface PartialOrigin {
  /** The partial was cached. */
  readonly isFound: boolean;
  /** The sender has no further use for the bytes, so they may be freed once they are sent. */
  readonly isDisposable?: boolean;
  /** The CRC-32 of a partial in memory, if the sender knows it. */
  readonly checksum?: number | undefined;
  /** For a preview, the number of bytes that it covers. */
  readonly coveredBytes?: number;
  /** Ranges omitted because reading them crashes the reader. */
  readonly skipped?: readonly SkippedRange[];
}

/** At most one of `onPartial`, `onLocations` and `onFailure` is called, and nothing is called after it. */
export interface PullEvents {
  onProgress(progress: PullProgress): void;
  /** Returns a file to which a large partial may be written as it arrives. Without one, it is collected in memory. */
  readonly newDraft?: (() => ReceivingDraft | undefined) | undefined;
  /**
   * Receives the complete sealed partial, with its checksum verified. A slice in a draft may instead have the sender's checksum
   * in its file, which the merge verifies. The receiver must commit or discard a draft.
   */
  onPartial(partial: PartialSource, origin: PartialOrigin): void;
  /** Receives the locations of the pieces of a partial that exceeds the inline limit. */
  onLocations?(finished: readonly FinishedVertex[], isFound: boolean): void;
  onFailure(failure: PullFailure, detail: string): void;
}

/** The serving side of a pull. Calls are ignored once the puller has disconnected. */
export interface PullResponder {
  progress(progress: PullProgress): void;
  /**
   * Sends a partial. A file is opened at once, so it need not stay pinned. If it is missing or damaged, `onLost` is called
   * and the pull fails.
   */
  partial(partial: PartialSource, origin: PartialOrigin, onLost?: () => void): void;
  places(finished: readonly FinishedVertex[], isFound: boolean): void;
  fail(failure: PullFailure, detail: string): void;
}

/** The identity of the node behind a gRPC port. */
export interface NodeIdentity {
  readonly id: NodeId;
  /** The cluster ID: 20 hex digits. */
  readonly cluster: string;
}

export interface ExchangeHandlers {
  /** Returns the gRPC address of a running member, to which a peer's connection may be relayed. */
  readonly onCarry?: (member: string) => string | undefined;
  onWho(): NodeIdentity;
  /** Returns a function to call when the puller disconnects. */
  onPull(request: PullRequest, responder: PullResponder): Cancel;
  /** Stores a replica of an encoded job record, and replies once it is durable. */
  onReplicate(record: Uint8Array, done: (durable: boolean | "declined") => void): void;
  /** Replies with the encoded record of a job, or undefined. */
  onFetchRecord(jobId: JobId, done: (record: Uint8Array | undefined) => void): void;
  /** Replies with this node's files that match the glob, or `forbidden` if the submitter may not read the source. */
  onDescribe(describeRequest: CatalogRequest, done: (listing: Listing | "forbidden") => void): void;
  /** Serves the request of a small query. Returns a function to call when the caller disconnects. */
  onAsk(request: HolderRequest, events: HolderEvents): Cancel;
}

export interface Exchange {
  start(handlers: ExchangeHandlers): void;
  pull(from: Member, request: PullRequest, events: PullEvents): Cancel;
  /**
   * `false`: the peer cannot store it. `declined`: the peer does not want it. `unreachable`: the outcome is unknown.
   */
  replicate(to: Member, record: Uint8Array, done: (durable: boolean | "declined" | "unreachable") => void): void;
  /** `undefined`: the peer does not have the job. `unreachable`: it did not reply. */
  fetchRecord(from: Member, jobId: JobId, done: (record: Uint8Array | "unreachable" | undefined) => void): void;
  describe(from: Member, describeRequest: CatalogRequest, done: (listing: Listing | CallFailure) => void): void;
  ask(holder: Member, request: HolderRequest, events: HolderEvents<HolderReply | CallFailure>): Cancel;
}
