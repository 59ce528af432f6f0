/** The segments of one source on one node, and the streams in them. It holds their footers in memory, and does no I/O. */

import { assert } from "../../base/assert.js";
import type { Gap } from "../../job/gaps.js";
import type { Clock } from "../../ports/clock.js";
import { damagedSegment, textOfFrame } from "../../sources/kept/frame-reader.js";
import type { SegmentStore, StoredObject } from "../stores/segment-store.js";
import {
  type Footer,
  type FooterProblem,
  type Frame,
  type KeeperState,
  type SegmentNumbers,
  type Stream,
  supersedes,
  type TimeBounds,
} from "./segment-format.js";
import { countBefore } from "./stream-ranges.js";

export interface SegmentCopy {
  readonly store: SegmentStore;
  readonly object: StoredObject;
}

export interface Segment extends Omit<Footer, "frames" | "streams" | "state"> {
  readonly name: string;
  readonly storedBytes: number;
  readonly textBytes: number;
  readonly frames: readonly KeptFrame[];
  readonly streamIds: readonly string[];
  /** The copy in the data directory, and the one at the destination. At least one is set. */
  local: SegmentCopy | undefined;
  remote: SegmentCopy | undefined;
}

export interface KeptFrame extends Frame {
  readonly segment: Segment;
}

/** A stream and its retained frames. They are sorted when they are read, so that loading takes O(n log n). */
export class KeptStream {
  stream: Stream;
  /** The last commit of the segment that `stream` is from. */
  commit = 0;
  /** The number of segments that have an entry for it. */
  entries = 0;
  readonly #all = new Set<KeptFrame>();
  #summary: { readonly frames: readonly KeptFrame[]; readonly times: TimeBounds } | undefined;

  constructor(stream: Stream) {
    this.stream = stream;
  }

  /** Their starts and their ends ascend, so a restored segment adds only what is missing. Empty if nothing is retained. */
  get frames(): readonly KeptFrame[] {
    this.#summary ??= summarize(this.#all);
    return this.#summary.frames;
  }

  /** The union of the frames' bounds, which is unlimited if one has none. */
  get times(): TimeBounds {
    this.#summary ??= summarize(this.#all);
    return this.#summary.times;
  }

  add(frame: KeptFrame): void {
    this.#all.add(frame);
    this.#summary = undefined;
  }

  delete(frame: KeptFrame): void {
    this.#all.delete(frame);
    this.#summary = undefined;
  }
}

export interface UnreadableSegment extends SegmentNumbers {
  readonly location: string;
  readonly problem: FooterProblem;
  readonly copy: SegmentCopy;
}

export const ALL_TIMES: TimeBounds = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];

export function copyOf({ local, remote }: Segment): SegmentCopy {
  const copy = local ?? remote;
  assert(copy !== undefined, "a segment has a copy");
  return copy;
}

export const isArchived = (segment: Segment): boolean => copyOf(segment).object.archived !== undefined;

/** Returns the compressed bytes of a frame, unverified. */
export function readStored({ segment, at, storedBytes }: KeptFrame): Promise<Buffer> {
  const { store, object } = copyOf(segment);
  return store.read(object, at, at + storedBytes);
}

/** Throws an InputError if the frame is damaged. */
export function verifiedText(frame: KeptFrame, stored: Buffer): Buffer {
  const text = textOfFrame(frame, stored);
  if (text === undefined) throw damagedSegment(`${copyOf(frame.segment).store.location}/${frame.segment.name}`);
  return text;
}

export class SegmentSet {
  /** Files that have the name of a segment, but no footer that this version can read. Only archived ones expire. */
  readonly unreadable = new Map<string, UnreadableSegment>();
  /** In order, without superseded ones. */
  #segments: Segment[] = [];
  readonly #streams = new Map<string, KeptStream>();
  #state: KeeperState | undefined;
  /** Cached, because every poll of the keeper reports it. */
  #oldestMs: number | undefined;

  readonly #clock: Pick<Clock, "wallMs">;

  constructor(clock: Pick<Clock, "wallMs">) {
    this.#clock = clock;
  }

  get segments(): readonly Segment[] {
    return this.#segments;
  }

  get streams(): ReadonlyMap<string, Readonly<KeptStream>> {
    return this.#streams;
  }

  /** The state in the newest segment. */
  get state(): KeeperState | undefined {
    return this.#state;
  }

  /** The number of the newest commit, or 0. */
  get lastCommit(): number {
    return Math.max(this.#segments.at(-1)?.last ?? 0, ...[...this.unreadable.values()].map(({ last }) => last));
  }

  /** The earliest time in any stream, or infinity. A stream without times counts with its last write. */
  get oldestMs(): number {
    this.#oldestMs ??= [...this.#streams.values()].reduce(
      (min, { times, stream, frames }) =>
        frames.length === 0 ? min : Math.min(min, Number.isFinite(times[0]) ? times[0] : stream.mtimeMs),
      Number.POSITIVE_INFINITY,
    );
    return this.#oldestMs;
  }

  get storedBytes(): number {
    return this.#segments.reduce((sum, { storedBytes }) => sum + storedBytes, 0);
  }

  isSuperseded(numbers: SegmentNumbers): boolean {
    const before = this.#segments[countBefore(this.#segments, ({ first }) => first <= numbers.first) - 1];
    return before !== undefined && supersedes(before, numbers);
  }

