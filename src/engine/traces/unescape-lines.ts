/** Restores the lines of a stack trace that was written on one line, as in JSON, logfmt and syslog. */

/** A backslash escape, an escape of rsyslog, a quote, or the space that .NET writes for a line break before a frame. */
const SPECIAL = /\\(?:[nrt"\\/]|u(?![dD][89a-fA-F])[\da-fA-F]{4})|#01[12]|"|(?<![\0- ]|\\[nrt]|#01[12]) (?= {3}at )/g;
/** AWS Lambda writes a carriage return for each line break of a traceback. */
const SPECIAL_OR_RETURN = new RegExp(`${SPECIAL.source}|\r`, "g");
const REPLACEMENTS: Readonly<Record<string, string>> = {
  "\\n": "\n",
  "\\r": "",
  "\\t": "\t",
  "#011": "\t",
  "#012": "\n",
  " ": "\n",
};
/** Traces that have no line break. They are looked for only if the text mentions an exception. */
const ONE_LINE_TRACES = ["    at ", "[object] (", '"code":', '"code\\":', '"exc_type'];
/** Crashes on one line, and JSON objects within a string. */
const QUOTED_TRACES = [
  "Exception in thread ",
  "PHP Fatal error",
  "\rTraceback (",
  "\\rTraceback (",
  'Error\\"',
  'Exception\\"',
  '\\"throw',
];

export const mayHaveEscapedTrace = (text: string): boolean =>
  text.includes("\\n") ||
  text.includes("#012") ||
  (text.includes("xception") && ONE_LINE_TRACES.some((part) => text.includes(part))) ||
  QUOTED_TRACES.some((part) => text.includes(part));

/** Other quotes are part of a text, as in `File "shop.py"`. */
const opensString = (text: string, at: number): boolean => /[{[,:=] ?$/.test(text.slice(Math.max(0, at - 2), at));

/** Returns the escape that a carriage return before `next` stands for. It is a line break unless one follows. */
const returnAt = (text: string, next: number): string =>
  next === text.length || ["\n", "\\n", "#012"].some((newline) => text.startsWith(newline, next)) ? "\\r" : "\\n";

/** Decodes one level of escapes, and puts each quoted value on lines of its own. Both strings have one character per byte. */
export function unescapeLines(text: string): string {
  // After a line break outside any string, quotes belong to the trace.
  let [isInString, isBare] = [false, false];
  return text.replace(SPECIAL_OR_RETURN, (special: string, at: number) => {
    const isReturn = special === "\r" || special === "\\r";
    const part = isReturn ? returnAt(text, at + special.length) : special;
    if (part === '"') {
      if (isBare || (!isInString && !opensString(text, at))) return part;
      isInString = !isInString;
      return "\n";
    }
    isBare ||= !isInString && REPLACEMENTS[part] === "\n";
    if (!part.startsWith("\\u")) return REPLACEMENTS[part] ?? part.slice(1);
    return Buffer.from(String.fromCharCode(Number.parseInt(part.slice(2), 16))).toString("latin1");
  });
}
