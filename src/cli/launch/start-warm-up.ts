/** Creates missing code caches in the background, in at most one process at a time. */

import { spawn } from "node:child_process";
import { accessSync, constants, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { succeeds } from "../../base/or-else.js";
import { BUNDLE_NAMES, codeCacheOf, WARM_UP_LOCK } from "./code-cache.js";

/** A warm-up removes the lock when it succeeds. After a failure, the next attempt waits this long. */
const RETRY_MS = 10 * 60_000;

const isReadable = (path: string): boolean => succeeds(() => accessSync(path, constants.R_OK));

/** Returns false if another command holds the lock, or if the package is read-only. */
function takeLock(): boolean {
  return succeeds(() => {
    const lockedMs = statSync(WARM_UP_LOCK, { throwIfNoEntry: false })?.mtimeMs;
    if (lockedMs !== undefined && Math.abs(Date.now() - lockedMs) > RETRY_MS) rmSync(WARM_UP_LOCK);
    writeFileSync(WARM_UP_LOCK, "", { flag: "wx" });
  });
}

/** Does nothing if the package has caches for this version of Node. Never throws. */
export function startWarmUp(): void {
  if (BUNDLE_NAMES.every((name) => isReadable(codeCacheOf(name))) || !takeLock()) return;
  // V8 rejects a cache that was created under other flags.
  const { NODE_OPTIONS: _, ...env } = process.env;
  try {
    spawn(process.execPath, [join(__dirname, "warm-up.js")], {
      cwd: __dirname,
      env,
      detached: true,
      windowsHide: true,
      stdio: "ignore",
    })
      .on("error", () => undefined)
      .unref();
  } catch {
    // Some errors, such as a lack of memory, are thrown instead of emitted.
  }
}
