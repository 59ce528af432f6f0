/**
 * Guards CSV for spreadsheets that split at semicolons or tabs. They do not recognize the quotes of a comma-separated field,
 * so a line break inside one also starts a cell. See https://owasp.org/www-community/attacks/CSV_Injection.
 */

const FIELD = /(?:"[^"]*")+|[^",\r\n]+/g;
const BEFORE_FORMULA = /[;\t\r\n](?="*[=+\-@])/g;

/** Inserts an apostrophe wherever a formula could start inside a field. The server has guarded the start of each field. */
export const guardCsv = (csv: string): string => csv.replace(FIELD, (field) => field.replace(BEFORE_FORMULA, "$&'"));
