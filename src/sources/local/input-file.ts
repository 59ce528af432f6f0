import type { Locator } from "../../ports/executor.js";
import type { DescribedFile } from "../source.js";

/** A file of a local query. */
export interface InputFile extends DescribedFile {
  readonly locator: Locator;
  /** Undefined for a stream of unknown length. */
  readonly size: number | undefined;
  readonly mtimeMs: number;
  /** The first bytes of the text, for format detection. */
  readonly sample: Uint8Array;
  /** Whether the sample is the whole text. */
  readonly isSampleWhole: boolean;
  /** The last bytes of a file that is longer than its sample. */
  readonly end?: Uint8Array | undefined;
  /** True if the sample is known to be UTF-8. Otherwise it has not been checked. */
  readonly isUtf8?: boolean;
  /** The memoized format; see `input-format.ts`. */
  knownFormat?: KnownFormat;
  /** Releases the sample once the format is known. It is read again on demand. */
  forgetSample?(): void;
}

export interface KnownFormat {
  /** The value of `--format` that `format` was resolved for. */
  readonly asked: string | undefined;
  readonly format: string;
}
