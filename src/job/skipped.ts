/** Byte ranges omitted from a result because reading them crashes the reader, or because their file is truncated. */

import { assert } from "../base/assert.js";
import { compare } from "../base/compare.js";
import { compareFiles, holderOf, type Manifest } from "./manifest.js";
import { isFile, isListing, pathOf } from "./manifest-entry.js";
import { fileName } from "./missing-input.js";

/** The lines that start in a byte range. `file` is an index into the manifest. */
export interface SkippedRange {
  readonly file: number;
  readonly start: number;
  readonly end: number;
  /** The path of the file, if the manifest's entry represents a list of files. */
  readonly path?: string;
  /** Set if a restricted node has not delivered the range. It names that node. */
  readonly reason?: string;
}

/** The last byte of a truncated gzip file stands for its missing rest. Nodes of any version can pass on such a range. */
export const cutEndOf = (file: number, size: number): SkippedRange => ({ file, start: size - 1, end: size });
export const isCutEnd = ({ start, end }: SkippedRange): boolean => start > 0 && end === start + 1;

export const NOTHING_SKIPPED: readonly SkippedRange[] = [];

/**
 * Translates file indexes from one manifest to another. Jobs share work on identical content, but number their files
 * independently.
 */
export function renumberSkipped(
  ranges: readonly SkippedRange[],
  from: Manifest,
  to: Manifest,
): readonly SkippedRange[] {
  if (from === to || ranges.length === 0) return ranges;
  return ranges.map(({ path: listedPath, ...range }) => {
    const entry = from.files[range.file];
    assert(entry !== undefined, `job ${from.jobId} has a file ${range.file}`);
    const file = { ...entry, path: listedPath ?? pathOf(entry) };
    const own = to.files.findIndex((other) => isFile(other) && compareFiles(file, other) === 0);
    if (own >= 0) return { ...range, file: own };
    const list = to.files.findIndex((other) => isListing(other) && holderOf(other) === holderOf(file));
    assert(list >= 0, `file ${range.file} of job ${from.jobId} is also in job ${to.jobId}`);
    return { ...range, file: list, path: file.path };
  });
}

/** Returns the union of several lists, in input order. */
export function joinSkipped(parts: readonly (readonly SkippedRange[])[]): readonly SkippedRange[] {
  const all = parts.flat();
  if (all.length === 0) return NOTHING_SKIPPED;
  const byName = new Map(all.map((range) => [`${range.file}:${range.start}:${range.end}:${range.path}`, range]));
  return [...byName.values()].sort(
    (left, right) => left.file - right.file || compare(left.path ?? "", right.path ?? "") || left.start - right.start,
  );
}

export const skippedBytes = (ranges: readonly SkippedRange[]): number =>
  ranges.reduce((sum, { start, end }) => sum + end - start, 0);

/** Returns display names such as `web:access.log, bytes 0 to 4194304`. */
export const skippedNames = (manifest: Pick<Manifest, "files">, ranges: readonly SkippedRange[]): readonly string[] =>
  ranges.map((range) => {
    const part = isCutEnd(range) ? "which ends in the middle of its gzip data" : `bytes ${range.start} to ${range.end}`;
    const file = manifest.files[range.file];
    return `${fileName(file && { source: file.source, path: range.path ?? pathOf(file) })}, ${range.reason ?? part}`;
  });
