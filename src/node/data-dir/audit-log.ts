/**
 * `DIR/audit.log`: the calls made to a secured node, as one JSON object per line. The log is rotated by size. Queries can
 * quote logs, so with a data key, each line is encrypted and written as base64.
 */

import { appendFileSync, existsSync, readFileSync, renameSync, rmSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../base/or-else.js";
import { dataKey, decryptValue, encryptValue, type Key } from "../../runtime/encryption.js";
import { removeFile, replaceFile } from "../../runtime/replace-file.js";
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
  /** What a tail follows, or which kept records are removed. */
  readonly search?: string;
  readonly inputs?: readonly string[];
  readonly since?: string;
  readonly until?: string;
  readonly dryRun?: boolean;
  /** The alert rules or receivers that the call changed, or tried to delete or silence. */
  readonly changed?: readonly string[];
  /** The sources that the caller may read. */
  readonly sources: "all" | readonly string[] | null;
  /**
   * The name of the gRPC status code, such as `OK`. A tail has an earlier entry with `STARTED`. A test notification that its
   * receiver did not accept has `NOT_DELIVERED`.
   */
  readonly outcome: string;
  /** Why a single sign-on was refused. */
  readonly reason?: string;
  /** Only for the call `AuditLog.Gap`: the number of entries that are missing before this one. */
  readonly missing?: number;
}

/** Returns the entry of a call that was refused before its request was read. */
export const refusedEntry = (call: string, from: string | null, outcome: string): AuditEntry => ({
  ...{ time: new Date().toISOString(), name: null, from, call },
  ...{ job: null, sql: null, sources: null, outcome },
});

const gapEntry = (time: string, missing: number): AuditEntry => ({
  ...refusedEntry("AuditLog.Gap", null, "DATA_LOSS"),
  time,
  missing,
});

const FILE = "audit.log";
/** Its length is the number of entries that could not be written. A sparse file can grow while the disk is full. */
const MISSING_FILE = "audit.missing";
const NEWLINE = 0x0a;
const FILE_BYTES = 16 * 1024 * 1024;
/** Number of files to keep: `audit.log`, `audit.log.1` and so on, newest first. */
const FILES = 8;

export class AuditLog {
  readonly #path: string;
  readonly #fileBytes: number;
  readonly #missingPath: string;
  /** The size of the complete lines. */
  #bytes: number;
  /** Whether part of a line may follow them. */
  #isTorn = false;
  #missing: number;

  constructor(dataDir: string, fileBytes = FILE_BYTES) {
    this.#path = join(dataDir, FILE);
    this.#fileBytes = fileBytes;
    this.#missingPath = join(dataDir, MISSING_FILE);
    this.#missing = sizeOf(this.#missingPath);
    this.#bytes = completeBytesOf(this.#path);
    if (this.#bytes < sizeOf(this.#path)) this.#recordFailure();
  }

  /** Throws if the disk is full. The next write that succeeds first records how many entries are missing. */
  write(entry: AuditEntry): void {
    const entries = this.#missing > 0 ? [gapEntry(entry.time, this.#missing), entry] : [entry];
    const lines = Buffer.from(entries.map((each) => `${encryptLine(JSON.stringify(each), dataKey())}\n`).join(""));
    try {
      this.#removeTornLine();
      // Another program may have moved or truncated the file.
      this.#bytes = sizeOf(this.#path);
      if (this.#bytes > 0 && this.#bytes + lines.length > this.#fileBytes) this.#rotate();
      appendFileSync(this.#path, lines, { mode: 0o600 });
    } catch (error) {
      this.#recordFailure();
      throw error;
    }
    this.#bytes += lines.length;
    if (this.#missing > 0) removeFile(this.#missingPath);
    this.#missing = 0;
  }

  #recordFailure(): void {
    this.#missing += 1;
    this.#isTorn = true;
    try {
      this.#removeTornLine();
      appendFileSync(this.#missingPath, "", { mode: 0o600 });
      truncateSync(this.#missingPath, this.#missing);
    } catch {
      // The next write removes the line, and the count is still in memory.
    }
  }

  #removeTornLine(): void {
    if (this.#isTorn && sizeOf(this.#path) > this.#bytes) truncateSync(this.#path, this.#bytes);
    this.#isTorn = false;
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

const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;

/** Returns the size of a file without a last line that a crash cut off. */
function completeBytesOf(path: string): number {
  return orElse(() => readFileSync(path).lastIndexOf(NEWLINE) + 1, undefined) ?? sizeOf(path);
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
