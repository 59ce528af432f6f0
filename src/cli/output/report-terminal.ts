/** Determines how a report is drawn. A file or pipe gets no colors and the width of a small terminal. */

import type { TerminalOptions } from "../../report/terminal/terminal-style.js";
import type { OutputStream } from "./standard-streams.js";
import { terminalColumns } from "./terminal-columns.js";

const WIDTH_WITHOUT_TERMINAL = 80;

export function reportTerminal(output: OutputStream | undefined): TerminalOptions {
  const isTerminal = output?.isTTY === true;
  return {
    width: isTerminal ? terminalColumns(output) : WIDTH_WITHOUT_TERMINAL,
    colors: isTerminal && output.hasColors?.() === true,
    isAscii: isAsciiLocale(process.env),
  };
}

/**
 * The first variable that is set gives the encoding, as in `de_DE.UTF-8`. Many containers set none and support UTF-8.
 */
function isAsciiLocale(environment: Readonly<Record<string, string | undefined>>): boolean {
  const { LC_ALL, LC_CTYPE, LANG } = environment;
  const locale = [LC_ALL, LC_CTYPE, LANG].find((name) => name !== undefined && name !== "");
  return locale !== undefined && !/utf-?8/i.test(locale);
}