  /** Adds a segment that is not superseded. Returns those that it supersedes, which are removed. */
  add(footer: Footer, copies: Pick<Segment, "local" | "remote">): readonly Segment[] {
    const { frames: listed, streams, state, ...rest } = footer;
    const { name = "", bytes = 0 } = (copies.local ?? copies.remote)?.object ?? {};
    this.#oldestMs = undefined;
    const frames: KeptFrame[] = [];
    const textBytes = listed.reduce((sum, frame) => sum + frame.bytes, 0);
    const segment: Segment = {
      ...rest,
      ...copies,
      name,
      storedBytes: bytes,
      textBytes,
      frames,
      streamIds: streams.map(({ id }) => id),
    };
    for (const stream of streams) {
      const kept = this.#streams.get(stream.id) ?? new KeptStream(stream);
      this.#streams.set(stream.id, kept);
      kept.entries += 1;
      // The number of a provisional segment must not outrank those that replace it.
      if (kept.commit <= footer.last) Object.assign(kept, { stream, commit: footer.isProvisional ? 0 : footer.last });
    }
    for (const { stream: id, offset, bytes, at, storedBytes, crc32, textCrc32, holes, lines, times } of listed) {
      const kept = this.#streams.get(id);
      if (kept === undefined) continue;
      const frame = {
        stream: kept.stream.id,
        offset,
        bytes,
        at,
        storedBytes,
        crc32,
        textCrc32,
        holes,
        lines,
        times,
        segment,
      };
      frames.push(frame);
      kept.add(frame);
    }
    if (footer.last >= (this.#segments.at(-1)?.last ?? 0)) this.#state = state;
    const from = countBefore(this.#segments, ({ first }) => first < segment.first);
    const within = this.#segments.slice(
      from,
      countBefore(this.#segments, ({ first }) => first <= segment.last),
    );
    const superseded = within.filter((other) => supersedes(segment, other));
    this.#segments.splice(from, 0, segment);
    this.remove(superseded);
    return superseded;
  }

  remove(segments: readonly Segment[]): void {
    if (segments.length === 0) return;
    this.#oldestMs = undefined;
    const removed = new Set(segments);
    for (const { frames, streamIds } of this.#segments.filter((segment) => removed.has(segment))) {
      for (const frame of frames) this.#streams.get(frame.stream)?.delete(frame);
      for (const kept of streamIds.flatMap((id) => this.#streams.get(id) ?? [])) {
        kept.entries -= 1;
        if (kept.entries === 0) this.#streams.delete(kept.stream.id);
      }
    }
    this.#segments = this.#segments.filter((segment) => !removed.has(segment));
  }

  /** Set if the oldest segments are missing although they have not expired, as when a directory is not mounted. */
  get lostStart(): KeeperState["retained"] {
    const { retained, retention } = this.#state ?? {};
    if (
      retained === undefined ||
      this.#clock.wallMs() - retained.endMs > (retention?.shorter ?? retention ?? { ageMs: 0 }).ageMs
    )
      return undefined;
    return retained.first < (this.#segments[0]?.first ?? Number.POSITIVE_INFINITY) ? retained : undefined;
  }

  /** The recorded gaps, and one for each break in the numbers of the segments. */
  get gaps(): readonly Gap[] {
    const archivedEnds = new Set(
      [...this.unreadable.values()].flatMap(({ problem, last }) => (problem === "archived" ? last : [])),
    );
    return this.#segments.flatMap((segment, index): readonly Gap[] => {
      const before = this.#segments[index - 1];
      if (segment.isProvisional || archivedEnds.has(segment.first - 1)) return segment.gaps;
      const lost = before === undefined ? this.lostStart : undefined;
      if (lost !== undefined)
        return [{ kind: "segment-missing", fromMs: lost.fromMs, toMs: segment.startMs }, ...segment.gaps];
      if (before === undefined || before.last + 1 >= segment.first) return segment.gaps;
      return [{ kind: "segment-missing", fromMs: before.watermarkMs, toMs: segment.startMs }, ...segment.gaps];
    });
  }

  /** Returns the times at which the lines of a segment without a footer were written. */
  timesAround({ first, last }: SegmentNumbers): TimeBounds {
    const before = this.#segments.findLast((segment) => segment.last < first);
    const after = this.#segments.find((segment) => segment.first > last);
    return [before?.watermarkMs ?? ALL_TIMES[0], after?.startMs ?? ALL_TIMES[1]];
  }
}

/** Sorts the frames of a stream, and omits those that add no text. */
export function summarize(all: Iterable<KeptFrame>): Pick<KeptStream, "frames" | "times"> {
  const frames: KeptFrame[] = [];
  let [max, min] = ALL_TIMES;
  let end = 0;
  for (const frame of [...all].sort((left, right) => left.offset - right.offset || right.bytes - left.bytes)) {
    const { offset, bytes, times = ALL_TIMES } = frame;
    if (offset + bytes <= end) continue;
    frames.push(frame);
    [min, max, end] = [Math.min(min, times[0]), Math.max(max, times[1]), offset + bytes];
  }
  return { frames, times: [min, max] };
}

/** Returns the last segments that end at the Unix time `sinceMs` or later, with a stored size of at most `maxBytes` in all. */
export function newestSegments(segments: readonly Segment[], sinceMs: number, maxBytes: number): ReadonlySet<Segment> {
  let bytes = 0;
  const before = segments.findLastIndex(({ endMs, storedBytes }) => {
    bytes += storedBytes;
    return endMs < sinceMs || bytes > maxBytes;
  });
  return new Set(segments.slice(before + 1));
}
