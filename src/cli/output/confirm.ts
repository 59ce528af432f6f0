import { createInterface } from "node:readline/promises";
import { CommandError, EXIT } from "../../client/exit-codes.js";

/** Shows a warning, and asks whether to continue. Throws a {@link CommandError} if standard input is not a terminal. */
export async function confirm(warning: string): Promise<boolean> {
  if (process.stdin.isTTY !== true) throw new CommandError(EXIT.usage, `${warning} Pass --yes to confirm`);
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return /^y(es)?$/i.test((await terminal.question(`${warning} Continue? [y/N] `)).trim());
  } finally {
    terminal.close();
  }
}
