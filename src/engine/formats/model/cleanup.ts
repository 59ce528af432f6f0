/**
 * Changes to a line before it is parsed. `ansi` removes color codes and other control sequences, also as JSON escapes
 * them. `windows-1252` converts the bytes that are not valid UTF-8. This is the reference for assembly/clean-text.ts.
 * `audit-pairs` turns a Linux audit record into logfmt, except in `_raw`: it unwraps `msg='…'`, and separates the enriched fields.
 * `single-quotes` does the same for `key='two words'`, in which a backslash is literal.
 *
 * Cleanup runs on each batch, because a decoding step would make a file sequential and shift its offsets. It rules out the
 * prefilter, so it applies only if the sample shows a need. Otherwise assembly/uncolor-records.ts handles the colored records.
 */

import { isUtf8 } from "node:buffer";
import { latin1Of } from "./latin1.js";

export const CLEANUPS = ["ansi", "windows-1252", "audit-pairs", "single-quotes"] as const;
export type Cleanup = (typeof CLEANUPS)[number];

/** Whether a cleanup only prepares a line for the logfmt parser, and leaves `_raw` as it is. */
export const isPairCleanup = (name: Cleanup): boolean => name === "audit-pairs" || name === "single-quotes";

/** Also matches an escaped backslash, whose second half does not start an escape. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: a control sequence starts with ESC
const CODE = /\\\\|(?:\x1b|\\u001b)\[[0-?]*[A-Za-z]/g;
const TAIL = String.raw`[\x80-\xbf]`;
/** A multibyte UTF-8 sequence (RFC 3629), or else one byte above ASCII. */
const NON_ASCII = new RegExp(
  [
    String.raw`[\xc2-\xdf]${TAIL}`,
    String.raw`(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef]${TAIL})${TAIL}`,
    String.raw`(?:\xf0[\x90-\xbf]|\xf4[\x80-\x8f]|[\xf1-\xf3]${TAIL})${TAIL}{2}`,
    String.raw`[\x80-\xff]`,
  ].join("|"),
  "g",
);
/** The characters of bytes 0x80 to 0x9f. Some versions of Node decode them as Latin-1. */
const HIGH_CHARACTERS = "€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ";

const AUDIT_RECORD = /^(?:node=\S+ )?type=\S+ msg=audit\(/;
const AUDIT_QUOTES = /(?<= )msg='|'(?![ -\xff])/g;
/** Precedes the fields that auditd adds with `log_format = ENRICHED`. */
const GROUP_SEPARATOR = "\x1d";

const STARTS_WITH_PAIR = /^[\w.@-]+=/;
/** Matches every value, so that quotes inside another one are skipped. */
const VALUE = /="(?:[^"\\]|\\.)*|='((?:[^']|(?<!=)'(?=[!-\xff]))*)'(?![!-\xff])|=[!-\xff]*/gs;

const requoteValue = (found: string, value: string | undefined): string =>
  value === undefined ? found : `="${value.replace(/["\\]/g, "\\$&")}"`;

const requote = (text: string): string =>
  text.replace(/[^\n]+/g, (line) => (STARTS_WITH_PAIR.test(line) ? line.replace(VALUE, requoteValue) : line));

const hasSingleQuotes = (text: Buffer): boolean => text.includes("='") && requote(latin1Of(text)) !== latin1Of(text);

const toUtf8 = (found: string): string =>
  found.length > 1 ? found : latin1Of(Buffer.from(HIGH_CHARACTERS[found.charCodeAt(0) - 0x80] ?? found));

export function cleanText(bytes: Uint8Array, cleanup: readonly Cleanup[] | undefined): Uint8Array {
  if (cleanup === undefined || cleanup.length === 0) return bytes;
  let text = latin1Of(bytes);
  if (cleanup.includes("windows-1252")) text = text.replace(NON_ASCII, toUtf8);
  if (cleanup.includes("ansi")) text = text.replace(CODE, (found) => (found === "\\\\" ? found : ""));
  if (cleanup.includes("audit-pairs")) text = text.replace(AUDIT_QUOTES, "").replaceAll(GROUP_SEPARATOR, " ");
  if (cleanup.includes("single-quotes")) text = requote(text);
  return new Uint8Array(Buffer.from(text, "latin1"));
}

/** Returns the changes that a file with these samples needs. Each sample consists of whole lines. */
export function cleanupOf(samples: readonly Uint8Array[]): readonly Cleanup[] {
  const texts = samples.map(({ buffer, byteOffset, length }) => Buffer.from(buffer, byteOffset, length));
  // In JSON logs other than Docker's, escaped codes are part of the values.
  const hasColors = texts.some(
    (text) => text.includes("\x1b[") || (text.toString("latin1", 0, 8) === '{"log":"' && text.includes("\\u001b[")),
  );
  const isWindows = !texts.every((text) => isUtf8(text)) && isWindows1252(texts.map(latin1Of).join("\n"));
  const start = texts[0]?.toString("latin1", 0, 256) ?? "";
  const isAudit =
    AUDIT_RECORD.test(start) && texts.some((text) => text.includes(" msg='") || text.includes(GROUP_SEPARATOR));
  const isQuoted = !isAudit && STARTS_WITH_PAIR.test(start) && texts.some(hasSingleQuotes);
  const isNeeded = { ansi: hasColors, "windows-1252": isWindows, "audit-pairs": isAudit, "single-quotes": isQuoted };
  return CLEANUPS.filter((name) => isNeeded[name]);
}

/**
 * Western European text has few non-ASCII characters in a row, unlike binary data and the encodings of other scripts.
 * UTF-8 with a few truncated characters does not qualify either.
 */
function isWindows1252(text: string): boolean {
  const runs = text.match(/[\x80-\xff]+/g) ?? [];
  // The second byte of a character can be ASCII in Shift JIS. Its kana start with bytes that Western text hardly has.
  const isLetters = (run: string): boolean => run.length <= 2 && !/[\x81-\x83\x8d\x8f\x90\x9d]/.test(run);
  const letters = runs.filter((run) => isLetters(run) && !isUtf8(Buffer.from(run, "latin1")));
  return letters.length * 4 >= runs.length * 3 && !text.includes("\0");
}
