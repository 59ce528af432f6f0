/** Finds what a file has taken from other logs, and keeps their forgotten lines out of its stream. */

import { bytesOf, subtract, union } from "../../job/byte-ranges.js";
import type { ByteRange } from "../../job/tree.js";
import type { OpenText } from "../../sources/follow/file-text.js";
import { alignVersions } from "../sameness/align-versions.js";
import type { SourceLog } from "../sameness/changed-forgotten.js";
import { movedForgotten } from "../sameness/moved-forgotten.js";
import type { ComparedText } from "../sameness/rewritten-range.js";
import { areCopies } from "../sameness/verdict.js";
import { FRAME_BYTES, type Stream } from "../segments/segment-format.js";
import { coverageOf } from "../segments/stream-ranges.js";
import type { CopierContext } from "../streams/copier.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import type { StreamTable } from "../streams/stream-table.js";
import { type Coding, DecodedFile } from "./decoded-file.js";
import { type MergedLog, mergeCandidates, mergedLogs } from "./merged-logs.js";
import { NewVersion, timesOf } from "./new-version.js";
import type { Predecessor, StreamMatcher } from "./stream-matcher.js";
import type { TrackedFile } from "./tracked-file.js";

/** A file that has changed within `idle` may be half written. It is awaited longer if it is known to be an `edit`. */
const WRITING_MS = { idle: 150, unknown: 500, edit: 5_000 };
/** An archive or a document is compared in memory, up to this size of its text. */
const MAX_DECODED_BYTES = 64 * 2 ** 20;

/** Release 0.3 does not mark what it has forgotten, so every range between two frames counts. */
function holesOf(copy: StreamCopy): readonly ByteRange[] {
  const coverage = coverageOf(copy.sealedFrames());
  const { first, last } = copy.stream.forgotten ?? {};
  const start = Math.min(first?.start ?? Infinity, coverage[0]?.start ?? Infinity);
  return subtract([{ start, end: Math.max(last?.end ?? 0, coverage.at(-1)?.end ?? 0) }], coverage);
}

export async function comparedText(text: OpenText, size: number, coding: Coding): Promise<ComparedText> {
  if ((coding.compression ?? coding.form) === undefined)
    return { size, read: (offset, length) => text.read(offset, Math.max(0, Math.min(length, size - offset))) };
  const [decoded, parts] = [new DecodedFile(text, coding), [] as Buffer[]];
  try {
    while ((parts.at(-1)?.length ?? FRAME_BYTES) >= FRAME_BYTES && parts.length * FRAME_BYTES < MAX_DECODED_BYTES)
      parts.push(await decoded.next(size));
  } finally {
    decoded.close();
  }
  const all = Buffer.concat(parts);
  return { size: all.length, read: (offset, length) => all.subarray(offset, offset + length) };
}

/** Adds the ranges that were forgotten while the file had a temporary name. Call it when the file gets its new stream. */
export function takeOwnForgotten(
  found: readonly ByteRange[] | undefined,
  { origin }: TrackedFile,
  table: StreamTable,
): readonly ByteRange[] | undefined {
  const former = table.filter((stream) => stream.withdrawn !== undefined && stream.origin === origin);
  // The file may be truncated later, and get another text.
  for (const stream of former) table.open(stream).update({ origin: undefined, omitted: undefined });
  const own = former.flatMap(({ omitted = [] }) => omitted);
  return own.length === 0 ? found : union([...own, ...(found ?? [])]);
}

/** The streams that a file may have lines of. */
export interface Origins {
  readonly predecessors: readonly Predecessor[];
  /** The streams with whose whole text it starts, and that it is longer than. */
  readonly extended: readonly StreamCopy[];
  /** The streams that have all of its text. */
  readonly copies: readonly StreamCopy[];
  /** Whether it continues a stream. */
  readonly isContinued: boolean;
}

export interface TakenText {
  /** The ranges that must not be kept. Undefined if it has no lines of a log with forgotten ones. */
  readonly omitted: readonly ByteRange[] | undefined;
  readonly merged: readonly MergedLog[];
  /** The ranges of its predecessors that it has in place of them. */
  readonly replaced: ReadonlyMap<StreamCopy, Stream["rewritten"]>;
  /** The size of its text. */
  readonly bytes: number;
}

