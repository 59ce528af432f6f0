/**
 * Describes streams as plain files of their source. Offsets are those of the original file. Frames that a query does not need
 * are left out here, so that planning costs little however much is kept.
 */

import { definedOnly } from "../../base/defined-only.js";
import { digestOf } from "../../base/digest.js";
import { messageOf } from "../../base/message-of.js";
import { countSkipped, maySkip } from "../../base/skip-steps.js";
import { FormatError, isDetected } from "../../engine/front/formats.js";
import { KEY_LEAD_BYTES } from "../../engine/front/masking.js";
import { MIN_UNBUNDLED_LOGS } from "../../job/bundled-files.js";
import { intersect } from "../../job/byte-ranges.js";
import { containerIdOf, UNKNOWN_CONTAINER } from "../../job/containers.js";
import type { Extent } from "../../job/extent.js";
import { masksOf, withoutMasks } from "../../job/masks.js";
import { storedGlobOf } from "../../job/stored-view.js";
import { type ByteRange, LEAF_BYTES } from "../../job/tree.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import { unreadableFile } from "../../sources/model/unreadable-file.js";
import type { FooterProblem, StreamFormat, TimeBounds } from "../segments/segment-format.js";
import { ALL_TIMES, copyOf, isArchived, type KeptFrame, type KeptStream } from "../segments/segment-set.js";
import { coverageOf } from "../segments/stream-ranges.js";
import { formatOfKept } from "./kept-format.js";
import { contentOf, generationOf } from "./kept-version.js";
import { inBundles, type NamedStream } from "./stream-bundles.js";
import { inAnyZone, lacksZone, withZoneOfLog, type ZoneOfLog } from "./stream-zones.js";
import { UnreachableFrames } from "./unreachable-frames.js";

/** Limits the size of a manifest. A stream may have one more range for every `RANGE_BYTES` that they span. */
const MAX_RANGES = 64;
const RANGE_BYTES = 16 * 2 ** 20;

/** Each follows the location of a segment. */
export const SEGMENT_PROBLEMS: Readonly<Record<FooterProblem, string>> = {
  damaged: "is damaged: restore it, or delete it to go on without its lines",
  "newer-version": "was written by a newer version of logmr",
  archived: "is in an archive storage class: restore it first",
};

export type { NamedStream };

export const overlaps = ([min, max]: TimeBounds, { sinceMs, untilMs }: Extent = {}): boolean =>
  max >= (sinceMs ?? ALL_TIMES[0]) && min < (untilMs ?? ALL_TIMES[1]);

/** Returns false if the stream's time bounds exclude it. They hold only for the format with which they were computed. */
export function mayBeInRange(
  { times, stream: { format, mtimeMs } }: Readonly<KeptStream>,
  request: DescribeRequest,
): boolean {
  const isTimed = format !== undefined && format.requested === withoutMasks(request.format) && format.timedFrom === 0;
  return (
    !isTimed ||
    !maySkip("time-summary") ||
    overlaps(lacksZone(format) ? inAnyZone(times, mtimeMs) : times, request.extent)
  );
}

/**
 * Returns the streams that have something for the request. If none has and the query `needsColumns`, returns the newest one
 * with nothing to read. `node` is the node for which this one stands in.
 */
