/** A stream while the keeper works on it: its entry, and the text that has been read but not committed. */

import { assert } from "../../base/assert.js";
import { countBefore } from "../../base/binary-search.js";
import { type DirectiveLine, directiveOf, formatFrom } from "../../engine/front/formats.js";
import { segmentsOf } from "../../job/format-segments.js";
import type { Fingerprint } from "../../sources/files/fingerprint.js";
import { textOfFrame } from "../../sources/kept/frame-reader.js";
import { findDirectives } from "../../sources/sampling/find-directives.js";
import { FRAME_BYTES, type Stream, type TimeBounds } from "../segments/segment-format.js";
import { type KeptFrame, readStored, type SegmentSet } from "../segments/segment-set.js";
import { type EncodedFrame, encodeFrame } from "../segments/write-segment.js";
import type { StreamText, TextParser } from "./keeper-ports.js";
import type { PendingFrames } from "./pending-frames.js";
import { textInMemory } from "./stream-format.js";

/** Text is compressed once less than this remains of a frame. */
const MIN_READ_BYTES = FRAME_BYTES / 8;

export type AnyFrame = KeptFrame | EncodedFrame;

export interface StreamContext {
  readonly segments: SegmentSet;
  readonly pending: PendingFrames;
  readonly parser: TextParser;
}

/** Returns undefined if the frame cannot be read now. */
export async function textOf(frame: AnyFrame): Promise<Buffer | undefined> {
  const stored = "stored" in frame ? frame.stored : await readStored(frame).catch(() => undefined);
  return stored && textOfFrame({ ...frame, at: 0 }, stored);
}

export class StreamCopy {
  readonly #context: StreamContext;
  #stream: Stream;
  #keptBytes: number;
  #isChanged = false;
  /** Compressed, but not committed. */
  #frames: EncodedFrame[] = [];
  #parts: Buffer[] = [];
  #partBytes = 0;

