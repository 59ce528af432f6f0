/** Chains the decoders that turn an encoded file into text. */

import { type Encoding, type EncodingStep, stepsOf } from "../../job/manifest.js";
import { linesOfCarriageReturns } from "./carriage-returns.js";
import { DecodingError } from "./decoding-error.js";
import { ExpansionGuard } from "./expansion-guard.js";
import { gunzip } from "./gunzip.js";
import { jsonLines } from "./json-converter.js";
import type { Parts } from "./parts.js";
import { utf8Of } from "./utf16.js";
import { withinMemory, xzWindowBytes, zstdWindowBytes } from "./window-limit.js";

export interface DecodingOptions {
  /** Whether the file is still being written, so that its last record may be incomplete. */
  readonly isBeingWritten: boolean;
  /** Limit on the window of a decompressor, in bytes. */
  readonly memoryBytes?: number | undefined;
}

const STEPS: Readonly<Record<EncodingStep, (parts: Parts, options: DecodingOptions) => Parts>> = {
  gzip: gunzip,
  bzip2: bunzip2,
  xz: (parts, { memoryBytes }) => withinMemory(parts, unxz, xzWindowBytes, memoryBytes),
  zstd: (parts, { memoryBytes }) => withinMemory(parts, unzstd, zstdWindowBytes, memoryBytes),
  age: decryptAge,
  "utf-16le": (parts) => utf8Of("utf-16le", parts),
  "utf-16be": (parts) => utf8Of("utf-16be", parts),
  cr: linesOfCarriageReturns,
  json: (parts, { isBeingWritten }) => jsonLines(parts, "documents", isBeingWritten),
  "json-member": (parts, { isBeingWritten }) => jsonLines(parts, "member", isBeingWritten),
  "json-otlp": (parts, { isBeingWritten }) => jsonLines(parts, "otlp", isBeingWritten),
};

/**
 * Throws a {@link DecodingError} for corrupt or truncated data and for decompression bombs. Errors from `bytes` pass
 * through.
 */
export function decodedText(encoding: Encoding, bytes: Parts, options: DecodingOptions): Parts {
  let inputBytes = 0;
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
  async function* decode(parts: Parts, step: EncodingStep): Parts {
    const guard = new ExpansionGuard();
    try {
      for await (const part of STEPS[step](parts, options)) {
        guard.check(part, inputBytes);
        yield part;
      }
    } catch (error) {
      throw error instanceof DecodingError || error === readFailure ? error : new DecodingError(step, error);
    }
  }
  return stepsOf(encoding).reduce(decode, source());
}

// These libraries are loaded on demand: they are large, and loading dominates the time of a short query.
async function* unxz(parts: Parts): Parts {
  yield* (await import("./unxz.js")).unxz(parts);
}

async function* bunzip2(parts: Parts): Parts {
  yield* (await import("./bunzip2.js")).bunzip2(parts);
}

async function* decryptAge(parts: Parts): Parts {
  yield* (await import("./age.js")).decryptAge(parts);
}

async function* unzstd(parts: Parts): Parts {
  yield* (await import("./unzstd.js")).unzstd(parts);
}
