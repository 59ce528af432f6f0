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
import type { SourceFile, SourceList } from "./finding/source-files.js";
import { type SeekableFile, seekOffsets } from "./seek-offsets.js";

interface Held extends Pick<SourceFile, "source" | "node"> {
  readonly holders: readonly Pick<Member, "id" | "zone">[];
}

export type DescribedFile = Held & Pick<SourceFile, "description"> & { readonly list?: undefined };
type DescribedList = Held & Pick<SourceList, "list"> & { readonly description?: undefined };

/** What becomes one entry of a manifest. */
export type Described = DescribedFile | DescribedList;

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
  found: readonly Described[],
  { spanLevel, formats, seek, tables, dividesTails, nowMs }: Reading,
): readonly ManifestEntry[] {
  const offsets = seek === undefined ? [] : seekOffsets(found.map(seekableFile), seek);
  return found.map((source, index) => {
    if (source.list !== undefined) return manifestListing(source, tables?.has(index) === true);
    const { leafDigests } = source.description;
    const file = manifestFile(source, spanLevel, formats[index] ?? "plain");
    const isRepeated = dividesTails && isGrowing(file, nowMs);
    const tail = isRepeated || spanLevel.hasRuns ? tailDigestsOf(file, leafDigests, spanLevel) : undefined;
    const tailDigests = isRepeated || isLongTail(file, tail?.length ?? 0) ? tail : undefined;
    return { ...file, ...definedOnly({ seekOffset: tables?.has(index) ? undefined : offsets[index], tailDigests }) };
  });
}

/** A stand-in has files with the same path from several nodes, and lists them apart from its own. */
export const describedKeyOf = (entry: Described): string =>
  JSON.stringify([identityOf(entry), entry.description?.keptNode, entry.list?.digest]);

export const compareDescribed = (left: Described, right: Described): number =>
  compareFiles(identityOf(left), identityOf(right)) ||
  compare(left.description?.keptNode ?? "", right.description?.keptNode ?? "");

const identityOf = ({ source, node, description, list }: Described): Parameters<typeof compareFiles>[0] => ({
  source,
  node,
  path: list === undefined ? description.path : list.glob,
});

/** The holder of a list has sought in its files. To other files, it is plain text. */
export const seekableFile = ({ source, node, description, list }: Described): SeekableFile =>
  list === undefined
    ? {
        ...description,
        path: [source, description.keptNode ?? node, description.path].join("\0"),
        size: description.scanSize,
        isEncoded: description.encoding !== undefined,
      }
    : { path: list.digest, size: list.scanSize, isEncoded: false, mtimeMs: 0 };

function holderFields(entry: Described): Pick<ManifestEntry, "source" | "node" | "zone" | "linkedSource"> {
  const { source, node, holders, description, list } = entry;
  const zone = holders.find(({ id }) => id === node)?.zone || undefined;
  return { source, node, ...definedOnly({ zone, linkedSource: (list ?? description).linkedSource }) };
}

export function manifestListing(listing: DescribedList, isTable: boolean): ManifestListing {
  const { glob, digest, fileCount, paths, scanSize, seekOffset } = listing.list;
  const seeking = seekOffset > 0 && !isTable && { seekOffset };
  return { ...holderFields(listing), glob, digest, fileCount, ...definedOnly({ paths }), scanSize, ...seeking };
}

function manifestFile(file: DescribedFile, spanLevel: SpanLevel, format: string): ManifestFile {
  const { description } = file;
  const { path, size, scanSize, sealedSize, mtimeMs, leafDigests, encoding, generation, grewAtMs, arrivals } =
    description;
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
    ...definedOnly({ doubts: description.doubts, pod: description.pod }),
    ...definedOnly({ generation, grewAtMs, arrivals, listedVersion: description.listedVersion }),
    ...(hasUnlistedKeys(format, description.isFullySampled === true) && { hasUnlistedKeys: true }),
    spanDigests: foldDigests(leafDigests, spanRangeLevelOf(spanLevel, description)),
  };
}
