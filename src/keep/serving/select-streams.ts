/** Decides which streams a query reads from segments, and under which names. It reads the others from their files. */

import { countBefore } from "../../base/binary-search.js";
import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { getOrCreate } from "../../base/get-or-create.js";
import type { Glob } from "../../base/glob.js";
import { compileLogGlob } from "../../base/log-glob.js";
import { maySkip } from "../../base/skip-steps.js";
import type { Extent } from "../../job/extent.js";
import { withoutMasks } from "../../job/masks.js";
import { storedGlobOf } from "../../job/stored-view.js";
import type { DescribeRequest, Listing } from "../../ports/source-catalog.js";
import { readsJson } from "../../sources/reading/encodings.js";
import { forgottenRanges } from "../sameness/forgotten-text.js";
import type { Stream } from "../segments/segment-format.js";
import type { KeptStream, SegmentSet } from "../segments/segment-set.js";
import type { StreamPack } from "../segments/stream-pack.js";
import { coverageOf } from "../segments/stream-ranges.js";
import type { StreamTable } from "../streams/stream-table.js";
import { temporaryCopyOf, temporaryCopyText } from "../temporary-copies.js";
import { mayBeInRange, type NamedStream, overlaps, SEGMENT_PROBLEMS } from "./describe-kept.js";
import { DistinctRanges, type ReadStream } from "./distinct-ranges.js";
import type { FileSnapshot } from "./file-snapshot.js";
import { keptName } from "./kept-names.js";
import { inAnyZone } from "./stream-zones.js";

export interface StreamFilter {
  readonly request: DescribeRequest;
  /** Whether `--exclude` covers a path, or the submitter may not read it. */
  excludes(path: string): boolean;
  /** Replaces the test of the glob against paths. */
  readonly selects?: (stream: Stream) => boolean;
}

/** The latest state of a stream, which may be newer than that in its segments. */
interface StreamState {
  readonly stream: Stream;
  readonly isGone: boolean;
}

type Match = NamedStream & StreamState;

const globOf = ({ glob, isExact }: DescribeRequest): Glob =>
  compileLogGlob({ glob: storedGlobOf(glob) ?? glob, isExact });
const secondOf = ({ mtimeMs }: Stream): number => Math.floor(mtimeMs / 1000);
const baseName = ({ stream, isGone }: StreamState): string => (isGone ? keptName(stream) : stream.path);

/**
 * Names the candidates, and returns those that the glob matches by their name or by the last path of their file. A name that
 * occurs twice in the set gets a part of the ID as a suffix, whichever streams are candidates.
 */
