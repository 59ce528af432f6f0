/** Decides which streams a query reads from segments, and under which names. It reads the others from their files. */

import { compileGlob } from "../../base/glob.js";
import { uncompressedPath } from "../../base/rotated-names.js";
import type { Extent } from "../../job/extent.js";
import { storedGlobOf } from "../../job/stored-view.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import { unreadableFile } from "../../sources/model/unreadable-file.js";
import type { SourceCopier } from "../copying/source-copier.js";
import type { Stream } from "../segments/segment-format.js";
import type { KeptStream, SegmentSet } from "../segments/segment-set.js";
import { mayBeInRange, type NamedStream, overlaps, SEGMENT_PROBLEMS } from "./describe-kept.js";
import { coverageOf } from "./kept-version.js";

/** Matches the suffix of `app.log.1` and `0.log.20260302-101010`. The digits in `worker.1.log` may be part of its name. */
const ROTATION_SUFFIX = /(?<=[.][a-z]+)[._-]\d[\d._T:-]*$/i;

const names = new WeakMap<Stream, string>();

/** Returns the name of a log without a file, such as `app.log-20260302T101500Z`. The time is that of its last write. */
export const keptNameAt = (log: string, mtimeMs: number): string =>
  `${uncompressedPath(log).replace(ROTATION_SUFFIX, "")}-${new Date(mtimeMs).toISOString().replace(/[-:]|\.\d+/g, "")}`;

function keptName(stream: Stream): string {
  const name = names.get(stream) ?? keptNameAt(stream.log, stream.mtimeMs);
  names.set(stream, name);
  return name;
}

export interface StreamFilter {
  readonly request: DescribeRequest;
  /** Whether `--exclude` covers a path, or the submitter may not read it. */
  excludes(path: string): boolean;
}

/** The latest state of a stream, which may be newer than that in its segments. */
interface StreamState {
  readonly stream: Stream;
  readonly isGone: boolean;
}

type Match = NamedStream & StreamState;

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
  { request, excludes }: StreamFilter,
): readonly Match[] {
  const seconds = new Set(candidates.map((kept) => secondOf(stateOf(kept).stream)));
  const counts = new Map<string, number>();
  for (const kept of set.streams.values()) {
    const state = stateOf(kept);
    // Names from different seconds differ, so most streams need not be named.
    if (state.isGone && !seconds.has(secondOf(state.stream))) continue;
    const name = baseName(state);
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const { matches } = compileGlob(storedGlobOf(request.glob) ?? request.glob);
  return candidates.flatMap((kept) => {
    const state = stateOf(kept);
    const { id, path, log } = state.stream;
    const base = baseName(state);
    const name = counts.get(base) === 1 ? base : `${base}-${id.slice(0, 8)}`;
    const isMatch = [path, base, name].some(matches) && !excludes(path) && !excludes(log);
    return isMatch ? { ...state, kept, path: name } : [];
  });
}

/** Returns the streams in the time range, those that `isRequired` accepts, and the newest, which has the columns of an empty result. */
function candidatesOf(
  set: SegmentSet,
  request: DescribeRequest,
  isRequired: (id: string) => boolean = () => false,
): readonly Readonly<KeptStream>[] {
  const candidates: Readonly<KeptStream>[] = [];
  let newest: Readonly<KeptStream> | undefined;
  for (const kept of set.streams.values()) {
    if (mayBeInRange(kept, request) || isRequired(kept.stream.id)) candidates.push(kept);
    else if (newest === undefined || kept.stream.mtimeMs > newest.stream.mtimeMs) newest = kept;
  }
  return newest === undefined ? candidates : [...candidates, newest];
}

/** Returns the streams of a node that is absent. Those outside the time range may be omitted, unless no other one matches. */
export function streamsOfAbsent(set: SegmentSet, filter: StreamFilter): readonly NamedStream[] {
  const stateOf = ({ stream }: Readonly<KeptStream>): StreamState => ({ stream, isGone: stream.isGone });
  const streams = matching(candidatesOf(set, filter.request), set, stateOf, filter);
  return streams.length > 0 ? streams : matching([...set.streams.values()], set, stateOf, filter);
}

export interface Selection {
  /** Streams outside the time range may be omitted, unless nothing else matches. */
  readonly streams: readonly NamedStream[];
  /** The listed archives that are read from segments instead, which have time bounds and an index. */
  readonly replaced: readonly string[];
  /** The paths of the streams that lost or regained their file during the listing, which must be repeated. */
  readonly unsettled: readonly string[];
}

/** `listed` are the paths that the glob matched in a listing that began after the change with the number `seenChange`. */
export function selectStreams(
  set: SegmentSet,
  copier: SourceCopier,
  filter: StreamFilter,
  { listed, seenChange }: { readonly listed: ReadonlySet<string>; readonly seenChange: number },
): Selection {
  const copies = new Map([...copier.copies].map((copy) => [copy.id, copy]));
  const covered = new Set([...copies.values()].flatMap(({ covers, isGone }) => (isGone ? [] : (covers ?? []))));
  const stateOf = ({ stream }: Readonly<KeptStream>): StreamState => {
    const copy = copies.get(stream.id);
    return { stream: copy?.stream ?? stream, isGone: (copy?.isGone ?? true) && !covered.has(stream.id) };
  };
  const hasChanged = (id: string): boolean => copier.changeOf(id) > seenChange;
  const select = (candidates: readonly Readonly<KeptStream>[]): Selection => {
    const matches = matching(candidates, set, stateOf, filter);
    const matched = new Set(matches.map(({ kept }) => kept));
    const unsettled = candidates.flatMap((kept) => {
      const { id, log, path } = stateOf(kept).stream;
      return hasChanged(id) && (matched.has(kept) || listed.has(log)) ? path : [];
    });
    const archives = matches.filter(({ kept, stream, isGone }) => {
      const copy = copies.get(stream.id);
      return !isGone && copy?.archive === "imported" && listed.has(stream.path) && isWhole(kept, copy.keptBytes);
    });
    return {
      streams: [
        ...matches.filter(({ isGone }) => isGone),
        ...archives.map(({ kept, stream }) => ({ kept, path: stream.path })),
      ],
      replaced: archives.map(({ stream }) => stream.path),
      unsettled,
    };
  };
  const selection = select(candidatesOf(set, filter.request, (id) => copies.has(id) || hasChanged(id)));
  return selection.streams.length > 0 || listed.size > 0 ? selection : select([...set.streams.values()]);
}

function isWhole({ frames }: Readonly<KeptStream>, bytes: number): boolean {
  const [first] = coverageOf(frames);
  return first?.start === 0 && first.end === bytes;
}

/** Reports the segments without a footer that may have lines in the extent. */
export const unreadableSegments = (set: SegmentSet, extent: Extent | undefined): readonly FileDescription[] =>
  [...set.unreadable.values()]
    .filter((segment) => !set.isSuperseded(segment) && overlaps(set.timesAround(segment), extent))
    .map(({ location, problem, first }) =>
      unreadableFile(`(segment ${first})`, `${location} ${SEGMENT_PROBLEMS[problem]}`),
    );
