/** Freezes described files into the entries of a manifest. A planner does that, or a holder for the files that it lists. */

import { compare } from "../base/compare.js";
import { definedOnly } from "../base/defined-only.js";
import type { Member } from "../cluster/member.js";
import { hasUnlistedKeys, reachOf } from "../engine/front/formats.js";
import { compareFiles, type ManifestFile } from "../job/manifest.js";
import type { ManifestEntry, ManifestListing } from "../job/manifest-entry.js";
import type { Seek } from "../job/request.js";
import { LEAF_BYTES, MIN_REFINED_FILE_BYTES, type SpanLevel } from "../job/tree.js";
import { foldDigests, IDLE_FILE_MS, spanRangeLevelOf, tailDigestsOf } from "../job/vertex-key.js";
import { type SeekableFile, seekOffsets } from "./seek-offsets.js";
import type { SourceFile } from "./source-files.js";

export interface DescribedFile extends Pick<SourceFile, "source" | "node" | "description"> {
  readonly holders: readonly Pick<Member, "id" | "zone">[];
}

export interface SpanChoice {
  readonly spanLevel: SpanLevel;
  /** Whether the last span of a growing file is divided into leaves, which a repeated query then finds in the cache. */
  readonly dividesTails: boolean;
}

interface Reading extends SpanChoice {
  /** The format of each file. */
  readonly formats: readonly string[];
  readonly seek: Seek | undefined;
  /** The indexes of the files to which seeking does not apply. */
  readonly tables?: ReadonlySet<number>;
  readonly nowMs: number;
}

export const isGrowing = (file: Pick<ManifestFile, "encoding" | "mtimeMs">, nowMs: number): boolean =>
  file.encoding === undefined && nowMs - file.mtimeMs < IDLE_FILE_MS;

/** An append should not cause more than this share of a large file to be scanned again. */
const MAX_TAIL_SHARE = 0.04;

/** With runs, dividing the last span into leaves adds only one or two scans. */
const isLongTail = ({ encoding, scanSize }: ManifestFile, leaves: number): boolean =>
  encoding === undefined && scanSize >= MIN_REFINED_FILE_BYTES && leaves * LEAF_BYTES > MAX_TAIL_SHARE * scanSize;

export function manifestFiles(
  found: readonly DescribedFile[],
  { spanLevel, formats, seek, tables, dividesTails, nowMs }: Reading,
): readonly ManifestEntry[] {
  const offsets = seek === undefined ? [] : seekOffsets(found.map(seekableFile), seek);
  return found.map((source, index) => {
    const { summary, leafDigests } = source.description;
    if (summary !== undefined) return manifestListing(source, summary.fileCount, tables?.has(index) === true);
    const file = manifestFile(source, spanLevel, formats[index] ?? "plain");
    const isRepeated = dividesTails && isGrowing(file, nowMs);
    const tail = isRepeated || spanLevel.hasRuns ? tailDigestsOf(file, leafDigests, spanLevel) : undefined;
    const tailDigests = isRepeated || isLongTail(file, tail?.length ?? 0) ? tail : undefined;
    return { ...file, ...definedOnly({ seekOffset: tables?.has(index) ? undefined : offsets[index], tailDigests }) };
  });
}

/** A stand-in has files with the same path from several nodes, and lists them apart from its own. */
export const describedKeyOf = (file: DescribedFile): string =>
  JSON.stringify([
    identityOf(file),
    file.description.keptNode,
    file.description.summary && file.description.generation,
  ]);

export const compareDescribed = (left: DescribedFile, right: DescribedFile): number =>
  compareFiles(identityOf(left), identityOf(right)) ||
  compare(left.description.keptNode ?? "", right.description.keptNode ?? "");

const identityOf = ({ source, node, description: { path } }: DescribedFile): Parameters<typeof compareFiles>[0] => ({
  source,
  node,
  path,
});

export const seekableFile = ({ source, node, description }: DescribedFile): SeekableFile => ({
  ...description,
  path: [source, description.keptNode ?? node, description.path].join("\0"),
  size: description.scanSize,
  isEncoded: description.encoding !== undefined,
});

function holderFields({
  source,
  node,
  holders,
  description: { linkedSource },
}: DescribedFile): Pick<ManifestEntry, "source" | "node" | "zone" | "linkedSource"> {
  const zone = holders.find(({ id }) => id === node)?.zone || undefined;
  return { source, node, ...definedOnly({ zone, linkedSource }) };
}

export function manifestListing(listing: DescribedFile, fileCount: number, isTable: boolean): ManifestListing {
  const { path: glob, generation: digest = "", scanSize, seekOffset, summary } = listing.description;
  const paths = summary?.paths && { paths: summary.paths };
  return {
    ...holderFields(listing),
    glob,
    digest,
    fileCount,
    ...paths,
    scanSize,
    ...(seekOffset && !isTable && { seekOffset }),
  };
}

function manifestFile(file: DescribedFile, spanLevel: SpanLevel, format: string): ManifestFile {
  const { description } = file;
  const { path, size, scanSize, sealedSize, mtimeMs, leafDigests, encoding, generation } = description;
  return {
    ...holderFields(file),
    path,
    format,
    size,
    ...(description.holeSize !== undefined && { holeSize: description.holeSize }),
    scanSize,
    // The last record of a range can extend past the end of that range.
    sealedSize: Math.max(0, sealedSize - reachOf(format)),
    mtimeMs,
    ...(encoding && { encoding }),
    ...(description.hasEmptyText && { hasEmptyText: true }),
    ...(description.offsetMinutes !== undefined && { offsetMinutes: description.offsetMinutes }),
    ...(description.doubts !== undefined && { doubts: description.doubts }),
    ...(description.pod !== undefined && { pod: description.pod }),
    ...definedOnly({ generation, lineage: description.lineage }),
    ...(hasUnlistedKeys(format, description.isFullySampled === true) && { hasUnlistedKeys: true }),
    spanDigests: foldDigests(leafDigests, spanRangeLevelOf(spanLevel, description)),
  };
}
