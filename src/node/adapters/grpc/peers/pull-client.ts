/** The client side of a pull. Reports progress, followed by either the verified partial or one failure. */

import { type ClientDuplexStream, type ServiceError, status } from "@grpc/grpc-js";
import { definedOnly } from "../../../../base/defined-only.js";
import type { NodeId } from "../../../../base/ids.js";
import {
  type ExchangeClient,
  ExchangeService,
  type PartialEnd,
  type PullResponse,
  type PullProgress as WireProgress,
  type PullRequest as WireRequest,
} from "../../../../generated/logmr/v1/exchange.js";
import type { FinishedVertex } from "../../../../job/hash-bucket.js";
import type { Cancel } from "../../../../ports/clock.js";
import type { PullEvents, PullFailure, PullProgress, PullRequest } from "../../../../ports/exchange.js";
import { readStream } from "../../../../transport/grpc/read-stream.js";
import { MAX_RECORD_BYTES } from "../../../../wire/frames.js";
import { allFromWire, taskToWire } from "../../../../wire/wire-wants.js";
import { IncomingPartial, type ReceiveProblem } from "./incoming-partial.js";
import { pullResponseFromBytes } from "./pull-messages.js";

/** A transfer is reported as progress after this many bytes, whatever the size of its chunks. */
const REPORTED_BYTES = 256 * 1024;

/** A node cannot report itself as `unreachable`. */
const REPORTED_FAILURES: readonly PullFailure[] = [
  "unknown-job",
  "not-holder",
  "declined",
  "input-changed",
  "code-failed",
];

export type PullStream = ClientDuplexStream<WireRequest, PullResponse>;

export interface TransferEvents extends PullEvents {
  /** The pull has ended without an outcome, because the draft could not be written. */
  onNoSpace(): void;
}

export function openPullStream(channel: ExchangeClient): PullStream {
  const { path, requestSerialize } = ExchangeService.pull;
  return channel.makeBidiStreamRequest(path, requestSerialize, pullResponseFromBytes);
}

/** Pulls over a call of its own, so that a large partial delays no other. */
export function startPull(channel: ExchangeClient, request: PullRequest, events: TransferEvents): Cancel {
  const pull = new Pull(request, events);
  const call = openPullStream(channel).end({ number: 0, task: taskToWire(request) });
  readStream(
    call,
    (message) => {
      for (const progress of message.progress) pull.handleProgress(progress);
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

  handleProgress({ number: _, stalled, slowest, ...progress }: WireProgress): void {
    if (this.#isDone) return;
    this.#report({
      ...progress,
      ...(stalled.length > 0 && { stalled: stalled as NodeId[] }),
      ...(slowest !== undefined && { slowest: slowest as NodeId }),
    });
  }

  /** Handles a chunk or an outcome. Returns false if the pull should be withdrawn. */
  handle({ data, end, places, failure }: PullResponse): boolean {
    if (data !== undefined && !this.#isDone) this.#receive(data);
    if (this.#isDone) return false;
    if (end !== undefined) this.#deliver(end);
    else if (places !== undefined) this.#places(allFromWire(places.finished), places.isFound);
    else if (failure !== undefined)
      this.#fail(REPORTED_FAILURES.find((kind) => kind === failure.kind) ?? "failed", failure.detail);
    return true;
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
    if (end.length !== this.#partial.lengthBytes || !this.#partial.matches(end.crc32)) {
      this.#fail("failed", "the partial was corrupted in transit");
      return;
    }
    const partial = this.#partial.finish(end.crc32);
    if (partial === "no-space") {
      this.#abort(partial);
      return;
    }
    this.#isDone = true;
    const skipped = end.skipped.map(({ path, reason, ...range }) => ({ ...range, ...definedOnly({ path, reason }) }));
    this.#events.onPartial(partial, {
      isFound: end.isFound,
      skipped,
      ...definedOnly({ coveredBytes: end.coveredBytes }),
    });
  }

  #places(finished: readonly FinishedVertex[] | undefined, isFound: boolean): void {
    if (finished === undefined) {
      this.#fail("failed", "the partial's locations contain an invalid vertex name");
      return;
    }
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
