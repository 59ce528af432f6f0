import { existsSync, fsyncSync, openSync, readdirSync, renameSync, rmSync, writeSync } from "node:fs";
import { dirname, join } from "node:path";
import { succeeds } from "../base/or-else.js";
import { platform } from "./platform.js";
import { closing, withFile } from "./with-file.js";

/** Suffix of the temporary files that {@link replaceFile} creates. */
const UNFINISHED = /\.\d+\.new$/;

/** Replaces a file atomically and durably. On failure, removes the temporary file and throws the system error. */
export function replaceFile(path: string, content: Uint8Array | string, mode: number): void {
  const temporary = `${path}.${process.pid}.new`;
  try {
    writeDurably(temporary, typeof content === "string" ? Buffer.from(content) : content, mode);
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
  if (platform.syncsDirectories) syncToDisk(dirname(path));
}

/** Flushes a file or the entries of a directory. Throws the system error. */
export function syncToDisk(path: string): void {
  withFile(path, fsyncSync);
}

/**
 * Removes the temporary files that {@link replaceFile} left after a crash. No other process may be writing to
 * `directory`.
 */
export function removeUnfinished(directory: string): void {
  if (!existsSync(directory)) return;
  for (const name of readdirSync(directory)) if (UNFINISHED.test(name)) rmSync(join(directory, name), { force: true });
}

/** Overwrites the start of a file without allocating disk space. A write within one sector is atomic. */
export function overwriteFile(path: string, content: string): void {
  closing(openSync(path, "r+"), (file) => {
    writeSync(file, content);
    fsyncSync(file);
  });
}

function writeDurably(path: string, bytes: Uint8Array, mode: number): void {
  closing(openSync(path, "w", mode), (file) => {
    for (let written = 0; written < bytes.length; ) written += writeSync(file, bytes, written);
    fsyncSync(file);
  });
}

/** Removes a file if possible. For temporary files, which are cleaned up at the next start otherwise. */
export function removeFile(path: string): void {
  succeeds(() => rmSync(path, { force: true }));
}
