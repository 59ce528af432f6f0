/**
 * The order of files among records with equal times: by log, then from its oldest rotated file to the current one. It is computed
 * from the names alone, so that the scans, the cursors and the client agree without a list of the files.
 */

import { compare } from "../../base/compare.js";
import { sqlString } from "../../base/sql-text.js";

/** The groups are the log, the number of `syslog.2.gz`, and the date of `syslog-20260302` or of a kept log. */
const ROTATED = String.raw`^([^\n]*?)(?:\.(\d{1,4})|[._-](\d{4}-?\d\d-?\d\d)[\dTZa-f._:-]*)(?:\.(?:gz|zst|xz|bz2))?(?:\.age)?$`;
const ROTATED_NAME = new RegExp(ROTATED);
/** Files with a date precede those with a number. Their names then order them. */
const DATED = "dated";

/** `age` is text that is greater for an older file. */
type FileKey = Readonly<Record<"log" | "age", string>>;

const MAX_CACHED = 4096;
const keys = new Map<string, FileKey>();

function keyOf(file: string): FileKey {
  const cached = keys.get(file);
  if (cached !== undefined) return cached;
  const [, log, number = "", date] = ROTATED_NAME.exec(file) ?? [];
  const key = { log: log || file, age: date === undefined ? number.padStart(4) : DATED };
  if (keys.size >= MAX_CACHED) keys.clear();
  keys.set(file, key);
  return key;
}

const part = (group: number): string => `regexp_extract(_file, ${sqlString(ROTATED)}, ${group})`;

const PER_FILE: FileKey = {
  log: `coalesce(nullif(${part(1)}, ''), _file)`,
  age: `CASE WHEN ${part(3)} = '' THEN lpad(${part(2)}, 4, ' ') ELSE '${DATED}' END`,
};

export interface OrderedFiles {
  /** All files, or empty if they are unknown. */
  readonly paths: readonly string[];
}

/** Returns a negative number if `left` comes first. */
export function compareFiles(left: string, right: string): number {
  if (left === right) return 0;
  const [one, other] = [keyOf(left), keyOf(right)];
  return compare(one.log, other.log) || compare(other.age, one.age) || compare(left, right);
}

/** Returns the sort keys for that order, followed by the offset. */
export function fileOrderSql({ paths }: OrderedFiles, direction: "ASC" | "DESC"): string {
  const [forward, backward] = direction === "ASC" ? ["", " DESC"] : [" DESC", ""];
  const namesSuffice = paths.length === 1 || (paths.length > 0 && !paths.some((path) => ROTATED_NAME.test(path)));
  const { log, age } = PER_FILE;
  return `${namesSuffice ? "" : `${log}${forward}, ${age}${backward}, `}_file${forward}, _offset${forward}`;
}

/** Returns a SQL condition for the files that precede `file`. */
export function precedingFilesSql(file: string): string {
  const [log, age] = [sqlString(keyOf(file).log), sqlString(keyOf(file).age)];
  return `(${PER_FILE.log} < ${log} OR ${PER_FILE.log} = ${log} AND (${PER_FILE.age} > ${age} OR ${PER_FILE.age} = ${age} AND _file < ${sqlString(file)}))`;
}
