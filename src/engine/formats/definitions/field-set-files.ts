/** Finds the files to which the computed fields of `format: auto` apply. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { globPattern } from "../../../base/glob.js";
import { expandBraces } from "../../../base/glob-braces.js";
import { matchesPattern } from "../../regex/compiled-pattern.js";
import { PatternError } from "../../regex/pattern.js";
import type { FieldSet } from "../model/computed-fields.js";
import { FormatError } from "../model/format-error.js";

/** What rotation, compression and keeping append to the name of a log: `.1`, `.2.gz` or `-20260302T101500Z-d5cc2a68`. */
const ROTATION = String.raw`(?:[._-]\d[\d._T:-]*(?:Z(?:-[\da-f]{8})?)?)?(?:\.(?:gz|zst|bz2|xz|age))*`;
/** What rotation inserts before the extension, as in `app.1.log` and `app-2026-03-02.log`. `app-2.log` is another log. */
const INFIX = String.raw`(?:(?:\.\d|[_-]\d{4}-?\d\d)[\d._T:-]*)?`;
/** The first name of a relative path, which is neither `..` nor a source. */
const FIRST_NAME = String.raw`\.?[^/.:][^/:]*`;

const patterns = new WeakMap<FieldSet, string>();

function logPattern(glob: string, excluded?: string): string {
  const [, stem, extension = ""] = /^(.*[^/*])(\.[A-Za-z]\w*)$/s.exec(glob) ?? [];
  return stem === undefined
    ? globPattern(glob, excluded)
    : globPattern(stem, excluded) + INFIX + globPattern(extension);
}

/** The wildcards of a path below the working directory must not match the root, a parent or a source. */
function relativePattern(glob: string): string {
  const [, parents = "", first = "", rest] = /^((?:\.\.\/)*)([^/]*)(?:\/(.*))?$/s.exec(glob) ?? [];
  const start = String.raw`^(?:\./)?${globPattern(parents)}`;
  if (rest === undefined) return start + (first === "**" ? `${FIRST_NAME}(?:/.*)?` : logPattern(first, ":"));
  if (first === "**") return `${start}${FIRST_NAME}/${logPattern(`**/${rest}`)}|${relativePattern(parents + rest)}`;
  return `${start}${first === "*" ? FIRST_NAME : globPattern(first, ":")}/${logPattern(rest)}`;
}

function alternativeOf(written: string): string {
  if (written.endsWith(":")) return `^${globPattern(written)}.*`;
  const glob = written.endsWith("/") ? `${written}**` : written;
  if (glob.startsWith("./")) return relativePattern(glob.slice(2));
  if (glob.startsWith("/")) return `^${logPattern(glob)}`;
  // `app*` does not match the source in `app:db.log`.
  return `^${logPattern(glob, glob.includes(":") ? "" : ":")}|[/:\\\\]${logPattern(glob)}`;
}

/**
 * Returns a regular expression for the values of `_file` that a set with `files` applies to. A glob matches the end of a path,
 * unless it starts with `/` or `./`. One that ends with `/` or `:` matches everything below.
 */
export const filesPatternOf = (set: FieldSet): string =>
  getOrCreate(patterns, set, () => {
    const globs = (set.files ?? []).flatMap((glob) => (glob.startsWith("./") ? expandBraces(glob) : glob));
    return `(?s)(?:${globs.map(alternativeOf).join("|")})${ROTATION}$`;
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
