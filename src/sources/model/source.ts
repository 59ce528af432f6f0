/**
 * The interface between file discovery (`discover.ts`) and a place that holds logs. To add a type of source, implement
 * {@link Source}, select it in `local/inputs.ts`, and add its kind of locator to `open-reader.ts`.
 */

import type { FormatSample } from "../../engine/front/formats.js";
import type { Encoding } from "../../job/manifest.js";
import type { ScanMask } from "../../job/masks.js";
import type { PodMetadata } from "../../job/pods.js";
import type { Locator } from "../../ports/executor.js";
import type { FileVersion, Snapshot } from "./file-state.js";
import type { InputError } from "./input-error.js";

export interface Source<File extends DescribedFile> {
  /** Returns the paths that a pattern matches now. Throws an InputError if the pattern itself is an error. */
  list(pattern: string): Promise<Listing>;
  /**
   * Returns the logs at a listed path: one file, the members of an archive, or nothing if the file is gone. An error in the
   * result affects one member. Throws if the path cannot be read at all, or a FormatError if `--format` does not fit it.
   */
  describe(path: string, snapshot: Snapshot): Promise<readonly (File | InputError)[]>;
  /**
   * Opens a file so that discovery can compare it with others. Returns a descriptor for the caller to close, or undefined if
   * the file cannot be read or the source has no descriptors.
   */
  open(path: string): number | undefined;
  /** Locates a member of an archive so that discovery can compare it with other files. */
  locateMember?(member: File): Promise<Locator | undefined>;
  /** Describes whichever files it can in one batch, if that is faster than calling `describe` for each. */
  describeBatch?(snapshot: Snapshot): ReadonlyMap<string, File>;
}

export interface Listing {
  readonly files: Snapshot;
  /** Anything that may hide more files, such as a directory that cannot be listed. */
  readonly problems: readonly InputError[];
  /** Whether the files are in local directories, to which no symlink leads. */
  readonly isDirect?: boolean;
  /** Returns true if listing again would certainly find the same files. */
  readonly isCurrent?: (isQuiet?: IsQuiet) => boolean;
}

/**
 * Returns true if a file or directory has certainly not changed since the last call that returned false. `version` must differ
 * whenever the path refers to another inode.
 */
export type IsQuiet = (path: string, version: string) => boolean;

/** What discovery needs to know about a described file. */
export interface DescribedFile {
  readonly path: string;
  /** The state of the file when it was described. Undefined if it cannot be rotated, like standard input. */
  readonly version: FileVersion | undefined;
  /** The listed path that `version` belongs to, if that is not `path`. For a member of an archive, the archive. */
  readonly versionPath?: string;
  /** Set if the bytes must be decoded to get the text. Sizes then refer to the encoded bytes. */
  readonly encoding?: Encoding;
  /** The first 256 bytes as Latin-1, or all of a shorter file, if the source has them at hand. */
  readonly prefix?: string;
  /** Shown with every result that reads the file, for example that its compressed copy was skipped. */
  note?: string;
}

/**
 * - `own`: the timestamps have offsets, or the zone was given.
 * - `modified`, `rotated`, `created`: it was inferred from the modification time, other files of the log, or the birth time.
 * - `abbreviation`: nothing shows which zone a name such as `CST` means, so it has its usual meaning.
 * - `none`: nothing shows the zone, so it is UTC.
 */
export const ZONE_REASONS = ["own", "modified", "rotated", "created", "abbreviation", "none"] as const;
export type ZoneReason = (typeof ZONE_REASONS)[number];

/** What is known of a file apart from its text, as evidence of its zone. */
export interface FileOrigin {
  /** The absolute path of a file on this machine. */
  readonly location?: string | undefined;
  /** In Unix milliseconds. Absent if they say nothing about the last line, as for an object, a pipe or a member of a ZIP file. */
  readonly times?: { readonly mtimeMs: number; readonly createdMs?: number | undefined } | undefined;
  /** The zone that the log had at a Unix time. */
  readonly earlier?: { readonly zone: string; readonly atMs: number } | undefined;
  /** Decodes a compressed file, and returns the end of its text. Absent if that would take long. */
  readonly readEnd?: (() => Uint8Array | undefined) | undefined;
}

export interface Sample extends FormatSample {
  readonly origin?: FileOrigin | undefined;
  /** The size of the whole text, if it is seekable. */
  readonly textBytes?: number;
}

/** What the sample of a file shows. */
export interface SampledFormat {
  /** A format string for `formatByName`. */
  format: string;
  /** An empty file has no lines to detect a format from. */
  readonly isEmpty: boolean;
  /** Whether the sample was the whole text. */
  readonly isFullySampled: boolean;
  /** Whether the sample is in another encoding than UTF-8. */
  readonly hasInvalidUtf8: boolean;
  /** Why timestamps without an offset are read in the zone that `format` has. Absent if an earlier release stored the format. */
  readonly zoneReason?: ZoneReason;
  /** See `ManifestFile.doubts`. */
  readonly doubts?: readonly string[];
  /** Set if the sample was masked, as any further samples must be. */
  readonly mask?: ScanMask;
}

/** A log that is ready to be scanned. Its properties may be getters, so copy it with {@link copyOf}. */
export interface InputFile extends DescribedFile, SampledFormat {
  readonly locator: Locator;
  /** Number of bytes to scan. Undefined for a stream of unknown length. */
  readonly size: number | undefined;
  readonly mtimeMs: number;
  /** See `ManifestFile.grewAtMs`. */
  readonly grewAtMs?: number | undefined;
  /** For an encoded file, the latest of its first few timestamps, in Unix milliseconds. */
  readonly startMs?: number;
  /** For an encoded file, its first timestamp, in Unix milliseconds. */
  readonly firstMs?: number;
  /** Set for the log of a Docker container. */
  pod?: PodMetadata;
  /** The start of the text, if the input can be read only once. */
  readonly head?: Uint8Array;
  /** Set if the format is `plain` only because detection was deferred. See `DescribeOptions.defersDetection`. */
  readonly deferred?: DeferredDetection | undefined;
}

export interface DeferredDetection {
  /** The start of the text. */
  readonly head: Uint8Array;
  detect(): SampledFormat & Pick<InputFile, "startMs" | "firstMs">;
}

/** Completes a file whose detection was deferred. */
export const withFormat = (input: InputFile): InputFile =>
  input.deferred === undefined ? input : { ...input, ...input.deferred.detect(), deferred: undefined };

export function copyOf(input: InputFile): InputFile {
  const { locator, size, mtimeMs, version } = input;
  return { ...input, locator, size, mtimeMs, version };
}
