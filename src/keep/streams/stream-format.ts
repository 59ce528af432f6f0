/** Detects the format of a stream, which is stored with it, so that planning a query reads no kept text. */

import { join } from "node:path";
import { isTablePath } from "../../base/rotated-names.js";
import { directiveOf, FormatError } from "../../engine/front/formats.js";
import { type ReadAt, readRange } from "../../sources/files/read-at.js";
import { InputError } from "../../sources/model/input-error.js";
import { headOf, sampleText } from "../../sources/reading/encodings.js";
import { sampleOf } from "../../sources/reading/sample.js";
import { knownFormats } from "../../sources/sampling/known-formats.js";
import { inferredZoneOf } from "../../sources/zones/log-zone.js";
import type { StreamFormat, TimeBounds } from "../segments/segment-format.js";
import type { StreamText, TextParser } from "./keeper-ports.js";
import { timeBoundsOf } from "./time-bounds.js";

/** How much text shows whether two formats read the same times. */
const COMPARED_BYTES = 16 * 1024;
const NEWLINE = 0x0a;

const knownFormatOf = knownFormats();

export const textInMemory = (bytes: Buffer): Pick<StreamText, "read" | "size"> => ({
  read: (target, position) => bytes.copy(target, 0, Math.min(position, bytes.length)),
  size: bytes.length,
});

/**
 * `before` is the stream's earlier format, and `location` the absolute path of its file. Throws an InputError if the text cannot be
 * decoded, and a FormatError if `requested` does not fit it.
 */
export async function detectFormat(
  text: StreamText,
  requested: string | undefined,
  before?: StreamFormat,
  location?: string,
): Promise<StreamFormat> {
  const { size, mtimeMs, createdMs } = text;
  const zone = before && inferredZoneOf(before);
  const origin = {
    location,
    times: createdMs === undefined ? undefined : { mtimeMs, createdMs },
    earlier: zone === undefined ? undefined : { zone, atMs: mtimeMs },
  };
  const read: ReadAt = (target, position) => text.read(target.subarray(0, Math.max(0, size - position)), position);
  const head = headOf({ ...text, read });
  const { encoding, bytes, isWhole } = await sampleText({ ...text, read }, head, requested);
  const sample =
    encoding === undefined ? sampleOf(read, size, mtimeMs, head) : { bytes, isWhole, referenceMs: mtimeMs };
  const { isEmpty: _isEmpty, ...format } = knownFormatOf(
    { ...sample, origin, isTable: isTablePath(text.path) },
    requested,
  );
  return { ...format, encoding, requested, sampledBytes: size, timedFrom: 0 };
}

/** Returns `format`, which replaces `before` at `offset`. The earlier time bounds stay valid if both read the same times. */
function succeeding(
  before: StreamFormat | undefined,
  format: StreamFormat,
  text: StreamText,
  offset: number,
): StreamFormat {
  if (before === undefined) return { ...format, timedFrom: 0 };
  if (before.format === format.format) return { ...format, timedFrom: before.timedFrom };
  const head = readRange(text.read, 0, Math.min(text.size, COMPARED_BYTES));
  const lines = head.subarray(0, head.lastIndexOf(NEWLINE) + 1);
  const [old, current] = [boundsOf(lines, before), boundsOf(lines, format)];
  // Without bounds, a frame is never skipped.
  const isStartAlike = old === undefined || String(old) === String(current);
  // The last frames may already have lines that only the new format parses.
  const tail = readRange(text.read, Math.max(0, offset - COMPARED_BYTES), Math.min(offset, COMPARED_BYTES));
  const last = tail.subarray(tail.indexOf(NEWLINE) + 1);
  const isAlike = isStartAlike && String(boundsOf(last, before)) === String(boundsOf(last, format));
  return { ...format, timedFrom: isAlike ? before.timedFrom : offset };
}

/** Whether a frame can be parsed without the text before it. */
const isSelfContained = ({ format, encoding }: StreamFormat): boolean =>
  encoding === undefined && directiveOf(format) === undefined;

export const boundsOf = (text: Buffer, format: StreamFormat | undefined): TimeBounds | undefined =>
  format !== undefined && isSelfContained(format) ? timeBoundsOf(text, format.format) : undefined;

/** `requested` is the format to detect with, which has the source's time zone. A journal has no `directory`. */
export const engineParser = (requested: string | undefined, directory?: string): TextParser => ({
  async detect(text, before, offset) {
    try {
      const location = directory === undefined ? undefined : join(directory, text.path);
      return succeeding(before, await detectFormat(text, requested, before, location), text, offset);
    } catch (error) {
      // The text is kept all the same. A query detects the format again, and reports the error.
      if (error instanceof InputError || error instanceof FormatError) return undefined;
      throw error;
    }
  },
  boundsOf: timeBoundsOf,
});
