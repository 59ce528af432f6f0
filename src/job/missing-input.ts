/** Describes what a result is missing because holders were unavailable during planning. */

import type { Absence } from "./holder-failure.js";
import type { Holder, Manifest, ManifestFile, MissingInput } from "./manifest.js";
import { holderOf, isDropped } from "./manifest.js";
import { fileCountOf, type ManifestEntry, type ManifestListing, pathOf, pathsOf } from "./manifest-entry.js";

/** Returns a file's display name: `NAME:path`, or just the path for a local file. */
export const fileName = (file: Pick<ManifestFile, "source" | "path"> | ManifestListing | undefined): string =>
  file === undefined ? "" : file.source === "" ? pathOf(file) : `${file.source}:${pathOf(file)}`;

/** Like {@link fileName}, but names the files of a listing if it has their paths. */
export const fileNames = (entry: ManifestEntry | undefined): readonly string[] =>
  entry === undefined ? [] : pathsOf(entry).map((path) => fileName({ source: entry.source, path }));

/** Returns the display names of the missing files. One glob may stand for the files of several holders. */
export const missingNames = (manifest: Manifest): readonly string[] => {
  const parts = manifest.lacking?.parts ?? [];
  return [...new Set(parts.flatMap(({ source, paths }) => paths.map((path) => fileName({ source, path }))))];
};

export const isMissingSizeUnknown = ({ lacking }: Manifest): boolean =>
  lacking?.parts.some(({ bytes }) => bytes === null) ?? false;

/**
 * Returns the fraction of the requested input that the manifest covers, from 0 to 1. It is measured in bytes if their
 * number is known, otherwise in holders if any are missing, otherwise in files. It is less than 1 whenever anything is
 * missing.
 */
export function plannedFraction(manifest: Manifest): number {
  const { lacking } = manifest;
  if (lacking === undefined) return 1;
  if (isMissingSizeUnknown(manifest)) return fractionOfUnits(manifest, lacking);
  const present = (manifest.indexed ?? manifest).files
    .filter((file) => !isDropped(manifest, file))
    .reduce((sum, file) => sum + file.scanSize, 0);
  const missing = lacking.parts.reduce((sum, { bytes }) => sum + (bytes ?? 0), 0);
  return present === 0 ? 0 : present / (present + missing);
}

function fractionOfUnits(manifest: Manifest, { holders, parts }: MissingInput): number {
  const missing = unresponsiveHolders({ holders, parts }).length;
  if (missing > 0) return (holders - missing) / holders;
  const length = (manifest.indexed ?? manifest).files.reduce((sum, entry) => sum + fileCountOf(entry), 0);
  return length / (length + parts.length);
}

/** Returns the names of the unavailable holders. */
export const unresponsiveHolders = (lacking: MissingInput | undefined): readonly string[] =>
  (lacking?.parts ?? []).flatMap((part) => part.holder ?? []);

/** Returns the holders that a result lacks. `unread` are those whose files were planned, but not scanned by the deadline. */
export function absencesOf(
  { lacking, dropped = [] }: Pick<Manifest, "lacking" | "dropped">,
  unread: readonly Holder[],
): readonly Absence[] {
  const stalled = new Set(dropped.map(holderOf));
  const unlisted = (lacking?.parts ?? []).filter((part) => part.holder !== null && !stalled.has(holderOf(part)));
  return [
    ...unlisted.map(({ source, node, cause }) => ({ source, node, cause })),
    ...[...dropped, ...unread].map(({ source, node }): Absence => ({ source, node, cause: "stalled" })),
  ];
}
