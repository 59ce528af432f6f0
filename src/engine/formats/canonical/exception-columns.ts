/** Adds the columns that describe the root cause of a record's stack trace. The trace may be anywhere in the record. */

import { EXCEPTION_COLUMNS } from "../../../job/exception-columns.js";
import type { Derivation, FieldSpec, Format } from "../model/format.js";
import { RECORD_TEXT } from "../model/pick.js";

const fieldOf = (name: string, description: string): FieldSpec => ({
  name,
  type: "string",
  description,
  isHidden: true,
});

/** Like `_client` and `_user`, these yield to a log's own key. */
export const EXCEPTION_FIELDS: readonly FieldSpec[] = [
  fieldOf(EXCEPTION_COLUMNS.type, "the type of the root cause in the record's stack trace"),
  fieldOf(EXCEPTION_COLUMNS.message, "the first line of that exception's message"),
  fieldOf(EXCEPTION_COLUMNS.signature, "that type, with the top frame of the application's own code"),
];

export function withExceptionColumns(format: Format): Format {
  const added = EXCEPTION_FIELDS.filter(({ name }) => !format.fields.some((own) => own.name.toLowerCase() === name));
  const outputOf = (name: string): string => (added.some((field) => field.name === name) ? name : `record ${name}`);
  const step: Derivation = {
    kind: "exception",
    from: RECORD_TEXT,
    type: outputOf(EXCEPTION_COLUMNS.type),
    message: outputOf(EXCEPTION_COLUMNS.message),
    signature: outputOf(EXCEPTION_COLUMNS.signature),
    isJoined: format.joins !== undefined,
    ...(format.traceJoin && { spansRows: true as const }),
  };
  const derivations = [...format.derivations, step];
  return { ...format, fields: [...format.fields, ...added], derivations };
}

/** Returns those of a plan's fields that describe an exception. Lines that do not parse have values for them too. */
export const exceptionFieldsOf = ({ fields }: Format, names: ReadonlySet<string>): readonly string[] =>
  EXCEPTION_FIELDS.flatMap((field) => (names.has(field.name) && fields.includes(field) ? field.name : []));
