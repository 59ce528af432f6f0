/**
 * Archives whose members are read as files of their own, at their places in the archive. A packed one is unpacked to a
 * temporary file first: its members could be found no other way than by reading all of it for each.
 */

import { randomUUID } from "node:crypto";
import { closeSync, fstatSync, openSync, readSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { Encoding } from "../../job/manifest.js";
import { decodedText } from "../decoding/decoded-text.js";
import { DecodingError, inputErrorOf, serializeError } from "../decoding/decoding-error.js";
import { type Parts, partsOf, UNEXPECTED_END } from "../decoding/parts.js";
import { InputError } from "../input-error.js";
import { type TarMember, tarMembers } from "./tar.js";

export interface OpenArchive {
  /** What has the members' bytes: the archive itself, or a temporary file. */
  readonly descriptor: number;
  /** Where threads open that. */
  readonly realPath: string;
  readonly members: readonly TarMember[];
}

interface ArchiveFile {
  readonly path: string;
  readonly descriptor: number;
  /** How threads open it, if it is not packed. */
  readonly realPath: string;
  /** How it is packed, if it is. */
  readonly encoding: Encoding | undefined;
  /** Where it is unpacked to. */
  readonly directory: string;
}

/**
 * The members of a tar archive. Whoever gets another descriptor than `descriptor` closes it, which removes the temporary
 * file. Throws an {@link InputError} for an archive that is damaged, cut off, or has no room to be unpacked.
 */
export async function openArchive(archive: ArchiveFile): Promise<OpenArchive> {
  const { path, encoding } = archive;
  const unpacked = encoding === undefined ? archive : await unpack(archive, encoding);
  const { descriptor, realPath } = unpacked;
  try {
    const read = (target: Uint8Array, position: number): number =>
      readSync(descriptor, target, 0, target.length, position);
    return { descriptor, realPath, members: tarMembers(read, fstatSync(descriptor).size) };
  } catch (error) {
    if (unpacked !== archive) closeSync(descriptor);
    const isCut = error instanceof Error && error.message === UNEXPECTED_END;
    const detail = error instanceof Error ? error.message : String(error);
    throw isCut
      ? new InputError("cut-off", path, `"${path}" ends in the middle of its tar archive. Fetch it again.`, error)
      : new InputError(
          "corrupt",
          path,
          `"${path}" is no tar archive that logmr can read: ${detail}. Unpack it.`,
          error,
        );
  }
}

type Unpacked = Pick<OpenArchive, "descriptor" | "realPath">;

async function unpack({ path, descriptor, directory }: ArchiveFile, encoding: Encoding): Promise<Unpacked> {
  const target = temporaryFile(directory);
  try {
    await copy(decodedText(encoding, partsOf(descriptor), { isBeingWritten: false }), target.descriptor);
    return target;
  } catch (error) {
    closeSync(target.descriptor);
    if (error instanceof DecodingError) throw inputErrorOf(path, serializeError(error));
    const reason = error instanceof Error ? error.message : String(error);
    const message = `"${path}" cannot be unpacked to ${directory} (${reason}): free some room there, or unpack it yourself.`;
    throw new InputError("unreadable", path, message, error);
  }
}

async function copy(parts: Parts, descriptor: number): Promise<void> {
  for await (const part of parts) {
    for (let written = 0; written < part.length; ) written += writeSync(descriptor, part, written);
  }
}

/** Without a name where the system can open it without: whatever ends the process, nothing is left. */
function temporaryFile(directory: string): Unpacked {
  const path = join(directory, `logmr-archive-${randomUUID()}`);
  const descriptor = openSync(path, "wx+", 0o600);
  if (process.platform === "linux") {
    rmSync(path);
    return { descriptor, realPath: `/proc/self/fd/${descriptor}` };
  }
  process.once("exit", () => rmSync(path, { force: true }));
  return { descriptor, realPath: path };
}
