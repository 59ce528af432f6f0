/**
 * Opens an archive so that its members can be read in place as separate files. A compressed archive is first
 * decompressed to a temporary file, because it does not allow random access.
 */

import { closeSync, fstatSync } from "node:fs";
import { type Encoding, stepsOf } from "../../job/manifest.js";
import { randomKey } from "../../runtime/encryption.js";
import { contentBytesOf, FileAppender, openTemporaryFile, type TemporaryFile } from "../../runtime/private-file.js";
import { decodedText } from "../decoding/decoded-text.js";
import { DecodingError, inputErrorOf, serializeError } from "../decoding/decoding-error.js";
import { partsOf, UNEXPECTED_END } from "../decoding/parts.js";
import { sampleText } from "../encodings.js";
import { readerAt, readRange } from "../files/read-at.js";
import { InputError } from "../input-error.js";
import { SAMPLE_BYTES } from "../sample.js";
import { type TarMember, tarMembers } from "./tar.js";

/** The members are in the archive itself, or in a temporary file. */
export interface OpenArchive extends TemporaryFile {
  readonly members: readonly TarMember[];
}

interface ArchiveFile {
  readonly path: string;
  readonly descriptor: number;
  /** The path by which other threads open the archive. */
  readonly realPath: string;
  /** The directory for the temporary file. */
  readonly directory: string;
}

/**
 * Lists the members of a tar archive. If the returned descriptor differs from the given one, the caller must close it,
 * which removes the temporary file. Throws an {@link InputError} if the archive is corrupt or truncated, or the disk is
 * full.
 */
export async function openArchive(archive: ArchiveFile): Promise<OpenArchive> {
  const { path } = archive;
  const head = readRange(readerAt(archive.descriptor), 0, SAMPLE_BYTES);
  const { encoding, isArchive } = await sampleText(
    { ...archive, start: 0, size: fstatSync(archive.descriptor).size },
    head,
  );
  if (!isArchive) throw new InputError("changed", path, `"${path}" is no longer an archive. Run the query again.`);
  const { descriptor, realPath, key } =
    encoding === undefined ? { ...archive, key: undefined } : await decompress(archive, encoding);
  try {
    const size = contentBytesOf(fstatSync(descriptor).size, key);
    return { descriptor, realPath, key, members: tarMembers(readerAt(descriptor, 0, key), size) };
  } catch (error) {
    if (encoding !== undefined) closeSync(descriptor);
    const isTruncated = error instanceof Error && error.message === UNEXPECTED_END;
    const detail = error instanceof Error ? error.message : String(error);
    throw isTruncated
      ? new InputError("cut-off", path, `"${path}" is a truncated tar archive. Copy or download it again.`, error)
      : new InputError(
          "corrupt",
          path,
          `"${path}" cannot be read as a tar archive: ${detail}. Extract it first.`,
          error,
        );
  }
}

async function decompress({ path, descriptor, directory }: ArchiveFile, encoding: Encoding): Promise<TemporaryFile> {
  // An encrypted archive never reaches the disk as plaintext, even without a data key.
  const target = openTemporaryFile(directory, stepsOf(encoding).includes("age") ? randomKey() : undefined);
  try {
    const appender = new FileAppender(target.descriptor, target.key);
    for await (const part of decodedText(encoding, partsOf(descriptor), { isBeingWritten: false }))
      appender.append(part);
    return target;
  } catch (error) {
    closeSync(target.descriptor);
    if (error instanceof DecodingError) throw inputErrorOf(path, serializeError(error));
    const reason = error instanceof Error ? error.message : String(error);
    const message = `"${path}" cannot be decompressed into ${directory} (${reason}). Free some space there, or extract it first.`;
    throw new InputError("unreadable", path, message, error);
  }
}
