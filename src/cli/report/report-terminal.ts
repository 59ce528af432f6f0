/** What a report is drawn for: a terminal, or a file or pipe, which has no colours and the width of a small one. */

import type { TerminalOptions } from "../../report/terminal/terminal-style.js";
import type { OutputStream } from "../output/standard-streams.js";
import { terminalColumns } from "../output/terminal-columns.js";

const WIDTH_WITHOUT_TERMINAL = 80;

export function reportTerminal(output: OutputStream | undefined): TerminalOptions {
  const isTerminal = output?.isTTY === true;
  return {
    width: isTerminal ? terminalColumns(output) : WIDTH_WITHOUT_TERMINAL,
    colors: isTerminal && output.hasColors?.() === true,
    isAscii: isAsciiLocale(process.env),
  };
}

/** The first of these that is set names the characters, as in `de_DE.UTF-8`. Many containers set none, and can show all. */
function isAsciiLocale(environment: Readonly<Record<string, string | undefined>>): boolean {
  const { LC_ALL, LC_CTYPE, LANG } = environment;
  const locale = [LC_ALL, LC_CTYPE, LANG].find((name) => name !== undefined && name !== "");
  return locale !== undefined && !/utf-?8/i.test(locale);
}
