/**
 * The `logmr` command. Each subcommand is a file in `commands/`, loaded on demand. Results go to stdout and everything
 * else to stderr. `client/exit-codes.ts` lists the exit codes.
 */

import { existsSync } from "node:fs";
import { CommanderError } from "commander";
import { messageOf } from "../base/message-of.js";
import { safeLines } from "../base/safe-text.js";
import { CommandError, EXIT, exitCodeOf } from "../client/exit-codes.js";
import { COMMANDS } from "./lazy-commands.js";
import { isSql } from "./options/sql-argument.js";
import { printMessage } from "./output/print-message.js";
import { programWith } from "./program/client-program.js";

/** Out of memory or disk space. The message says what to do, and a stack trace would not help. */
const EXPLAINED_ERRORS: ReadonlySet<string> = new Set(["SpillError", "KernelError"]);

function reportFailure(error: unknown): void {
  if (error instanceof CommanderError) {
    process.exitCode = error.exitCode === 0 ? EXIT.done : EXIT.usage;
    return;
  }
  const code = exitCodeOf(error);
  const isExplained = error instanceof Error && (error instanceof CommandError || EXPLAINED_ERRORS.has(error.name));
  const isBug = code === EXIT.internal && error instanceof Error && !isExplained;
  const message = messageOf(error);
  printMessage(safeLines(isBug ? (error.stack ?? message) : message));
  process.exitCode = code;
}

/** Supplies an omitted command: `logmr access.log` is a report, and `logmr "SELECT …" access.log` is a query. */
function withCommand(given: readonly string[]): readonly string[] {
  const [first = ""] = given;
  if (first === "" || first.startsWith("-") || first === "help" || COMMANDS.some(({ name }) => name === first))
    return given;
  const isFile = !isSql(first) && (/[./*:]/.test(first) || existsSync(first));
  if (isSql(first) || (isFile && given.some(isSql))) return ["query", ...given];
  return isFile ? ["report", ...given] : given;
}

/** Runs one command and sets `process.exitCode`. Never rejects. */
export async function runClient(given: readonly string[]): Promise<void> {
  try {
    const arguments_ = withCommand(given);
    const name = arguments_[0] === "help" ? arguments_[1] : arguments_[0];
    const program = await programWith(COMMANDS, (command) => command === name);
    if (arguments_.length === 0) program.outputHelp();
    else await program.parseAsync(arguments_, { from: "user" });
  } catch (error) {
    reportFailure(error);
    if (exitCodeOf(error) === EXIT.input) await (await import("./output/source-hint.js")).hintAtSource(error, given);
  }
}
