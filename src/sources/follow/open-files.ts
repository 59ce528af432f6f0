/** Only an open file can be read to its end after it has been removed. Files beyond a limit are opened when they change. */

/** A removed file stays open at least until it has been idle this long, because its writer may not have reopened the log yet. */
export const LINGER_MS = 5_000;
/** How long a lost file's text may take to appear elsewhere. */
export const GRACE_MS = 1_000;

/** Adds a file to the `open` ones, which are in the order of their opening. It closes the oldest that can be opened again. */
export function keepOpen<File extends { readonly isListed: boolean; close(): void }>(
  open: Set<File>,
  file: File,
  maxFiles: number,
): void {
  open.delete(file);
  for (const other of open) {
    if (open.size < maxFiles) break;
    if (!other.isListed) continue;
    other.close();
    open.delete(other);
  }
  open.add(file);
}
