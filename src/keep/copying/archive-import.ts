/** Copies the text of a compressed file, a frame at a time and without a temporary file. */

import { crc32 } from "node:zlib";
import { type Parts, readPrefix } from "../../sources/decoding/parts.js";
import { isTar } from "../../sources/decoding/tar.js";
import { identityOf } from "../../sources/files/file-identity.js";
import { FileText } from "../../sources/follow/file-text.js";
import { CHECKED_BYTES, type FollowedFile } from "../../sources/follow/followed-file.js";
import type { LogPlace } from "../../sources/follow/log-place.js";
import { compressionOf, isBinary, isParquet } from "../../sources/reading/known-bytes.js";
import { type Fingerprint, FRAME_BYTES } from "../segments/segment-format.js";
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
      if (isParquet(start)) return "skipped";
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

/** Returns undefined if the file is not compressed. Throws an InputError. */
export function openArchive(
  place: LogPlace,
  { position }: FollowedFile,
): { readonly text: FileText; readonly parts: Parts } | "moved" | undefined {
  const descriptor = place.open(position.path);
  if (descriptor === undefined) return "moved";
  const text = new FileText(descriptor);
  const isMoved = identityOf(text.stat()) !== position.identity;
  const compression = compressionOf(text.read(0, CHECKED_BYTES));
  if (!isMoved && compression !== undefined) return { text, parts: text.decompressed(compression) };
  text.close();
  return isMoved ? "moved" : undefined;
}

/** Returns undefined if the file is not compressed. It is empty if the file cannot be read now. */
export async function headOfArchive(place: LogPlace, file: FollowedFile): Promise<Uint8Array | "moved" | undefined> {
  let archive: ReturnType<typeof openArchive>;
  try {
    archive = openArchive(place, file);
    if (archive === "moved") return archive;
    return archive && (await readPrefix(archive.parts, CHECKED_BYTES)).bytes.subarray(0, CHECKED_BYTES);
  } catch {
    return new Uint8Array();
  } finally {
    if (typeof archive === "object") archive.text.close();
  }
}

/** Whether an archive has a stream's text up to its end. */
export async function archiveContinues(
  place: LogPlace,
  file: FollowedFile,
  known: Fingerprint | undefined,
): Promise<boolean> {
  let archive: ReturnType<typeof openArchive>;
  try {
    archive = openArchive(place, file);
    if (typeof archive !== "object" || known === undefined) return false;
    let [last, offset] = [Buffer.alloc(0), 0];
    for await (const part of archive.parts) {
      last = Buffer.concat([last, part.subarray(0, known.offset - offset)]).subarray(-CHECKED_BYTES);
      offset += part.length;
      if (offset >= known.offset) return crc32(last) === known.lastCrc32;
    }
    return false;
  } catch {
    return false;
  } finally {
    if (typeof archive === "object") archive.text.close();
  }
}
