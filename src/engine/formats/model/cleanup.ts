/**
 * Changes to a line before it is parsed. `ansi` removes color codes and other control sequences, also as JSON escapes
 * them. `windows-1252` converts the bytes that are not valid UTF-8. assembly/clean-text.ts applies them.
 * `audit-pairs` turns a Linux audit record into logfmt, except in `_raw`: it unwraps `msg='…'`, and separates the enriched fields.
 * `single-quotes` does the same for `key='two words'`, in which a backslash is literal.
 *
 * Cleanup runs on each batch, because a decoding step would make a file sequential and shift its offsets. It rules out the
 * prefilter, so it applies only if the sample shows a need. Otherwise assembly/uncolor-records.ts handles the colored records.
 */

export const CLEANUPS = ["ansi", "windows-1252", "audit-pairs", "single-quotes"] as const;
export type Cleanup = (typeof CLEANUPS)[number];

/** Whether a cleanup only prepares a line for the logfmt parser, and leaves `_raw` as it is. */
export const isPairCleanup = (name: Cleanup): boolean => name === "audit-pairs" || name === "single-quotes";
