/**
 * The one request that a small query sends to a holder. The receiver does its own task, and passes the others on, so that no node
 * calls more than a few of them. See docs/internals/protocol.md#small-queries.
 */

import type { NodeId } from "../base/ids.js";
import type { CallFailure } from "../job/holder-failure.js";
import type { ScanHeader } from "../job/manifest.js";
import type { ManifestListing } from "../job/manifest-entry.js";
import type { Submitter } from "../job/submitter.js";
import type { DescribeRequest, Listing, StandInRequest } from "./source-catalog.js";

export type Question = DescribeRequest | StandInRequest;

/** The positions that a list's files take in the order of rows. */
export interface FileSlots {
  readonly first: number;
  /** A longer list is not scanned. */
  readonly count: number;
}

export interface HolderTask {
  readonly holder: NodeId;
  /** What to list, as indexes in `HolderRequest.questions`. With `slots`, the files are scanned too. */
  readonly questions: readonly { readonly index: number; readonly slots?: FileSlots | undefined }[];
  /** The lists from earlier requests to scan or store. */
  readonly lists: readonly { readonly entry: ManifestListing; readonly slots: FileSlots }[];
}

export interface HolderRequest {
  /** With `store`, the holders make their lists available to a job. */
  readonly action: "list" | "scan" | "store";
  /** Whether later queries may read the same lists. */
  readonly isOfSnapshot: boolean;
  readonly submitter?: Submitter | undefined;
  /** Whether its search has made an earlier request. It then goes before those of newer searches. */
  readonly isFollowUp?: boolean | undefined;
  /** Whether the reply may omit late holders. The receiver then sends heartbeats only while it makes progress. */
  readonly omitsLate?: boolean | undefined;
  readonly questions: readonly Question[];
  /** What to scan for. With the action `list`, its kinds are a guess. */
  readonly header?: ScanHeader | undefined;
  readonly tasks: readonly HolderTask[];
  /** For a restricted holder, the size beyond which its scan is `too-large`. */
  readonly maxPartialBytes?: number;
}

export interface OmittedBytes {
  /** The decoded size of the text that indexes ruled out. */
  readonly ruledOutBytes: number;
  /** What was skipped after the offsets of seeking, because it is known to be old. */
  readonly skippedBytes: number;
}

export interface Scanned extends OmittedBytes {
  readonly partials: readonly Uint8Array[];
}

/**
 * Why there is no partial for all tasks, with the strongest reason last:
 *
 * - `unscanned`: a holder failed, or found files that the header does not cover. Another request may succeed.
 * - `too-large`: there is too much to read or to send.
 * - `busy`: a holder is overloaded, and has not even listed its files.
 */
export const NOT_SCANNED = ["unscanned", "too-large", "busy"] as const;
export type NotScanned = (typeof NOT_SCANNED)[number];

export interface HolderReply {
  /** The holders that responded, each with one listing per question. */
  readonly holders: readonly { readonly holder: NodeId; readonly listings: readonly Listing[] }[];
  /** It covers only `holders` if the others are late. */
  readonly scan: Scanned | NotScanned;
  /** The holders that were omitted because of `HolderRequest.omitsLate`. Absent if there are none. */
  readonly late?: readonly NodeId[];
  /** Why other holders did not respond. Absent if there are none. */
  readonly failed?: readonly { readonly holder: NodeId; readonly cause: CallFailure }[];
}

/** `reply` is called at most once, and nothing after it. */
export interface HolderEvents<Reply = HolderReply> {
  /** The holder is still at work. */
  heartbeat(): void;
  reply(reply: Reply): void;
}
