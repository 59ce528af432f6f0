/** Derives what a client needs to know about a snapshot before it writes its queries. */

import type { JobId } from "../base/ids.js";
import { CONTAINER_NAME, containerOf } from "../job/containers.js";
import { EXCEPTION_COLUMNS, isExceptionColumn } from "../job/exception-columns.js";
import { sourcesOfJob } from "../job/job-sources.js";
import { holderOf, isDropped, type Manifest } from "../job/manifest.js";
import { fileCountOf } from "../job/manifest-entry.js";
import { type FormatTraits, parseSuppliedFields, suppliedFields } from "../sources/model/format-fields.js";
import { allComputedNames } from "./columns/computed-fields.js";
import { plannedFilesOf } from "./file-kinds.js";
import { scannedFormats, stateOf } from "./manifest-state.js";

export interface SnapshotFacts {
  /** The columns that the samples of the logs have, including hidden ones. */
  readonly fields: readonly string[];
  readonly traits: FormatTraits;
  /** The stored size of the files. */
  readonly bytes: number;
  /** The number of files. */
  readonly files: number;
  /** One per node for a private source, and one for a shared source. */
  readonly holders: number;
  /** The sources that have files or missing holders. */
  readonly sources: readonly string[];
}

export interface OpenedSnapshot {
  /** The value of `JobRequest.continues` for its queries. */
  readonly id: JobId;
  readonly facts: SnapshotFacts;
  /** Whether the facts are those of an earlier snapshot, because nothing was listed yet. */
  readonly isGuess: boolean;
  /** Whether none of its queries can be small, as over a shared source. */
  readonly runsJobs: boolean;
}

/** `ofSameFormats` are the facts of files with the same formats, if known. */
export function factsOf(manifest: Manifest, ofSameFormats?: SnapshotFacts): SnapshotFacts {
  const { fields, traits } =
    ofSameFormats ?? parseSuppliedFields(suppliedFields(scannedFormats(manifest), allComputedNames(stateOf(manifest))));
  const { files, lacking } = manifest;
  const hasContainers = plannedFilesOf(manifest).some(({ pod }) => containerOf(pod));
  return {
    fields: [
      ...[...fields].filter((name) => name !== CONTAINER_NAME && !isExceptionColumn(name)),
      ...Object.values(EXCEPTION_COLUMNS),
      ...(hasContainers ? [CONTAINER_NAME] : []),
    ],
    traits,
    bytes: files.reduce((sum, file) => sum + (isDropped(manifest, file) ? 0 : file.scanSize), 0),
    files: files.reduce((sum, entry) => sum + fileCountOf(entry), 0),
    holders: lacking?.holders ?? new Set(files.map(holderOf)).size,
    sources: sourcesOfJob(manifest),
  };
}
