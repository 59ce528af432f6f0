/**
 * The streams of a `SegmentSet`. If there are many, those that ended long ago are held in packs, so that neither memory nor the cost
 * of a recent query grows with the age of a node. Any access unpacks what it needs, and a later commit packs it again.
 */

import { assert } from "../../base/assert.js";
import { groupBy } from "../../base/group-by.js";
import { HOUR_MS } from "../../base/time-units.js";
import type { Clock } from "../../ports/clock.js";
import { ALL_TIMES, type KeptFrame, KeptStream, NO_TIMES, type Segment, unionOfTimes } from "./kept-stream.js";
import { sharesOf } from "./rule-shares.js";
import type { Footer, Frame, Stream } from "./segment-format.js";
import { lookupKey, type PackedStream, StreamPack } from "./stream-pack.js";

/** The size of a pack, and also the number of ended streams that are never packed. */
const PACK_STREAMS = 256;
/** Packing more at once would delay the keeper. */
const MAX_PACKED_AT_ONCE = 20_000;
const ID_FILTER_SLOTS = 2 ** 20;
const MIN_AGE_MS = 2 * HOUR_MS;
/** How long the streams that a query has unpacked wait for its scans. */
const IN_USE_MS = 60_000;

/** What a segment has of the streams. The places of packed frames are empty. */
interface Contents {
  readonly frames: (KeptFrame | undefined)[];
  readonly packs: Set<StreamPack>;
}

const isPackable = ({ stream, allFrames }: KeptStream): boolean =>
  stream.isGone &&
  stream.startHash !== undefined &&
  stream.format?.timedFrom === 0 &&
  (stream.repeats ?? stream.forgotten ?? stream.withdrawn) === undefined &&
  allFrames.size > 0 &&
  [...allFrames].every(({ times, segment }) => times !== undefined && segment.isMerged);

/** A keeper that lacked a segment may have ended a stream too early. Once that segment is restored, its entry describes the text. */
function latestEntry(earlier: Stream, later: Stream): Stream {
  const { fingerprint, format, origin, mtimeMs, isGone } = earlier;
  const isBehind = later.isGone && (later.fingerprint?.offset ?? Infinity) < (fingerprint?.offset ?? 0);
  return isBehind ? { ...later, fingerprint, format, origin, mtimeMs, isGone } : later;
}

/** All frames get the same shape, and share their stream's ID. */
function keptFrame(frame: Frame, stream: string, segment: Segment): KeptFrame {
  const { offset, bytes, at, storedBytes, crc32, textCrc32, holes, lines, times, rule } = frame;
  return { stream, offset, bytes, at, storedBytes, crc32, textCrc32, holes, lines, times, rule, segment };
}