export async function describeKept(
  stored: readonly NamedStream[],
  request: DescribeRequest,
  options: { readonly needsColumns: boolean; readonly node?: string; readonly zoneOf?: ZoneOfLog },
): Promise<readonly FileDescription[]> {
  const { needsColumns, node, zoneOf } = options;
  const streams = zoneOf === undefined ? stored : stored.map((stream) => withZoneOfLog(stream, zoneOf));
  const files: FileDescription[] = [];
  const unreachable = new UnreachableFrames();
  const inRange = streams.filter(({ kept }) => mayBeInRange(kept, request));
  countSkipped("time-summary", textBytesOf(streams) - textBytesOf(inRange));
  // `forget` identifies each stream by its entry in the manifest.
  const mayBundle =
    request.detail !== "names" && storedGlobOf(request.glob) === undefined && isDetected(request.format);
  for (const stream of mayBundle ? inBundles(inRange, request.bundlesLogs) : inRange) {
    const file = await describeStream(stream, request, { node, unreachable, mayBeEmpty: false });
    if (file !== undefined) files.push(file);
  }
  // The time range can leave nothing of a stream, but a planner relies on the count.
  if (request.bundlesLogs && inRange.length > MIN_UNBUNDLED_LOGS && files.length < MIN_UNBUNDLED_LOGS)
    return await describeKept(stored, { ...request, bundlesLogs: false }, options);
  if (files.length > 0 || !needsColumns || streams.length === 0) return [...files, ...unreachable.describe(node)];
  const newest = streams.reduce((left, right) => (right.kept.stream.mtimeMs > left.kept.stream.mtimeMs ? right : left));
  const empty = await describeStream(newest, request, { node, unreachable, mayBeEmpty: true });
  return [empty ?? [], unreachable.describe(node)].flat();
}

const bytesOfFrames = (frames: readonly KeptFrame[]): number => frames.reduce((sum, { bytes }) => sum + bytes, 0);

/** It looks only at the ends of each stream, which may have many frames. */
const textBytesOf = (streams: readonly NamedStream[]): number =>
  streams.reduce((sum, { kept: { frames } }) => {
    const [first, last] = [frames[0], frames.at(-1)];
    return first === undefined || last === undefined ? sum : sum + last.offset + last.bytes - first.offset;
  }, 0);

/** Returns the frames that a query must read. */
async function neededFrames(
  frames: readonly KeptFrame[],
  format: StreamFormat,
  { extent, format: requested }: DescribeRequest,
): Promise<readonly KeptFrame[]> {
  // An encoded text can only be read as a whole.
  if (format.encoding !== undefined || !maySkip("time-summary")) return frames;
  const needed = frames.filter((_, index) => overlaps(timesAt(frames, index, format), extent));
  const read = masksOf(requested) === undefined ? needed : withMaskContext(frames, needed);
  countSkipped("time-summary", bytesOfFrames(frames) - bytesOfFrames(read));
  return read;
}

/** Adds the frames around the needed ones. Without the header or the footer of a private key, a mask would not recognize its body. */
function withMaskContext(frames: readonly KeptFrame[], needed: readonly KeptFrame[]): readonly KeptFrame[] {
  const parts = coverageOf(needed);
  let index = 0;
  return frames.filter(({ offset, bytes }) => {
    while (offset >= (parts[index]?.end ?? Number.POSITIVE_INFINITY) + KEY_LEAD_BYTES) index += 1;
    return offset + bytes > (parts[index]?.start ?? Number.POSITIVE_INFINITY) - KEY_LEAD_BYTES;
  });
}

/** A search dates a record without a timestamp by the one before it, so the bounds reach back to the previous frame. */
function timesAt(frames: readonly KeptFrame[], index: number, { timedFrom }: StreamFormat): TimeBounds {
  const { offset = 0, times } = frames[index] ?? {};
  if (times === undefined || offset < timedFrom) return ALL_TIMES;
  return [Math.min(times[0], frames[index - 1]?.times?.[1] ?? times[0]), times[1]];
}

interface StreamContext {
  readonly node: string | undefined;
  readonly unreachable: UnreachableFrames;
  readonly mayBeEmpty: boolean;
}

