/** Keeps the forgotten lines of a log out of the stream of its edited version. */

import type { ByteRange } from "../../job/tree.js";
import type { OpenText } from "../../sources/follow/file-text.js";
import { alignVersions } from "../sameness/align-versions.js";
import { type ComparedText, rewrittenRange } from "../sameness/rewritten-range.js";
import { FRAME_BYTES } from "../segments/segment-format.js";
import { coverageOf, subtract, union } from "../segments/stream-ranges.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import type { StreamTable } from "../streams/stream-table.js";
import { type Coding, DecodedFile } from "./decoded-file.js";
import type { StreamMatcher } from "./stream-matcher.js";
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
    return { size, read: (offset, length) => text.read(offset, length) };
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

/**
 * Returns the ranges of an open file's text that must not be kept, or undefined if it is not an edit of a log with forgotten
 * lines. It yields after each read. `nowMs` is monotonic.
 */
export async function* forgottenIn(
  file: TrackedFile,
  coding: Coding,
  matcher: StreamMatcher,
  nowMs: number,
): AsyncGenerator<void, readonly ByteRange[] | "unfinished" | undefined> {
  // The replaced file may have been moved aside under any name.
  for (const copy of new Set([...matcher.predecessorsOf(file).toReversed(), ...[file.replaced?.copy ?? []].flat()])) {
    const [forgotten, format] = [union([...holesOf(copy), ...matcher.forgottenInOriginalsOf(copy)]), copy.recordFormat];
    if (forgotten.length === 0 || file.text === undefined) continue;
    const [old, next] = [matcher.textOf(copy), await comparedText(file.text, file.stat.size, coding)];
    const range = await rewrittenRange(old, next, format);
    const isWritten =
      nowMs - file.changedAtMs < WRITING_MS.idle && nowMs - file.seenAtMs < WRITING_MS[range ? "edit" : "unknown"];
    if (isWritten && (range?.end ?? next.size) < old.size) return "unfinished";
    if (range === undefined) continue;
    // The new version may start with forgotten lines.
    const start = forgotten.find((hole) => !old.isWhole && hole.end === range.start)?.start ?? range.start;
    return yield* alignVersions(old, next, { forgotten, start, format });
  }
  return undefined;
}
