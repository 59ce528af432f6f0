/** The format in which a query reads a stream. The keeper has stored it, unless the query asks for another. */

import { type DirectiveLine, directiveOf, formatFrom } from "../../engine/front/formats.js";
import { SAMPLE_BYTES } from "../../sources/reading/sample.js";
import { findDirectives } from "../../sources/sampling/find-directives.js";
import type { StreamFormat } from "../segments/segment-format.js";
import { type KeptFrame, type KeptStream, readStored, verifiedText } from "../segments/segment-set.js";
import { boundsOf, detectFormat, textInMemory } from "../streams/stream-format.js";

/** Each may be a request to a bucket. */
const MAX_SAMPLED_FRAMES = 8;

/** The most recent result for each stream. */
const detected = new WeakMap<object, { readonly key: string; readonly format: StreamFormat }>();

const textOf = async (frame: KeptFrame): Promise<Buffer> => verifiedText(frame, await readStored(frame));

/** Throws a FormatError if `requested` does not fit, and any other error if a segment cannot be read. */
export async function formatOfKept(kept: Readonly<KeptStream>, requested: string | undefined): Promise<StreamFormat> {
  const { stream, frames } = kept;
  const stored = stream.format?.requested === requested ? stream.format : undefined;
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
  const sampled = frames.slice(0, MAX_SAMPLED_FRAMES);
  const texts: Buffer[] = [];
  let bytes = 0;
  for (const frame of sampled) {
    if (bytes > SAMPLE_BYTES) break;
    texts.push(await textOf(frame));
    bytes += frame.bytes;
  }
  const format = await detectFormat(
    { path: stream.path, mtimeMs: stream.mtimeMs, ...textInMemory(Buffer.concat(texts)) },
    requested,
  );
  // The stored time bounds apply only if this format reads the same times.
  const isAlike = texts.every((text, index) => String(boundsOf(text, format)) === String(sampled[index]?.times));
  const hasTimes = sampled[0]?.times !== undefined;
  return { ...format, timedFrom: isAlike && hasTimes ? (stream.format?.timedFrom ?? 0) : Number.POSITIVE_INFINITY };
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
