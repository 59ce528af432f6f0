/**
 * Relates a listing of a source's directory to the keeper's later view of it. A listed file that has since been removed or
 * truncated is dropped, and the segments answer for its stream, so the listing is rarely repeated.
 */

import { messageOf } from "../../base/message-of.js";
import type { FileDescription, Listing } from "../../ports/source-catalog.js";
import { DecodingError } from "../../sources/decoding/decoding-error.js";
import { plainNamesOf } from "../../sources/duplicates/copy-names.js";
import { existedAt } from "../../sources/files/snapshot.js";
import { decodingErrorOf } from "../copying/file-endings.js";
import type { SourceCopier } from "../copying/source-copier.js";
import type { TrackedFile } from "../copying/tracked-file.js";

export type ListedFile = Pick<
  FileDescription,
  "path" | "identity" | "size" | "scanSize" | "mtimeMs" | "generation" | "encoding"
>;

export interface DirectoryListing {
  readonly files: readonly ListedFile[];
  /** The number of the keeper's last change before the listing began. */
  readonly seenChange: number;
  /** When the listing began, in Unix milliseconds. */
  readonly startedMs: number;
  /** The identities of the files that it skipped as duplicates, and of those that it missed because they were moving. */
  readonly duplicates: readonly string[];
  readonly moved: readonly string[];
  readonly copiedPaths?: Listing["copiedPaths"];
}

/** A listed file that has the start of a stream. */
export interface Holder {
  readonly path: string;
  /** How much of the stream the query gets from it. */
  readonly bytes: number;
  /** Whether the segments answer for the rest of the stream. Otherwise, the rest was written after the listing. */
  readonly hasRest: boolean;
  /** A `decoded` file is better read from segments, which have time bounds and an index. A `damaged` one must be. */
  readonly kind: "plain" | "decoded" | "importing" | "damaged";
}

export interface FileSnapshot {
  /** By stream ID. */
  readonly holders: ReadonlyMap<string, Holder>;
  /** The streams whose file exists, but is not part of the query. */
  readonly unlisted: ReadonlySet<string>;
  /** The listed paths that are read from their files. */
  readonly readPaths: ReadonlySet<string>;
  /** The listed paths that must not be read. */
  readonly dropped: ReadonlySet<string>;
  /** The files for whose text the segments answer. */
  readonly served: readonly TrackedFile[];
  /** Whether a listed file was unknown and has moved on, so that another poll may find it. */
  readonly hasUnknown: boolean;
  readonly notes: readonly string[];
}

/** A query may have a decoder that the keeper lacks. */
function damageOf(file: TrackedFile): string | undefined {
  const error = decodingErrorOf(file);
  return error instanceof DecodingError && (error.fault === "cut-off" || error.fault === "corrupt")
    ? messageOf(error)
    : undefined;
}

/** `isSelected` tests whether the glob and the rights of the query include a file. */
export function snapshotFiles(
  { tracker, changes, isPaused }: SourceCopier,
  { files, seenChange, startedMs, duplicates, copiedPaths, moved }: DirectoryListing,
  isSelected: (file: TrackedFile) => boolean,
): FileSnapshot {
  const since = (change: keyof typeof changes, file: TrackedFile): boolean =>
    (changes[change].get(file) ?? 0) > seenChange;
  const tracked = [...tracker.files];
  const reused = new Set(tracked.flatMap((file) => (since("replaced", file) ? file.identity : [])));
  const damaged = new Map(
    tracked.flatMap((file) => (file.isListed && damageOf(file) ? [[file.path, file] as const] : [])),
  );
  const [holders, dropped, confirmed] = [new Map<string, Holder>(), new Set<string>(), new Set<TrackedFile>()];
  const notes: string[] = [];
  let [hasUnknown, hasMoved] = [false, false];
  for (const listed of files) {
    const { path, identity, scanSize } = listed;
    const file = identity === undefined ? damaged.get(path) : tracker.withIdentity(identity);
    if (file === undefined && (identity === undefined || tracker.exists(path, identity))) continue;
    hasUnknown ||= file === undefined;
    const hasTakenOver = file !== undefined && since("tookOver", file) && file.path !== path;
    if (!file?.isListed || hasTakenOver || (reused.has(file.identity) && !file.hasStat(listed) && !isPaused)) {
      dropped.add(path);
      hasMoved = true;
      continue;
    }
    confirmed.add(file);
    const { reader } = file;
    if (reader === undefined) continue;
    // A document is rewritten in place, so its former text may be in a new file now.
    hasMoved ||= reader.isDecoded && identity !== undefined && !file.hasStat(listed);
    const damage = damageOf(file);
    if (damage !== undefined) {
      dropped.add(path);
      notes.push(`"${path}" cannot be decoded to its end (${damage}), so its last lines are missing.`);
    }
    const kind =
      damage !== undefined
        ? "damaged"
        : !reader.isDecoded
          ? "plain"
          : reader.hasUnread || decodingErrorOf(file)
            ? "importing"
            : "decoded";
    const bytes = kind === "plain" ? scanSize : kind === "importing" ? Number.POSITIVE_INFINITY : reader.offset;
    const hasRest = reader.isShorter || (since("continued", file) && bytes < reader.offset);
    holders.set(reader.copy.stream.id, {
      path,
      kind,
      hasRest,
      bytes: hasRest ? Math.min(bytes, reader.offset) : bytes,
    });
  }
  const readPaths = new Set(files.flatMap(({ path }) => (dropped.has(path) ? [] : path)));
  const [skipped, missed, originals] = [new Set(duplicates), new Set(moved), new Map(copiedPaths)];
  // If the original has been removed since the listing, only the segments have the lines.
  const isDuplicate = ({ identity, path }: TrackedFile): boolean =>
    skipped.has(identity) &&
    (plainNamesOf(path).some((original) => readPaths.has(original)) || readPaths.has(originals.get(identity) ?? path));
  // A listing can miss a file that moves, so a selected file is omitted only as a duplicate, as new, or for the file at its path.
  const wasMissed = (file: TrackedFile): boolean => {
    if (missed.has(file.identity)) return true;
    const isNew = since("found", file) && !existedAt(file.stat, startedMs);
    return !isNew && !isDuplicate(file) && !readPaths.has(file.path) && isSelected(file);
  };
  const isServed = (file: TrackedFile): boolean =>
    !confirmed.has(file) &&
    (!file.isListed || since("continued", file) || (hasMoved && since("found", file)) || wasMissed(file));
  const unlisted = new Set<string>();
  for (const file of tracked) {
    const id = file.role.kind === "omitted" ? file.role.covers : file.copy?.stream.id;
    if (id !== undefined && !isServed(file) && !holders.has(id)) unlisted.add(id);
  }
  return { holders, unlisted, readPaths, dropped, served: tracked.filter(isServed), hasUnknown, notes };
}
