/** Copies the text of a compressed file, a frame at a time and without a temporary file. */

import { crc32 } from "node:zlib";
import { isTar } from "../../sources/archives/tar.js";
import type { Parts } from "../../sources/decoding/parts.js";
import { CHECKED_BYTES } from "../../sources/follow/followed-file.js";
import { isBinary } from "../../sources/reading/known-bytes.js";
import { FRAME_BYTES } from "../segments/segment-format.js";
import type { StreamCopy } from "./stream-copy.js";
import { textInMemory } from "./stream-format.js";

/** `different` means that the file only starts like the stream. `skipped` means that it is not a log. */
export type ImportOutcome = "imported" | "skipped" | "different";

/** Appends the text that the stream lacks, and yields after each piece. Throws if the file cannot be decompressed. */
export async function* importArchive(
  copy: StreamCopy,
  parts: Parts,
  requested: string | undefined,
): AsyncGenerator<void, ImportOutcome> {
  const known = copy.fingerprint;
  const knownBytes = known?.offset ?? copy.keptBytes;
  let head = { headBytes: 0, headCrc32: 0 };
  /** The text from `offset` on that has not been taken, and the bytes before it that a fingerprint covers. */
  let [rest, last, offset] = [Buffer.alloc(0), Buffer.alloc(0), 0];
  const take = (count: number): Buffer => {
    const text = rest.subarray(0, count);
    last = Buffer.concat([last, text.subarray(-CHECKED_BYTES)]).subarray(-CHECKED_BYTES);
    rest = rest.subarray(count);
    offset += text.length;
    return text;
  };
  for await (const { bytes, isLast } of blocksOf(parts)) {
    const isFirst = offset + rest.length === 0;
    rest = Buffer.concat([rest, bytes]);
    if (isFirst) {
      const start = rest.subarray(0, CHECKED_BYTES);
      if (rest.length === 0 || isTar(rest) || (known === undefined && isBinary(start))) return "skipped";
      head = { headBytes: start.length, headCrc32: crc32(start) };
      const { path, mtimeMs } = copy;
      if (copy.format === undefined) await copy.detect({ path, mtimeMs, ...textInMemory(rest) }, requested);
    }
    if (offset < knownBytes) {
      take(knownBytes - offset);
      if (offset === known?.offset && crc32(last) !== known.lastCrc32) return "different";
    }
    while (rest.length >= FRAME_BYTES || (isLast && rest.length > 0)) {
      const outlook = isLast && rest.length <= FRAME_BYTES ? "ended" : "more";
      const text = take(copy.completeBytes(rest.subarray(0, FRAME_BYTES), outlook));
      copy.append(text, offset - text.length, { ...head, offset, lastCrc32: crc32(last) });
    }
    yield;
  }
  return "imported";
}

/** Joins the parts into blocks of at least a frame. */
async function* blocksOf(parts: Parts): AsyncGenerator<{ readonly bytes: Buffer; readonly isLast: boolean }> {
  let [pending, bytes]: [Buffer[], number] = [[], 0];
  for await (const part of parts) {
    pending.push(Buffer.from(part));
    bytes += part.length;
    if (bytes < FRAME_BYTES) continue;
    yield { bytes: Buffer.concat(pending), isLast: false };
    [pending, bytes] = [[], 0];
  }
  yield { bytes: Buffer.concat(pending), isLast: true };
}
