/** Detects changes to directories by their times, so that an unchanged directory is not read again. */

import { type Dirent, statfsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { orElse } from "../../base/or-else.js";
import type { ExactStats } from "../model/file-state.js";
import { isBeingWritten } from "../model/quiet-time.js";
import { exactStat } from "./file-identity.js";

/** ext4, XFS, Btrfs, tmpfs, overlayfs and F2FS from statfs(2), and OpenZFS. */
const LOCAL_TYPES: ReadonlySet<number> = new Set([
  0xef53, 0x58465342, 0x9123683e, 0x01021994, 0x794c7630, 0xf2f52010, 0x2fc12fc1,
]);
/** Linux takes file times from a clock that ticks at least 100 times per second. */
const CLOCK_TICK_MS = 50;
const ENTRY_BYTES = 120;
/** Reading a larger directory costs little compared with examining its files. */
const MAX_CACHED_ENTRIES = 32;

/**
 * Linux gives the number of an unmounted device to the next mount, so examining a directory checks its type again after `recheck`.
 * Queries examine each directory of a source at least once per minute.
 */
const DEVICE_MS = { recheck: 1_000, expiry: 2 * 60_000 };

const localDevices = new Cache<number, { readonly isLocal: boolean; readonly atMs: number }>({
  ...CACHES.localDevices,
  bytesOf: () => 0,
});
const cache = new Cache<string, { readonly state: string; readonly entries: readonly Dirent[] }>({
  ...CACHES.directoryEntries,
  bytesOf: ({ state, entries }, path) => state.length + path.length + ENTRY_BYTES * entries.length,
});

/** Whether only this kernel changes the file system, so that its times are never stale, and watchers get every event. */
export function isLocalFileSystem(path: string): boolean {
  return orElse(() => process.platform === "linux" && LOCAL_TYPES.has(statfsSync(path).type), false);
}

/** False unless a directory on the device has been examined recently. */
export function isLocalDevice(device: number): boolean {
  const known = localDevices.get(device);
  return known?.isLocal === true && performance.now() - known.atMs < DEVICE_MS.expiry;
}

/** Whether any change to a file or directory after the Unix time `atMs` is certain to give it other times. */
export function isSettled(
  { dev, mtimeMs, ctimeMs }: Pick<ExactStats, "dev" | "mtimeMs" | "ctimeMs">,
  atMs: number,
): boolean {
  const changedMs = Math.max(mtimeMs, ctimeMs);
  return isLocalDevice(dev) && ctimeMs % 1000 !== 0
    ? atMs - changedMs >= CLOCK_TICK_MS
    : !isBeingWritten(changedMs, atMs);
}

export interface DirectoryState {
  /** Changes with every entry. Undefined if the directory changed so recently that its next change could have the same time. */
  readonly state: string | undefined;
  readonly isLocal: boolean;
  readonly stats?: Pick<ExactStats, "dev" | "ino" | "mtimeMs" | "ctimeMs">;
}

export function directoryState(path: string): DirectoryState {
  try {
    const nowMs = Date.now();
    const { dev, ino, mtimeMs, ctimeMs } = exactStat(path);
    const atMs = performance.now();
    if (atMs - (localDevices.get(dev)?.atMs ?? Number.NEGATIVE_INFINITY) >= DEVICE_MS.recheck)
      localDevices.set(dev, { isLocal: isLocalFileSystem(path), atMs });
    const isLocal = isLocalDevice(dev);
    return {
      state: isSettled({ dev, mtimeMs, ctimeMs }, nowMs) ? `${dev} ${ino} ${mtimeMs} ${ctimeMs}` : undefined,
      isLocal,
      stats: { dev, ino, mtimeMs, ctimeMs },
    };
  } catch {
    return { state: undefined, isLocal: false };
  }
}

/** Whether a directory still has a state. A keeper tests this hundreds of times per second, so it formats no numbers. */
export function hasState(path: string, { stats }: DirectoryState): boolean {
  const now = orElse(() => exactStat(path), undefined);
  if (now === undefined || stats?.ctimeMs !== now.ctimeMs) return false;
  return stats.mtimeMs === now.mtimeMs && stats.ino === now.ino && stats.dev === now.dev;
}

/** Lists a directory whose state has just been taken. Rejects like `readdir`. */
export async function entriesOf(path: string, { state, isLocal }: DirectoryState): Promise<readonly Dirent[]> {
  const known = cache.get(path);
  if (known !== undefined && known.state === state) return known.entries;
  const entries = await readdir(path, { withFileTypes: true });
  if (isLocal && state !== undefined && entries.length <= MAX_CACHED_ENTRIES) cache.set(path, { state, entries });
  return entries;
}