async function describeStream(
  { path, kept, ranges: wanted = [{ start: 0, end: Number.POSITIVE_INFINITY }] }: NamedStream,
  request: DescribeRequest,
  { node, unreachable, mayBeEmpty }: StreamContext,
): Promise<FileDescription | undefined> {
  const pod = kept.stream.pod ?? (containerIdOf(path) === undefined ? undefined : UNKNOWN_CONTAINER);
  const origin = { isKept: true, ...definedOnly({ keptNode: node, pod }) };
  const { stream } = kept;
  const frames = [...kept.frames];
  let format: StreamFormat;
  let needed: readonly KeptFrame[];
  try {
    format = await formatOfKept(kept, request.format);
    needed = await neededFrames(frames, format, request);
  } catch (error) {
    return {
      ...unreadableFile(path, messageOf(error)),
      ...origin,
      ...(error instanceof FormatError && { hasFormatError: true }),
    };
  }
  const archived = needed.find(({ segment }) => isArchived(segment))?.segment;
  if (archived !== undefined) {
    const problem = `${copyOf(archived).store.location}/${archived.name} ${SEGMENT_PROBLEMS.archived}`;
    return { ...unreadableFile(path, problem), ...origin };
  }
  const selected = intersect(fewRanges(coverageOf(needed)), wanted);
  const floor = request.detail === "names" ? undefined : await unreachable.floorOf(frames, selected);
  if (floor !== undefined && format.encoding !== undefined) {
    const problem = "part of it is in a bucket that is unavailable";
    return { ...unreadableFile(path, problem), ...origin };
  }
  const ranges =
    floor === undefined ? selected : intersect(selected, [{ start: floor, end: Number.POSITIVE_INFINITY }]);
  if (ranges.length === 0 && !mayBeEmpty) return undefined;
  const coverage = coverageOf(frames);
  const [start = 0, end = 0] = [coverage[0]?.start, coverage.at(-1)?.end];
  const size = format.encoding === undefined ? end : end - start;
  const generation = generationOf({
    stream: stream.id,
    node,
    ranges,
    floor,
    content: contentOf(intersect(ranges, coverage)),
  });
  const { encoding, doubts } = format;
  const { seekMs } = request;
  const sought =
    seekMs === undefined ? undefined : frames.find((_, index) => timesAt(frames, index, format)[1] >= seekMs);
  return {
    path,
    size,
    scanSize: size,
    sealedSize: encoding === undefined ? size : 0,
    mtimeMs: stream.mtimeMs,
    format: format.format,
    generation,
    ...origin,
    // The generation identifies the content.
    leafDigests:
      request.detail === "versions" ? new Array(Math.ceil(size / LEAF_BYTES)).fill(digestOf(generation)) : [],
    ...definedOnly({ encoding, doubts }),
    ...(format.isFullySampled && format.sampledBytes >= size && { isFullySampled: true }),
    ...(format.hasInvalidUtf8 && { hasInvalidUtf8: true }),
    ...(seekMs !== undefined && encoding === undefined && { seekOffset: sought?.offset ?? size }),
    ...(request.detail === "names" && retainedPart(frames)),
  };
}

/** A listing shows the text that has not expired, whereas a job needs the offsets of the original file. */
function retainedPart(frames: readonly KeptFrame[]): Partial<FileDescription> {
  const size = coverageOf(frames).reduce((sum, { start, end }) => sum + end - start, 0);
  const times = frames.flatMap((frame) => (frame.times === undefined ? [] : [frame.times]));
  return { size, scanSize: size, sealedSize: 0, ...definedOnly({ firstMs: times[0]?.[0], lastMs: times.at(-1)?.[1] }) };
}

/** Joins the closest ranges if there are too many. */
export function fewRanges(ranges: readonly ByteRange[]): readonly ByteRange[] {
  const [start = 0, end = 0] = [ranges[0]?.start, ranges.at(-1)?.end];
  const maxRanges = MAX_RANGES + Math.floor((end - start) / RANGE_BYTES);
  if (ranges.length <= maxRanges) return ranges;
  const holes = ranges.slice(1).map(({ start }, index) => ({ start: ranges[index]?.end ?? 0, end: start }));
  const widest = holes.sort((left, right) => right.end - right.start - (left.end - left.start)).slice(0, maxRanges - 1);
  widest.sort((left, right) => left.start - right.start);
  return [start, ...widest.map((hole) => hole.end)].map((from, index) => ({
    start: from,
    end: widest[index]?.start ?? end,
  }));
}
