/**
 * The input `NAME:@kept/GLOB` reads a source's segments as they are stored, instead of its files. That includes the earlier
 * versions of edited logs, and what `--exclude` now hides, so only a node's own user may read it.
 */

export const STORED_VIEW = "@kept/";

/** Returns the glob within the view, or undefined if `glob` selects files. */
export const storedGlobOf = (glob: string): string | undefined =>
  glob.startsWith(STORED_VIEW) ? glob.slice(STORED_VIEW.length) || "**" : undefined;
