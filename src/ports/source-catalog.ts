/** The log files that a node may read: those inside its declared directories, and nothing else, for any job. */

import type { Digest } from "../base/ids.js";
import type { Encoding, ManifestFile } from "../job/manifest.js";
import type { Submitter } from "../job/submitter.js";
import type { Locator } from "./executor.js";

/** A file as its holder sees it now; see `ManifestFile` for the sizes. */
export interface FileDescription {
  readonly path: string;
  readonly size: number;
  readonly scanSize: number;
  readonly sealedSize: number;
  readonly mtimeMs: number;
  readonly format: string;
  readonly encoding?: Encoding;
  /** Digests of the sampled pages, one for each leaf. */
  readonly leafDigests: readonly Digest[];
  /** See `ManifestFile.generation`. */
  readonly generation?: string;
  /** See `ManifestFile.linkedSource`. */
  readonly linkedSource?: string;
  /** Why it cannot be read; the sizes are 0 then. Absent for a readable file. */
  readonly problem?: string;
  /** What to tell of it with every answer, such as that a packed copy beside it is left out. With a problem: no answer misses it. */
  readonly note?: string;
}

/** Where the bytes of a manifest's file lie on this node. */
export interface OpenedFile {
  readonly locator: Locator;
  readonly encoding?: Encoding;
}

/**
 * `not-holder`: the source is not offered here, the path leaves its directory, the file is missing or shorter than the
 * manifest's size, or compressed in a way that this process cannot read. `input-changed`: its sampled pages or, for
 * unsealed parts, its size and mtime differ.
 */
export type OpenOutcome = OpenedFile | "not-holder" | "input-changed";

/** `names`: without the digests, which have to be read throughout a file; enough to list it, not to plan a job over it. */
export interface FileQuestion {
  readonly source: string;
  readonly glob: string;
  readonly detail: "versions" | "names";
  /** Who asks; absent as in `JobRequest`. */
  readonly submitter?: Submitter;
}

export interface SourceCatalog {
  describe(question: FileQuestion, done: (files: readonly FileDescription[]) => void): void;
  /** `done` is called once, at once where nothing has to be read for it. */
  open(file: ManifestFile, done: (outcome: OpenOutcome) => void): void;
}
