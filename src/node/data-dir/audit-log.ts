/** `DIR/audit.log`: who asked what of a node with credentials, a line of JSON each. Old lines go when there are too many. */

import { appendFileSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";

export interface AuditEntry {
  /** ISO 8601 in UTC, when the call ended. */
  readonly time: string;
  /** Null for the node's own user, and for somebody without a valid certificate. */
  readonly name: string | null;
  /** `HOST:PORT` of the caller; null for the node's own socket. */
  readonly from: string | null;
  /** Such as `Jobs.Submit`. */
  readonly call: string;
  readonly job: string | null;
  readonly sql: string | null;
  /** Those that the caller may read. */
  readonly sources: "all" | readonly string[] | null;
  /** `OK`, or the name of gRPC's code. */
  readonly outcome: string;
}

const FILE = "audit.log";
const FILE_BYTES = 16 * 1024 * 1024;
/** `audit.log`, `audit.log.1` and so on, from the youngest to the oldest. */
const FILES = 8;

export class AuditLog {
  readonly #path: string;
  readonly #fileBytes: number;
  #bytes: number;

  /** In a node's data directory. */
  constructor(dataDir: string, fileBytes = FILE_BYTES) {
    this.#path = join(dataDir, FILE);
    this.#fileBytes = fileBytes;
    this.#bytes = statSync(this.#path, { throwIfNoEntry: false })?.size ?? 0;
  }

  /** Throws the error of a disk that takes no more. */
  write(entry: AuditEntry): void {
    const line = Buffer.from(`${JSON.stringify(entry)}\n`);
    if (this.#bytes > 0 && this.#bytes + line.length > this.#fileBytes) this.#rotate();
    appendFileSync(this.#path, line, { mode: 0o600 });
    this.#bytes += line.length;
  }

  #rotate(): void {
    const pathOf = (age: number): string => (age === 0 ? this.#path : `${this.#path}.${age}`);
    rmSync(pathOf(FILES - 1), { force: true });
    for (let age = FILES - 2; age >= 0; age -= 1) {
      if (statSync(pathOf(age), { throwIfNoEntry: false })) renameSync(pathOf(age), pathOf(age + 1));
    }
    this.#bytes = 0;
  }
}
