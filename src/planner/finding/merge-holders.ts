/**
 * Merges the file lists of several holders of a shared source. They normally read the same storage, but a mount can be
 * missing or a copy stale. The merge is a pure function, so every node plans the same list.
 */

import { counted } from "../../base/counted.js";
import { groupBy } from "../../base/group-by.js";
import type { NodeId } from "../../base/ids.js";
import { originalNamesOf } from "../../base/rotated-names.js";
import { type Note, noteOf } from "../../job/note.js";
import { LEAF_BYTES } from "../../job/tree.js";
import { SAMPLE_PAGE_BYTES } from "../../job/vertex-key.js";
import type { FileDescription } from "../../ports/source-catalog.js";
import { unreadableFile } from "../../sources/model/unreadable-file.js";

/** One holder's file list. */
export interface HolderAnswer {
  readonly id: NodeId;
  /** The member's name. */
  readonly name: string;
  readonly files: readonly FileDescription[];
}

export interface MergedFiles {
  /**
   * A file that differs between holders appears twice: in the majority's version, and with the difference as its
   * problem.
   */
  readonly files: readonly FileDescription[];
  /**
   * The holder that must read each file, by path. Empty if some holder has all files and can therefore read any group
   * of them.
   */
  readonly readers: ReadonlyMap<string, NodeId>;
  /** Notes about holders that lack some files. */
  readonly notes: readonly Note[];
  /** Whether the holders differ by more than recently appended lines. */
  readonly isDifferent: boolean;
}

/** `source` is the source's name. `answers` must be in ring order, which is the same on every node. */
export function mergeHolders(source: string, answers: readonly HolderAnswer[]): MergedFiles {
  const all: Version[] = answers.flatMap(({ id, name, files }) => files.map((file) => ({ id, name, file })));
  const byPath = groupBy(all, ({ file }) => file.path);
  const files: FileDescription[] = [];
  for (const versions of byPath.values()) files.push(...mergeVersions(versions));
  const recompressed = [...byPath.keys()].flatMap((path) => compressionMismatch(path, byPath) ?? []);
  const withProblem = new Set(recompressed.map(({ path }) => path));
  const hasAll = answers.some((answer) => answer.files.length === byPath.size);
  const notes = answers.flatMap(({ name, files: own }) => {
    const missing = byPath.size - own.length;
    if (missing === 0) return [];
    return noteOf(
      "source-differs",
      `${name} lacks ${counted(missing, "file")} of "${source}" that others have: is it mounted?`,
    );
  });
  return {
    files: [
      ...files.filter(({ path }) => !withProblem.has(path)).map((file) => withGenerations(file, byPath)),
      ...recompressed,
    ],
    readers: hasAll ? new Map() : readersOf(files, byPath, answers.length),
    notes,
    isDifferent: notes.length > 0 || files.length > byPath.size || recompressed.length > 0,
  };
}

/** Each holder tracks generations on its own, and a change that any of them detects must invalidate the cache. */
function withGenerations(file: FileDescription, byPath: ReadonlyMap<string, readonly Version[]>): FileDescription {
  const generations = new Set(byPath.get(file.path)?.flatMap((version) => version.file.generation ?? []));
  return generations.size <= 1 ? file : { ...file, generation: [...generations].sort().join(" ") };
}

/** Assigns a reader to each file that some holder lacks. */
function readersOf(
  files: readonly FileDescription[],
  byPath: ReadonlyMap<string, readonly Version[]>,
  holders: number,
): ReadonlyMap<string, NodeId> {
  const readers = new Map<string, NodeId>();
  for (const file of files) {
    const versions = byPath.get(file.path) ?? [];
    const reader = versions.find((version) => version.file === file);
    if (reader !== undefined && versions.length < holders) readers.set(file.path, reader.id);
  }
  return readers;
}

interface Version {
  readonly id: NodeId;
  readonly name: string;
  readonly file: FileDescription;
}

function mergeVersions(all: readonly Version[]): readonly FileDescription[] {
  const readable = all.filter(({ file }) => file.problem === undefined);
  const groups: Version[][] = [];
  for (const version of readable) {
    const group = groups.find(([first]) => first !== undefined && isSameFile(first.file, version.file));
    if (group === undefined) groups.push([version]);
    else group.push(version);
  }
  const [majority, ...others] = groups.sort((left, right) => right.length - left.length);
  if (majority === undefined) return all.slice(0, 1).map(({ file }) => file);
  const longest = majority.reduce((left, right) => (right.file.scanSize > left.file.scanSize ? right : left)).file;
  const [one, other] = [majority[0]?.name, others[0]?.[0]?.name];
  return other === undefined
    ? [longest]
    : [longest, unreadableFile(longest.path, `differs between ${one} and ${other}`)];
}

/**
 * Whether the files are equal or one is a prefix of the other, judging by sampled pages. A listing of names has no
 * pages.
 */
function isSameFile(left: FileDescription, right: FileDescription): boolean {
  if (left.encoding !== right.encoding) return false;
  const [short, long] = left.scanSize <= right.scanSize ? [left, right] : [right, left];
  if (short.scanSize > 0 && short.holeSize !== long.holeSize) return false;
  return short.leafDigests.every((digest, leaf) => {
    const isWholePage = short.scanSize - leaf * LEAF_BYTES >= SAMPLE_PAGE_BYTES || short.scanSize === long.scanSize;
    return !isWholePage || long.leafDigests.length === 0 || digest === long.leafDigests[leaf];
  });
}

/** Detects a log that is compressed on one holder and uncompressed on another, which would be counted twice. */
function compressionMismatch(
  path: string,
  byPath: ReadonlyMap<string, readonly Version[]>,
): FileDescription | undefined {
  const plain = byPath.get(originalNamesOf(path).find((original) => byPath.has(original)) ?? "");
  const compressed = byPath.get(path) ?? [];
  if (plain === undefined || plain.some(({ name }) => compressed.some((version) => version.name === name)))
    return undefined;
  return unreadableFile(
    path,
    `is compressed on ${compressed[0]?.name} but not on ${plain[0]?.name}: run the query again`,
  );
}
