/** Whether somebody still writes a file: what ends it counts as complete once the file was left alone for this long. */

const QUIET_MS = 10_000;

export const isBeingWritten = (mtimeMs: number, wallMs: number): boolean => wallMs - mtimeMs < QUIET_MS;
