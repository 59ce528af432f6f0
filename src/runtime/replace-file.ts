import { closeSync, existsSync, fsyncSync, openSync, readdirSync, renameSync, rmSync, writeSync } from "node:fs";
import { dirname, join } from "node:path";

/** Of files that are being written, after the names that they will have. */
const UNFINISHED = /\.\d+\.new$/;

/**
 * Writes a file so that a crash leaves the old content or the new, durably, never a part. `mode` as for chmod. Throws an
 * Error of the operating system, and leaves nothing beside the file then.
 */
export function replaceFile(path: string, content: Uint8Array | string, mode: number): void {
  const temporary = `${path}.${process.pid}.new`;
  try {
    writeDurably(temporary, typeof content === "string" ? Buffer.from(content) : content, mode);
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
  const directory = openSync(dirname(path), "r");
  fsyncSync(directory);
  closeSync(directory);
}

/** Removes what processes that crashed have left of {@link replaceFile} in this directory. No other process may write there. */
export function removeUnfinished(directory: string): void {
  if (!existsSync(directory)) return;
  for (const name of readdirSync(directory)) if (UNFINISHED.test(name)) rmSync(join(directory, name), { force: true });
}

/** Writes over the beginning of a file, in the room that it has: what is within one sector is written whole or not at all. */
export function overwriteFile(path: string, content: string): void {
  const file = openSync(path, "r+");
  try {
    writeSync(file, content);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

function writeDurably(path: string, bytes: Uint8Array, mode: number): void {
  const file = openSync(path, "w", mode);
  try {
    for (let written = 0; written < bytes.length; ) written += writeSync(file, bytes, written);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Removes a file if possible. For temporary files, which are cleaned up at the next start otherwise. */
export function removeFile(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    return;
  }
}
