/**
 * The tables of the records file, and their conversion to another key. Format 1 has values with checksums, and format 2
 * has encrypted values. The file itself says which format and key the whole data directory has.
 */

import { renameSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import type { Key } from "../../../runtime/encryption.js";
import { syncToDisk } from "../../../runtime/replace-file.js";
import type { DataKeys } from "../../data-dir/key-file.js";
import { ConfigError } from "../../settings/config.js";
import {
  closeEnvironment,
  createLockFile,
  type Environment,
  openEnvironment,
  readSealed,
  storedValue,
  type Table,
} from "./environment.js";

const PLAIN = { records: "records", states: "node" } as const;
/** Releases that know only format 1 refuse a file that lacks their tables, and print the names that it has. */
const ENCRYPTED = { records: "encrypted jobs", states: "encrypted state; upgrade logmr to open it" } as const;

export const RECORD_TABLE_NAMES = [...Object.values(PLAIN), ...Object.values(ENCRYPTED)];

/** A state that every encrypted file has, so that there is always a value to test a key on. */
const KEY_CHECK = "key check";

export type RecordTables = Readonly<Record<keyof typeof PLAIN, Table>>;

/** Opens or creates the tables of the format for `key`. */
export function openRecordTables({ root }: Environment, key: Key | undefined): RecordTables {
  const { records, states } = key === undefined ? PLAIN : ENCRYPTED;
  return {
    records: root.openDB({ name: records, encoding: "binary" }),
    states: root.openDB({ name: states, encoding: "binary" }),
  };
}

/** Returns the key of the file, or undefined if it is not encrypted. Throws a {@link ConfigError} if no key matches. */
export function keyInUse(environment: Environment, { key, oldKey }: DataKeys, dataDir: string): Key | undefined {
  if (![...environment.root.getKeys()].includes(ENCRYPTED.states)) return undefined;
  const given = [key, oldKey].filter((one) => one !== undefined);
  // Any value is enough, so that one damaged value does not look like a wrong key.
  const matching = given.find((one) => {
    const { states } = openRecordTables(environment, one);
    return [...states.getKeys()].some((name) => readSealed(states, name, one) !== undefined);
  });
  if (matching !== undefined) return matching;
  const problem =
    given.length === 0
      ? "is encrypted; pass its key with --encryption-key-file"
      : "is encrypted with a different key; pass that key with --encryption-key-file, or with --old-encryption-key-file to change it";
  throw new ConfigError(
    "refused",
    `the data directory ${dataDir} ${problem}. If the key is lost, start once with --new-identity, which discards the node's jobs`,
  );
}

const copyPathOf = (path: string): string => `${path}.converting`;

/** Removes the copy that an interrupted conversion of the file at `path` has left. */
export function removeCopy(path: string): void {
  for (const suffix of ["", "-lock"]) rmSync(copyPathOf(path) + suffix, { force: true });
}

/**
 * Replaces the file at `path` atomically with a copy under `key`, and returns the open copy. A conversion in place would leave the old
 * values in free pages. Throws on I/O errors, and the original is then unchanged. Nothing may write to `source` meanwhile. The caller
 * must sync the directory, and close `source`.
 */
export async function convertRecords(source: Environment, path: string, keys: DataKeys): Promise<Environment> {
  const copyPath = copyPathOf(path);
  let converted: Environment | undefined;
  try {
    await writeCopy(source, copyPath, keys);
    converted = openEnvironment(copyPath, false);
    // The other files must be durably converted or removed before the new format takes effect.
    syncToDisk(dirname(path));
    renameSync(`${copyPath}-lock`, `${path}-lock`);
    renameSync(copyPath, path);
    return converted;
  } catch (error) {
    if (converted !== undefined) await closeEnvironment(converted);
    throw error;
  } finally {
    removeCopy(path);
  }
}

async function writeCopy(source: Environment, copyPath: string, { key, oldKey }: DataKeys): Promise<void> {
  createLockFile(copyPath);
  const copy = openEnvironment(copyPath, true);
  try {
    const [from, to] = [openRecordTables(source, oldKey), openRecordTables(copy, key)];
    const put = (table: Table, name: string, value: Uint8Array | undefined): void => {
      if (value === undefined) return;
      copy.preallocator.extendFor(value.length);
      table.putSync(name, storedValue(name, value, key));
    };
    for (const table of ["records", "states"] as const) {
      for (const name of from[table].getKeys()) {
        if (name !== KEY_CHECK) put(to[table], name, readSealed(from[table], name, oldKey));
      }
    }
    if (key !== undefined) put(to.states, KEY_CHECK, new Uint8Array());
  } finally {
    await closeEnvironment(copy);
  }
  syncToDisk(copyPath);
}
