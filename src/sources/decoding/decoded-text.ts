/** Chains the decoders that turn an encoded file into text. */

import { type Encoding, type EncodingStep, stepsOf } from "../../job/manifest.js";
import { linesOfCarriageReturns } from "./carriage-returns.js";
import { DecodingError } from "./decoding-error.js";
import { ExpansionGuard } from "./expansion-guard.js";
import { gunzip, gunzipPrefix, gunzipReusing } from "./gunzip.js";
import { jsonLines } from "./json-converter.js";
import { type Parts, type SeekableBytes, UnsupportedDataError } from "./parts.js";
import { utf8Of } from "./utf16.js";
import { withinMemory, xzWindowBytes, zstdWindowBytes } from "./window-limit.js";

export interface DecodingOptions {
  /** Whether the file is still being written, so that its last record may be incomplete. */
  readonly isBeingWritten: boolean;
  /** Limit on the window of a decompressor, in bytes. */
  readonly memoryBytes?: number | undefined;
  /** Whether the consumer is done with each part before it asks for the next, which saves a copy. */
  readonly reusesParts?: boolean;
  /** The same bytes, for Parquet, which is read from its footer. */
  readonly stored?: SeekableBytes | undefined;
  /** The top-level columns of Parquet to decode. By default, all are. */
  readonly keys?: readonly string[] | undefined;
}

const STEPS: Readonly<Record<EncodingStep, (parts: Parts, options: DecodingOptions) => Parts>> = {
  gzip: (parts, { reusesParts }) => (reusesParts === true ? gunzipReusing(parts) : gunzip(parts)),
  "gzip-prefix": gunzipPrefix,
  bzip2: bunzip2,
  xz: (parts, { memoryBytes }) => withinMemory(parts, unxz, xzWindowBytes, memoryBytes),
  zstd: (parts, { memoryBytes, reusesParts }) =>
    withinMemory(parts, (input) => unzstd(input, reusesParts), zstdWindowBytes, memoryBytes),
  age: decryptAge,
  "utf-16le": (parts) => utf8Of("utf-16le", parts),
  "utf-16be": (parts) => utf8Of("utf-16be", parts),
  cr: linesOfCarriageReturns,
  json: (parts, { isBeingWritten }) => jsonLines(parts, "documents", isBeingWritten),
  "json-member": (parts, { isBeingWritten }) => jsonLines(parts, "member", isBeingWritten),
  "json-concatenated": (parts) => jsonLines(parts, "concatenated"),
  "json-cloudwatch": (parts, { isBeingWritten }) => jsonLines(parts, "cloudwatch", isBeingWritten),
  "json-otlp-logs": (parts, { isBeingWritten }) => jsonLines(parts, "otlp", isBeingWritten),
  parquet: (_parts, options) => parquetLines(options),
};

/**
 * Throws a {@link DecodingError} for corrupt or truncated data and for decompression bombs. Errors from `bytes` pass
 * through.
 */
export function decodedText(encoding: Encoding, bytes: Parts, options: DecodingOptions): Parts {
  const steps = stepsOf(encoding);
  // A constant column alone expands far more than its file does.
  let inputBytes = options.keys === undefined ? 0 : (options.stored?.size ?? 0);
  let readFailure: unknown;
  async function* source(): Parts {
    try {
      for await (const part of bytes) {
        inputBytes += part.length;
        yield part;
      }
    } catch (error) {
      readFailure = error;
      throw error;
    }
  }
  const seekable = ({ read, size }: SeekableBytes): SeekableBytes => ({
    size,
    read: (target, position) => {
      try {
        const count = read(target, position);
        inputBytes += count;
        return count;
      } catch (error) {
        readFailure = error;
        throw error;
      }
    },
  });
  async function* decode(parts: Parts, step: EncodingStep, index: number): Parts {
    const guard = new ExpansionGuard();
    const own = index === steps.length - 1 ? options : { ...options, reusesParts: false };
    const stored = index === 0 && options.stored !== undefined ? seekable(options.stored) : undefined;
    try {
      for await (const part of STEPS[step](parts, { ...own, stored })) {
        guard.check(part, inputBytes);
        yield part;
      }
    } catch (error) {
      throw error instanceof DecodingError || error === readFailure ? error : new DecodingError(step, error);
    }
  }
  return steps.reduce(decode, source());
}

// These libraries are loaded on demand: they are large, and loading dominates the time of a short query.
async function* unxz(parts: Parts): Parts {
  yield* (await import("./unxz.js")).unxz(parts);
}

async function* bunzip2(parts: Parts): Parts {
  yield* (await import("./bunzip2.js")).bunzip2(parts);
}

async function* parquetLines({ stored, memoryBytes, keys }: DecodingOptions): Parts {
  if (stored === undefined) throw new UnsupportedDataError("an outer layer of compression or encryption");
  yield* (await import("./parquet-cells.js")).printedLines(stored, memoryBytes, keys);
}

async function* decryptAge(parts: Parts): Parts {
  yield* (await import("./age.js")).decryptAge(parts);
}

async function* unzstd(parts: Parts, reusesParts?: boolean): Parts {
  yield* (await import("./unzstd.js")).unzstd(parts, reusesParts);
}
