/** Keeps text from running as a formula in a spreadsheet. */

/** A leading tab or line break does not prevent a formula. A lone dash is text, and a number with a sign is no formula. */
const FORMULA = /^(?!-$|[+-](?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$)[=+\-@\t\r\n]/;

/** Quotes a field per RFC 4180. Text that a spreadsheet would run as a formula is prefixed with an apostrophe. */
export function csvText(text: string): string {
  const harmless = FORMULA.test(text) ? `'${text}` : text;
  return /[",\r\n]/.test(harmless) ? `"${harmless.replaceAll('"', '""')}"` : harmless;
}
