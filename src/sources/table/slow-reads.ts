/**
 * The reads that can take seconds or much memory: decoding, and searches through a whole file. The file table leaves them to the
 * inspector thread. Requests and results are cloneable, and the caller keeps each descriptor open until the result arrives.
 */

import type { Digest } from "../../base/ids.js";
import { orElse } from "../../base/or-else.js";
import { FormatError } from "../../engine/front/formats.js";
import type { Locator } from "../../ports/executor.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import { BufferPool } from "../../runtime/buffer-pool.js";
import { memberLocator } from "../archives/open-archive.js";
import type { OpenArchives } from "../archives/open-archives.js";
import { CompressedCopies, type CopyVerdict } from "../duplicates/compressed-copies.js";
import { pathOfOpen } from "../files/descriptor-path.js";
import { readerAt } from "../files/read-at.js";
import { InputError } from "../model/input-error.js";
import type { FileOrigin } from "../model/source.js";
import { unreadableFile } from "../model/unreadable-file.js";
import { SAMPLE_BYTES } from "../reading/sample.js";
import { describeFile } from "../sampling/describe-file.js";
import { descriptionOf, digestsOf } from "../sampling/job-description.js";
import { knownFormats } from "../sampling/known-formats.js";

/** The `fileBytes` that follow `start` in an open file. */
export type DigestRequest = Readonly<Record<"descriptor" | "start" | "fileBytes", number>>;

/** The digests of this many bytes take about a millisecond, or a few seeks. */
export const QUICK_DIGEST_BYTES = 64 * 1024 * 1024;

export interface FileRequest extends Pick<DescribeRequest, "detail"> {
  readonly descriptor: number;
  readonly path: string;
  /** The absolute path. */
  readonly location: string;
  readonly format: string | undefined;
  /** How much to search for more keys. */
  readonly keySampleBytes: number;
  readonly excludesPartialLine: boolean;
  readonly wallMs: number;
  /** See `FileOrigin.earlier`. */
  readonly earlierZone?: FileOrigin["earlier"];
}

/** An {@link InputError} for one member of an archive. */
export type MemberProblem = Pick<InputError, "code" | "path" | "message">;

/** A member of the open archive `descriptor`. `path` is `archive`, a slash and the member's name. */
interface MemberPlace extends Pick<FileRequest, "descriptor" | "path" | "location" | "wallMs"> {
  readonly archive: string;
}

export interface SlowReads {
  /** Returns a file, or the members of an archive. Rejects if it cannot be read. */
  describeFile(request: FileRequest): Promise<readonly (FileDescription | MemberProblem)[]>;
  /** Returns undefined if the archive has no such member. Rejects if it cannot be read. */
  locateMember(request: MemberPlace): Promise<Locator | undefined>;
  /** See `CompressedCopies.compare`. */
  compare(request: Parameters<CompressedCopies["compare"]>): Promise<CopyVerdict | undefined>;
  /** Computes the digests of each range. They are undefined for a file that is shorter or unreadable. */
  digests(ranges: readonly DigestRequest[]): Promise<readonly (readonly Digest[] | undefined)[]>;
}

export const digestRanges: SlowReads["digests"] = async (ranges) =>
  ranges.map(({ descriptor, start, fileBytes }) =>
    orElse(() => digestsOf(readerAt(descriptor, start), fileBytes), undefined),
  );

export const formatProblem = (path: string, { message }: FormatError): FileDescription => ({
  ...unreadableFile(path, message),
  hasFormatError: true,
});

/** Reads on the calling thread. */
export function directReads(archives: OpenArchives): SlowReads {
  const [heads, formatOf, copies] = [new BufferPool(SAMPLE_BYTES), knownFormats(), new CompressedCopies()];
  return {
    async describeFile({ descriptor, path, location, detail, keySampleBytes, wallMs, ...options }) {
      try {
        const found = await heads.lend((headBuffer) =>
          describeFile(path, descriptor, {
            ...options,
            location,
            headBuffer,
            formatOf,
            realPath: pathOfOpen(descriptor, location),
            openArchive: () => archives.open(path, location, descriptor, wallMs),
          }),
        );
        return found.map((input) =>
          input instanceof InputError
            ? { code: input.code, path: input.path, message: input.message }
            : descriptionOf(input, detail, keySampleBytes / found.length),
        );
      } catch (error) {
        if (!(error instanceof FormatError)) throw error;
        return [formatProblem(path, error)];
      }
    },
    async locateMember({ descriptor, location, archive, path, wallMs }) {
      const open = await archives.open(archive, location, descriptor, wallMs);
      const member = open.members.find(({ name }) => `${archive}/${name}` === path);
      return member && memberLocator(open, member);
    },
    compare: (request) => copies.compare(...request),
    digests: digestRanges,
  };
}
