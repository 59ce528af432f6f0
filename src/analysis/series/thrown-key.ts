/** The key that tells exceptions apart in SQL. patterns/thrown-messages.ts merges its values. */

import { sqlString } from "../../base/sql-text.js";
import { EXCEPTION_COLUMNS } from "../../job/exception-columns.js";

/** A quoted word, or a word with a digit, a slash or an at sign. */
export const VARIABLE = String.raw`'[^' ]*'|"[^" ]*"|[^ ]*[0-9\/\\@][^ ]*`;

/** SQL for the message of a record's exception, with `<*>` for each variable. */
export const THROWN_TEMPLATE_SQL = `regexp_replace(CAST(${EXCEPTION_COLUMNS.message} AS VARCHAR), ${sqlString(VARIABLE)}, '<*>', 'g')`;

/** SQL for the key that groups exceptions: the signature, a line break and the template. It is NULL without an exception. */
export const THROWN_KEY_SQL = `(${EXCEPTION_COLUMNS.signature} || chr(10) || coalesce(${THROWN_TEMPLATE_SQL}, ''))`;
