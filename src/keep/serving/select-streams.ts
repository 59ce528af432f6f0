/** Decides which streams a query reads from segments, and under which names. It reads the others from their files. */

import { compileGlob } from "../../base/glob.js";
import { uncompressedPath } from "../../base/rotated-names.js";
import type { Extent } from "../../job/extent.js";
import type { FileDescription } from "../../ports/source-catalog.js";
import { unreadableFile } from "../../sources/model/unreadable-file.js";
import type { SourceCopier } from "../copying/source-copier.js";
import type { Gap, Stream } from "../segments/segment-format.js";
import type { KeptStream, SegmentSet } from "../segments/segment-set.js";
import { type NamedStream, overlaps } from "./describe-kept.js";
import { coverageOf } from "./kept-version.js";

/** Matches the suffix of `app.log.1` and `0.log.20260302-101010`. The digits in `worker.1.log` may be part of its name. */
const ROTATION_SUFFIX = /(?<=[.][a-z]+)[._-]\d[\d._T:-]*$/i;

const names = new WeakMap<Stream, string>();

/** Returns the name of a stream without a file, such as `app.log-20260302T101500Z`. The time is that of its last write. */
function keptName(stream: Stream): string {
  const known = names.get(stream);
  if (known !== undefined) return known;
  const time = new Date(stream.mtimeMs).toISOString().replace(/[-:]|\.\d+/g, "");
  const name = `${uncompressedPath(stream.log).replace(ROTATION_SUFFIX, "")}-${time}`;
  names.set(stream, name);
  return name;
}

/** Appends part of the ID to names that occur twice. */
function distinct(streams: readonly NamedStream[]): readonly NamedStream[] {
  const counts = new Map<string, number>();
  for (const { path } of streams) counts.set(path, (counts.get(path) ?? 0) + 1);
  return streams.map((one) =>
    counts.get(one.path) === 1 ? one : { ...one, path: `${one.path}-${one.kept.stream.id.slice(0, 8)}` },
  );
}

export interface StreamFilter {
  readonly glob: string;
  /** Whether `--exclude` covers a path. */
  excludes(path: string): boolean;
}

/** A glob matches a stream without a file if it matches its name, or the last path of its file. */
function matcherOf({ glob, excludes }: StreamFilter): (stream: Stream, name: string) => boolean {
  const { matches } = compileGlob(glob);
  return ({ path, log }, name) => (matches(path) || matches(name)) && !excludes(path) && !excludes(log);
}

/** Returns all streams of a node that is absent. */
export function streamsOfAbsent(set: SegmentSet, filter: StreamFilter): readonly NamedStream[] {
  const isMatch = matcherOf(filter);
  const named = [...set.streams.values()].map((kept) => ({
    kept,
    path: kept.stream.isGone ? keptName(kept.stream) : kept.stream.path,
  }));
  return distinct(named.filter(({ kept, path }) => isMatch(kept.stream, path)));
}

export interface Selection {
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
  const isMatch = matcherOf(filter);
  const copies = new Map([...copier.copies].map((copy) => [copy.id, copy]));
  const covered = new Set([...copies.values()].flatMap(({ covers, isGone }) => (isGone ? [] : (covers ?? []))));
  const streams: NamedStream[] = [];
  const replaced: string[] = [];
  const unsettled: string[] = [];
  for (const [id, kept] of set.streams) {
    const copy = copies.get(id);
    const stream = copy?.stream ?? kept.stream;
    const isGone = (copy?.isGone ?? true) && !covered.has(id);
    const path = isGone ? keptName(stream) : stream.path;
    if (copier.changeOf(id) > seenChange && (isMatch(stream, path) || listed.has(stream.log)))
      unsettled.push(stream.path);
    if (!isMatch(stream, path)) continue;
    if (isGone) streams.push({ path, kept });
    else if (copy?.archive === "imported" && listed.has(path) && isWhole(kept, copy.keptBytes)) {
      streams.push({ path, kept });
      replaced.push(path);
    }
  }
  return { streams: distinct(streams), replaced, unsettled };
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
      unreadableFile(
        `(segment ${first})`,
        problem === "damaged"
          ? `${location} is damaged: restore it, or delete it to go on without its lines`
          : `${location} was written by a newer version of logmr`,
      ),
    );

const MAX_GAP_NOTES = 5;

const CAUSES: Readonly<Record<Gap["kind"], string>> = {
  truncated: "it was truncated",
  removed: "it was removed",
  downtime: "files changed while the node was not running",
  "segment-missing": "a segment is missing",
};

/** Returns an entry with a note for each gap in the extent. `node` is the node for which this one stands in. */
export function gapNotes(
  gaps: readonly Gap[],
  glob: string,
  extent: Extent | undefined,
  node?: string,
): readonly FileDescription[] {
  const { matches } = compileGlob(glob);
  const relevant = gaps.filter(
    ({ path, fromMs, toMs }) => overlaps([fromMs, toMs], extent) && (path === undefined || matches(path)),
  );
  const timeOf = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`;
  const on = node === undefined ? "" : ` on ${node}`;
  const notes = relevant.slice(-MAX_GAP_NOTES).map(({ kind, path, fromMs, toMs }) => {
    const lines = path === undefined ? "Lines" : `Lines of "${path}"`;
    return `${lines}${on} from ${timeOf(fromMs)} to ${timeOf(toMs + 999)} may be missing: ${CAUSES[kind]}.`;
  });
  if (relevant.length > notes.length)
    notes.push(`The kept logs${on} have ${relevant.length - notes.length} earlier gaps.`);
  return notes.map((note, index) => ({ ...unreadableFile(`(gap ${index + 1})`, note), note }));
}