function matching(
  candidates: readonly Readonly<KeptStream>[],
  set: SegmentSet,
  stateOf: (kept: Readonly<KeptStream>) => StreamState,
  { request, excludes, selects }: StreamFilter,
): readonly Match[] {
  const seconds = new Set(candidates.map((kept) => secondOf(stateOf(kept).stream)));
  const sorted = [...seconds].sort((one, other) => one - other);
  const countUpTo = (ms: number): number => countBefore(sorted, (second) => second * 1000 <= ms);
  set.streams.unpack(({ mtimes }) => countUpTo(mtimes[1]) > countUpTo(mtimes[0] - 1000));
  const counts = new Map<string, number>();
  for (const kept of set.streams.unpacked) {
    const state = stateOf(kept);
    // Names from different seconds differ, so most streams need not be named.
    if (kept.frames.length === 0 || (state.isGone && !seconds.has(secondOf(state.stream)))) continue;
    const name = baseName(state);
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const { matches } = globOf(request);
  return candidates.flatMap((kept) => {
    const state = stateOf(kept);
    const { id, path, log, withdrawn } = state.stream;
    const base = baseName(state);
    const name = (counts.get(base) ?? 1) === 1 ? base : `${base}-${id.slice(0, 8)}`;
    const isMatch =
      kept.frames.length > 0 &&
      (withdrawn === undefined || storedGlobOf(request.glob) !== undefined) &&
      (selects?.(state.stream) ?? [path, base, name].some(matches)) &&
      !excludes(path) &&
      !excludes(log);
    return isMatch ? { stream: state.stream, isGone: state.isGone, kept, path: name } : [];
  });
}

/** By glob and rights. A rule repeats its query, and reading all packs takes a second. */
const packMatches = new WeakMap<StreamPack, Cache<string, boolean>>();

/** Returns a test of whether {@link matching} may accept a stream of a pack. */
function packFilter({ request, excludes, selects }: StreamFilter): (pack: StreamPack) => boolean {
  const rights = request.submitter?.sources ?? "all";
  if (selects !== undefined || (request.glob === "**" && rights === "all")) return () => true;
  const key = JSON.stringify([request.glob, request.isExact, rights]);
  const { matches } = globOf(request);
  const mayMatch = (stream: Stream): boolean =>
    [stream.path, keptName(stream), `${keptName(stream)}-${stream.id.slice(0, 8)}`].some(matches) &&
    !excludes(stream.path);
  return (pack) => {
    const known = getOrCreate(
      packMatches,
      pack,
      () => new Cache({ ...CACHES.packMatches, bytesOf: (_, filter) => filter.length }),
    );
    return getOrCreate(known, key, () => pack.read().some(({ stream }) => mayMatch(stream)));
  };
}

const isInRange = (pack: StreamPack, { format, extent }: DescribeRequest): boolean =>
  pack.requested !== withoutMasks(format) ||
  !maySkip("time-summary") ||
  overlaps(inAnyZone(pack.times, pack.mtimes[1]), extent);

/** Unpacks what {@link selectStreams} will need. That can take seconds, so it lets other work run after each pack. */
export async function unpackStreams(set: SegmentSet, filter: StreamFilter, pause: () => Promise<void>): Promise<void> {
  const mayMatch = packFilter(filter);
  for (const pack of set.streams.packs.filter((one) => isInRange(one, filter.request))) {
    if (mayMatch(pack)) set.streams.unpack((one) => one === pack);
    await pause();
  }
}

/** Returns the streams in the time range, and the newest, which has the columns of an empty result. */
function candidatesOf(set: SegmentSet, request: DescribeRequest): readonly Readonly<KeptStream>[] {
  const candidates: Readonly<KeptStream>[] = [];
  let newest: Readonly<KeptStream> | undefined;
  for (const kept of set.streams.unpacked) {
    if (kept.frames.length === 0) continue;
    if (mayBeInRange(kept, request)) candidates.push(kept);
    else if (newest === undefined || kept.stream.mtimeMs > newest.stream.mtimeMs) newest = kept;
  }
  return newest === undefined ? candidates : [...candidates, newest];
}

export interface Selection {
  /** Streams outside the time range may be omitted, unless nothing else matches. */
  readonly streams: readonly NamedStream[];
  /** The listed paths that must not be read, because the segments answer for them. */
  readonly replaced: readonly string[];
  /** Sentences to show with the result. */
  readonly notes: readonly string[];
}

/** Without `live`, the node is absent, and the segments answer for all its files. */
export function selectStreams(
  set: SegmentSet,
  filter: StreamFilter,
  live?: FileSnapshot & Pick<StreamTable, "copies">,
): Selection {
  const { request } = filter;
  const entryOf = ({ stream }: Readonly<KeptStream>): Stream => live?.copies.get(stream.id)?.stream ?? stream;
  const stateOf = (kept: Readonly<KeptStream>): StreamState => {
    const stream = entryOf(kept);
    const hasNoFile =
      live !== undefined &&
      (!live.copies.has(stream.id) ||
        (live.holders.get(stream.id)?.hasRest ?? (live.readPaths.has(stream.path) && !live.unlisted.has(stream.id))));
    return { stream, isGone: stream.isGone || hasNoFile };
  };
  const isServed = ({ stream: { id } }: Readonly<KeptStream>): boolean =>
    !live?.unlisted.has(id) && live?.holders.get(id)?.hasRest !== false;
  const mayMatch = packFilter(filter);
  set.streams.unpack((pack) => isInRange(pack, request) && mayMatch(pack));
  const outOfRange = (): readonly Match[] => {
    for (const pack of set.streams.packs.toSorted((one, other) => other.mtimes[1] - one.mtimes[1])) {
      if (!mayMatch(pack)) continue;
      const found = matching([...set.streams.unpacked].filter(isServed), set, stateOf, filter);
      if (found.some(({ stream }) => stream.mtimeMs >= pack.mtimes[1])) return found;
      set.streams.unpack((other) => other === pack);
    }
    return matching([...set.streams.unpacked].filter(isServed), set, stateOf, filter);
  };
  const inRange = matching(candidatesOf(set, request).filter(isServed), set, stateOf, filter);
  const matches = inRange.length > 0 || live?.holders.size ? inRange : outOfRange();
  // The streams of a journal neither repeat nor replace each other.
  if (storedGlobOf(request.glob) !== undefined || (filter.selects !== undefined && live === undefined))
    return { streams: matches, replaced: [], notes: [] };
  const served = matches.map((match): Match & ReadStream => {
    const fileBytes = live?.holders.get(match.stream.id)?.bytes ?? 0;
    const [first, last] = [match.kept.frames[0], match.kept.frames.at(-1)];
    return {
      ...match,
      fileBytes,
      offered: { start: Math.max(fileBytes, first?.offset ?? 0), end: (last?.offset ?? 0) + (last?.bytes ?? 0) },
    };
  });
  const held = [...(live?.holders ?? [])].flatMap(([id, holder]) => {
    const stream = live?.copies.get(id)?.stream;
    return stream === undefined ? [] : { ...holder, stream, fileBytes: holder.bytes, offered: undefined };
  });
  const repeating = [...set.streams.unpacked, ...(live?.copies.values() ?? [])].filter(
    ({ stream }) => stream.repeats !== undefined,
  );
  const distinct = new DistinctRanges(
    [...held, ...served],
    repeating.map(({ stream }) => stream),
    {
      entryOf: (id) => (live?.copies.get(id) ?? set.streams.get(id))?.stream,
      forgottenOf(id) {
        const kept = set.streams.get(id);
        return kept === undefined ? [] : forgottenRanges(kept.stream, kept.frames);
      },
    },
  );
  const decoded = held.flatMap(({ stream, path, bytes, kind }): readonly NamedStream[] => {
    const kept = set.streams.get(stream.id);
    const isBetter = kind === "decoded" && kept !== undefined && readsJson(request.format) && isWhole(kept, bytes);
    return kept !== undefined && (isBetter || kind === "damaged")
      ? [{ kept, path, ranges: [{ start: 0, end: bytes }] }]
      : [];
  });
  const temporaryCopies = [...held, ...served].flatMap(({ stream }) => {
    if ((stream.copiedAs ?? stream.erasedCopy) === undefined) return [];
    const hasFrames = Boolean(set.streams.get(stream.id)?.frames.length);
    const copy = temporaryCopyOf(stream, hasFrames, set.segments.at(-1)?.endMs ?? 0);
    if (copy === undefined) return [];
    return temporaryCopyText(filter.excludes(copy.temporary) ? { ...copy, temporary: undefined } : copy);
  });
  return {
    streams: [...served.map((one) => ({ kept: one.kept, path: one.path, ranges: distinct.rangesOf(one) })), ...decoded],
    replaced: [...(live?.dropped ?? []), ...decoded.map(({ path }) => path)],
    notes: [...(live?.notes ?? []), ...distinct.notes(request.source), ...new Set(temporaryCopies)],
  };
}

function isWhole({ frames }: Readonly<KeptStream>, bytes: number): boolean {
  const [first] = coverageOf(frames);
  return first?.start === 0 && first.end >= bytes;
}

/** Reports the segments without a footer that may have lines in the extent. */
export const unreadableSegments = (set: SegmentSet, extent: Extent | undefined): Required<Listing>["unreadable"] =>
  [...set.unreadable.values()]
    .filter((segment) => !set.isSuperseded(segment) && overlaps(set.timesAround(segment), extent))
    .map(({ location, problem, first }) => ({
      part: `segment ${first}`,
      problem: `${location} ${SEGMENT_PROBLEMS[problem]}`,
    }));
