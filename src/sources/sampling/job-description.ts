/** Adds what a cluster job needs to know about a file: the size that appends cannot affect, and the digests for its cache keys. */

import { definedOnly } from "../../base/defined-only.js";
import { digestOf } from "../../base/digest.js";
import type { Digest } from "../../base/ids.js";
import { samplePagesOf } from "../../job/vertex-key.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import { endOfLastLine, type ReadAt, readRange } from "../files/read-at.js";
import type { InputFile } from "../model/source.js";
import { withReader } from "../reading/open-reader.js";
import { DirectiveCache } from "./directive-cache.js";
import { sampleKeys } from "./sample-keys.js";

const directives = new DirectiveCache();

/** `keySampleBytes` is how much to search for more keys; 0 searches nothing. Throws if the file is unreadable or has shrunk. */
export function descriptionOf(
  input: InputFile,
  detail: DescribeRequest["detail"],
  keySampleBytes: number,
): FileDescription {
  const { path, locator, size: scanSize = 0, version, encoding } = input;
  const isMember = input.versionPath !== undefined;
  const holeSize = isMember ? undefined : locator.within?.start;
  const sampled = keySampleBytes > 0 ? sampleKeys(input, input.format, keySampleBytes) : input;
  return withReader({ path, locator, size: scanSize }, (read) => {
    // Finding the last newline of an encoded file would require decoding all of it, so such a file is never sealed.
    const sealedSize = encoding === undefined ? endOfLastLine(read, scanSize) : 0;
    const lines = {
      key: `${version?.inode} ${locator.within?.start}`,
      bytes: sealedSize,
      read,
      mtimeMs: input.mtimeMs,
    };
    return {
      ...sampledDescription({ ...input, isFullySampled: sampled.isFullySampled }),
      ...definedOnly({ firstMs: input.firstMs }),
      size: isMember ? scanSize : (version?.size ?? scanSize),
      sealedSize,
      format:
        detail === "names" || sampled.isFullySampled ? sampled.format : directives.formatOf(lines, sampled.format),
      leafDigests: detail === "versions" ? digestsOf(read, scanSize) : [],
      ...(holeSize !== undefined && { holeSize }),
    };
  });
}

/** Returns the part of a description that needs no more reads. */
export function sampledDescription(
  input: InputFile,
): Omit<FileDescription, "size" | "sealedSize" | "format" | "leafDigests"> {
  const { path, size: scanSize = 0, mtimeMs, encoding, note, hasInvalidUtf8, startMs, doubts } = input;
  return {
    path,
    scanSize,
    mtimeMs,
    ...definedOnly({ encoding, startMs, note, doubts, grewAtMs: input.grewAtMs }),
    ...(input.isFullySampled && { isFullySampled: true }),
    ...(encoding && input.isEmpty && { hasEmptyText: true }),
    ...(hasInvalidUtf8 && { hasInvalidUtf8 }),
  };
}

/** Returns the digests of the sampled pages in the first `fileBytes` of a file. Throws if the file is shorter. */
export const digestsOf = (read: ReadAt, fileBytes: number): readonly Digest[] =>
  samplePagesOf(fileBytes).map(({ start, end }) => {
    const page = readRange(read, start, end - start);
    if (page.length < end - start) throw new RangeError(`the file ends at ${start + page.length}`);
    return digestOf(page);
  });
