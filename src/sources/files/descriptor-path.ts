/** Lets other threads read an open file, whatever has happened to its name. */

/** Whether a file can be reopened through its descriptor, even after it was renamed or deleted. */
export const canReopen = process.platform === "linux";

/** The number of files that stay open because a query has listed them. See `descriptor-pool.ts`. */
export const MAX_PINNED_FILES = 256;

/** Returns the path by which other threads open a file: through its descriptor if possible, and otherwise by `location`. */
export const pathOfOpen = (descriptor: number, location: string): string =>
  canReopen ? `/proc/self/fd/${descriptor}` : location;
