/** What both ends of a link agree on, beyond proto/logmr/v1/link.proto. See docs/internals/restricted-nodes.md. */

import { type EventEmitter, once } from "node:events";
import type { VertexFailure, VertexProgress } from "../../../cluster/reduction/reduction-events.js";
import type { LinkFrame } from "../../../generated/logmr/v1/link.js";
import type { SkippedRange } from "../../../job/skipped.js";
import type { OmittedBytes } from "../../../ports/holder-requests.js";
import type { Listing } from "../../../ports/source-catalog.js";
import { framesOf } from "../../../wire/frames.js";

const MIB = 2 ** 20;

export const CALL_HEADER = "logmr-call";
/** The JSON of one message from a restricted node, after decompression. */
export const MAX_REPLY_JSON_BYTES = 4 * MIB;
/** The partial of one restricted node in a job. */
export const MAX_PULLED_BYTES = 64 * MIB;
/** A reply to `health`, `forget` or `clear`. The reports of all nodes share one message. */
export const MAX_REPORT_BYTES = 64 * 1024;
/** The ranges that one partial may lack because they crash the reader. */
export const MAX_SKIPPED_RANGES = 1_000;
/** The JSON of a message in the reply to `pull`. */
export const MAX_HEAD_BYTES = 256 * 1024;
/** A call to a restricted node, most of which is joined files. */
export const MAX_CALL_BYTES = 64 * MIB;

/** The reply to `describe` and `ask`. Empty messages may precede it as heartbeats, and one message per partial follows. */
export interface ListingReply {
  /** One per question. Absent if the node could not work on the request. */
  readonly listings?: readonly Listing[] | undefined;
  readonly scanned?: (OmittedBytes & { readonly partials: number }) | undefined;
  readonly isTooLarge?: boolean | undefined;
}

/** A message in the reply to `pull`, which ends with a failure or a value. */
export interface PullReply {
  readonly progress?: Pick<VertexProgress, "doneBytes" | "activity" | "isWaiting"> | undefined;
  readonly failure?: { readonly kind: VertexFailure; readonly detail: string } | undefined;
  /** The partial follows, unless it exceeds the limit of the call. */
  readonly value?:
    | { readonly bytes: number; readonly coveredBytes: number; readonly skipped: readonly SkippedRange[] }
    | undefined;
}

/** The first byte of each message in the replies to the other calls. A protobuf message or a sentence follows. */
export const OUTCOME = { result: 0, problem: 1 } as const;

/** A restricted node has sent what no release of logmr sends. The message says what. */
export class InvalidReply extends Error {
  override readonly name = "InvalidReply";
}

export function* linkFramesOf(message: Uint8Array): Generator<LinkFrame, void> {
  let remaining = message.length;
  for (const data of framesOf(message)) {
    remaining -= data.length;
    yield { data, isLast: remaining === 0 };
  }
}

/** Resolves when the stream can take more. Rejects if `signal` is aborted. */
export async function writeTo<Message>(
  stream: EventEmitter & { write(message: Message): boolean },
  message: Message,
  signal: AbortSignal,
): Promise<void> {
  signal.throwIfAborted();
  if (!stream.write(message)) await once(stream, "drain", { signal });
}

/** Returns a signal that is aborted when a call to this server has ended. */
export function endOf(call: EventEmitter): AbortSignal {
  const ended = new AbortController();
  call.once("cancelled", () => ended.abort()).once("close", () => ended.abort());
  return ended.signal;
}
