import { nameList } from "../base/name-list.js";
import { type FieldSpec, FORMATS, formatByName } from "../engine/formats/formats.js";
import type { FieldsOfFiles } from "../engine/sql/compile-options.js";
import { timeColumnOf } from "../engine/sql/time-range.js";

/** What of a file decides which fields a query may name. */
export interface TextOfFormat {
  readonly path: string;
  readonly format: string;
  /** There are no lines to tell a format from. */
  readonly isEmpty: boolean;
}

const ALL_FORMATS = FORMATS.map(({ name }) => name);

/**
 * The fields that a query over these files may name. Where all are empty, as a log is that was just rotated, every field is
 * good, and has no rows. Throws a FormatError for a wrong name.
 */
export function fieldsOfFiles(files: readonly TextOfFormat[]): FieldsOfFiles {
  const told = files.filter(({ isEmpty }) => !isEmpty).map(({ format }) => format);
  const areFieldsOpen = told.length === 0;
  const timeColumns = new Set([...new Set(told)].flatMap((format) => timeColumnOf(formatByName(format).fields) ?? []));
  const fields = fieldsOfFormats(areFieldsOpen ? ALL_FORMATS : told);
  return { fields, areFieldsOpen, ...(areFieldsOpen ? {} : { timeColumns: [...timeColumns] }) };
}

/** The union of the formats' fields; a file whose format lacks one has NULL there. Throws a FormatError for a wrong name. */
export function fieldsOfFormats(names: readonly string[]): readonly FieldSpec[] {
  const fields = new Map<string, FieldSpec>();
  for (const name of new Set(names)) {
    for (const field of formatByName(name).fields) {
      const known = fields.get(field.name);
      // Hidden only where all files hide it.
      if (known === undefined || (known.isHidden === true && field.isHidden !== true)) fields.set(field.name, field);
    }
  }
  return [...fields.values()];
}

/** Says which files `--since` and `--until` leave out: a row without a time is in no range of time. */
export function noteOnTimeless(files: readonly TextOfFormat[]): readonly string[] {
  const formats = new Set(files.map(({ format }) => format));
  const timeless = new Set([...formats].filter((name) => timeColumnOf(formatByName(name).fields) === undefined));
  const paths = files.filter(({ format, isEmpty }) => !isEmpty && timeless.has(format)).map(({ path }) => path);
  if (paths.length === 0) return [];
  return [`--since and --until leave out all lines of ${nameList(paths)}: no column has their time.`];
}
