/**
 * Opens an archive so that its members can be read in place as separate files. A ZIP or a compressed tar archive is first
 * decompressed to a temporary file, because it does not allow random access.
 */

import { closeSync, fstatSync } from "node:fs";
import { messageOf } from "../../base/message-of.js";
import { type Encoding, stepsOf } from "../../job/manifest.js";
import type { Locator } from "../../ports/executor.js";
import { randomKey } from "../../runtime/encryption.js";
import { contentBytesOf, FileAppender, openTemporaryFile, type TemporaryFile } from "../../runtime/private-file.js";
import { decodedText } from "../decoding/decoded-text.js";
import { DecodingError, inputErrorOf, serializeError } from "../decoding/decoding-error.js";
import { type Parts, partsFrom, UNEXPECTED_END } from "../decoding/parts.js";
import { type ArchiveMember, tarMembers } from "../decoding/tar.js";
import { readerAt } from "../files/read-at.js";
import { InputError } from "../model/input-error.js";
import { FetchError } from "../objects/fetch-error.js";
import { headOf, type OpenFile, sampleText } from "../reading/encodings.js";
import { isZip } from "../reading/known-bytes.js";
import { fileLocator } from "../reading/open-reader.js";

/** The members are in the archive itself, or in a temporary file. */
export interface OpenArchive extends TemporaryFile {
  readonly kind: "tar" | "zip";
  readonly members: readonly ArchiveMember[];
}

export interface ArchiveFile extends OpenFile {
  /** The file that is the archive. Absent for an object, which is always copied. */
  readonly local?: Omit<TemporaryFile, "key">;
}

/** `realPath` is the path by which other threads open the file. */
export const localArchive = (path: string, descriptor: number, realPath: string): ArchiveFile => ({
  path,
  size: fstatSync(descriptor).size,
  read: readerAt(descriptor),
  local: { descriptor, realPath },
});

export const memberLocator = ({ realPath, key }: OpenArchive, { start, end }: ArchiveMember): Locator =>
  fileLocator(realPath, { start, end, ...(key && { key }) });

/**
 * Lists the members of a tar or ZIP archive. If the returned descriptor is not the archive's own, the caller must close it,
 * which removes the temporary file from `directory`. Throws an {@link InputError} if the archive is corrupt or
 * truncated, or the disk is full.
 */
export async function openArchive(archive: ArchiveFile, directory: string): Promise<OpenArchive> {
  const { path, local } = archive;
  const { encoding, isArchive, bytes } = await sampleText(archive, headOf(archive));
  if (!isArchive) throw InputError.about("changed", path, "is no longer an archive. Run the query again.");
  const { descriptor, realPath, key } =
    encoding === undefined && local ? { ...local, key: undefined } : await unpack(archive, encoding, directory);
  const size = contentBytesOf(fstatSync(descriptor).size, key);
  if (isZip(bytes)) {
    try {
      const { extractZip } = await import("./extract-zip.js");
      const { parts, members } = extractZip({ path, size, read: readerAt(descriptor, 0, key) });
      return { ...(await store(path, parts, directory, isEncrypted(encoding))), kind: "zip", members };
    } finally {
      if (descriptor !== local?.descriptor) closeSync(descriptor);
    }
  }
  try {
    return { descriptor, realPath, key, kind: "tar", members: tarMembers(readerAt(descriptor, 0, key), size) };
  } catch (error) {
    if (descriptor !== local?.descriptor) closeSync(descriptor);
    const isTruncated = error instanceof Error && error.message === UNEXPECTED_END;
    const detail = messageOf(error);
    throw isTruncated
      ? InputError.about("cut-off", path, "is a truncated tar archive. Copy or download it again.", error)
      : InputError.about("corrupt", path, `cannot be read as a tar archive: ${detail}. Extract it first.`, error);
  }
}

/** An encrypted archive never reaches the disk as plaintext, even without a data key. */
const isEncrypted = (encoding: Encoding | undefined): boolean =>
  encoding !== undefined && stepsOf(encoding).includes("age");

function unpack(
  { path, size, read }: OpenFile,
  encoding: Encoding | undefined,
  directory: string,
): Promise<TemporaryFile> {
  const stored = partsFrom(read, { end: size });
  const parts = encoding ? decodedText(encoding, stored, { isBeingWritten: false }) : stored;
  return store(path, parts, directory, isEncrypted(encoding));
}

async function store(path: string, parts: Parts, directory: string, isSecret: boolean): Promise<TemporaryFile> {
  const target = openTemporaryFile(directory, isSecret ? randomKey() : undefined);
  try {
    const appender = new FileAppender(target.descriptor, target.key);
    for await (const part of parts) appender.write(part);
    appender.flush();
    return target;
  } catch (error) {
    closeSync(target.descriptor);
    if (error instanceof FetchError || error instanceof InputError) throw error;
    if (error instanceof DecodingError) throw inputErrorOf(path, serializeError(error));
    const reason = messageOf(error);
    const message = `"${path}" cannot be decompressed into ${directory} (${reason}). Free some space there, or extract it first.`;
    throw new InputError("unreadable", path, message, error);
  }
}
