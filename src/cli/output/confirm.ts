import { createInterface } from "node:readline/promises";
import { CommandError, usageError } from "../../client/exit-codes.js";

/** Shows a warning, and asks whether to continue. Throws a {@link CommandError} if standard input is not a terminal. */
export const confirm = async (warning: string): Promise<boolean> => isYes(await askToContinue(warning, "y/N"));

/** Whether an answer confirms. */
export const isYes = (answer: string): boolean => /^y(es)?$/i.test(answer);

/** Like {@link confirm}, but returns the answer. */
export async function askToContinue(warning: string, choices: string): Promise<string> {
  if (process.stdin.isTTY !== true) throw usageError(`${warning} Pass --yes to confirm`);
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  return (await terminal.question(`${warning} Continue? [${choices}] `).finally(() => terminal.close())).trim();
}
