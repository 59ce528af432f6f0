/** Gives the files of a small query the digests that a job needs to cache its work. They keep their sizes, so the snapshot holds. */

import { definedOnly } from "../../base/defined-only.js";
import { gather } from "../../base/gather.js";
import { groupBy } from "../../base/group-by.js";
import { isKeptGeneration, type ManifestFile } from "../../job/manifest.js";
import { foldDigests, samplePagesOf, spanRangeLevelOf, tailDigestsOf } from "../../job/vertex-key.js";
import type { FileDescription, SourceCatalog } from "../../ports/source-catalog.js";
import { isGrowing, type SpanChoice } from "../manifest-files.js";

interface Holder {
  readonly catalog: Pick<SourceCatalog, "open">;
  readonly nowMs: number;
}

/** `described` are the files as they are now. One that has since changed by more than an append stays as it is. Calls `done` once. */
export function withDigests(
  list: SpanChoice & { readonly files: readonly ManifestFile[] },
  described: readonly FileDescription[],
  { catalog, nowMs }: Holder,
  done: (files: readonly ManifestFile[]) => void,
): void {
  const byPath = groupBy(described, ({ path }) => path);
  const digest = (file: ManifestFile, settle: (file: ManifestFile) => void): void => {
    const current = byPath.get(file.path)?.find((description) => hasSamePages(file, description));
    const conclude = (isSame: boolean): void => settle(current && isSame ? digested(file, current, list, nowMs) : file);
    if (current === undefined || file.listedVersion?.kind === "generation") conclude(true);
    // If the file still has the listed text now, it also had it when its pages were read.
    else catalog.open(file, (opened) => conclude(typeof opened !== "string" && opened.locator.kind !== "kept"), true);
  };
  gather(list.files, digest, done);
}

/** Whether a later description is of the same file, and samples the same pages of the listed text. */
function hasSamePages(file: ManifestFile, current: FileDescription): boolean {
  if (current.problem !== undefined || current.holeSize !== file.holeSize || current.encoding !== file.encoding)
    return false;
  if (file.listedVersion?.kind === "generation") {
    const isSameText = isKeptGeneration(file.generation) || current.mtimeMs === file.mtimeMs;
    return isSameText && current.generation === file.generation && current.scanSize === file.scanSize;
  }
  const pages = samplePagesOf(file.scanSize);
  const hasSameEnd = samplePagesOf(current.scanSize)[pages.length - 1]?.end === pages.at(-1)?.end;
  return current.identity === file.listedVersion?.identity && hasSameEnd;
}

function digested(
  { listedVersion: _, generation: _listed, ...file }: ManifestFile,
  { generation, leafDigests }: FileDescription,
  { spanLevel, dividesTails }: SpanChoice,
  nowMs: number,
): ManifestFile {
  const leaves = leafDigests.slice(0, samplePagesOf(file.scanSize).length);
  const tailDigests = dividesTails && isGrowing(file, nowMs) ? tailDigestsOf(file, leaves, spanLevel) : undefined;
  const spanDigests = foldDigests(leaves, spanRangeLevelOf(spanLevel, file));
  return { ...file, spanDigests, ...definedOnly({ generation, tailDigests }) };
}