export class KeptStreams {
  readonly #clock: Pick<Clock, "wallMs">;
  readonly #unpacked = new Map<string, KeptStream>();
  /** With the segments that their frames refer to by number. */
  readonly #packs = new Map<StreamPack, readonly Segment[]>();
  readonly #contents = new WeakMap<Segment, Contents>();
  /** Marks the keys of all IDs that were ever packed, so that looking up a new stream rarely searches the packs. */
  #idFilter: Uint8Array | undefined;
  /** How many streams the last attempt to pack has left. */
  #leftCount = 0;
  #usedAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, "wallMs">) {
    this.#clock = clock;
  }

  /** Includes the newest stream, and all that have a file, repeat another one, or lack time bounds. */
  get unpacked(): Iterable<Readonly<KeptStream>> {
    return this.#unpacked.values();
  }

  get packs(): readonly StreamPack[] {
    return [...this.#packs.keys()];
  }

  get size(): number {
    return this.packs.reduce((sum, { size }) => sum + size, this.#unpacked.size);
  }

  get(id: string): Readonly<KeptStream> | undefined {
    return this.#find(id);
  }

  /** Unpacks all streams. */
  [Symbol.iterator](): Iterator<[string, Readonly<KeptStream>]> {
    this.unpack(() => true);
    return this.#unpacked.entries();
  }

  /** Adds the streams of the matching packs to {@link unpacked}. */
  unpack(isNeeded: (pack: StreamPack) => boolean): void {
    for (const pack of this.packs.filter(isNeeded)) {
      this.#unpack(pack);
      this.#usedAtMs = this.#clock.wallMs();
    }
  }

  /** Yields the entries of the unpacked streams, and of the packs that have any of these values of {@link lookupKey}. */
  *entries(keys: readonly number[]): Generator<Stream> {
    for (const { stream } of this.#unpacked.values()) yield stream;
    for (const pack of this.#packs.keys())
      if (keys.some((key) => pack.mayHave(key))) for (const { stream } of pack.read()) yield stream;
  }

  addSegment(footer: Footer, copies: Pick<Segment, "local" | "remote">): Segment {
    const { frames, streams, state: _state, ...rest } = footer;
    const { name = "", bytes: storedBytes = 0 } = (copies.local ?? copies.remote)?.object ?? {};
    const textBytes = frames.reduce((sum, frame) => sum + frame.bytes, 0);
    const contents: Contents = { frames: [], packs: new Set() };
    const header = {
      ...rest,
      ...copies,
      name,
      storedBytes,
      textBytes,
      shares: sharesOf(footer, storedBytes),
      times: frames.map(({ times = ALL_TIMES }) => times).reduce(unionOfTimes, NO_TIMES),
    };
    const segment = this.#segmentOf(header, contents, JSON.stringify(streams.map(({ id }) => id)));
    this.#contents.set(segment, contents);
    for (const stream of streams) {
      const kept = this.#find(stream.id) ?? new KeptStream(stream);
      this.#unpacked.set(stream.id, kept);
      kept.entries += 1;
      // The number of a provisional segment must not outrank those that replace it.
      if (kept.commit > footer.last) kept.stream = latestEntry(stream, kept.stream);
      else
        Object.assign(kept, {
          stream: latestEntry(kept.stream, stream),
          commit: footer.isProvisional ? 0 : footer.last,
        });
    }
    for (const listed of frames) {
      const kept = this.#find(listed.stream);
      if (kept === undefined) continue;
      const frame = keptFrame(listed, kept.stream.id, segment);
      contents.frames.push(frame);
      kept.add(frame);
    }
    return segment;
  }

  removeSegment({ frames, streamIds }: Segment): void {
    for (const frame of frames) this.#find(frame.stream)?.delete(frame);
    for (const kept of streamIds.flatMap((id) => this.#find(id) ?? [])) {
      kept.entries -= 1;
      if (kept.entries === 0) this.#unpacked.delete(kept.stream.id);
    }
    this.#leftCount = Math.min(this.#leftCount, this.#unpacked.size);
  }

  /** Packs the old streams, if enough have been added or unpacked. The streams of a pack ended in the same hour. */
  packOld(): void {
    const nowMs = this.#clock.wallMs();
    if (this.#unpacked.size < this.#leftCount + PACK_STREAMS || Math.abs(nowMs - this.#usedAtMs) < IN_USE_MS) return;
    const ended = [...this.#unpacked.values()]
      .filter(isPackable)
      .sort((one, other) => one.stream.mtimeMs - other.stream.mtimeMs);
    const hourOf = (ms: number): number => Math.floor(ms / HOUR_MS);
    const endHour = hourOf(Math.min(nowMs - MIN_AGE_MS, ended.at(-PACK_STREAMS)?.stream.mtimeMs ?? 0));
    const old = ended.filter(({ stream }) => hourOf(stream.mtimeMs) < endHour);
    const groups = groupBy(old, ({ stream }) => JSON.stringify([hourOf(stream.mtimeMs), stream.format?.requested]));
    const before = this.#unpacked.size;
    for (const group of groups.values()) {
      if (before - this.#unpacked.size >= MAX_PACKED_AT_ONCE) return;
      while (group.length > 0) this.#pack(group.splice(0, PACK_STREAMS));
    }
    this.#leftCount = this.#unpacked.size;
  }

  /** This is a function of its own, so that the getters do not keep the footer alive. */
  #segmentOf(header: Omit<Segment, "frames" | "streamIds">, contents: Contents, idsJson: string): Segment {
    const unpack = (): void => {
      for (const pack of contents.packs) this.#unpack(pack);
    };
    return {
      ...header,
      get frames() {
        unpack();
        return contents.frames.filter((frame) => frame !== undefined);
      },
      get streamIds() {
        return JSON.parse(idsJson);
      },
    };
  }

  #find(id: string): KeptStream | undefined {
    if (this.#packs.size > 0 && !this.#unpacked.has(id)) {
      const key = lookupKey("id", id);
      if (this.#idFilter?.[key % ID_FILTER_SLOTS] !== 1) return undefined;
      for (const pack of this.#packs.keys()) if (pack.mayHave(key)) this.#unpack(pack);
    }
    return this.#unpacked.get(id);
  }

  #pack(streams: readonly KeptStream[]): void {
    const numbers = new Map<Segment, number>();
    const packed = streams.map(({ stream, commit, entries, allFrames }): PackedStream => {
      this.#unpacked.delete(stream.id);
      this.#idFilter ??= new Uint8Array(ID_FILTER_SLOTS);
      this.#idFilter[lookupKey("id", stream.id) % ID_FILTER_SLOTS] = 1;
      const frames = [...allFrames].map((kept) => {
        const { segment, ...frame } = kept;
        const places = this.#contents.get(segment)?.frames ?? [];
        const [number, position] = [numbers.get(segment) ?? numbers.size, places.indexOf(kept)];
        numbers.set(segment, number);
        places[position] = undefined;
        return [frame, number, position] as const;
      });
      return { stream, commit, entries, frames };
    });
    const pack = new StreamPack(packed);
    this.#packs.set(pack, [...numbers.keys()]);
    for (const segment of numbers.keys()) this.#contents.get(segment)?.packs.add(pack);
  }

  #unpack(pack: StreamPack): void {
    const segments = this.#packs.get(pack) ?? [];
    this.#packs.delete(pack);
    for (const segment of segments) this.#contents.get(segment)?.packs.delete(pack);
    for (const { stream, commit, entries, frames } of pack.read()) {
      const kept = Object.assign(new KeptStream(stream), { commit, entries });
      this.#unpacked.set(stream.id, kept);
      for (const [packed, number, position] of frames) {
        const segment = segments[number];
        const contents = segment && this.#contents.get(segment);
        assert(segment !== undefined && contents !== undefined, "a packed frame has its segment");
        const frame = keptFrame(packed, stream.id, segment);
        contents.frames[position] = frame;
        kept.add(frame);
      }
    }
  }
}
