/** The client side of a pull. Reports progress, followed by either the verified partial or one failure. */

import { type ServiceError, status } from "@grpc/grpc-js";
import type { NodeId } from "../../../../base/ids.js";
import {
  type ExchangeClient,
  ExchangeService,
  type PartialEnd,
  type PullResponse,
  type PullRequest as WirePull,
} from "../../../../generated/logmr/v1/exchange.js";
import type { FinishedVertex } from "../../../../job/hash-bucket.js";
import type { Cancel } from "../../../../ports/clock.js";
import type { PullEvents, PullFailure, PullProgress, PullRequest } from "../../../../ports/exchange.js";
import { readStream } from "../../../../transport/grpc/read-stream.js";
import { MAX_RECORD_BYTES } from "../../../../wire/frames.js";
import { skippedFromWire } from "../../../../wire/wire-skipped.js";
import { allFromWire, taskToWire } from "../../../../wire/wire-wants.js";
import { IncomingPartial, type ReceiveProblem } from "./incoming-partial.js";
import { pullFailureOf } from "./pull-codes.js";
import { pullResponseFromBytes } from "./pull-messages.js";

/** A transfer is reported as progress after this many bytes, whatever the size of its chunks. */
const REPORTED_BYTES = 256 * 1024;

export const pullToWire = (request: PullRequest): WirePull => ({
  jobId: request.jobId,
  manifestDigest: request.manifestDigest,
  ...taskToWire(request),
  excerpt: Buffer.from(request.excerpt ?? []),
  vertexKey: request.vertexKey ?? "",
  previewMs: Math.ceil(request.previewMs ?? 0),
});

export interface TransferEvents extends PullEvents {
  /** The pull has ended without an outcome, because the draft could not be written. */
  onNoSpace(): void;
}

export function startPull(channel: ExchangeClient, request: PullRequest, events: TransferEvents): Cancel {
  const pull = new Pull(request, events);
  const { path, requestSerialize } = ExchangeService.pull;
  const call = channel.makeServerStreamRequest(path, requestSerialize, pullResponseFromBytes, pullToWire(request));
  readStream(
    call,
    (message) => {
      if (!pull.handle(message)) call.cancel();
    },
    (error) => pull.end(error),
  );
  return () => {
    pull.withdraw();
    call.cancel();
  };
}

/** Assembles the messages of one pull into its outcome. */
export class Pull {
  readonly #events: TransferEvents;
  readonly #partial: IncomingPartial;
  #isDone = false;
  #unreportedBytes = 0;
  #progress: PullProgress = { doneBytes: 0, queuedBytes: 0, isWaiting: false, activity: 0 };

  constructor({ want }: PullRequest, events: TransferEvents) {
    this.#events = events;
    this.#partial = new IncomingPartial(events.newDraft, want?.kind === "slice" || want?.kind === "slices");
  }

  /** Whether the pull has completed, failed or been withdrawn. */
  get isDone(): boolean {
    return this.#isDone;
  }

  withdraw(): void {
    this.#isDone = true;
    this.#partial.discard();
  }

  /** Handles a message. Returns false if the stream should be canceled. */
  handle({ event }: PullResponse): boolean {
    if (this.#isDone) return false;
    switch (event?.$case) {
      case "progress":
        this.#report({
          doneBytes: Number(event.value.doneBytes),
          queuedBytes: Number(event.value.queuedBytes),
          isWaiting: event.value.waiting,
          activity: Number(event.value.activity),
          ...(event.value.stalled.length > 0 && { stalled: event.value.stalled as NodeId[] }),
          ...(event.value.slowest !== undefined && { slowest: event.value.slowest as NodeId }),
        });
        return true;
      case "chunk":
        this.#receive(event.value.data);
        return !this.#isDone;
      case "end":
        this.#deliver(event.value);
        return true;
      case "places": {
        const finished = allFromWire(event.value.finished);
        if (finished === undefined) this.#fail("failed", "the partial's locations contain an invalid vertex name");
        else this.#places(finished, event.value.found);
        return true;
      }
      case "failure":
        this.#fail(pullFailureOf(event.value.code), event.value.detail);
        return true;
      case undefined:
        return true;
    }
  }

  end(error: ServiceError | null): void {
    if (error === null) this.#fail("unreachable", "the node ended the pull without an outcome");
    else this.#fail(UNREACHABLE.has(error.code) ? "unreachable" : "failed", error.message);
  }

  #report(progress: PullProgress): void {
    this.#progress = progress;
    this.#events.onProgress(progress);
  }

  #receive(chunk: Uint8Array): void {
    this.#unreportedBytes += chunk.length;
    const problem = this.#partial.push(chunk);
    if (problem !== undefined) {
      this.#abort(problem);
      return;
    }
    if (this.#unreportedBytes < REPORTED_BYTES) return;
    const activity = this.#progress.activity + this.#unreportedBytes;
    this.#unreportedBytes = 0;
    // A long transfer must not look like silence, or more nodes would send the same partial over a slow link.
    this.#report({ ...this.#progress, isWaiting: false, activity, isTransfer: true });
  }

  #abort(problem: ReceiveProblem): void {
    this.withdraw();
    if (problem === "no-space") this.#events.onNoSpace();
    else this.#events.onFailure("failed", `the partial exceeds ${MAX_RECORD_BYTES} bytes`);
  }

  #deliver(end: PartialEnd): void {
    if (Number(end.length) !== this.#partial.lengthBytes || !this.#partial.matches(end.crc32)) {
      this.#fail("failed", "the partial was corrupted in transit");
      return;
    }
    const partial = this.#partial.finish(end.crc32);
    if (partial === "no-space") {
      this.#abort(partial);
      return;
    }
    this.#isDone = true;
    const { found: isFound, coveredBytes } = end;
    const preview = coveredBytes > 0n ? { coveredBytes: Number(coveredBytes) } : {};
    const skipped = end.skipped.map(skippedFromWire);
    this.#events.onPartial(partial, { isFound, skipped, ...preview });
  }

  #places(finished: readonly FinishedVertex[], isFound: boolean): void {
    this.withdraw();
    this.#events.onLocations?.(finished, isFound);
  }

  #fail(failure: PullFailure, detail: string): void {
    if (this.#isDone) return;
    this.withdraw();
    this.#events.onFailure(failure, detail);
  }
}

/** The codes that gRPC reports for a connection that is refused, lost, reset or unresponsive. */
const UNREACHABLE: ReadonlySet<status> = new Set([
  status.UNAVAILABLE,
  status.CANCELLED,
  status.DEADLINE_EXCEEDED,
  status.INTERNAL,
]);
