/** Narrows what a job reads of kept logs to the frames that the indexes of their segments do not rule out. */

import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { CRASH_REACH_BYTES } from "../../engine/front/formats.js";
import { type IndexMatches, searchIndex, searchIndexAsync } from "../../engine/front/text-index.js";
import { bytesOf, intersect } from "../../job/byte-ranges.js";
import type { IndexNeedles } from "../../job/needles.js";
import type { NarrowedFile } from "../../ports/source-catalog.js";
import type { SegmentArchive } from "../segments/segment-archive.js";
import { copyOf, type KeptFrame, type Segment } from "../segments/segment-set.js";
import { coverageOf } from "../segments/stream-ranges.js";
import { fewRanges } from "./describe-kept.js";
import { contentOf, generationOf, type KeptVersion, parseGeneration } from "./kept-version.js";
import { framesIn, type PlacedFrame } from "./stream-bundles.js";

/** The last line of a record starts at most this far after the record. */
const RECORD_REACH_BYTES = 1024 * 1024;
const PARALLEL_SEARCHES = 16;
/** One read of this size costs less than several reads of single rows. */
const SMALL_INDEX_BYTES = 128 * 1024;
/** The indexes that have not been searched by then are ignored. The planner waits a little longer. */
const SEARCH_MS = 10_000;

/** Searches of a recent range use the same few segments. An entry is never found again once its segment has been replaced. */
const smallIndexes = new Cache<NonNullable<Segment["index"]>, Buffer>({
  ...CACHES.segmentIndexes,
  bytesOf: ({ length }) => length,
});

/**
 * Returns an entry for each of the `generations` of which a part is ruled out.
 * `archiveOf` takes the node of a {@link KeptVersion}.
 */
export async function narrowKept(
  generations: readonly string[],
  needles: IndexNeedles,
  archiveOf: (node: string | undefined) => Promise<SegmentArchive | undefined>,
): Promise<readonly NarrowedFile[]> {
  const files: { readonly path: string; readonly version: KeptVersion; readonly frames: readonly PlacedFrame[] }[] = [];
  for (const path of generations) {
    const version = parseGeneration(path);
    const set = version && (await archiveOf(version.node))?.set;
    const all = version && set && framesIn(version.stream, (id) => set.streams.get(id)?.frames);
    if (version === undefined || all === undefined) continue;
    const frames = all.filter(({ offset, bytes }) =>
      version.ranges.some(({ start, end }) => offset + bytes > start && offset <= end + RECORD_REACH_BYTES),
    );
    // Otherwise the job must find out that its input has changed.
    if (contentOf(intersect(version.ranges, coverageOf(frames))) === version.content)
      files.push({ path, version, frames });
  }
  const absent = await absentClauses(
    new Set(files.flatMap(({ frames }) => frames.map(({ segment }) => segment))),
    needles,
  );
  return files.flatMap(({ path, version, frames }) => {
    const coverage = coverageOf(frames);
    const ranges = intersect(version.ranges, fewRanges(coverageOf(partsWithMatches(frames, absent, needles))));
    const parts = intersect(ranges, coverage);
    const ruledOutBytes = bytesOf(intersect(version.ranges, coverage)) - bytesOf(parts);
    if (ruledOutBytes <= 0) return [];
    const rest = ranges.length > 0 && { rest: generationOf({ ...version, ranges, content: contentOf(parts) }) };
    return { generation: path, ruledOutBytes, ...rest };
  });
}

/**
 * Returns the parts of frames in which a match can start. The index covers every line that starts in a frame. A multiline record may
 * have its needles in the following frames, and so may a crash that starts near the end of a frame.
 */
function partsWithMatches(
  frames: readonly PlacedFrame[],
  absent: ReadonlyMap<KeptFrame, number>,
  { isSingleLine }: IndexNeedles,
): readonly Pick<PlacedFrame, "offset" | "bytes">[] {
  const masks = frames.map((frame) => absent.get(frame.original ?? frame) ?? 0);
  const reachBytes = isSingleLine === true ? CRASH_REACH_BYTES : RECORD_REACH_BYTES;
  return frames.flatMap((frame, first) => {
    const end = frame.offset + frame.bytes;
    let [clauses, offset] = [-1, frame.offset];
    for (let next = first; clauses !== 0; next += 1) {
      const other = frames[next];
      // A record ends with its file in a bundle.
      if (other === undefined || other.offset > end + reachBytes || other.stream !== frame.stream) return [];
      clauses &= masks[next] ?? 0;
      if (isSingleLine === true) offset = Math.max(offset, other.offset - reachBytes);
    }
    const parts = offset < end ? intersect(coverageOf([frame]), [{ start: offset, end }]) : [];
    return parts.map((part) => ({ offset: part.start, bytes: part.end - part.start }));
  });
}

/** Returns `IndexMatches.absentClauses` for each frame of the segments that have a usable index. */
export async function absentClauses(
  segments: ReadonlySet<Segment>,
  needles: IndexNeedles,
): Promise<ReadonlyMap<KeptFrame, number>> {
  const absent = new Map<KeptFrame, number>();
  const waiting = [...segments];
  const deadlineMs = performance.now() + SEARCH_MS;
  const work = async (): Promise<void> => {
    for (
      let segment = waiting.pop();
      segment !== undefined && performance.now() < deadlineMs;
      segment = waiting.pop()
    ) {
      const matches = await searchSegment(segment, needles);
      if (matches?.textBytes !== segment.textBytes) continue;
      let start = 0;
      for (const frame of segment.frames) {
        absent.set(frame, matches.absentClauses({ start, end: start + frame.bytes }));
        start += frame.bytes;
      }
    }
  };
  await Promise.all(Array.from({ length: PARALLEL_SEARCHES }, work));
  return absent;
}

async function searchSegment(segment: Segment, needles: IndexNeedles): Promise<IndexMatches | undefined> {
  const { index } = segment;
  if (index === undefined) return undefined;
  const read = (start: number, length: number): Promise<Buffer> => {
    const { store, object } = copyOf(segment);
    return store.read(object, index.at + start, index.at + Math.min(index.bytes, start + length));
  };
  if (index.bytes > SMALL_INDEX_BYTES) return await searchIndexAsync(read, needles);
  const whole = smallIndexes.get(index) ?? (await read(0, index.bytes).catch(() => undefined));
  const matches = whole && searchIndex((start, length) => whole.subarray(start, start + length), needles);
  if (whole !== undefined && matches !== undefined) smallIndexes.set(index, whole);
  else smallIndexes.delete(index);
  return matches;
}
