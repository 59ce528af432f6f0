/** The streams that a keeper works on, and the gaps that it has found. A commit stores what has changed. */

import { getOrCreate } from "../../base/get-or-create.js";
import type { Gap } from "../../job/gaps.js";
import type { ByteRange } from "../../job/tree.js";
import type { Footer, Stream } from "../segments/segment-format.js";
import type { SegmentSet } from "../segments/segment-set.js";
import type { EncodedFrame } from "../segments/write-segment.js";
import type { TextParser } from "./keeper-ports.js";
import { PendingFrames } from "./pending-frames.js";
import { type StreamContext, StreamCopy } from "./stream-copy.js";

/** What a commit stores, apart from the positions. */
export interface Batch extends Pick<Footer, "streams" | "gaps"> {
  readonly frames: readonly EncodedFrame[];
  readonly index: Uint8Array | undefined;
}

export class StreamTable {
  readonly gaps: Gap[] = [];
  readonly #context: StreamContext;
  readonly #newId: () => string;
  readonly #copies = new Map<string, StreamCopy>();

  constructor(segments: SegmentSet, parser: TextParser, newId: () => string) {
    this.#context = { segments, parser, pending: new PendingFrames() };
    this.#newId = newId;
  }

  get copies(): ReadonlyMap<string, StreamCopy> {
    return this.#copies;
  }

  /** The memory that the next commit frees. */
  get pendingBytes(): number {
    return this.#context.pending.bytes;
  }

  /** The number of frames that have been begun since the last commit. */
  get pendingFrames(): number {
    return this.#context.pending.begun;
  }

  get hasChanges(): boolean {
    for (const { isChanged } of this.#copies.values()) if (isChanged) return true;
    return this.gaps.length > 0;
  }

  /** Whether a crash would show the text again that an edit has replaced. */
  get hasUncommittedEdit(): boolean {
    for (const { isChanged, stream } of this.#copies.values()) {
      const { id, rewritten } = stream;
      if (!isChanged || rewritten === undefined) continue;
      if (rewritten !== this.#context.segments.streams.get(id)?.stream.rewritten) return true;
    }
    return false;
  }

  /** Returns the latest entries, committed or not, that satisfy a test. Of packed streams, it tests at least those with one of the `keys`. */
  filter(isWanted: (stream: Stream) => boolean, keys: readonly number[] = []): readonly Stream[] {
    const found: Stream[] = [];
    for (const { stream } of this.#copies.values()) if (isWanted(stream)) found.push(stream);
    for (const stream of this.#context.segments.streams.entries(keys)) {
      if (isWanted(stream) && !this.#copies.has(stream.id)) found.push(stream);
    }
    return found;
  }

  create(entry: Omit<Stream, "id">): StreamCopy {
    return this.open({ ...entry, id: this.#newId() });
  }

  open(stream: Stream, keptBytes?: number): StreamCopy {
    return getOrCreate(this.#copies, stream.id, () => new StreamCopy(this.#context, stream, keptBytes));
  }

  /** Returns undefined if the stream has expired. */
  find(id: string): StreamCopy | undefined {
    const stream = (this.#copies.get(id) ?? this.#context.segments.streams.get(id))?.stream;
    return stream && this.open(stream);
  }

  /** Returns the forgotten text of a stream without a file, whose checksums must not be stored. It may include more. */
  erasedRanges(id: string): readonly ByteRange[] {
    const { isGone, forgotten } = this.#copies.get(id)?.stream ?? {};
    return isGone && forgotten ? [{ start: forgotten.first.start, end: forgotten.last.end }] : [];
  }

  /** Passes the changes to `write`. If that succeeds, only the streams that are `inUse` stay in memory. */
  async commit(write: (batch: Batch) => Promise<void>, inUse: ReadonlySet<StreamCopy>): Promise<void> {
    const { pending } = this.#context;
    const changed = [...this.#copies.values()].filter(({ isChanged }) => isChanged);
    for (const copy of changed) copy.seal();
    const streams = changed.filter(({ keptBytes }) => keptBytes > 0).map(({ stream }) => stream);
    await write({ frames: pending.frames, index: pending.takeIndex(), streams, gaps: [...this.gaps] });
    for (const copy of changed) copy.markCommitted();
    pending.clear();
    this.gaps.length = 0;
    for (const [id, copy] of this.#copies) if (!inUse.has(copy)) this.#copies.delete(id);
  }
}
