/**
 * The interface between file discovery (`discover.ts`) and a place that holds logs. To add a type of source, implement
 * {@link Source}, select it in `local/inputs.ts`, and add its kind of locator to `open-reader.ts`.
 */

import type { Encoding } from "../job/manifest.js";
import type { FileVersion } from "./files/file-version.js";
import type { Snapshot } from "./files/snapshot.js";
import type { InputError } from "./input-error.js";

export interface Source<File extends DescribedFile> {
  /** Returns the paths that a pattern matches now. Throws an InputError if the pattern itself is an error. */
  list(pattern: string): Promise<Listing>;
  /**
   * Returns the logs at a listed path: one file, the members of an archive, or nothing if the file is gone. An error in the
   * result affects one member. Throws if the path cannot be read at all.
   */
  describe(path: string, snapshot: Snapshot): Promise<readonly (File | InputError)[]>;
  /**
   * Opens a file so that discovery can compare it with others. Returns a descriptor for the caller to close, or undefined if
   * the file cannot be read or the source has no descriptors.
   */
  open(path: string): number | undefined;
  /** Describes whichever files it can in one batch, if that is faster than calling `describe` for each. */
  describeBatch?(snapshot: Snapshot): ReadonlyMap<string, File>;
}

export interface Listing {
  readonly files: Snapshot;
  /** Anything that may hide more files, such as a directory that cannot be listed. */
  readonly problems: readonly InputError[];
  /** Returns true if listing again would certainly find the same files. */
  readonly isCurrent?: () => boolean;
}

/** What discovery needs to know about a described file. */
export interface DescribedFile {
  readonly path: string;
  /** The state of the file when it was described. Undefined if it cannot be rotated, like standard input. */
  readonly version: FileVersion | undefined;
  /** The listed path that `version` belongs to, if that is not `path`. For a member of an archive, the archive. */
  readonly versionPath?: string;
  /** Set if the bytes must be decoded to get the text. Sizes then refer to the encoded bytes. */
  readonly encoding?: Encoding;
  /** Shown with every result that reads the file, for example that its compressed copy was skipped. */
  note?: string;
}
