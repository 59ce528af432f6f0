/** A gateway's end of one link. It passes calls and their replies, and looks into neither. */

import { setTimeout as sleep } from "node:timers/promises";
import { type ServerDuplexStream, type ServerReadableStream, status } from "@grpc/grpc-js";
import { Lifetime } from "../../../../base/lifetime.js";
import type { RestrictedIdentity } from "../../../../credentials/restricted-identity.js";
import type { AttachRequest, AttachResponse, LinkFrame, ReplyRequest } from "../../../../generated/logmr/v1/link.js";
import type { Cancel } from "../../../../ports/clock.js";
import { processClock } from "../../../../runtime/clock.js";
import { type LinkStatus, linkFramesOf, MAX_CALL_BYTES } from "../link-protocol.js";
import { Allowance } from "./allowance.js";

/** A link is closed if a call or a challenge goes unanswered for this long. */
const SILENCE_MS = 7_000;
/** A large call gets more time, as if the network had this speed. */
const MIN_BYTES_PER_MS = 128;
const MAX_UNSENT_BYTES = 2 * MAX_CALL_BYTES;
const FRAMES = { burst: 2_000, refillMs: 1 };
const PACE_MS = 50;

export type AttachStream = ServerDuplexStream<AttachRequest, AttachResponse>;

export interface ReplyStream {
  readonly frames: ServerReadableStream<ReplyRequest, unknown>;
  /** Ends the stream. */
  readonly end: () => void;
}

export class Link {
  readonly node: RestrictedIdentity;
  /** It ends when the link closes. */
  readonly lifetime = new Lifetime();
  status: LinkStatus | undefined;
  /** What was last sent to the node. */
  readonly told = { directory: "", isAccepted: false };
  readonly #stream: AttachStream;
  readonly #frames = new Allowance(FRAMES);
  /** Each open call, by its number. It receives its reply, or nothing if it must end. */
  readonly #calls = new Map<number, (reply?: ReplyStream) => void>();
  /** The timeout of each call without a reply stream. The node opens one even for a call that has been withdrawn. */
  readonly #unanswered = new Map<number, Cancel>();
  #lastNumber = 0;
  #unsentBytes = 0;
  #stopChallenge: Cancel | undefined;

  constructor(node: RestrictedIdentity, stream: AttachStream) {
    this.node = node;
    this.#stream = stream;
    stream.on("cancelled", this.lifetime.end);
    this.lifetime.own(() => {
      this.#stopChallenge?.();
      for (const stopTimer of this.#unanswered.values()) stopTimer();
      for (const end of this.#calls.values()) end();
    });
  }

  send(event: NonNullable<AttachResponse["event"]>): void {
    if (this.lifetime.isOver) return;
    const bytes = 1_024 + (event.$case === "call" ? (event.value.frame?.data.length ?? 0) : 0);
    this.#unsentBytes += bytes;
    this.#stream.write({ event }, () => {
      this.#unsentBytes -= bytes;
    });
    if (this.#unsentBytes > MAX_UNSENT_BYTES) this.close(status.RESOURCE_EXHAUSTED, "the node does not read its calls");
  }

  close(code: status, details: string): void {
    if (!this.lifetime.isOver) this.#stream.emit("error", { code, details });
    this.lifetime.end();
  }

  receive(latest: LinkStatus): void {
    this.status = latest;
    this.#stopChallenge?.();
    this.#stopChallenge = undefined;
  }

  /** Requests a status with a higher incarnation, unless one is awaited already. */
  challenge(incarnation: number, twin = ""): void {
    if (this.#stopChallenge !== undefined) return;
    this.#stopChallenge = this.#closeAfter(SILENCE_MS);
    this.send({ $case: "challenge", value: { incarnation, twin } });
  }

  /** Timers run before sockets are read, so the last second is counted separately, in case this node has stalled. */
  #closeAfter(delayMs: number): Cancel {
    let cancel = processClock.setTimer(delayMs - 1_000, () => {
      cancel = processClock.setTimer(1_000, () => this.close(status.UNAVAILABLE, "the node did not answer in time"));
    });
    return () => cancel();
  }

  /** Returns false if that call has ended. */
  answer(number: number, reply: ReplyStream): boolean {
    this.#unanswered.get(number)?.();
    this.#unanswered.delete(number);
    this.#calls.get(number)?.(reply);
    return this.#calls.has(number);
  }

  /** Yields the frames of the reply. It ends early or throws if the link closes, or if `signal` is aborted. */
  async *call(request: Uint8Array, signal: AbortSignal): AsyncGenerator<LinkFrame, void> {
    if (signal.aborted || this.lifetime.isOver) return;
    this.#lastNumber += 1;
    const [number, open] = [this.#lastNumber, new Lifetime()];
    this.#unanswered.set(
      number,
      this.#closeAfter(SILENCE_MS + (this.#unsentBytes + request.length) / MIN_BYTES_PER_MS),
    );
    let reply: ReplyStream | undefined;
    const answered = new Promise<void>((resolve) => {
      this.#calls.set(number, (given) => {
        if (given === undefined || reply !== undefined) return open.end();
        reply = given;
        resolve();
      });
      open.own(resolve);
    });
    signal.addEventListener("abort", open.end);
    open.own(() => {
      signal.removeEventListener("abort", open.end);
      this.#calls.delete(number);
      reply?.end();
      reply?.frames.destroy();
    });
    try {
      for (const frame of linkFramesOf(request)) this.send({ $case: "call", value: { number, frame } });
      await answered;
      for await (const { frame } of reply?.frames ?? []) {
        while (!this.#frames.take()) await sleep(PACE_MS);
        if (frame !== undefined) yield frame;
      }
    } finally {
      open.end();
    }
  }
}
