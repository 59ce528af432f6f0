/** Extracts the members of a ZIP archive, one after the other, so that they can be read in place like those of a tar archive. */

import { isUtf8 } from "node:buffer";
import { Readable } from "node:stream";
import { crc32 } from "node:zlib";
import {
  type Entry,
  fromRandomAccessReaderPromise,
  getFileNameLowLevel,
  RandomAccessReader,
  type ZipFile,
} from "yauzl";
import { messageOf } from "../../base/message-of.js";
import { ExpansionError, ExpansionGuard } from "../decoding/expansion-guard.js";
import { partsFrom } from "../decoding/parts.js";
import { type ArchiveMember, uniqueName } from "../decoding/tar.js";
import { type ReadAt, readRange } from "../files/read-at.js";
import { InputError } from "../model/input-error.js";
import type { OpenFile } from "../reading/encodings.js";

/** The file type in the Unix mode, which is the upper half of an entry's external attributes. */
const TYPE_BITS = 0o170000;
const SYMLINK = 0o120000;
/** Programs that record no time write the earliest date of the format, 1 January 1980. */
const FIRST_RECORDED_MS = Date.UTC(1980, 0, 3);
/** The members that mark the documents of Microsoft Office and of OpenDocument. */
const DOCUMENT_MARKERS = ["[Content_Types].xml", "mimetype"];

/** The method with which Windows Explorer compresses files of more than 2 GB. */
const DEFLATE64 = 9;

/** Starts each entry of the central directory. */
const ENTRY_SIGNATURE = Buffer.from("PK\x01\x02", "latin1");

class ArchiveReader extends RandomAccessReader {
  readonly #readAt: ReadAt;

  constructor(readAt: ReadAt) {
    super();
    this.#readAt = readAt;
  }

  override _readStreamForRange(start: number, end: number): Readable {
    return Readable.from(partsFrom(this.#readAt, { start, end }), { objectMode: false });
  }
}

/** macOS writes UTF-8 without the flag for it. */
const nameOf = ({ fileNameRaw, generalPurposeBitFlag, extraFields }: Entry): string =>
  isUtf8(fileNameRaw)
    ? fileNameRaw.toString().replaceAll("\\", "/")
    : getFileNameLowLevel(generalPurposeBitFlag, fileNameRaw, extraFields, false);

/** Without ZIP64, the count of entries has 16 bits. The Archive Utility of macOS lets it wrap, and yauzl would stop there. */
function unwrapEntryCount(zip: ZipFile, read: ReadAt): void {
  if (zip.entriesRead < zip.entryCount) return;
  const next = readRange(read, Number(zip.readEntryCursor), ENTRY_SIGNATURE.length);
  if (next.equals(ENTRY_SIGNATURE)) zip.entryCount += 2 ** 16;
}

/** Returns the regular files. Throws an {@link InputError} if the archive is encrypted or a document. */
async function filesOf(zip: ZipFile, { path, size, read }: OpenFile): Promise<readonly Entry[]> {
  const refusal = (problem: string): InputError => InputError.about("unsupported", path, `${problem}.`);
  const files: Entry[] = [];
  let storedBytes = 0;
  unwrapEntryCount(zip, read);
  for await (const entry of zip.eachEntry()) {
    unwrapEntryCount(zip, read);
    const name = nameOf(entry);
    if (name.endsWith("/") || ((entry.externalFileAttributes >>> 16) & TYPE_BITS) === SYMLINK) continue;
    if (DOCUMENT_MARKERS.includes(name)) throw refusal("is a spreadsheet or another document. Save it as CSV");
    if (entry.isEncrypted()) throw refusal("is an encrypted ZIP archive. Extract it with its password first");
    storedBytes += entry.compressedSize;
    if (storedBytes > size) throw new ExpansionError("has members that overlap");
    files.push(entry);
  }
  return files;
}

/** Yields the bytes of the files in order, and adds each to `members`. */
async function* contentOf(archive: OpenFile, members: ArchiveMember[]): AsyncGenerator<Uint8Array> {
  // yauzl would reject an absolute name, which is harmless here, because no file of that name is written.
  const options = { decodeStrings: false, autoClose: false };
  const zip = await fromRandomAccessReaderPromise(new ArchiveReader(archive.read), archive.size, options);
  const [names, guard] = [new Map<string, number>(), new ExpansionGuard()];
  let [end, storedBytes] = [0, 0];
  for (const entry of await filesOf(zip, archive)) {
    const [name, start] = [uniqueName(nameOf(entry), names), end];
    if (!entry.canDecodeFileData()) {
      const method = entry.compressionMethod === DEFLATE64 ? "Deflate64" : `ZIP method ${entry.compressionMethod}`;
      members.push({ name, start, end, unsupportedType: `compressed with ${method}` });
      continue;
    }
    let checksum = 0;
    storedBytes += entry.compressedSize;
    for await (const part of (await zip.openReadStreamPromise(entry)) as AsyncIterable<Buffer>) {
      guard.check(part, storedBytes);
      checksum = crc32(part, checksum);
      end += part.length;
      yield part;
    }
    if (checksum !== entry.crc32) throw new Error(`"${name}" has an invalid checksum`);
    const mtimeMs = entry.getLastModDate().getTime();
    members.push({ name, start, end, ...(mtimeMs >= FIRST_RECORDED_MS && { mtimeMs }) });
  }
}

function inputErrorOf(path: string, error: unknown): InputError {
  if (error instanceof InputError) return error;
  const detail = messageOf(error);
  if (error instanceof ExpansionError) {
    const message = `"${path}" ${detail} and looks like a decompression bomb. If it has logs, extract it first.`;
    return new InputError("too-compressed", path, message, error);
  }
  // The list of members is at the end of the file, and yauzl's errors have no codes.
  if (/^End of central directory record signature not found/i.test(detail))
    return InputError.about("cut-off", path, "is a truncated ZIP archive. Copy or download it again.", error);
  const message = `"${path}" cannot be read as a ZIP archive: ${detail}. Copy or download it again, or extract it first.`;
  return new InputError("corrupt", path, message, error);
}

/**
 * Returns the bytes of all members as one stream. `members` is complete once that has ended, and has offsets in the stream.
 * Reading throws an {@link InputError} if the archive is encrypted, truncated, corrupt or a decompression bomb.
 */
export function extractZip(archive: OpenFile): {
  readonly parts: AsyncIterable<Uint8Array>;
  readonly members: readonly ArchiveMember[];
} {
  const members: ArchiveMember[] = [];
  async function* parts(): AsyncGenerator<Uint8Array> {
    try {
      yield* contentOf(archive, members);
    } catch (error) {
      throw inputErrorOf(archive.path, error);
    }
  }
  return { parts: parts(), members };
}
