/** The format in which a query reads a stream. The keeper has stored it, unless the query asks for another. */

import { type DirectiveLine, directiveOf, formatFrom, parseSpec } from "../../engine/front/formats.js";
import { isMaskable, quotesFreeText, sampleMaskOf } from "../../engine/front/masking.js";
import { withoutMasks } from "../../job/masks.js";
import type { ReadAt } from "../../sources/files/read-at.js";
import { NEWLINE } from "../../sources/follow/line-ends.js";
import { laterSamplesOf, SAMPLE_BYTES } from "../../sources/reading/sample.js";
import { findDirectives } from "../../sources/sampling/find-directives.js";
import type { StreamFormat } from "../segments/segment-format.js";
import { type KeptFrame, type KeptStream, readStored, verifiedText } from "../segments/segment-set.js";
import { boundsOf, detectFormat, textInMemory } from "../streams/stream-format.js";

/** The limit for each part of a sample. Each frame may be a request to a bucket. */
const MAX_SAMPLED_FRAMES = 8;

/** The most recent result for each stream. */
const detected = new WeakMap<object, { readonly key: string; readonly format: StreamFormat }>();

const textOf = async (frame: KeptFrame): Promise<Buffer> => verifiedText(frame, await readStored(frame));

/** Throws a FormatError if `requested` does not fit, and any other error if a segment cannot be read. */
export async function formatOfKept(kept: Readonly<KeptStream>, requested: string | undefined): Promise<StreamFormat> {
  const { stream, frames } = kept;
  const mask = sampleMaskOf(requested);
  // The keeper saw the original text, of which a format can have keys and titles.
  const isRevealing =
    mask !== undefined &&
    stream.format !== undefined &&
    (isMaskable(`${stream.format.format} ${stream.format.doubts}`, mask) ||
      quotesFreeText(parseSpec(stream.format.format)));
  const stored = stream.format?.requested === withoutMasks(requested) && !isRevealing ? stream.format : undefined;
  if (stored !== undefined && (stored.encoding !== undefined || directiveOf(stored.format) === undefined))
    return stored;
  if (stored !== undefined && stream.directives !== undefined)
    return { ...stored, format: formatFrom(stored.format, stream.directives) };
  const last = frames.at(-1);
  const key = JSON.stringify([requested, (last?.offset ?? 0) + (last?.bytes ?? 0)]);
  const known = detected.get(kept);
  if (known?.key === key) return known.format;
  const format = await withDirectives(stored ?? (await detectAgain(kept, requested)), [...frames]);
  detected.set(kept, { key, format });
  return format;
}

async function detectAgain(
  { stream, frames }: Readonly<KeptStream>,
  requested: string | undefined,
): Promise<StreamFormat> {
  const { sampled, ...text } = await sampleOfFrames(frames);
  const format = await detectFormat({ path: stream.path, mtimeMs: stream.mtimeMs, ...text }, requested, stream.format);
  // The stored time bounds apply only if this format reads the same times.
  const isAlike = sampled.every(({ frame, bytes }) => String(boundsOf(bytes, format)) === String(frame.times));
  const hasTimes = frames[0]?.times !== undefined;
  return {
    ...format,
    sampledBytes: sampled.reduce((sum, { bytes }) => sum + bytes.length, 0),
    timedFrom: isAlike && hasTimes ? (stream.format?.timedFrom ?? 0) : Number.POSITIVE_INFINITY,
  };
}

/** Reads the start, the middle and the end, as the sample of a file does. The other text reads as newlines. */
async function sampleOfFrames(frames: readonly KeptFrame[]) {
  let size = 0;
  const placed = frames.map((frame) => {
    size += frame.bytes;
    return { frame, start: size - frame.bytes, end: size };
  });
  const wanted = [{ start: 0, end: SAMPLE_BYTES + 1 }, ...laterSamplesOf(size)].flatMap((part) => {
    const within = placed.filter(({ start, end }) => end > part.start && start < part.end);
    return part.end === size ? within.slice(-MAX_SAMPLED_FRAMES) : within.slice(0, MAX_SAMPLED_FRAMES);
  });
  const sampled = await Promise.all(
    [...new Set(wanted)].map(async (one) => ({ ...one, bytes: await textOf(one.frame) })),
  );
  const read: ReadAt = (target, position) => {
    const part = target.subarray(0, Math.max(0, size - position)).fill(NEWLINE);
    for (const { start, end, bytes } of sampled) {
      if (end > position) bytes.copy(part, Math.max(0, start - position), Math.max(0, position - start));
    }
    return part.length;
  };
  return { sampled, read, size };
}

/** Applies the directives in the text, such as `#Fields:`. */
async function withDirectives(format: StreamFormat, frames: readonly KeptFrame[]): Promise<StreamFormat> {
  const directive = format.encoding === undefined ? directiveOf(format.format) : undefined;
  if (directive === undefined) return format;
  const found: DirectiveLine[] = [];
  for (const frame of frames) {
    const lines = findDirectives(textInMemory(await textOf(frame)), directive);
    found.push(...lines.map((line) => ({ ...line, start: frame.offset + line.start })));
  }
  return { ...format, format: formatFrom(format.format, found) };
}
