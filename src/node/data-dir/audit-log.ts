/**
 * `DIR/audit.log`: the calls made to a secured node, as one JSON object per line. The log is rotated by size. Queries can
 * quote logs, so with a data key, each line is encrypted and written as base64.
 */

import { appendFileSync, existsSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { dataKey, decryptValue, encryptValue, type Key } from "../../runtime/encryption.js";
import { replaceFile } from "../../runtime/replace-file.js";
import type { DataKeys } from "./key-file.js";

export interface AuditEntry {
  /** When the call finished, in ISO 8601 UTC. */
  readonly time: string;
  /** Null for the node's own user and for callers without a valid certificate. */
  readonly name: string | null;
  /** The caller's `HOST:PORT`, or null for the admin socket. */
  readonly from: string | null;
  /** For example, `Jobs.Submit`. */
  readonly call: string;
  readonly job: string | null;
  readonly sql: string | null;
  /** The digest of the user code that was submitted. */
  readonly code?: string;
  /** What a tail follows. */
  readonly search?: string;
  readonly inputs?: readonly string[];
  /** The alert rules or receivers that the call changed, or tried to delete or silence. */
  readonly changed?: readonly string[];
  /** The sources that the caller may read. */
  readonly sources: "all" | readonly string[] | null;
  /** The name of the gRPC status code, such as `OK`. A tail has an earlier entry with `STARTED`. */
  readonly outcome: string;
}

const FILE = "audit.log";
const FILE_BYTES = 16 * 1024 * 1024;
/** Number of files to keep: `audit.log`, `audit.log.1` and so on, newest first. */
const FILES = 8;

export class AuditLog {
  readonly #path: string;
  readonly #fileBytes: number;
  #bytes: number;

  constructor(dataDir: string, fileBytes = FILE_BYTES) {
    this.#path = join(dataDir, FILE);
    this.#fileBytes = fileBytes;
    this.#bytes = statSync(this.#path, { throwIfNoEntry: false })?.size ?? 0;
  }

  /** Throws if the disk is full. */
  write(entry: AuditEntry): void {
    const line = Buffer.from(`${encryptLine(JSON.stringify(entry), dataKey())}\n`);
    if (this.#bytes > 0 && this.#bytes + line.length > this.#fileBytes) this.#rotate();
    appendFileSync(this.#path, line, { mode: 0o600 });
    this.#bytes += line.length;
  }

  #rotate(): void {
    const pathOf = (age: number): string => rotatedPath(this.#path, age);
    rmSync(pathOf(FILES - 1), { force: true });
    for (let age = FILES - 2; age >= 0; age -= 1) {
      if (statSync(pathOf(age), { throwIfNoEntry: false })) renameSync(pathOf(age), pathOf(age + 1));
    }
    this.#bytes = 0;
  }
}

const rotatedPath = (path: string, age: number): string => (age === 0 ? path : `${path}.${age}`);

const encryptLine = (line: string, key: Key | undefined): string =>
  key === undefined ? line : Buffer.from(encryptValue(key, FILE, Buffer.from(line))).toString("base64");

/** Returns undefined unless `key` has encrypted the line. Anyone could have written a plaintext line. */
export const decryptAuditLine = (line: string, key: Key): string | undefined =>
  decryptValue(key, FILE, Buffer.from(line, "base64"))?.toString();

/**
 * Rewrites each file atomically under the new key. Plaintext lines are converted only if the directory had no key, because
 * encrypting a line authenticates it. Lines that are not converted are kept as they are. Throws on I/O errors.
 */
export function convertAuditLogs(dataDir: string, { key, oldKey }: DataKeys, hadKey: boolean): void {
  const convert = (line: string): string => {
    const entry = !hadKey && line.includes("{") ? line : oldKey && decryptAuditLine(line, oldKey);
    return entry === undefined ? line : encryptLine(entry, key);
  };
  for (let age = 0; age < FILES; age += 1) {
    const path = rotatedPath(join(dataDir, FILE), age);
    if (existsSync(path)) replaceFile(path, readFileSync(path, "utf8").split("\n").map(convert).join("\n"), 0o600);
  }
}
