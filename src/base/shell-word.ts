import { safeText } from "./safe-text.js";

/** Quotes a word for a POSIX shell, if it contains special characters. */
export const shellWord = (text: string): string =>
  /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;

/**
 * Makes a command of {@link shellWord}s safe to print without changing what it does. As in `ls`, each nonprinting character
 * is written as in `$'\x09'`. `isAscii` also escapes all other characters outside ASCII.
 */
export const printableCommand = (command: string, isAscii = false): string =>
  command.replace(/[^ -~]/gu, (found) => {
    if (!isAscii && safeText(found) === found) return found;
    const bytes = Array.from(new TextEncoder().encode(found), (byte) => `\\x${byte.toString(16).padStart(2, "0")}`);
    return `'$'${bytes.join("")}''`;
  });
