/**
 * Opens the LMDB files in a data directory. A file with proven damage is moved aside, and the node starts
 * without it, because its content can be recovered or recomputed.
 */

import { existsSync, renameSync } from "node:fs";
import { type Database, open, type RootDatabase } from "lmdb";
import { safeText } from "../../../base/safe-text.js";
import { openValue, sealValue } from "../../../base/sealed-value.js";
import { addressSpaceLimitBytes } from "../../../runtime/address-space.js";
import { decryptValue, encryptValue, type Key } from "../../../runtime/encryption.js";
import { replaceFile } from "../../../runtime/replace-file.js";
import { Preallocator } from "./preallocator.js";
import { probeStore } from "./probe.js";

export type Table = Database<Uint8Array, string>;

/**
 * The lock file is preallocated to at least the size that LMDB maps. LMDB would create a sparse file, and writing to
 * that on a full disk kills the process.
 */
const LOCK_FILE_BYTES = 16 * 1024;
const OWNER_ONLY = 0o600;

/**
 * Address space to reserve for a file. A file that outgrows its map gets a new one, but lmdb keeps the old maps, so the
 * same pages would count several times toward the resident memory.
 */
const MAP_BYTES = 32 * 1024 ** 3;

/** Under a limit, the address space is needed for WebAssembly, and lmdb crashes if it cannot map a file. */
const LIMITED_MAP_BYTES = 256 * 1024 ** 2;

const mapBytes = (): number => (Number.isFinite(addressSpaceLimitBytes()) ? LIMITED_MAP_BYTES : MAP_BYTES);

/** An open LMDB file. Writers must reserve space through `preallocator` first. */
export interface Environment {
  readonly root: RootDatabase<Uint8Array, string>;
  readonly preallocator: Preallocator;
}

/** The new path of a damaged file, and what was wrong with it. */
export type Damaged = Readonly<Record<"movedTo" | "reason", string>>;

/** The file belongs to another program, so it is left untouched. */
export class ForeignStoreError extends Error {
  readonly code = "store-foreign";

  constructor(path: string, content: string) {
    super(
      `${path} is an LMDB file but not a logmr store (it contains ${content}); move it, or choose another --data-dir`,
    );
    this.name = "ForeignStoreError";
  }
}

/** The check failed for a reason outside the file, so the file is left untouched. */
export class UncheckedStoreError extends Error {
  readonly code = "store-unchecked";

  constructor(path: string, reason: string) {
    super(
      `cannot check ${path}: ${reason}. The file was not changed. Make sure that the node's user can read and write everything ` +
        "in the data directory, and that memory and disk space are free. To start without the file's content, move it away",
    );
    this.name = "UncheckedStoreError";
  }
}

/**
 * Moves the file at `path` aside if it is damaged. The caller must hold the data directory lock. Throws a {@link
 * ForeignStoreError}, an {@link UncheckedStoreError}, or an I/O error if the disk is full and there is no lock file yet.
 */
export async function clearDamaged(path: string, tables: readonly string[]): Promise<Damaged | null> {
  createLockFile(path);
  const problem = existsSync(path) ? await probeStore(path, tables) : null;
  if (problem === null) return null;
  const { kind, reason } = problem;
  if (kind === "foreign") throw new ForeignStoreError(path, safeText(reason));
  if (kind === "unchecked") throw new UncheckedStoreError(path, safeText(reason));
  const movedTo = freeName(`${path}.damaged`);
  renameSync(path, movedTo);
  return { movedTo, reason };
}

/** Creates the lock file for the LMDB file at `path` if there is none. Throws on I/O errors. */
export function createLockFile(path: string): void {
  const lockFile = `${path}-lock`;
  if (!existsSync(lockFile)) replaceFile(lockFile, new Uint8Array(LOCK_FILE_BYTES), OWNER_ONLY);
}

/**
 * Opens or creates an environment. Commits are synced to disk, unless `isCache` is set; then they survive a process
 * crash but not a power loss. Throws if there is no space for a new file.
 */
export function openEnvironment(path: string, isCache: boolean): Environment {
  const root = open<Uint8Array, string>({
    path,
    noSubdir: true,
    encoding: "binary",
    maxDbs: 8,
    // The library's types omit this option.
    ...{ permissionsMode: OWNER_ONLY },
    ...(process.platform === "linux" && { mapSize: mapBytes() }),
    // With overlapping sync, the flush continues after the commit resolves, and its errors are lost.
    overlappingSync: false,
    noSync: isCache,
  });
  const preallocator = new Preallocator(root, path);
  // Opening the tables for the first time writes to the file.
  if (root.getKeysCount({ limit: 1 }) === 0) preallocator.extendFor(0);
  return { root, preallocator };
}

export async function closeEnvironment({ root, preallocator }: Environment): Promise<void> {
  await root.close();
  preallocator.close();
}

function freeName(path: string): string {
  for (let number = 1; ; number += 1) {
    const candidate = `${path}-${number}`;
    if (!existsSync(candidate)) return candidate;
  }
}

/** Returns the bytes to store under `name`: encrypted if there is a key, and with a checksum otherwise. */
export const storedValue = (name: string, content: Uint8Array, key: Key | undefined): Uint8Array =>
  key === undefined ? sealValue(name, content) : encryptValue(key, name, content);

/** Returns the content of a {@link storedValue}, or undefined if it is missing, damaged or has another key. */
export function readSealed(table: Table, name: string, key: Key | undefined): Uint8Array | undefined {
  const value = table.getBinary(name);
  if (value === undefined) return undefined;
  return key === undefined ? openValue(name, value) : decryptValue(key, name, value);
}
