/** Lists all keys and values of one JSON, logfmt or CSV record, with the kernels that parse it in a scan. */

import { type Scratch, withText } from "../../batches/scratch.js";
import type { Address } from "../../kernels/kernel-exports.js";

/** By their codes in assembly/records.ts. In a list of tokens, code 0 opens an object. */
const TOKEN_KINDS = [undefined, "text", "escaped", "bare", "truth", "nothing", "nested"] as const;

/** `bare` is a number, or a value in a syntax that does not distinguish numbers from strings. */
export type TokenKind = NonNullable<(typeof TOKEN_KINDS)[number]>;

export const codeOfKind = (kind: TokenKind): number => TOKEN_KINDS.indexOf(kind);

export interface RecordToken {
  readonly kind: TokenKind;
  /** The raw text as Latin-1, without quotes. */
  readonly text: string;
}

/** Tokens keyed by the JSON of their path, ordered by where they end. The last duplicate wins. */
export type RecordTokens = ReadonlyMap<string, RecordToken>;

export const pathKey = (path: readonly string[]): string => JSON.stringify(path);

/** `ListedToken` in assembly/token-list.ts. */
const ENTRY = { key: 0, keyEnd: 4, kind: 8, value: 12, valueEnd: 16, part: 20, sizeBytes: 24 } as const;
const USUAL_ENTRIES = 256;

type ListKernel = (scratch: Scratch, start: Address, end: Address, out: Address, capacity: number) => number;
/** `token` is undefined at the start of an object. `part` is 0, or identifies a part in brackets of a logfmt line. */
type Visitor = (key: string, token: RecordToken | undefined, part: number) => void;

/** Returns false if the text is not a record. */
function visitTokens(text: string, list: ListKernel, visit: Visitor, capacity = USUAL_ENTRIES): boolean {
  // Only the low byte of a character reaches the kernel, where it must not pass for punctuation.
  const latin1 = text.replace(/[\u0100-\uffff]/g, "\xff");
  return withText(latin1, capacity * ENTRY.sizeBytes, (scratch, start, end) => {
    const count = list(scratch, start, end, end + 1, capacity);
    if (count > capacity) return visitTokens(text, list, visit, count);
    const { view } = scratch.memory;
    const slice = (at: Address): string =>
      text.slice(view.getUint32(at, true) - start, view.getUint32(at + 4, true) - start);
    for (let at = end + 1; at < end + 1 + count * ENTRY.sizeBytes; at += ENTRY.sizeBytes) {
      const kind = TOKEN_KINDS[view.getUint32(at + ENTRY.kind, true)];
      visit(
        slice(at + ENTRY.key),
        kind && { kind, text: slice(at + ENTRY.value) },
        view.getUint32(at + ENTRY.part, true),
      );
    }
    return count >= 0;
  });
}

const listJson: ListKernel = ({ call }, start, end, out, capacity) => call.listJsonTokens(start, end, out, capacity);

/** Returns the values of a JSON object by path, or undefined if the Latin-1 text is not an object. */
export function jsonTokens(text: string): RecordTokens | undefined {
  const tokens = new Map<string, RecordToken>();
  /** The JSON of the path to each open object, without its closing bracket. */
  const open: string[] = [];
  const isValid = visitTokens(text, listJson, (key, token) => {
    const isClosing = token?.kind === "nested" && token.text.startsWith("{");
    const path = isClosing ? open.pop() : `${open.length === 0 ? "[" : `${open.at(-1)},`}${JSON.stringify(key)}`;
    if (token === undefined) return void open.push(path ?? "");
    const whole = `${path}]`;
    // Delete first, because a Map keeps the position of an existing key.
    tokens.delete(whole);
    tokens.set(whole, token);
  });
  return isValid ? tokens : undefined;
}

/**
 * Returns the pairs of a logfmt line, or undefined if it is not logfmt. A word that starts with a bracket opens a part, which often
 * quotes another record. Its keys do not replace those before it.
 */
export function logfmtTokens(line: string, readsSingleQuotes = false): RecordTokens | undefined {
  const tokens = new Map<string, RecordToken>();
  const partOfKey = new Map<string, number>();
  const list: ListKernel = ({ call }, start, end, out, capacity) =>
    call.listLogfmtTokens(start, end, Number(readsSingleQuotes), out, capacity);
  const isValid = visitTokens(line, list, (key, token, part) => {
    if (token === undefined || (part !== 0 && (partOfKey.get(key) ?? part) !== part)) return;
    partOfKey.set(key, part);
    tokens.set(pathKey([key]), token);
  });
  return isValid ? tokens : undefined;
}

/** Tests whether a CSV header has spaces after its delimiters, as in `time, level, took`. Values are then trimmed too. */
export function hasBlanks({ header, delimiter }: { readonly header: string; readonly delimiter: string }): boolean {
  const [, ...names] = header.split(delimiter);
  return names.length > 0 && names.every((name) => name.startsWith(" "));
}

/** `SKIP_SPACES` in assembly/csv.ts. */
const CSV_WITH_BLANKS = 0x100;

/** Returns the `delimiter` argument of the CSV kernels. For `skipsBlanks`, see {@link hasBlanks}. */
export const delimiterCode = (delimiter: string, skipsBlanks: boolean): number =>
  delimiter.charCodeAt(0) | (skipsBlanks ? CSV_WITH_BLANKS : 0);

/** Splits a CSV line. Returns undefined if a quote is unclosed or followed by text. */
export function csvTokens(line: string, delimiter: string, skipsBlanks = false): readonly RecordToken[] | undefined {
  const tokens: RecordToken[] = [];
  const list: ListKernel = ({ call }, start, end, out, capacity) =>
    call.listCsvTokens(start, end, delimiterCode(delimiter, skipsBlanks), out, capacity);
  return visitTokens(line, list, (_, token) => token && tokens.push(token)) ? tokens : undefined;
}

/** The longest CSV record with line breaks. Keep in sync with assembly/split-csv.ts. */
export const MAX_CSV_RECORD_BYTES = 64 * 1024;

/**
 * Returns the length of the first CSV record of a text without its newline, or 0 if it has the wrong number of columns. With
 * `isWhole`, the end of the text also ends the record.
 */
export const csvRecordLength = (
  text: Uint8Array,
  delimiter: number,
  fewest: number,
  columns: number,
  isWhole: boolean,
): number =>
  withText(text, 0, ({ call }, start, end) =>
    call.csvRecordLength(start, end, delimiter, fewest, columns, Number(isWhole)),
  );

/** Returns the text of a token without its escapes, which follow the rules of JSON unless `isCsv` is set. */
export function textOfToken({ kind, text }: RecordToken, isCsv: boolean): string {
  if (kind !== "escaped") return text;
  return withText(text, text.length, ({ call, memory }, start, end) => {
    const written = isCsv ? call.unescapeCsv(start, end, end + 1) : call.unescapeJson(start, end, end + 1);
    return memory.texts.toString("latin1", end + 1, written >>> 0);
  });
}
