/** Compares a backup with the rotated files of its log that have been compressed since, such as `app.log.bak` with `app.log.1.gz`. */

import { closeSync } from "node:fs";
import { type Parts, partsOf, readPrefix, type SeekableBytes } from "../decoding/parts.js";
import { readRange } from "../files/read-at.js";
import type { DescribedFile, Source } from "../model/source.js";

const COMPRESSIONS: readonly unknown[] = ["gzip", "zstd", "xz", "bzip2"];
/** A file with a larger window is not compared. */
const DECODING = { isBeingWritten: false, memoryBytes: 32 * 1024 ** 2 };

type Opener = Pick<Source<DescribedFile>, "open">;

export const isCompressedLog = ({ encoding, version, path, versionPath = path }: DescribedFile): boolean =>
  COMPRESSIONS.includes(encoding) && version !== undefined && versionPath === path;

/** Resolves with undefined if the file is gone or cannot be decoded. Its scan reports that. */
async function withText<Result>(
  { path, encoding = "gzip" }: DescribedFile,
  source: Opener,
  use: (text: Parts) => Promise<Result>,
): Promise<Result | undefined> {
  const { decodedText } = await import("../decoding/decoded-text.js");
  const descriptor = source.open(path);
  if (descriptor === undefined) return undefined;
  try {
    return await use(decodedText(encoding, partsOf(descriptor), DECODING));
  } catch {
    return undefined;
  } finally {
    closeSync(descriptor);
  }
}

/** Returns the first bytes of the decompressed text as Latin-1. */
export const decompressedStartOf = (file: DescribedFile, source: Opener, bytes: number): Promise<string | undefined> =>
  withText(file, source, async (text) => Buffer.from((await readPrefix(text, bytes)).bytes).toString("latin1"));

/** Whether the decompressed text starts with all of `copy`. */
export const startsWithCopy = (
  file: DescribedFile,
  source: Opener,
  copy: SeekableBytes,
): Promise<boolean | undefined> =>
  withText(file, source, async (text) => {
    let position = 0;
    for await (const part of text) {
      const wanted = part.subarray(0, copy.size - position);
      if (!readRange(copy.read, position, wanted.length).equals(wanted)) return false;
      position += wanted.length;
      if (position === copy.size) return true;
    }
    return false;
  });
