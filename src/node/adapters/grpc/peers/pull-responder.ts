/** Converts the events of one pull into response messages. */

import { crc32 } from "node:zlib";
import type { PartialEnd, PullResponse } from "../../../../generated/logmr/v1/exchange.js";
import type { FinishedVertex } from "../../../../job/hash-bucket.js";
import { NOTHING_SKIPPED } from "../../../../job/skipped.js";
import type { PartialOrigin, PullFailure, PullProgress, PullResponder } from "../../../../ports/exchange.js";
import type { PartialSource } from "../../../../ports/stored-partial.js";
import { paceCollector } from "../../../../runtime/pace-collector.js";
import { releasePayload } from "../../../../runtime/release-buffer.js";
import { SealedFileReader } from "../../../../runtime/sealed-file.js";
import { framesOf, type MessageSink, writeAll } from "../../../../wire/frames.js";
import { skippedToWire } from "../../../../wire/wire-skipped.js";
import { finishedToWire } from "../../../../wire/wire-wants.js";
import { pullFailureCode } from "./pull-codes.js";
import { releaseEncoding } from "./pull-messages.js";
import { SendWindows } from "./send-window.js";

/** `end` is set only with the last chunk. */
export interface Answer {
  readonly response: PullResponse;
  readonly end?: PartialEnd;
}

/** The destination of one pull's responses: a call of its own, or a shared call. */
export interface ResponseSink extends MessageSink<Answer> {
  /** Identifies the caller's connection. */
  readonly peer: string;
  /** Calls `onWritten` once the answer has left the stream's buffer. It may never do so if the caller disconnects. */
  write(answer: Answer, onWritten?: () => void): boolean;
  /** Maximum size of a chunk. */
  readonly chunkBytes: number;
  /** False once the caller has disconnected. */
  readonly isOpen: () => boolean;
  /** Called after the last write. */
  readonly end: () => void;
}

const windows = new SendWindows();

/** Returns a function that turns the consecutive chunks of a partial into answers. `knownSum` saves computing their CRC-32. */
function chunkAnswers(
  lengthBytes: number,
  origin: PartialOrigin,
  knownSum: () => number | undefined,
): (data: Buffer) => Answer {
  const { isFound, coveredBytes = 0, skipped = NOTHING_SKIPPED } = origin;
  let checksum = 0;
  let writtenBytes = 0;
  return (data) => {
    checksum = knownSum() ?? crc32(data, checksum);
    writtenBytes += data.length;
    paceCollector(data.length);
    const response: PullResponse = { event: { $case: "chunk", value: { data } } };
    if (writtenBytes < lengthBytes) return { response };
    const end = {
      length: BigInt(lengthBytes),
      crc32: checksum,
      found: isFound,
      coveredBytes: BigInt(coveredBytes),
      skipped: skipped.map(skippedToWire),
    };
    return { response, end };
  };
}

/** Writes the events of one pull until the caller disconnects. */
export class StreamResponder implements PullResponder {
  readonly #sink: ResponseSink;
  #isDone = false;
  /** The file that is being sent, and the function that frees the window slot of its latest chunk. */
  #file: SealedFileReader | undefined;
  #release: () => void = () => undefined;

  constructor(sink: ResponseSink) {
    this.#sink = sink;
  }

  progress({ doneBytes, queuedBytes, isWaiting, activity, stalled = [], slowest }: PullProgress): void {
    if (this.#isDone || !this.#sink.isOpen()) return;
    const value = {
      doneBytes: BigInt(Math.round(doneBytes)),
      queuedBytes: BigInt(Math.round(queuedBytes)),
      waiting: isWaiting,
      activity: BigInt(Math.round(activity)),
      stalled: [...stalled],
      slowest,
    };
    this.#write({ $case: "progress", value });
  }

  partial(partial: PartialSource, origin: PartialOrigin, onLost?: () => void): void {
    if (!this.#claimOutcome()) return;
    const sink = this.#sink;
    if (partial instanceof Uint8Array) {
      const answerOf = chunkAnswers(partial.length, origin, () => origin.checksum);
      const write = (answer: Answer): boolean =>
        sink.write(answer, () => {
          releaseEncoding(answer.response);
          if (origin.isDisposable && answer.end !== undefined) releasePayload(partial);
        });
      writeAll({ ...sink, write }, framesOf(partial, sink.chunkBytes), answerOf, sink.isOpen, sink.end);
      return;
    }
    const lose = (): void => {
      this.close();
      onLost?.();
      this.#writeFailure("failed", "the partial's file is missing or damaged");
    };
    const file = SealedFileReader.open(partial.key, partial.path);
    this.#file = file;
    if (file === undefined) lose();
    else
      this.#sendChunks(
        chunkAnswers(file.length, origin, () => file.checksum),
        lose,
      );
  }

  /** Sends the rest of the file, one chunk at a time. */
  #sendChunks(answerOf: (data: Buffer) => Answer, lose: () => void): void {
    windows.enqueue(this.#sink.peer, (release) => {
      this.#release = release;
      const file = this.#file;
      if (file === undefined || !this.#sink.isOpen()) return this.close();
      const data = file.read(Buffer.allocUnsafeSlow(Math.min(file.length, this.#sink.chunkBytes)));
      if (data === undefined) return lose();
      const answer = answerOf(data);
      this.#sink.write(answer, () => {
        releaseEncoding(answer.response);
        releasePayload(data);
        release();
        if (!file.isAtEnd) return this.#sendChunks(answerOf, lose);
        this.close();
        if (this.#sink.isOpen()) this.#sink.end();
      });
    });
  }

  /** Frees what a transfer holds. It must be called when the caller disconnects. */
  close(): void {
    this.#file?.close();
    this.#file = undefined;
    this.#release();
  }

  places(finished: readonly FinishedVertex[], isFound: boolean): void {
    if (!this.#claimOutcome()) return;
    const value = { finished: finished.map(finishedToWire), found: isFound };
    this.#write({ $case: "places", value });
    this.#sink.end();
  }

  fail(failure: PullFailure, detail: string): void {
    if (this.#claimOutcome()) this.#writeFailure(failure, detail);
  }

  #writeFailure(failure: PullFailure, detail: string): void {
    const value = { code: pullFailureCode(failure), detail };
    this.#write({ $case: "failure", value });
    this.#sink.end();
  }

  #write(event: PullResponse["event"]): void {
    this.#sink.write({ response: { event } });
  }

  /** Returns whether an outcome may be written: at most once, and only while the caller is connected. */
  #claimOutcome(): boolean {
    if (this.#isDone || !this.#sink.isOpen()) return false;
    this.#isDone = true;
    return true;
  }
}
