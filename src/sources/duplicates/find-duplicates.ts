/** Finds listed files that have the same lines: second names and compressed copies. Writes the notes on all kinds of duplicates. */

import { closeSync, fstatSync } from "node:fs";
import { nameList } from "../../base/name-list.js";
import { orElse } from "../../base/or-else.js";
import { originalNamesOf } from "../../base/rotated-names.js";
import { closing } from "../../runtime/with-file.js";
import { identityOf } from "../files/file-identity.js";
import { readerAt, readRange } from "../files/read-at.js";
import type { FileStat, Snapshot } from "../model/file-state.js";
import { InputError } from "../model/input-error.js";
import { isBeingWritten } from "../model/quiet-time.js";
import { type CompressedCopies, type CopyVerdict, hasGzipSizeOf } from "./compressed-copies.js";
import { backedUpPathOf } from "./copy-names.js";
import type { PlainCopy } from "./plain-copies.js";

/** Plain files are compared by this many bytes at each end. Smaller files are ignored: they are often equal by chance. */
const COMPARED_BYTES = 4096;

export interface Duplicates {
  /** Paths that must not be read. */
  readonly skipped: ReadonlySet<string>;
  readonly notes: readonly FileNote[];
  /** Compressed files that were skipped because they are still being written, and whose original is not listed. */
  readonly unfinished: readonly InputError[];
}

export const NO_DUPLICATES: Duplicates = { skipped: new Set(), notes: [], unfinished: [] };

interface DuplicateOptions {
  /** As `Source.open`. */
  readonly open: (path: string) => number | undefined;
  /** Returns the CRC-32 of a file's first bytes, or 0 if it is unknown. Files with different checksums are not compared. */
  readonly headChecksumOf: (path: string) => number;
  readonly copies: Pick<CompressedCopies, "compare">;
  readonly wallMs: number;
}

const NOTES: Readonly<Record<CopyVerdict, (plain: string, compressed: string) => string>> = {
  unfinished: (plain, compressed) => `"${compressed}" was skipped: it is incomplete, and "${plain}" has all its lines.`,
  copy: (plain, compressed) => `"${compressed}" was skipped: it is a compressed copy of "${plain}".`,
  "other-time": (plain, compressed) =>
    `"${compressed}" has the same lines as "${plain}" but a different time, so both are counted. Remove one if it is a copy.`,
  different: (plain, compressed) => `"${compressed}" is not a copy of "${plain}", so both are counted.`,
};

export async function findDuplicates(snapshot: Snapshot, options: DuplicateOptions): Promise<Duplicates> {
  const skipped = new Set<string>();
  const notes: FileNote[] = [];
  const unfinished: InputError[] = [];
  for (const names of groupsOf(
    snapshot,
    (_, { ino }) => Number(ino),
    (_, stat) => identityOf(stat),
  )) {
    const kept = names.find((path) => snapshot.get(path)?.isSymlink === false) ?? names[0];
    for (const alias of names.filter((path) => path !== kept)) {
      skipped.add(alias);
      notes.push({ kind: "alias", path: kept, text: `"${alias}" was skipped: it is the same file as "${kept}".` });
    }
  }
  const aliases = new Set(skipped);
  for (const path of snapshot.keys()) {
    if (aliases.has(path)) continue;
    const closest = await closestOriginal(path, (plain) => snapshot.has(plain) && !aliases.has(plain), options);
    if (closest === undefined) continue;
    const { plain, isPlainRead, verdict } = closest;
    if (verdict === "unfinished" || verdict === "copy") skipped.add(path);
    if (isPlainRead) notes.push({ kind: verdict, path: plain, text: NOTES[verdict](plain, path) });
    else {
      unfinished.push(InputError.about("skipped", path, `is still being compressed. Try again, or query "${plain}".`));
    }
  }
  return { skipped, notes, unfinished };
}

/** Returns the notes by the path of the file that is read. `copies` are the paths of the plain copies and their originals. */
export function duplicateNotes(
  snapshot: Snapshot,
  found: Duplicates,
  copies: readonly PlainCopy<string>[],
  options: Pick<DuplicateOptions, "open" | "headChecksumOf">,
): ReadonlyMap<string, string> {
  const notes = [...found.notes];
  for (const { copy, original } of copies)
    notes.push({ kind: "plain-copy", path: original, text: `"${copy}" was skipped: "${original}" has all its lines.` });
  const skipped = new Set([...found.skipped, ...copies.map(({ copy }) => copy)]);
  const sizeAndHead = (path: string, { isRegular, size }: FileStat): number =>
    isRegular && size >= COMPARED_BYTES && !skipped.has(path)
      ? size * 2 ** 32 + options.headChecksumOf(path)
      : Number.NaN;
  for (const [first, ...others] of groupsOf(snapshot, sizeAndHead, (path, { size }) =>
    endsOf(options.open(path), size),
  )) {
    const names = nameList(others.map((path) => `"${path}"`));
    const text = `"${first}" has the same lines as ${names}, and all of them are counted.`;
    notes.push({ kind: "equal-files", path: first, text });
  }
  return summarize(notes);
}

