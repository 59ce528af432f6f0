/**
 * systemd creates a unit for each login, container and connection, so a journal can have thousands of tiny streams. So can a month of pods.
 * A job reads
 * them in bundles (see `job/bundled-files.ts`), because each file of a manifest has a cost of its own. Bundles are formed after
 * globs and rights have selected the streams, and are never stored. The ID of a bundle lists its streams and their sizes.
 */

import { digestOf } from "../../base/digest.js";
import { DAY_MS } from "../../base/time-units.js";
import { type BundledFile, MIN_UNBUNDLED_LOGS } from "../../job/bundled-files.js";
import { containerIdOf } from "../../job/containers.js";
import type { ByteRange } from "../../job/tree.js";
import type { Stream } from "../segments/segment-format.js";
import { type KeptFrame, KeptStream } from "../segments/segment-set.js";
import { coverageOf } from "../segments/stream-ranges.js";
import { keptName } from "./kept-names.js";

/** A stream, and the path under which a query sees it. */
export interface NamedStream {
  readonly path: string;
  readonly kept: Readonly<KeptStream>;
  /** What the query reads of it. By default, everything. */
  readonly ranges?: readonly ByteRange[];
}

/** In a bundle, a frame has another offset than the `original` in its stream. */
export type PlacedFrame = KeptFrame & { readonly original?: KeptFrame };

/** The most streams in a bundle. A query with fewer short streams has no bundles. */
const BUNDLE_STREAMS = 256;
/** The kubelet rotates a log at 10 MiB. */
const MAX_STREAM_BYTES = { journal: 64 * 1024, file: 16 * 1024 * 1024 };

const isBundle = (id: string): boolean => id.includes(":");

function membersOf(bundle: string): readonly (ByteRange & { readonly id: string })[] {
  let end = 0;
  return bundle.split(",").map((member) => {
    const [id = "", size] = member.split(":");
    end += Number(size);
    return { id, start: end - Number(size), end };
  });
}

/** Returns the frames of a stream or a bundle. Text that was appended since the bundle was formed is cut off. */
export function framesIn(
  id: string,
  framesOf: (stream: string) => readonly KeptFrame[] | undefined,
): readonly PlacedFrame[] {
  if (!isBundle(id)) return framesOf(id) ?? [];
  const frames: PlacedFrame[] = [];
  for (const { id: stream, start, end } of membersOf(id)) {
    for (const original of framesOf(stream) ?? []) {
      const { at, storedBytes, crc32, lines, times, segment, holes } = original;
      const offset = start + original.offset;
      const bytes = Math.min(original.bytes, end - offset);
      if (bytes > 0 && holes === undefined)
        frames.push({ stream, offset, bytes, at, storedBytes, crc32, lines, times, segment, original });
    }
  }
  return frames;
}

/** Returns undefined for a single stream, and `expired` if a stream of the bundle no longer exists. */
export function bundledFilesOf(
  id: string,
  source: string,
  pathOf: (stream: string) => string | undefined,
): readonly BundledFile[] | "expired" | undefined {
  if (!isBundle(id)) return undefined;
  const files: BundledFile[] = [];
  for (const { id: stream, start, end } of membersOf(id)) {
    const path = pathOf(stream);
    if (path === undefined) return "expired";
    files.push({ fileName: `${source}:${path}`, start, end });
  }
  return files;
}

/** The name of a Docker container is not in its path, so a bundle would lose it. */
const isPlainRemoved = ({ path, isGone, format, directives, forgotten }: Stream): boolean =>
  isGone && format?.timedFrom === 0 && (directives ?? forgotten ?? containerIdOf(path)) === undefined;

/** Returns its size if it is a short stream of a journal or of a removed file that the query reads whole, and otherwise 0. */
function bundledBytes({ path, kept: { stream, frames }, ranges }: NamedStream): number {
  if (
    (stream.units === undefined ? !isPlainRemoved(stream) || path !== keptName(stream) : path !== stream.path) ||
    stream.format === undefined ||
    stream.format.encoding !== undefined
  )
    return 0;
  const [only, second] = coverageOf(frames);
  if (
    only?.start !== 0 ||
    second !== undefined ||
    only.end > MAX_STREAM_BYTES[stream.units === undefined ? "file" : "journal"]
  )
    return 0;
  return ranges === undefined || (ranges[0]?.start === 0 && ranges[0].end >= only.end) ? only.end : 0;
}

function bundleOf(members: readonly NamedStream[]): readonly NamedStream[] {
  const last = members.at(-1);
  if (members.length < 2 || last?.kept.stream.format === undefined) return members;
  const id = members.map((one) => `${one.kept.stream.id}:${bundledBytes(one)}`).join();
  const isSampled = members.every(
    (one) => one.kept.stream.format?.isFullySampled && one.kept.stream.format.sampledBytes >= bundledBytes(one),
  );
  const format = { ...last.kept.stream.format, sampledBytes: isSampled ? Number.POSITIVE_INFINITY : 0 };
  const kept = new KeptStream({ ...last.kept.stream, id, format, pod: undefined });
  const frames = new Map(members.map((one) => [one.kept.stream.id, one.kept.frames]));
  for (const frame of framesIn(id, (stream) => frames.get(stream))) kept.add(frame);
  // The sides of a join may select other streams, and tell their files apart by name.
  // A filter on pods must not judge a bundle by the path of one member.
  const name =
    last.kept.stream.units === undefined
      ? `${members.length} removed logs`
      : `${last.path} and ${members.length - 1} more`;
  return [{ path: `${name} (${digestOf(id).slice(0, 8)})`, kept }];
}

/** Replaces the short streams of each day and format with bundles, in the order of time, so that old bundles stay cached. */
export function inBundles(streams: readonly NamedStream[], bundlesLogs = false): readonly NamedStream[] {
  const isEntries = ({ kept }: NamedStream): boolean => kept.stream.units !== undefined;
  const logs = bundlesLogs ? streams.filter((one) => !isEntries(one) && bundledBytes(one) > 0) : [];
  logs.sort((left, right) => right.kept.stream.mtimeMs - left.kept.stream.mtimeMs);
  const short = new Set([
    ...streams.filter((one) => isEntries(one) && bundledBytes(one) > 0),
    ...logs.slice(MIN_UNBUNDLED_LOGS),
  ]);
  if (short.size < BUNDLE_STREAMS) return streams;
  const bundles: NamedStream[][] = [];
  const open = new Map<string | undefined, Map<string, NamedStream[]>>();
  for (const one of [...short].sort((left, right) => left.kept.stream.mtimeMs - right.kept.stream.mtimeMs)) {
    const { mtimeMs, format } = one.kept.stream;
    const alike = open.get(format?.format) ?? new Map<string, NamedStream[]>();
    const key = `${Math.floor(mtimeMs / DAY_MS)} ${format?.requested} ${format?.doubts}`;
    const bundle = alike.get(key) ?? [];
    if (bundle.push(one) === 1) bundles.push(bundle);
    open.set(format?.format, alike.set(key, bundle.length < BUNDLE_STREAMS ? bundle : []));
  }
  return [...streams.filter((one) => !short.has(one)), ...bundles.flatMap(bundleOf)];
}
