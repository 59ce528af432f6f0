/**
 * Decides how much of a disk a keeper may use. Without `--keep-min-free`:
 *
 * | free space                                    | the keeper                                                        |
 * |-----------------------------------------------|-------------------------------------------------------------------|
 * | above the reserve: 20%, or 20 GiB if smaller  | keeps lines for their age                                         |
 * | below the reserve                             | stays within what each rule has, or 2 GiB, by evicting its oldest |
 * | below the floor: 5%, or 1 GiB if smaller      | pauses                                                            |
 *
 * A given `--keep-min-free` is both the reserve and the floor, so the disk causes no eviction.
 */

import { bytesAbove, type DiskSpace, usableBytesOf } from "../base/disk-space.js";
import { DISK_BYTES } from "./keep-settings.js";
import type { KeeperOptions } from "./keeper-options.js";
import { lastingUsageOf } from "./retention.js";

const GIB = 2 ** 30;
const RESERVE = { share: 0.2, maxBytes: 20 * GIB };
const FLOOR = { share: 0.05, maxBytes: GIB };
/** The disk is measured between commits, so one commit may take only this share of the floor. */
const COMMIT_SHARE = 1 / 8;

const shareOf = (disk: DiskSpace, { share, maxBytes }: typeof RESERVE): number =>
  Math.min(share, maxBytes / usableBytesOf(disk));

/** Returns the share of a disk that kept logs and their columns leave free if they can, from 0 to 1. */
export const reserveShareOf = (disk: DiskSpace, minFreeShare: number | undefined): number =>
  minFreeShare ?? shareOf(disk, RESERVE);

export type Side = "local" | "remote";

export class DiskReserve {
  readonly #options: Pick<KeeperOptions, "archive" | "minFreeShare" | "minDiskQuotaBytes">;
  /** The latest measurements. A bucket has none, and neither has a file system that reports no size. */
  readonly #disks = new Map<Side, DiskSpace>();
  /** The lasting bytes by glob when free space fell below the reserve. Undefined while it is above. */
  #usageAtShortage: ReadonlyMap<string, number> | undefined;

  constructor(options: Pick<KeeperOptions, "archive" | "minFreeShare" | "minDiskQuotaBytes">) {
    this.#options = options;
  }

  /** Where segments stay until they expire. */
  get #home(): Side {
    return this.#options.archive.stores.remote === undefined ? "local" : "remote";
  }

  /** Measures a disk, and returns whether it stays above the floor after `bytes` more. Throws if it cannot be examined. */
  async hasRoom(side: Side, bytes = 0): Promise<boolean> {
    const { archive, minFreeShare } = this.#options;
    const disk = await archive.stores[side]?.diskSpace?.();
    if (disk === undefined || usableBytesOf(disk) <= 0) return true;
    this.#disks.set(side, disk);
    if (side === this.#home && minFreeShare === undefined) {
      const isShort = bytesAbove(disk, shareOf(disk, RESERVE)) < 0;
      this.#usageAtShortage = isShort ? (this.#usageAtShortage ?? lastingUsageOf(archive.set.segments)) : undefined;
    }
    return bytesAbove(disk, this.#floorShareOf(disk)) >= bytes;
  }

  #floorShareOf(disk: DiskSpace): number {
    return this.#options.minFreeShare ?? shareOf(disk, FLOOR);
  }

  /** Keeping pauses below this share of the local disk, from 0 to 1. */
  get floorShare(): number {
    const disk = this.#disks.get("local");
    return disk === undefined ? (this.#options.minFreeShare ?? FLOOR.share) : this.#floorShareOf(disk);
  }

  get #floorBytes(): number | undefined {
    const disk = this.#disks.get("local");
    return disk && this.#options.minFreeShare === undefined ? usableBytesOf(disk) * this.floorShare : undefined;
  }

  get maxCommitBytes(): number {
    return (this.#floorBytes ?? Number.POSITIVE_INFINITY) * COMMIT_SHARE;
  }

  /** Whether the local disk is so close to the floor that replaced segments cannot wait for running scans. */
  get isNearFloor(): boolean {
    return (this.#disks.get("local")?.freeBytes ?? 0) < 2 * (this.#floorBytes ?? 0);
  }

  get #minQuotaBytes(): number {
    return this.#options.minDiskQuotaBytes ?? DISK_BYTES;
  }

  /** See `AllLimits.diskQuotaOf`. */
  get quotaOf(): ((glob: string) => number) | undefined {
    const usage = this.#usageAtShortage;
    return usage && ((glob) => Math.max(usage.get(glob) ?? 0, this.#minQuotaBytes));
  }

  /** Returns how many bytes the disk can hold for a rule, without eviction or a pause. Infinite in a bucket. */
  capacityOf(glob: string): number {
    const { archive, minFreeShare } = this.#options;
    const disk = this.#disks.get(this.#home);
    if (disk === undefined) return Number.POSITIVE_INFINITY;
    const until = (share: number): number => (archive.set.usage.get(glob) ?? 0) + Math.max(0, bytesAbove(disk, share));
    const quotaBytes = this.quotaOf?.(glob) ?? Math.max(this.#minQuotaBytes, until(reserveShareOf(disk, minFreeShare)));
    return Math.min(quotaBytes, until(this.#floorShareOf(disk)));
  }
}
