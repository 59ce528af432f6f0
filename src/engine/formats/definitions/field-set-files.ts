/** Finds the files to which the computed fields of `format: auto` apply. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { globPattern } from "../../../base/glob.js";
import { matchesPattern } from "../../regex/compiled-pattern.js";
import { PatternError } from "../../regex/pattern.js";
import type { FieldSet } from "../model/computed-fields.js";
import { FormatError } from "../model/format-error.js";

/** What rotation, compression and keeping append to the name of a log: `.1`, `.2.gz` or `-20260302T101500Z`. */
const ROTATION = String.raw`(?:[._-]\d[\d._T:-]*Z?)?(?:\.(?:gz|zst|bz2|xz|age))*`;

const patterns = new WeakMap<FieldSet, string>();

/**
 * Returns a regular expression for the values of `_file` that a set with `files` applies to. A glob matches the end of a path,
 * unless it starts with `/` or `./`. One that ends with `/` or `:` matches everything below.
 */
export const filesPatternOf = (set: FieldSet): string =>
  getOrCreate(patterns, set, () => {
    const alternatives = (set.files ?? []).map((written) => {
      const glob = /[/:]$/.test(written) ? `${written}${written.endsWith(":") ? "" : "**"}` : written;
      if (glob.endsWith(":")) return `^${globPattern(glob)}.*`;
      if (glob.startsWith("./")) return String.raw`^(?:\./)?${globPattern(glob.slice(2))}`;
      if (glob.startsWith("/")) return `^${globPattern(glob)}`;
      // `app*` does not match the source in `app:db.log`.
      return `^${globPattern(glob, glob.includes(":") ? "" : ":")}|[/:\\\\]${globPattern(glob)}`;
    });
    return `(?s)(?:${alternatives.join("|")})${ROTATION}$`;
  });

/** Whether a set with `files` applies to a value of `_file`. Throws a FormatError. */
export function matchesFile(set: FieldSet, file: string): boolean {
  try {
    return set.files !== undefined && matchesPattern(file, filesPatternOf(set));
  } catch (error) {
    if (!(error instanceof PatternError)) throw error;
    throw new FormatError("bad-text", `The "files" of ${set.name} are too complex; use fewer braces and wildcards`);
  }
}