/** Returns what an open file has taken from its origins. It yields after each read. */
export async function* takenBy(
  file: TrackedFile,
  coding: Coding,
  { predecessors, extended, copies, isContinued }: Origins,
  { matcher, context: { table, clock } }: { readonly matcher: StreamMatcher; readonly context: CopierContext },
): AsyncGenerator<void, TakenText | "unfinished" | undefined> {
  const forgottenIn = (copy: StreamCopy): readonly ByteRange[] =>
    union([...holesOf(copy), ...matcher.forgottenInOriginalsOf(copy)]);
  // The replaced file may have been moved aside under any name.
  const aside = file.replaced?.copy;
  const isListed = aside === undefined || predecessors.some(({ copy }) => copy === aside);
  const all = [...predecessors.toReversed(), ...(isListed ? [] : [{ copy: aside, needsLines: false }])];
  const mayMerge = coding.form === undefined;
  const wanted = all.filter(({ copy }) => mayMerge || forgottenIn(copy).length > 0);
  if (file.text === undefined || wanted.length + (mayMerge ? extended.length : 0) === 0) return undefined;
  const version = new NewVersion(await comparedText(file.text, file.stat.size, coding));
  const isWritten = (isEdit: boolean): boolean =>
    clock.nowMs() - file.changedAtMs < WRITING_MS.idle &&
    clock.nowMs() - file.seenAtMs < WRITING_MS[isEdit ? "edit" : "unknown"];
  const replaced: Replaced[] = [];
  for (const { copy, needsLines } of wanted) {
    const [text, holes] = [matcher.textOf(copy), forgottenIn(copy)];
    if (holes.length === 0 && (await version.overlaps(copy)) === false) continue;
    const range = yield* version.rangeOf(copy, text, needsLines);
    if (holes.length > 0 && isWritten(range !== undefined) && (range?.end ?? version.text.size) < text.size)
      return "unfinished";
    if (range !== undefined) replaced.push({ copy, text, holes, times: timesOf(copy), range });
  }
  const known = [...new Set([...replaced.map(({ copy }) => copy), ...extended])];
  const withNeighbors = !isContinued && replaced.some(({ text }) => text.size < version.text.size);
  const nearby = known.length === 0 || !mayMerge ? [] : await mergeCandidates(version, known, { table, withNeighbors });
  const candidates = nearby.filter((copy) => !copies.includes(copy));
  if (candidates.length > 0 && isWritten(false) && clock.wallMs() - file.stat.mtimeMs < WRITING_MS.idle)
    return "unfinished";
  // No review hides a file that was moved aside, or rotated before the log was removed.
  const unhidden = known.filter((copy) => copy === aside && !isListed && mayMerge);
  const sources = { replaced: replaced.map(({ copy }) => copy), extended };
  const merged = yield* mergedLogs(version, sources, [...unhidden, ...candidates], matcher);
  // The file also starts with the backups and the earlier versions of a log that it replaces.
  const precedes = (copy: StreamCopy, { copy: old, times }: Replaced): boolean =>
    copy !== old && !areCopies(copy.stream, old.stream) && (timesOf(copy)?.[0] ?? 0) < (times?.[0] ?? 1);
  const prefixes = extended.filter((copy) => replaced.every((one) => precedes(copy, one)));
  const others = [...prefixes, ...merged.flatMap(({ copy }) => (unhidden.includes(copy) ? [] : copy))].map((copy) => ({
    copy,
    text: matcher.textOf(copy),
    holes: forgottenIn(copy),
    times: timesOf(copy),
  }));
  const omitted = replaced.length + merged.length === 0 ? undefined : yield* omittedIn(version.text, replaced, others);
  return {
    omitted,
    merged,
    replaced: new Map(replaced.map(({ copy, range }) => [copy, range])),
    bytes: version.text.size,
  };
}

type Origin = SourceLog & { readonly copy: StreamCopy };
type Replaced = Origin & { readonly range: NonNullable<Stream["rewritten"]> };

async function* omittedIn(
  next: ComparedText,
  replaced: readonly Replaced[],
  others: readonly Origin[],
): AsyncGenerator<void, readonly ByteRange[] | undefined> {
  const hasHoles = ({ holes }: Origin): boolean => holes.length > 0;
  const edited = replaced.find(hasHoles) ?? replaced[0];
  // Those with the same times are other versions of the same log.
  const isApart = ({ times }: Origin): boolean =>
    times !== undefined && edited?.times !== undefined && (times[1] <= edited.times[0] || edited.times[1] <= times[0]);
  const logs = [...others, ...replaced.filter((one) => one === edited || isApart(one))];
  const format = logs.find(hasHoles)?.copy.recordFormat;
  if (format === undefined) return undefined;
  const from = logs.length > 1 ? undefined : edited?.range.start;
  const { proven, suspected } = yield* movedForgotten(logs, next, { format, start: from });
  if (edited === undefined || suspected !== undefined) return suspected;
  const { text, holes: forgotten, range } = edited;
  // The new version may start with forgotten lines.
  const start = forgotten.find((hole) => !text.isWhole && hole.end === range.start)?.start ?? range.start;
  const aligned = yield* alignVersions(text, next, { forgotten, start, format });
  // An edit may have moved nothing but forgotten lines.
  return bytesOf(proven) >= bytesOf(forgotten) ? proven : union([...aligned, ...proven]);
}
