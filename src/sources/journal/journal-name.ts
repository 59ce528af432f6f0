/** The syntax of a journal input: `journal:[PATH:][UNITS]`, as in `journal:`, `journal:{nginx,php*}` or `journal:/mnt/old:ssh`. */

import { existsSync } from "node:fs";
import { expandBraces } from "../../base/glob-braces.js";
import { InputError } from "../model/input-error.js";

export const JOURNAL = "journal:";

/** The entries that a `journalctl` command selects. */
export interface JournalSelection {
  /** A directory of journal files, or one file. Undefined for this machine's journal. */
  readonly path: string | undefined;
  /** Names and globs for `--unit`, sorted. Empty for all entries. */
  readonly units: readonly string[];
}

/** The characters of unit names (systemd.unit(5)) and of globs. */
const UNIT = /^[\w:.@\\*?[\]!^-]{1,255}$/;
/** Unit names have no slash, so a path ends at the first colon after its last slash. */
const PATH_AND_UNITS = /^(.*\/[^/:]*|[^:]*\.journal~?)(?::(.*))?$/s;

/** An existing file takes precedence. */
export const isJournalName = (name: string): boolean => name.startsWith(JOURNAL) && !existsSync(name);

/**
 * Whether a journal input has a path, and so cannot belong to a cluster source named `journal`. That source may be a directory,
 * so a name such as `journal:web/*.log` counts only if it exists.
 */
export function hasJournalPath(name: string): boolean {
  const [, path] = PATH_AND_UNITS.exec(name.slice(JOURNAL.length)) ?? [];
  return path !== undefined && (/^\.{0,2}\/|\.journal~?$/.test(path) || existsSync(path));
}

/** Throws an {@link InputError}. */
export function parseJournalName(name: string): JournalSelection {
  const text = name.slice(JOURNAL.length);
  const [, path, units = ""] = PATH_AND_UNITS.exec(text) ?? ["", undefined, text];
  return { path, units: parseUnits(units, name) };
}

/** Parses a glob, which may have braces. `name` appears in errors. Throws an {@link InputError}. */
function parseUnits(text: string, name: string): readonly string[] {
  const units = expandBraces(text);
  if (text === "" || units.some((unit) => /^\*+$/.test(unit))) return [];
  if (units.length > 0 && units.every((unit) => UNIT.test(unit))) return [...new Set(units)].sort();
  const advice = "Write a name or a glob, such as nginx.service or {ssh,php*}, and filter other fields in the query.";
  throw new InputError("none", name, `${JSON.stringify(name)} does not name systemd units. ${advice}`);
}

/** The inverse of {@link parseUnits}. */
const unitsText = (units: readonly string[]): string => (units.length > 1 ? `{${units.join()}}` : units.join());

/** Returns the input that selects these entries. `rest` replaces the units. */
export const journalName = ({ path, units }: JournalSelection, rest = unitsText(units)): string =>
  JOURNAL + [path ?? [], rest || []].flat().join(":");

/** Returns one selection for each journal, so that an entry that several of them select is read once. */
export function mergeSelections(selections: readonly JournalSelection[]): readonly JournalSelection[] {
  return [...new Set(selections.map(({ path }) => path))].map((path) => {
    const lists = selections.filter((selection) => selection.path === path).map(({ units }) => units);
    return { path, units: lists.some(({ length }) => length === 0) ? [] : [...new Set(lists.flat())].sort() };
  });
}

/** Whether `outer` has all entries of `inner`. Only equal globs are known to select the same units. */
export const includesSelection = (outer: JournalSelection, inner: JournalSelection): boolean =>
  outer.path === inner.path &&
  (outer.units.length === 0 || (inner.units.length > 0 && inner.units.every((unit) => outer.units.includes(unit))));

/** Returns what the globs of a query select in a node's journal, which is the source `source`. Throws an {@link InputError}. */
export function selectUnits(declared: JournalSelection, globs: readonly string[], source: string): JournalSelection {
  const named = globs.map((glob) => ({ ...declared, units: parseUnits(glob, `${source}:${glob}`) }));
  const [selection = declared] = mergeSelections(named);
  if (selection.units.length === 0) return declared;
  if (includesSelection(declared, selection)) return selection;
  const problem = `"${source}" has only the units ${declared.units.join(", ")}. Name them exactly, or name none.`;
  throw new InputError("forbidden", source, problem);
}

/**
 * Returns the part of a node's journal that the `permitted` globs select, or all of it if they are undefined. Throws an
 * {@link InputError} if they select nothing.
 */
export function permittedUnits(
  declared: JournalSelection,
  permitted: readonly string[] | undefined,
  source: string,
): JournalSelection {
  if (permitted === undefined) return declared;
  const isDeclared = (unit: string): boolean => includesSelection(declared, { ...declared, units: [unit] });
  const units = permitted.flatMap(expandBraces).filter((unit) => UNIT.test(unit) && isDeclared(unit));
  if (units.length > 0) return { ...declared, units: [...new Set(units)].sort() };
  throw InputError.about("forbidden", source, "has no unit that you may read.");
}

/** Names the entries of some units like a log file. */
export const logName = (units: readonly string[]): string => unitsText(units) || "journal";

/** Names the file with one UTC day of some units like a rotated log, as in `nginx.service-20260302.json`. */
export const dayFileName = (units: readonly string[], dayMs: number): string =>
  `${logName(units)}-${new Date(dayMs).toISOString().slice(0, 10).replaceAll("-", "")}.json`;
