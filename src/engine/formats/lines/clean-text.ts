/** Chooses the cleanup of a file, and applies it to a sample. See model/cleanup.ts. */

import { isUtf8 } from "node:buffer";
import { withText } from "../../batches/scratch.js";
import { CLEANUPS, type Cleanup } from "../model/cleanup.js";
import { latin1Of } from "../model/latin1.js";

/** A byte of Windows-1252 takes up to three in UTF-8. */
export const MAX_CLEANUP_GROWTH = 3;

/** Returns the `mode` of assembly/clean-text.ts. */
export const cleanupMode = (cleanup: readonly Cleanup[]): number =>
  cleanup.reduce((mode, name) => mode | (1 << CLEANUPS.indexOf(name)), 0);

/** Divides a cleanup into the passes of the kernel, which cannot combine `single-quotes` with the others. */
export const cleanupPasses = (cleanup: readonly Cleanup[]): readonly (readonly Cleanup[])[] =>
  [cleanup.filter((name) => name !== "single-quotes"), cleanup.filter((name) => name === "single-quotes")].filter(
    ({ length }) => length > 0,
  );

export const cleanText = (bytes: Uint8Array, cleanup: readonly Cleanup[] = []): Uint8Array =>
  cleanupPasses(cleanup).reduce(
    (text, pass) =>
      withText(text, MAX_CLEANUP_GROWTH * text.length, (scratch, start, end) =>
        scratch.copy(end + 1, scratch.call.cleanText(start, end, cleanupMode(pass), end + 1) >>> 0),
      ),
    bytes,
  );

const AUDIT_RECORD = /^(?:node=\S+ )?type=\S+ msg=audit\(/;
/** Precedes the fields that auditd adds with `log_format = ENRICHED`. */
const GROUP_SEPARATOR = "\x1d";
const STARTS_WITH_PAIR = /^[\w.@-]+=/;

const hasSingleQuotes = (text: Buffer): boolean =>
  text.includes("='") && !text.equals(cleanText(text, ["single-quotes"]));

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
