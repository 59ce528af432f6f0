/** Which of the files that a query names are left out, because another one has the same lines. */

import { closeSync, fstatSync } from "node:fs";
import { nameList } from "../../base/name-list.js";
import { isBeingWritten } from "../quiet-time.js";
import { equalFiles } from "./equal-files.js";
import { type FileLook, otherNames } from "./file-look.js";
import { hasGzipSizeOf, type PackedCopies, type PackedVerdict } from "./packed-copies.js";

/** `access.log.1.gz` of `access.log.1`: what the tools that pack a file in its place add to its name. */
const PACKED_NAME = /^(.*[^/])\.(?:gz|zst|xz|bz2)$/s;

export interface RepeatedFiles {
  /** Paths of files whose lines are in another file of the query, or not there yet. */
  readonly leftOut: ReadonlySet<string>;
  /** What to tell of a file that stays, by its path. */
  readonly notes: ReadonlyMap<string, string>;
  /** What to tell if no file stays. */
  readonly unfinished?: string | undefined;
}

interface LookOptions {
  /** Opens a regular file; undefined if there is none that may be read. It is closed here. */
  readonly open: (path: string) => number | undefined;
  readonly copies: Pick<PackedCopies, "compare">;
  readonly wallMs: number;
  /** A sum of the first bytes of the file at a place of the look, 0 where it is not known: files with other sums are not compared. */
  readonly headOf?: (place: number) => number;
  /** Where a path lies on this machine. */
  readonly locate?: (path: string) => string;
}

/** Looks for files that have two names, and for packed files that lie beside a plain one of their name. */
export async function findRepeatedFiles(look: FileLook, options: LookOptions): Promise<RepeatedFiles> {
  const others = otherNames(look, options.locate);
  const leftOut = new Set(others.keys());
  const notes = new Map<string, string>();
  const tell = (path: string, note: string): void => {
    notes.set(path, [notes.get(path) ?? [], note].flat().join(" "));
  };
  const isAsked = (path: string): boolean => look.has(path) && !others.has(path);
  for (const [other, path] of others) {
    tell(path, `"${other}" is left out: it is the same file as "${path}".`);
  }
  const alone: string[] = [];
  for (const packed of look.keys()) {
    const plain = others.has(packed) ? undefined : PACKED_NAME.exec(packed)?.[1];
    if (plain === undefined) continue;
    const verdict = await compare(plain, packed, isAsked(plain), options);
    if (verdict === undefined) continue;
    if (verdict === "unfinished" || (verdict === "copy" && isAsked(plain))) leftOut.add(packed);
    if (isAsked(plain)) tell(plain, NOTES[verdict](plain, packed));
    else if (verdict === "unfinished") alone.push(`"${packed}" is still being packed: ask again, or ask "${plain}".`);
  }
  for (const [first, ...copies] of equalFiles(look, leftOut, options.open, options.headOf)) {
    const names = nameList(copies.map((path) => `"${path}"`));
    tell(first, `"${first}" has the same lines as ${names}, and each of them counts.`);
  }
  if (alone.length === 0) return { leftOut, notes };
  const unfinished = alone.join(" ");
  const staying = [...look.keys()].find((path) => !leftOut.has(path));
  if (staying !== undefined) tell(staying, unfinished);
  return { leftOut, notes, unfinished };
}

/** Undefined where there is nothing to tell, or one of them cannot be read: who reads it says so. */
async function compare(
  plain: string,
  packed: string,
  isPlainAsked: boolean,
  { open, copies, wallMs }: LookOptions,
): Promise<PackedVerdict | undefined> {
  const plainFile = open(plain);
  if (plainFile === undefined) return undefined;
  const packedFile = open(packed);
  try {
    if (packedFile === undefined) return undefined;
    // On its own, a packed file counts as soon as it is finished.
    const isFinished = (): boolean =>
      !isBeingWritten(fstatSync(packedFile).mtimeMs, wallMs) || hasGzipSizeOf(plainFile, packedFile);
    if (!isPlainAsked && isFinished()) return undefined;
    return await copies.compare(plainFile, packedFile, wallMs, !isPlainAsked);
  } catch {
    return undefined;
  } finally {
    closeSync(plainFile);
    if (packedFile !== undefined) closeSync(packedFile);
  }
}

const NOTES: Readonly<Record<PackedVerdict, (plain: string, packed: string) => string>> = {
  unfinished: (plain, packed) => `"${packed}" is left out: it is not finished, and "${plain}" has all of it.`,
  copy: (plain, packed) => `"${packed}" is left out: it is a packed copy of "${plain}".`,
  "other-time": (plain, packed) =>
    `"${packed}" has the lines of "${plain}", and both count: their times differ. Remove one if it is a copy.`,
  different: (plain, packed) => `"${packed}" is no copy of "${plain}": both count.`,
};
