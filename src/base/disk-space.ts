/** The one definition of free disk space. As in `df`, the blocks that are reserved for root count as neither free nor used. */

/** The result of `statfs`. Older versions of Node lack `frsize`. */
type StatsFs = Readonly<Record<"bavail" | "bfree" | "blocks" | "bsize", number> & { frsize?: number }>;

export interface DiskSpace {
  /** What an unprivileged user can still write. */
  readonly freeBytes: number;
  readonly totalBytes: number;
  /** The part of `totalBytes` that only root can still write. Absent means 0. */
  readonly reservedBytes?: number;
}

/** Blocks are counted in units of `frsize`. `bsize` is the size of a transfer, which is 256 times larger on virtiofs. */
export function diskSpaceOf({ bavail, bfree, blocks, bsize, frsize }: StatsFs): DiskSpace {
  const blockBytes = frsize || bsize;
  return {
    freeBytes: bavail * blockBytes,
    totalBytes: blocks * blockBytes,
    reservedBytes: (bfree - bavail) * blockBytes,
  };
}

/** The size that shares of a disk refer to. */
export const usableBytesOf = ({ totalBytes, reservedBytes = 0 }: DiskSpace): number => totalBytes - reservedBytes;

/** From 0 to 1. It is 1 for a file system that reports no size. */
export const freeShareOf = (disk: DiskSpace): number =>
  usableBytesOf(disk) > 0 ? disk.freeBytes / usableBytesOf(disk) : 1;

/** Returns how many bytes can be written until only this share is free. It is negative if less is free already. */
export const bytesAbove = (disk: DiskSpace, minFreeShare: number): number =>
  disk.freeBytes - usableBytesOf(disk) * minFreeShare;

/** Below this share of free space, a node warns that its disk is almost full. */
export const LOW_DISK_SHARE = 0.05;
