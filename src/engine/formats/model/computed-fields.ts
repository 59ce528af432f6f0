/**
 * The definitions of computed fields. They are a prefix of a request's format string, so they reach every planner and cache key.
 * A file's own format string never has them: the compiler substitutes their expressions for their names.
 */

import { orElse } from "../../../base/or-else.js";

export interface ComputedField {
  readonly name: string;
  /** An expression over the columns of one record. */
  readonly sql: string;
  /** Where it is defined, such as `formats.yaml:12`. */
  readonly place: string;
}

/** The computed fields of one entry of a formats file. */
export interface FieldSet {
  readonly name: string;
  readonly fields: readonly ComputedField[];
  /** For `format: auto`, globs of which `_file` must match one. Otherwise the set applies to the custom format of its name. */
  readonly files?: readonly string[];
  /** Set if sample lines have every column of the expressions. A column that some files lack is then NULL, and not a typo. */
  readonly isTested?: boolean;
}

/** Starts the prefix. As a custom format without a valid mapping, it is an error for a node that lacks computed fields. */
export const COMPUTED_MARK = "own:computed-fields?";

/** A hidden column of every format: the name of its custom format, or an empty string. */
export const CUSTOM_FORMAT = "custom format";

/** They locate a record, and seeking, retention and the order of a search rely on the format's own timestamp. */
export const isReservedName = (name: string): boolean => /^(?:_raw|_file|_node|_zone|_offset|_?time)$/i.test(name);

export const FIELD_NAME = /^[\p{L}_@][\p{L}\p{N}_@.-]*$/u;

export const encodeFieldSets = (sets: readonly FieldSet[]): string => encodeURIComponent(JSON.stringify(sets));

const isText = (value: unknown): value is string => typeof value === "string";

const isField = ({ name, sql, place }: ComputedField): boolean =>
  [name, sql, place].every(isText) && FIELD_NAME.test(name) && !isReservedName(name);

/** Returns undefined for an invalid text. */
export function decodeFieldSets(text: string): readonly FieldSet[] | undefined {
  return orElse(() => {
    const sets: readonly FieldSet[] = JSON.parse(decodeURIComponent(text));
    const isValid = sets.every(
      ({ name, fields, files = [] }) => isText(name) && fields.every(isField) && files.every(isText),
    );
    return isValid ? sets : undefined;
  }, undefined);
}