interface FileNote {
  readonly kind: CopyVerdict | "alias" | "plain-copy" | "equal-files";
  /** The file that is read. */
  readonly path: string;
  readonly text: string;
}

const MAX_NOTES_PER_KIND = 3;

/** Returns the notes by path. If a kind has too many, its first note is an example that counts the others. */
function summarize(notes: readonly FileNote[]): ReadonlyMap<string, string> {
  const byPath = new Map<string, string>();
  for (const kind of new Set(notes.map((note) => note.kind))) {
    const similar = notes.filter((note) => note.kind === kind);
    const isSummary = similar.length > MAX_NOTES_PER_KIND;
    const more = isSummary ? ` The same applies to ${similar.length - 1} more files.` : "";
    for (const { path, text } of isSummary ? similar.slice(0, 1) : similar) {
      byPath.set(path, `${byPath.get(path) ?? ""} ${text}${more}`.trim());
    }
  }
  return byPath;
}

/**
 * Returns the groups of two or more paths that have the same key. The cheap `hashOf` rules out most files, so `keyOf` runs only
 * for those that collide. A hash of NaN or a key of undefined excludes a file.
 */
function groupsOf(
  snapshot: Snapshot,
  hashOf: (path: string, stat: FileStat) => number,
  keyOf: (path: string, stat: FileStat) => string | undefined,
): readonly (readonly [string, ...string[]])[] {
  // A sorted array takes a fifth of the memory of a set.
  const hashes = new Float64Array(snapshot.size);
  let count = 0;
  for (const [path, stat] of snapshot) hashes[count++] = stat === undefined ? Number.NaN : hashOf(path, stat);
  const collisions = new Set(hashes.sort().filter((hash, index) => hash === hashes[index + 1]));
  const groups = new Map<string, [string, ...string[]]>();
  for (const [path, stat] of collisions.size === 0 ? [] : snapshot) {
    const key = stat !== undefined && collisions.has(hashOf(path, stat)) ? keyOf(path, stat) : undefined;
    if (key === undefined) continue;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [path]);
    else group.push(path);
  }
  return [...groups.values()].filter((group) => group.length > 1);
}

/** Returns the size and both ends of a file, where different logs have different timestamps. Closes the descriptor. */
function endsOf(descriptor: number | undefined, size: number): string | undefined {
  if (descriptor === undefined) return undefined;
  const pageAt = (position: number): string =>
    readRange(readerAt(descriptor), position, COMPARED_BYTES).toString("latin1");
  return closing(descriptor, () => orElse(() => `${size} ${pageAt(0)}${pageAt(size - COMPARED_BYTES)}`, undefined));
}

interface Original {
  readonly plain: string;
  readonly isPlainRead: boolean;
  readonly verdict: CopyVerdict;
}

/** Returns the possible original that is most similar to the file. One that is not read matters only while it is being compressed. */
async function closestOriginal(
  path: string,
  isRead: (plain: string) => boolean,
  options: DuplicateOptions,
): Promise<Original | undefined> {
  let closest: Original | undefined;
  for (const plain of originalNamesOf(path)) {
    const isPlainRead = isRead(plain);
    const verdict = await compare(plain, path, isPlainRead, options);
    if (verdict === undefined || (!isPlainRead && verdict !== "unfinished")) continue;
    if (verdict === "unfinished" || verdict === "copy") return { plain, isPlainRead, verdict };
    if (closest?.verdict !== "other-time") closest = { plain, isPlainRead, verdict };
  }
  const log = backedUpPathOf(path);
  // Most backups have older lines than their log, which needs no note.
  const isBackup = log !== undefined && isRead(log) && (await compare(log, path, true, options)) === "copy";
  return isBackup ? { plain: log, isPlainRead: true, verdict: "copy" } : closest;
}

/** Returns undefined if there is nothing to report, or if a file cannot be read: describing it reports that. */
async function compare(
  plainPath: string,
  compressedPath: string,
  isPlainRead: boolean,
  { open, copies, wallMs }: DuplicateOptions,
): Promise<CopyVerdict | undefined> {
  const plain = open(plainPath);
  if (plain === undefined) return undefined;
  const compressed = open(compressedPath);
  try {
    if (compressed === undefined) return undefined;
    // Without its original, a compressed file is read as soon as it is complete.
    const isComplete = (): boolean =>
      !isBeingWritten(fstatSync(compressed).mtimeMs, wallMs) || hasGzipSizeOf(plain, compressed);
    if (!isPlainRead && isComplete()) return undefined;
    return await copies.compare(plain, compressed, wallMs, !isPlainRead);
  } catch {
    return undefined;
  } finally {
    closeSync(plain);
    if (compressed !== undefined) closeSync(compressed);
  }
}
