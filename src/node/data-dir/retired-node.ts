/** Records in the data directory that a node was retired, and resets a node's identity. */

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Retirement } from "../../cluster/member.js";
import { replaceFile } from "../../runtime/replace-file.js";

const RETIRED_FILE = "retired.json";

/** The files that belong to one identity. The vertex cache is not among them. */
const IDENTITY_FILES = ["identity.key", "starts", RETIRED_FILE, "store.lmdb", "store.lmdb-lock"];

/** A retired node must not run under its old identity again. */
export class RetiredError extends Error {
  constructor({ by, atMs }: Retirement) {
    const day = new Date(atMs).toISOString().slice(0, 10);
    const remedy = "start it once with --new-identity, and with a new token if it is restricted";
    super(`this node was retired on ${day} by ${by}. To add it and its logs back, ${remedy}`);
    this.name = "RetiredError";
  }
}

/** Records the retirement before the node exits. Throws on I/O errors. */
export function saveRetirement(dataDir: string, { by, atMs }: Retirement): void {
  replaceFile(join(dataDir, RETIRED_FILE), `${JSON.stringify({ by, atMs })}\n`, 0o644);
}

export const wasRetired = (dataDir: string): boolean => existsSync(join(dataDir, RETIRED_FILE));

/** Throws a {@link RetiredError} if the node was retired. */
export function refuseRetired(dataDir: string): void {
  const path = join(dataDir, RETIRED_FILE);
  if (existsSync(path)) throw new RetiredError(JSON.parse(readFileSync(path, "utf8")) as Retirement);
}

/** Deletes the key, members and jobs, so that the node starts with a new identity. */
export function deleteIdentity(dataDir: string): void {
  for (const file of IDENTITY_FILES) rmSync(join(dataDir, file), { force: true });
}
