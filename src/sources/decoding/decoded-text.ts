/** The text of a file whose bytes are not its text: one decoder behind the other. */

import { pipeline, type Transform } from "node:stream";
import { createGunzip } from "node:zlib";
import { type Encoding, type EncodingStep, stepsOf } from "../../job/manifest.js";
import { bunzip2 } from "./bunzip2.js";
import { linesOfCarriageReturns } from "./carriage-returns.js";
import { DecodingError } from "./decoding-error.js";
import { jsonLines } from "./json-lines.js";
import type { Parts } from "./parts.js";
import { utf8Of } from "./utf16.js";

const BLOCK_BYTES = 256 * 1024;

export interface DecodingOptions {
  /** Whether somebody still writes the file, so that its last record may be half there. */
  readonly isBeingWritten: boolean;
}

const STEPS: Readonly<Record<EncodingStep, (parts: Parts, options: DecodingOptions) => Parts>> = {
  gzip: (parts) => through(parts, createGunzip({ chunkSize: BLOCK_BYTES })),
  bzip2: bunzip2,
  // What these load is large, and a short query is mostly loading.
  xz: (parts) => later(async () => (await import("./unxz.js")).unxz(parts)),
  zstd: (parts) => later(async () => (await import("./unzstd.js")).unzstd(parts)),
  "utf-16le": (parts) => utf8Of("utf-16le", parts),
  "utf-16be": (parts) => utf8Of("utf-16be", parts),
  cr: linesOfCarriageReturns,
  json: (parts, { isBeingWritten }) => jsonLines(parts, "documents", isBeingWritten),
  "json-member": (parts, { isBeingWritten }) => jsonLines(parts, "member", isBeingWritten),
};

/** Throws a {@link DecodingError} for what is damaged or cut off; what `bytes` throw comes as it is. */
export function decodedText(encoding: Encoding, bytes: Parts, options: DecodingOptions): Parts {
  const failures = new WeakSet<object>();
  const source = noting(bytes, failures);
  return stepsOf(encoding).reduce((parts, step) => naming(step, STEPS[step](parts, options), failures), source);
}

async function* noting(parts: Parts, failures: WeakSet<object>): Parts {
  try {
    yield* parts;
  } catch (error) {
    if (typeof error === "object" && error !== null) failures.add(error);
    throw error;
  }
}

async function* naming(step: EncodingStep, parts: Parts, failures: WeakSet<object>): Parts {
  try {
    yield* parts;
  } catch (error) {
    if (error instanceof DecodingError || (error instanceof Error && failures.has(error))) throw error;
    throw new DecodingError(step, error);
  }
}

async function* later(open: () => Promise<Parts>): Parts {
  yield* await open();
}

/** An error on either side ends both, and so does whoever stops reading. */
function through(parts: Parts, transform: Transform): Parts {
  pipeline(parts, transform, () => undefined);
  return transform;
}
