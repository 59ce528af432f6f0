/** Lines and records as views into a text. */

export const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;

/** A record: its first line, its text through the last nonempty line, and its line count. */
export interface LogRecord {
  readonly first: Uint8Array;
  readonly text: Uint8Array;
  readonly lines: number;
  /** The number of NUL bytes before `first`. `_offset` is where they start. */
  readonly nuls?: number;
  /** For lines that a wrapper parses: the joined inner text, and the length of the first line's part. */
  readonly inner?: { readonly text: Uint8Array; readonly firstLength: number };
}

/** Splits text into lines, stripping LF or CRLF. Text after the last newline is a line too. */
export function splitLines(text: Uint8Array): readonly Uint8Array[] {
  const lines: Uint8Array[] = [];
  let start = 0;
  while (start < text.length) {
    const newline = text.indexOf(NEWLINE, start);
    const end = newline < 0 ? text.length : newline;
    const hasReturn = end > start && text[end - 1] === CARRIAGE_RETURN;
    lines.push(text.subarray(start, hasReturn ? end - 1 : end));
    start = end + 1;
  }
  return lines;
}

/** Returns a text that has exactly these lines. */
export function joinLines(lines: readonly Uint8Array[]): Uint8Array {
  const text = new Uint8Array(lines.reduce((sum, { length }) => sum + length + 1, 0)).fill(0x0a);
  let at = 0;
  for (const line of lines) {
    text.set(line, at);
    at += line.length + 1;
  }
  return text;
}
