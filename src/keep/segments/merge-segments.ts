/** Merges the small segments of consecutive commits. Their short frames become long ones, which compress better. */

import { setImmediate } from "node:timers/promises";
import { assert } from "../../base/assert.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { IndexBuilder } from "../../engine/front/text-index.js";
import type { SegmentStore } from "../stores/segment-store.js";
import { laterRecords } from "./eviction-records.js";
import { type Footer, FRAME_BYTES, type TimeBounds } from "./segment-format.js";
import { type KeptFrame, latestRules, readStored, type Segment, verifiedText } from "./segment-set.js";
import { type EncodedFrame, encodeFrame, type WrittenSegment, writeSegment } from "./write-segment.js";

/** A frame of this size is copied as it is. Joining it with others would gain a few percent. */
const LONG_FRAME_BYTES = FRAME_BYTES / 2;
/** Eight digits of an ID set three bits, so about 3% of the filters match by chance. */
const INDEX_FILL = 0.3;
const READ_AHEAD_BYTES = 16 * 1024;

export interface MergedFrame extends EncodedFrame {
  readonly text: Buffer;
}

/** Each has kernel memory of its own, which the garbage collector would free late. */
const idleBuilders: IndexBuilder[] = [];

/** Writes a merged segment with its index. Frames must be grouped by stream, and in the order of their offsets. Throws like `writeSegment`. */
export async function writeMergedSegment(
  store: SegmentStore,
  header: Omit<Footer, "frames" | "index" | "isMerged">,
  frames: AsyncIterable<MergedFrame>,
  isMerged = true,
): Promise<WrittenSegment> {
  const builder = idleBuilders.pop() ?? new IndexBuilder(INDEX_FILL);
  async function* content(): AsyncGenerator<EncodedFrame> {
    let previous: EncodedFrame | undefined;
    for await (const { text, ...frame } of frames) {
      if (previous?.stream !== frame.stream || previous.offset + previous.bytes !== frame.offset) builder.interrupt();
      builder.add(text);
      previous = frame;
      yield frame;
    }
    builder.interrupt();
  }
  try {
    return await writeSegment(store, { ...header, isMerged }, content(), () =>
      builder.textBytes === 0 ? undefined : builder.finish(),
    );
  } finally {
    // This discards the text of a segment that failed.
    builder.finish();
    idleBuilders.push(builder);
  }
}

/** Returns the footer for the union of consecutive segments, apart from its frames. Throws what `footerOf` throws. */
export async function joinedFooter(
  segments: readonly Segment[],
  footerOf: (segment: Segment) => Promise<Footer>,
): Promise<Footer> {
  const streams = new Map<string, Footer["streams"][number]>();
  let newest: Footer | undefined;
  let evicted: Footer["state"]["evicted"];
  for (const segment of segments) {
    newest = await footerOf(segment);
    evicted = laterRecords(evicted, newest.state.evicted);
    for (const stream of newest.streams) streams.set(stream.id, stream);
  }
  const [oldest] = segments;
  assert(oldest !== undefined && newest !== undefined, "there is a segment to merge");
  return {
    ...newest,
    first: oldest.first,
    // A single segment keeps its numbers.
    revision: segments.length === 1 ? newest.revision + 1 : 0,
    startMs: oldest.startMs,
    afterMicros: oldest.afterMicros,
    streams: [...streams.values()],
    rules: segments.some(({ rules }) => rules) ? [...latestRules(segments).values()] : undefined,
    gaps: segments.flatMap(({ gaps }) => gaps),
    state: { ...newest.state, evicted },
  };
}

/** `segments` must have consecutive numbers. Unless it `isFinal`, the result is merged again. Throws if one is damaged, or if a store fails. */
export async function mergeSegments(
  store: SegmentStore,
  segments: readonly Segment[],
  footerOf: (segment: Segment) => Promise<Footer>,
  pause: () => Promise<void> = setImmediate,
  isFinal = true,
): Promise<WrittenSegment> {
  const header = await joinedFooter(segments, footerOf);
  const frames = segments.flatMap((segment) => segment.frames);
  return await writeMergedSegment(store, header, joinedFrames(frames, pause), isFinal);
}

/** Returns a function like `readStored`, which reads consecutive tiny frames together. */
function readingAhead(): typeof readStored {
  let window: (Pick<KeptFrame, "segment" | "at"> & { readonly bytes: Buffer }) | undefined;
  return async (frame) => {
    const { segment, at, storedBytes } = frame;
    if (window?.segment !== segment || at < window.at || at + storedBytes > window.at + window.bytes.length) {
      const length = Math.max(storedBytes, Math.min(READ_AHEAD_BYTES, segment.storedBytes - at));
      window = { segment, at, bytes: await readStored({ ...frame, storedBytes: length }) };
    }
    return window.bytes.subarray(at - window.at, at - window.at + storedBytes);
  };
}

/** Reads the frames, and joins the short ones that follow each other in a stream. */
export async function* joinedFrames(
  frames: readonly KeptFrame[],
  pause: () => Promise<void>,
): AsyncGenerator<MergedFrame> {
  const readAhead = readingAhead();
  for (const run of runsOf(frames)) {
    const parts: MergedFrame[] = [];
    for (const frame of run) {
      const { segment: _segment, at: _at, ...rest } = frame;
      const stored = await (run.length === 1 ? readAhead : readStored)(frame);
      parts.push({ ...rest, stored, text: verifiedText(frame, stored) });
    }
    const [first] = parts;
    if (first === undefined) continue;
    if (parts.length === 1) yield first;
    else {
      const text = Buffer.concat(parts.map((part) => part.text));
      yield {
        ...encodeFrame(text, { stream: first.stream, offset: first.offset, times: unionOf(run), rule: first.rule }),
        text,
      };
    }
    // The keeper and the queries share this thread.
    await pause();
  }
}

/** Groups the frames that become one. */
function runsOf(frames: readonly KeptFrame[]): readonly (readonly KeptFrame[])[] {
  const byStream = new Map<string, KeptFrame[][]>();
  for (const frame of frames) {
    const runs = getOrCreate(byStream, frame.stream, () => []);
    const run = runs.at(-1) ?? [];
    const [first, last] = [run[0], run.at(-1)];
    const isJoined =
      first !== undefined &&
      last !== undefined &&
      last.offset + last.bytes === frame.offset &&
      last.rule === frame.rule &&
      (last.holes ?? frame.holes) === undefined &&
      Math.max(last.bytes, frame.bytes) < LONG_FRAME_BYTES &&
      frame.offset + frame.bytes - first.offset <= FRAME_BYTES;
    if (isJoined) run.push(frame);
    else runs.push([frame]);
  }
  return [...byStream.values()].flat();
}

function unionOf(frames: readonly KeptFrame[]): TimeBounds | undefined {
  const times = frames.flatMap((frame) => frame.times ?? []);
  return times.length === 0 ? undefined : [Math.min(...times), Math.max(...times)];
}
