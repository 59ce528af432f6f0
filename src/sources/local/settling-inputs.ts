/** Whether files were renamed, cut or copied while a query looked at them: its answer would miss lines, or have them twice. */

import { closeSync, openSync, readSync } from "node:fs";
import { type FileLook, mayLackFiles } from "../copies/file-look.js";
import { type CopiedFile, GrowingCopies, mayBeGrowing } from "../copies/growing-copy.js";
import type { LookMoment } from "../copies/until-settled.js";
import { InputError } from "../input-error.js";
import type { InputFile } from "./inputs.js";

interface InputLook {
  /** What the names meant before the files were looked at, and behind that: the same look if no name can mean another file. */
  readonly before: FileLook;
  readonly after: FileLook;
  /** When the first of them began. */
  readonly startedMs: number;
  readonly inputs: readonly InputFile[];
  /** Paths of the others. */
  readonly unreadable: readonly string[];
}

export class SettlingInputs {
  readonly #copying = new GrowingCopies();

  /** Throws an {@link InputError} for a copy of a log that is not finished at the last look. */
  isMoving(look: InputLook, moment: LookMoment): boolean {
    const { before, after, startedMs, inputs, unreadable } = look;
    const isMoving =
      mayLackFiles(before, after, startedMs) ||
      inputs.some((input) => hasMoved(input, look)) ||
      unreadable.some((path) => hasChanged(path, look));
    if (isMoving && !moment.isLast) return true;
    const wallMs = Date.now();
    // Mostly no file was written just now, and there is nothing to compare.
    if (!inputs.some(({ version }) => version !== undefined && mayBeGrowing(version, wallMs))) return false;
    const files = inputs.flatMap((input) => copiedFile(input, after) ?? []);
    const found = this.#copying.find(files, wallMs, moment);
    if (found === undefined || !moment.isLast) return found !== undefined;
    const { copy, original } = found;
    throw new InputError("changed", copy, `"${copy}" is being copied from "${original}". Ask again when that is done.`);
  }
}

/** It may be readable now, or be there under another name. */
function hasChanged(path: string, { before, after }: InputLook): boolean {
  const [first, last] = [before.get(path), after.get(path)];
  if (first === undefined || last === undefined) return first !== last;
  return first.ino !== last.ino || first.size !== last.size || first.mtimeMs !== last.mtimeMs;
}

/** Members of an archive have its version. */
function hasMoved({ path, versionPath = path, version }: InputFile, { before, after }: InputLook): boolean {
  if (version === undefined) return false;
  const [first, last] = [before.get(versionPath), after.get(versionPath)];
  const isSame = first?.ino === version.inode && last?.ino === version.inode;
  return !isSame || first.size > version.size || (first !== last && last.size < version.size);
}

/** Undefined for one that is packed, or no file. */
function copiedFile({ path, locator, encoding, version }: InputFile, after: FileLook): CopiedFile | undefined {
  const now = after.get(path);
  if (now === undefined || version === undefined || locator.within !== undefined || encoding !== undefined)
    return undefined;
  const { size, mtimeMs } = version;
  const read = (position: number, bytes: number): Uint8Array => readPage(path, position, bytes);
  return { name: path, size, mtimeMs, birthtimeMs: now.birthtimeMs, read };
}

function readPage(path: string, position: number, bytes: number): Uint8Array {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, "r");
    const page = new Uint8Array(bytes);
    return page.subarray(0, readSync(descriptor, page, 0, bytes, position));
  } catch {
    return new Uint8Array();
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
