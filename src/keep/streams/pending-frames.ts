/** The frames of the next commit, with their index. They are indexed as they are cut, while their text is still at hand. */

import { IndexBuilder } from "../../engine/front/text-index.js";
import type { EncodedFrame } from "../segments/write-segment.js";

/** Reading less text costs no more than searching its index. */
const MIN_INDEXED_BYTES = 64 * 1024;

export class PendingFrames {
  /** The memory that the next commit frees: the frames, and the text that is not compressed yet. */
  bytes = 0;
  /** The number of frames with any text, which includes those that have not been cut yet. */
  begun = 0;
  #frames: EncodedFrame[] = [];
  /** The texts that are not indexed yet, because they are too short so far. */
  #texts: Buffer[] = [];
  #textBytes = 0;
  #hasDropped = false;
  #builder: IndexBuilder | undefined;

  /** In the order in which the index has them. */
  get frames(): readonly EncodedFrame[] {
    return this.#frames;
  }

  add(frame: EncodedFrame, text: Buffer): void {
    this.bytes += frame.storedBytes - text.length;
    this.#frames.push(frame);
    this.#texts.push(text);
    this.#textBytes += text.length;
    if (this.#textBytes < MIN_INDEXED_BYTES) return;
    this.#builder ??= new IndexBuilder();
    for (const one of this.#texts.splice(0)) {
      this.#builder.add(one);
      this.#builder.interrupt();
    }
  }

  drop(frames: readonly EncodedFrame[]): void {
    const dropped = new Set(frames);
    this.#frames = this.#frames.filter((frame) => !dropped.has(frame));
    for (const { storedBytes } of dropped) this.bytes -= storedBytes;
    this.#hasDropped ||= dropped.size > 0;
  }

  /** Returns the index of all frames, if they have one. After {@link drop}, or a commit that failed, they do not. */
  takeIndex(): Uint8Array | undefined {
    const indexedBytes = this.#builder?.textBytes ?? 0;
    const index = indexedBytes === 0 ? undefined : this.#builder?.finish();
    return indexedBytes === this.#textBytes && !this.#hasDropped ? index : undefined;
  }

  /** Call it after {@link takeIndex}. */
  clear(): void {
    [this.#frames, this.#texts, this.#textBytes, this.bytes, this.#hasDropped] = [[], [], 0, 0, false];
    this.begun = 0;
  }
}
