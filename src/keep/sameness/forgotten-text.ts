/**
 * What remains of forgotten text. A checksum would confirm a guess of that text, so an outline replaces a stream's samples once
 * its file is gone. These functions are pure.
 */

import { intersect, subtract } from "../../job/byte-ranges.js";
import type { ByteRange } from "../../job/tree.js";
import { CHECKED_BYTES, type Fingerprint } from "../../sources/files/fingerprint.js";
import { edgeTimeOf } from "../../sources/sampling/seek-time.js";
import type { Footer, ForgottenSpan, Frame, KeptFile, Outline, Stream } from "../segments/segment-format.js";
import { coverageOf } from "../segments/stream-ranges.js";

type Frames = readonly Pick<Frame, "offset" | "bytes" | "holes">[];

/** `text` consists of whole lines, and is at the offset `start` of its stream. */
export function outlineOf(text: Buffer, start: number, format: string): Outline {
  const [first, last] = [edgeTimeOf(format, text, 0, "first"), edgeTimeOf(format, text, 0, "last")];
  const times =
    first === undefined || last === undefined ? undefined : ([Math.min(first, last), Math.max(first, last)] as const);
  return { start, end: start + text.length, times };
}

export const joinSpans = (one: ForgottenSpan, other = one): ForgottenSpan => ({
  first: one.first.start < other.first.start ? one.first : other.first,
  last: one.last.end > other.last.end ? one.last : other.last,
  leadingBytes: Math.max(one.leadingBytes ?? 0, other.leadingBytes ?? 0) || undefined,
});

/** Returns the size of the text at the start of a stream that is known to be forgotten. */
export const leadingBytesOf = (span: ForgottenSpan | undefined): number =>
  span?.leadingBytes ?? (span?.first.start === 0 ? span.first.end : 0);

/**
 * Returns that size after the sorted `ranges` are removed from the frames, or undefined if they do not extend it. Older text
 * expires first, so whatever the frames lack after a range was forgotten earlier.
 */
export function leadingBytesAfter(
  ranges: readonly ByteRange[],
  { forgotten }: Pick<Stream, "forgotten">,
  frames: Frames,
): number | undefined {
  if ((ranges[0]?.start ?? Number.POSITIVE_INFINITY) > leadingBytesOf(forgotten)) return undefined;
  const [rest] = subtract(coverageOf(frames), ranges);
  return rest?.start ?? Math.max(ranges.at(-1)?.end ?? 0, forgotten?.last.end ?? 0);
}

/** Returns what the frames lack between the stream's first and last forgotten record. */
export const forgottenRanges = ({ forgotten }: Pick<Stream, "forgotten">, frames: Frames): readonly ByteRange[] =>
  forgotten === undefined
    ? []
    : subtract([{ start: forgotten.first.start, end: forgotten.last.end }], coverageOf(frames));

const samplesOf = ({ offset, headBytes, lastCrc32 }: Fingerprint): readonly ByteRange[] => [
  { start: 0, end: headBytes },
  ...(lastCrc32 === 0 ? [] : [{ start: Math.max(headBytes, offset - CHECKED_BYTES), end: offset }]),
];

/**
 * Removes the checksums that cover forgotten text. `rangesOf` returns that text for the ID of a stream, or nothing while the
 * stream has a file, which the checksums must recognize after a restart. Returns `footer` itself if it has none.
 */
export function withoutSamples<Part extends Pick<Footer, "streams" | "state">>(
  footer: Part,
  rangesOf: (id: string) => readonly ByteRange[],
): Part {
  let isChanged = false;
  const reveals = (id: string, fingerprint: Fingerprint): boolean => {
    const ranges = rangesOf(id);
    const isFound = ranges.length > 0 && intersect(samplesOf(fingerprint), ranges).length > 0;
    isChanged ||= isFound;
    return isFound;
  };
  const streams = footer.streams.map((stream): Stream => {
    const { id, fingerprint, startHash } = stream;
    const lacksStart = startHash !== undefined && rangesOf(id)[0]?.start === 0;
    const rest = lacksStart ? { ...stream, startHash: undefined } : stream;
    isChanged ||= lacksStart;
    return fingerprint && reveals(id, fingerprint)
      ? { ...rest, fingerprint: undefined, end: fingerprint.offset }
      : rest;
  });
  const files = footer.state.files.map((file): KeptFile => {
    const { position } = file;
    // The samples of an archive or a document are of its stored bytes, which may be any part of the text.
    const sampled = position.isIgnored && position.headBytes > 0 ? { ...position, headBytes: Infinity } : position;
    return reveals(position.stream, sampled)
      ? { ...file, position: { ...position, headBytes: 0, headCrc32: 0, lastCrc32: 0 } }
      : file;
  });
  return isChanged ? { ...footer, streams, state: { ...footer.state, files } } : footer;
}