  constructor(context: StreamContext, stream: Stream, keptBytes = 0) {
    const last = context.segments.streams.get(stream.id)?.frames.at(-1);
    this.#context = context;
    this.#stream = stream;
    this.#keptBytes = Math.max(
      keptBytes,
      stream.fingerprint?.offset ?? stream.end ?? 0,
      (last?.offset ?? 0) + (last?.bytes ?? 0),
    );
  }

  get stream(): Stream {
    return this.#stream;
  }

  /** The end of its text, including what is not committed. */
  get keptBytes(): number {
    return this.#keptBytes;
  }

  /** Whether the next segment needs an entry for the stream. */
  get isChanged(): boolean {
    return this.#isChanged;
  }

  /** How much more text fits into the current frame. */
  get roomBytes(): number {
    return FRAME_BYTES - this.#partBytes;
  }

  /** The format that decides where its records end. */
  get recordFormat(): string {
    const { format } = this.#stream;
    return format === undefined || format.encoding !== undefined ? "plain" : format.format;
  }

  update(change: Partial<Omit<Stream, "id">>): void {
    if (Object.entries(change).every(([key, value]) => this.#stream[key as keyof Stream] === value)) return;
    this.#stream = { ...this.#stream, ...change };
    this.#isChanged = true;
  }

  /** Adds final records at or after the end of the stream. */
  append(text: Buffer, offset: number): void {
    assert(offset >= this.#keptBytes && text.length <= FRAME_BYTES, "each byte of a stream is kept once");
    if (offset > this.#keptBytes || text.length > this.roomBytes) this.seal();
    if (this.#parts.length === 0) this.#context.pending.begun += 1;
    // A short text must not hold on to the larger buffer that it was read into.
    this.#parts.push(text.length < MIN_READ_BYTES ? Buffer.from(text) : text);
    this.#partBytes += text.length;
    this.#context.pending.bytes += text.length;
    this.#keptBytes = offset + text.length;
    this.#isChanged = true;
    const prefix = this.#stream.directives && directiveOf(this.recordFormat);
    if (prefix !== undefined && text.includes(prefix))
      this.#addDirectives(
        findDirectives(textInMemory(text), prefix).map((line) => ({ ...line, start: offset + line.start })),
      );
    if (this.roomBytes < MIN_READ_BYTES) this.seal();
  }

  /** Moves the end of the stream. Text that was not appended is not kept. */
  advance(end: number, fingerprint: Fingerprint, mtimeMs: number): void {
    assert(end >= this.#keptBytes, "a stream only grows");
    if (end > this.#keptBytes) this.seal();
    this.#keptBytes = end;
    this.update({ fingerprint, mtimeMs });
  }

  /** Turns the text that has been appended into a frame. */
  seal(): void {
    const [first] = this.#parts;
    if (first === undefined) return;
    const text = this.#parts.length === 1 ? first : Buffer.concat(this.#parts);
    const offset = this.#keptBytes - text.length;
    const frame = encodeFrame(text, { stream: this.#stream.id, offset, times: this.boundsOf(text, offset) });
    this.#frames.push(frame);
    this.#context.pending.add(frame, text);
    [this.#parts, this.#partBytes] = [[], 0];
  }

  /** Drops the text that no segment has yet. The stream keeps its size. */
  discardUncommitted(): void {
    this.#context.pending.bytes -= this.#partBytes;
    this.#context.pending.drop(this.#frames);
    [this.#frames, this.#parts, this.#partBytes] = [[], [], 0];
  }

  markCommitted(): void {
    assert(this.#partBytes === 0, "nothing is appended during a commit");
    [this.#frames, this.#isChanged] = [[], false];
  }

  /** Returns the frames of all its retained text, in order. */
  sealedFrames(): readonly AnyFrame[] {
    this.seal();
    return [...(this.#context.segments.streams.get(this.#stream.id)?.frames ?? []), ...this.#frames];
  }

  /** Returns fewer bytes at the end. Text that is no longer kept reads as newlines, and so does an unreadable frame. */
  async read(offset: number, length: number, onUnreadable?: (frameOffset: number) => void): Promise<Buffer> {
    const frames = this.sealedFrames();
    const text = Buffer.alloc(Math.max(0, Math.min(length, this.#keptBytes - offset)), "\n");
    const from = countBefore(frames, (frame) => frame.offset + frame.bytes <= offset);
    for (const frame of frames.slice(
      from,
      countBefore(frames, (one) => one.offset < offset + text.length),
    )) {
      const own = await textOf(frame);
      if (own === undefined) onUnreadable?.(frame.offset);
      else own.copy(text, Math.max(0, frame.offset - offset), Math.max(0, offset - frame.offset));
    }
    return text;
  }

  /** Returns the times that some text has at an offset of this stream. */
  boundsOf(text: Buffer, offset: number): TimeBounds | undefined {
    const { format, directives } = this.#stream;
    if (format === undefined || format.encoding !== undefined) return undefined;
    if (directiveOf(format.format) === undefined) return this.#context.parser.boundsOf(text, format.format);
    const segments = directives === undefined ? [] : segmentsOf(formatFrom(format.format, directives));
    const times = segments.flatMap(({ start, format: name }, index) => {
      const part = text.subarray(
        Math.max(0, start - offset),
        Math.max(0, (segments[index + 1]?.start ?? Infinity) - offset),
      );
      return (part.length > 0 && this.#context.parser.boundsOf(part, name)) || [];
    });
    return times.length === 0 ? undefined : [Math.min(...times), Math.max(...times)];
  }

  /** `text` must start with the stream. The result is dropped unless the text `isIntact` afterward. */
  async detect(
    text: Pick<StreamText, "read" | "size" | "mtimeMs" | "createdMs">,
    isIntact = (): boolean => true,
  ): Promise<void> {
    const { path, format: before } = this.#stream;
    const format = await this.#context.parser.detect({ ...text, path }, before, this.#keptBytes - this.#partBytes);
    if (format === undefined || !isIntact()) return;
    this.update({ format });
    const prefix = directiveOf(this.recordFormat);
    if (prefix === undefined || this.#stream.directives !== undefined || text.size < this.#keptBytes) return;
    const read: StreamText["read"] = (target, at) =>
      text.read(target.subarray(0, Math.max(0, this.#keptBytes - at)), at);
    this.#addDirectives(findDirectives({ read }, prefix));
  }

  #addDirectives(lines: readonly DirectiveLine[]): void {
    const all = [...(this.#stream.directives ?? []), ...lines];
    this.update({ directives: all.filter(({ text }, index) => text !== all[index - 1]?.text) });
  }
}
