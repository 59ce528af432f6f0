/** What a data directory says of a node that was taken out of its cluster for good, and how it becomes another node. */

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Retirement } from "../../cluster/member.js";
import { replaceFile } from "../../runtime/replace-file.js";

const RETIRED_FILE = "retired.json";

/** The key, how often it was started, that it was retired, and the store of members and jobs. Finished vertices stay. */
const OF_ONE_IDENTITY = ["identity.key", "starts", RETIRED_FILE, "store.lmdb", "store.lmdb-lock"];

/** Thrown by a node that was retired: it must not run under its old identity again. */
export class RetiredError extends Error {
  constructor({ by, atMs }: Retirement) {
    const day = new Date(atMs).toISOString().slice(0, 10);
    super(
      `this node was retired on ${day}, at ${by}. To bring it and its logs in again, start it once with --new-identity`,
    );
    this.name = "RetiredError";
  }
}

/** Written before the node ends. Throws an Error of the operating system. */
export function keepRetirement(dataDir: string, { by, atMs }: Retirement): void {
  replaceFile(join(dataDir, RETIRED_FILE), `${JSON.stringify({ by, atMs })}\n`, 0o644);
}

/** Throws a {@link RetiredError} for the data directory of a node that was retired. */
export function refuseRetired(dataDir: string): void {
  const path = join(dataDir, RETIRED_FILE);
  if (existsSync(path)) throw new RetiredError(JSON.parse(readFileSync(path, "utf8")) as Retirement);
}

/** The next start makes a new key, and knows neither members nor jobs. */
export function forgetIdentity(dataDir: string): void {
  for (const file of OF_ONE_IDENTITY) rmSync(join(dataDir, file), { force: true });
}
