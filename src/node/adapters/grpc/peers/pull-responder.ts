/** Converts the events of one pull into response messages. */

import { crc32 } from "node:zlib";
import type { PullResponse } from "../../../../generated/logmr/v1/exchange.js";
import type { FinishedVertex } from "../../../../job/hash-bucket.js";
import { NOTHING_SKIPPED } from "../../../../job/skipped.js";
import type { PartialOrigin, PullFailure, PullProgress, PullResponder } from "../../../../ports/exchange.js";
import type { PartialSource } from "../../../../ports/stored-partial.js";
import { paceCollector } from "../../../../runtime/pace-collector.js";
import { releasePayload } from "../../../../runtime/release-buffer.js";
import { SealedFileReader } from "../../../../runtime/sealed-file.js";
import { framesOf, type MessageSink, writeAll } from "../../../../wire/frames.js";
import { finishedToWire } from "../../../../wire/wire-wants.js";
import { releaseEncoding } from "./pull-messages.js";
import { SendWindows } from "./send-window.js";

/** A chunk or an outcome. */
export type Answer = Partial<Pick<PullResponse, "data" | "end" | "places" | "failure">>;

/** The destination of one pull's responses. */
export interface ResponseSink extends MessageSink<Answer> {
  progress(progress: PullProgress): void;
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
  const { isFound, coveredBytes, skipped = NOTHING_SKIPPED } = origin;
  let checksum = 0;
  let writtenBytes = 0;
  return (data) => {
    checksum = knownSum() ?? crc32(data, checksum);
    writtenBytes += data.length;
    paceCollector(data.length);
    if (writtenBytes < lengthBytes) return { data };
    return { data, end: { length: lengthBytes, crc32: checksum, isFound, coveredBytes, skipped: [...skipped] } };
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

  progress(progress: PullProgress): void {
    if (!this.#isDone && this.#sink.isOpen()) this.#sink.progress(progress);
  }

  partial(partial: PartialSource, origin: PartialOrigin, onLost?: () => void): void {
    if (!this.#claimOutcome()) return;
    const sink = this.#sink;
    if (partial instanceof Uint8Array) {
      const answerOf = chunkAnswers(partial.length, origin, () => origin.checksum);
      const write = (data: Buffer): boolean => {
        const answer = answerOf(data);
        return sink.write(answer, () => {
          releaseEncoding(data);
          if (origin.isDisposable && answer.end !== undefined) releasePayload(partial);
        });
      };
      writeAll({ ...sink, write }, framesOf(partial, sink.chunkBytes), sink.isOpen, sink.end);
      return;
    }
    const lose = (): void => {
      this.close();
      onLost?.();
      this.#end({ failure: { kind: "failed", detail: "the partial's file is missing or damaged" } });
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
      this.#sink.write(answerOf(data), () => {
        releaseEncoding(data);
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
    if (this.#claimOutcome()) this.#end({ places: { finished: finished.map(finishedToWire), isFound } });
  }

  fail(kind: PullFailure, detail: string): void {
    if (this.#claimOutcome()) this.#end({ failure: { kind, detail } });
  }

  #end(outcome: Answer): void {
    this.#sink.write(outcome);
    this.#sink.end();
  }

  /** Returns whether an outcome may be written: at most once, and only while the caller is connected. */
  #claimOutcome(): boolean {
    if (this.#isDone || !this.#sink.isOpen()) return false;
    this.#isDone = true;
    return true;
  }
}
