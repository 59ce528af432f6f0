/** Presents the files on the command line as the manifest and catalog of a local job. */

import { assert } from "../../base/assert.js";
import type { Digest } from "../../base/ids.js";
import type { ManifestFile } from "../../job/manifest.js";
import type { PodMetadata } from "../../job/pods.js";
import type { OpenOutcome, SourceCatalog } from "../../ports/source-catalog.js";
import { type InputFile, openedInput } from "../../sources/local/inputs.js";

/** The nominal size of standard input, whose real size is unknown. No stream exceeds it. */
const ENDLESS_BYTES = 2 ** 52;

/** Nothing is cached beyond this process, so files need no digests. */
const NO_DIGESTS: readonly Digest[] = [];

/**
 * A manifest file that delegates to its input instead of copying it, because a query may read hundreds of thousands.
 */
export class GivenFile implements ManifestFile {
  readonly input: InputFile;
  readonly format: string;
  readonly seekOffset: number;
  declare readonly pod?: PodMetadata;
  readonly #isRead: boolean;

  /**
   * Files that the plan does not read appear empty. They stay in the manifest, because lines are located by file index.
   */
  constructor(input: InputFile, format: string, isRead: boolean, seekOffset = 0) {
    this.input = input;
    this.format = format;
    this.seekOffset = isRead ? seekOffset : 0;
    this.#isRead = isRead;
    if (input.pod !== undefined) this.pod = input.pod;
  }

  get source(): string {
    return "";
  }

  get path(): string {
    return this.input.path;
  }

  get node(): null {
    return null;
  }

  get size(): number {
    return this.#isRead ? (this.input.size ?? ENDLESS_BYTES) : 0;
  }

  get scanSize(): number {
    return this.size;
  }

  get sealedSize(): number {
    return 0;
  }

  get mtimeMs(): number {
    return this.input.mtimeMs;
  }

  get grewAtMs(): number | undefined {
    return this.input.grewAtMs;
  }

  get spanDigests(): readonly Digest[] {
    return NO_DIGESTS;
  }
}

/** The catalog of a local query. */
export const GIVEN_FILES: SourceCatalog = {
  describe(): void {
    assert(false, "a local job is planned from its arguments");
  },

  open(file: ManifestFile, done: (outcome: OpenOutcome) => void): void {
    assert(file instanceof GivenFile, "a local job reads the files in its plan");
    done(openedInput(file.input));
  },
};
