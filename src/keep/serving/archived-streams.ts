/** Counts a kept log once if a tar or ZIP archive in the same source contains it. The keeper itself does not open archives. */

import { posix } from "node:path";
import { crc32 } from "node:zlib";
import { getOrCreate } from "../../base/get-or-create.js";
import { groupBy } from "../../base/group-by.js";
import { rotationOf } from "../../base/rotated-names.js";
import { subtract } from "../../job/byte-ranges.js";
import type { ByteRange } from "../../job/tree.js";
import { takeTurn } from "../../runtime/thread-turns.js";
import { homeOf } from "../../sources/duplicates/copy-names.js";
import { type ReadAt, readRange } from "../../sources/files/read-at.js";
import type { KeptFrame } from "../segments/segment-set.js";
import { coverageOf } from "../segments/stream-ranges.js";
import type { NamedStream } from "./describe-kept.js";
import type { ListedFile } from "./file-snapshot.js";

/** ZIP stores modification times in steps of two seconds. */
const MTIME_PRECISION_MS = 2_000;

export interface ListedMember {
  /** The path of its archive. */
  readonly archive: string;
  readonly file: ListedFile;
}

/** Passes the text of a member to `use`. Resolves with undefined if it cannot be read. */
export type WithMember = <Result>(
  member: ListedMember,
  use: (read: ReadAt) => Promise<Result>,
) => Promise<Result | undefined>;

/** Whether each frame is in a member, by the member's version. */
const verdicts = new WeakMap<KeptFrame, Map<string, boolean>>();

const logNameOf = (path: string): string => homeOf(posix.basename(rotationOf(path).log));

/** Returns the listed files that are not among `filePaths`, the files of the source. */
export const membersOf = (listed: readonly ListedFile[], filePaths: ReadonlySet<string>): readonly ListedMember[] =>
  listed.flatMap((file) => {
    if (filePaths.has(file.path)) return [];
    const parents = Array.from(file.path.matchAll(/\//g), ({ index }) => file.path.slice(0, index));
    const archive = parents.find((parent) => filePaths.has(parent));
    return archive === undefined ? [] : { archive, file };
  });

/**
 * Removes from the streams the frames that a member repeats. Only a member with the name of the log is compared, if it has its size or
 * was modified while the log was written. If that does not prove all of the text to be the same, its archive gets a sentence in `notes`.
 */
export async function withoutArchived(
  streams: readonly NamedStream[],
  members: readonly ListedMember[],
  withMember: WithMember,
): Promise<{ readonly streams: readonly NamedStream[]; readonly notes: readonly string[] }> {
  const membersByName = groupBy(members, ({ file }) => logNameOf(file.path));
  const streamsByLog = groupBy(members.length === 0 ? [] : streams, ({ kept }) => kept.stream.log);
  const [remaining, doubtful]: [NamedStream[], Set<string>] = [[], new Set()];
  for (const named of streams) {
    const { stream } = named.kept;
    let ranges = named.ranges ?? [];
    const isAlike = ({ file }: ListedMember): boolean =>
      file.size === named.ranges?.at(-1)?.end || Math.abs(stream.mtimeMs - file.mtimeMs) <= MTIME_PRECISION_MS;
    const namesakes = ranges.length === 0 ? [] : (membersByName.get(logNameOf(stream.log)) ?? []);
    const isEarlier = ({ file }: ListedMember): boolean =>
      file.size < (named.ranges?.at(-1)?.end ?? 0) && wasCurrentAt(named, streamsByLog.get(stream.log), file.mtimeMs);
    const repeating: ListedMember[] = [];
    for (const member of namesakes.filter((one) => isAlike(one) || isEarlier(one))) {
      const repeated = await repeatedRanges(named, member, withMember);
      ranges = subtract(ranges, repeated);
      if (repeated.length > 0 || isAlike(member)) repeating.push(member);
    }
    for (const { archive, file } of repeating) if ((ranges[0]?.start ?? file.size) < file.size) doubtful.add(archive);
    remaining.push(repeating.length === 0 ? named : { ...named, ranges });
  }
  const remedy = "Move the archive out of the source, or start the node with --exclude for it.";
  const notes = [...doubtful].map(
    (archive) => `"${archive}" seems to contain a log that is also kept, so its lines may count twice. ${remedy}`,
  );
  return { streams: remaining, notes };
}

/** Whether a stream is the first of those of its log to end after a Unix time. */
function wasCurrentAt({ kept }: NamedStream, all: readonly NamedStream[] | undefined, timeMs: number): boolean {
  const endMs = kept.stream.mtimeMs;
  const endsBetween = ({ kept: { stream } }: NamedStream): boolean =>
    stream.mtimeMs >= timeMs && stream.mtimeMs < endMs;
  return timeMs <= endMs && all?.some(endsBetween) !== true;
}

/** Equal text is the same events only if it has two different timestamps. */
async function repeatedRanges(
  { kept }: NamedStream,
  member: ListedMember,
  withMember: WithMember,
): Promise<readonly ByteRange[]> {
  const { path, identity, size, mtimeMs, encoding } = member.file;
  if (encoding !== undefined) return [];
  const version = JSON.stringify([path, identity, size, mtimeMs]);
  const frames = kept.frames.filter(({ offset, bytes }) => offset + bytes <= size);
  const unknown = frames.filter((frame) => verdicts.get(frame)?.has(version) !== true);
  const compare = async (read: ReadAt): Promise<void> => {
    for (const frame of unknown) {
      await takeTurn();
      const isSame = crc32(readRange(read, frame.offset, frame.bytes)) === frame.textCrc32;
      getOrCreate(verdicts, frame, () => new Map()).set(version, isSame);
    }
  };
  if (unknown.length > 0) await withMember(member, compare);
  const repeated = frames.filter((frame) => verdicts.get(frame)?.get(version) === true);
  return new Set(repeated.flatMap(({ times }) => times ?? [])).size < 2 ? [] : coverageOf(repeated);
}
