/** A gateway's end of one link. It passes calls and their replies, and looks into neither. */

import { setTimeout as sleep } from "node:timers/promises";
import { type ServerDuplexStream, type ServerReadableStream, status } from "@grpc/grpc-js";
import { encodeJson } from "../../../../base/json-bytes.js";
import { Lifetime } from "../../../../base/lifetime.js";
import { take } from "../../../../base/take.js";
import { Allowance } from "../../../../cluster/links/allowance.js";
import { type GatewayMessage, LAST_CHANCE_MS, SILENCE_MS } from "../../../../cluster/links/link-messages.js";
import type { AttachRequest, AttachResponse, LinkFrame, ReplyRequest } from "../../../../generated/logmr/v1/link.js";
import type { Cancel } from "../../../../ports/clock.js";
import { monotonicMs, processClock } from "../../../../runtime/clock.js";
import type { GatewayLink } from "../../../driver/gateway-driver.js";
import { linkFramesOf, MAX_CALL_BYTES } from "../link-protocol.js";

/** A large call gets more time, as if the network had this speed. */
const MIN_BYTES_PER_MS = 128;
const MAX_UNSENT_BYTES = 2 * MAX_CALL_BYTES;
const FRAMES = { burst: 2_000, refillMs: 1 };
const PACE_MS = 50;

const CODES = {
  refused: status.FAILED_PRECONDITION,
  replaced: status.ALREADY_EXISTS,
  unavailable: status.UNAVAILABLE,
  invalid: status.INVALID_ARGUMENT,
  overloaded: status.RESOURCE_EXHAUSTED,
} as const;

export type AttachStream = ServerDuplexStream<AttachRequest, AttachResponse>;

export interface ReplyStream {
  readonly frames: ServerReadableStream<ReplyRequest, unknown>;
  /** Ends the stream. */
  readonly end: () => void;
}

export class Link implements GatewayLink {
  /** It ends when the link closes. */
  readonly lifetime = new Lifetime();
  readonly #stream: AttachStream;
  readonly #frames = new Allowance(FRAMES);
  /** Each open call, by its number. It receives its reply, or nothing if it must end. */
  readonly #calls = new Map<number, (reply?: ReplyStream) => void>();
  /** The timeout of each call without a reply stream. The node opens one even for a call that has been withdrawn. */
  readonly #unanswered = new Map<number, Cancel>();
  #lastNumber = 0;
  #unsentBytes = 0;

  constructor(stream: AttachStream) {
    this.#stream = stream;
    stream.on("cancelled", this.lifetime.end);
    this.lifetime.own(() => {
      for (const stopTimer of this.#unanswered.values()) stopTimer();
      for (const end of this.#calls.values()) end();
    });
  }

  send(message: GatewayMessage): void {
    this.#write({ $case: "message", value: Buffer.from(encodeJson(message)) });
  }

  #write(event: NonNullable<AttachResponse["event"]>): void {
    if (this.lifetime.isOver) return;
    const bytes = 1_024 + (event.$case === "call" ? (event.value.frame?.data.length ?? 0) : 0);
    this.#unsentBytes += bytes;
    this.#stream.write({ event }, () => {
      this.#unsentBytes -= bytes;
    });
    if (this.#unsentBytes > MAX_UNSENT_BYTES) this.close("overloaded", "the node does not read its calls");
  }

  close(cause: keyof typeof CODES, details: string): void {
    if (!this.lifetime.isOver) this.#stream.emit("error", { code: CODES[cause], details });
    this.lifetime.end();
  }

  #closeAfter(delayMs: number): Cancel {
    let cancel = processClock.setTimer(delayMs - LAST_CHANCE_MS, () => {
      cancel = processClock.setTimer(LAST_CHANCE_MS, () =>
        this.close("unavailable", "the node did not answer in time"),
      );
    });
    return () => cancel();
  }

  /** Returns false if that call has ended. */
  answer(number: number, reply: ReplyStream): boolean {
    take(this.#unanswered, number)?.();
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
      for (const frame of linkFramesOf(request)) this.#write({ $case: "call", value: { number, frame } });
      await answered;
      for await (const { frame } of reply?.frames ?? []) {
        while (!this.#frames.take(monotonicMs())) await sleep(PACE_MS);
        if (frame !== undefined) yield frame;
      }
    } finally {
      open.end();
    }
  }
}
