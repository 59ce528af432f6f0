/** `logmr completion`: prints a shell completion script. */

import { Argument, Command } from "commander";
import { standardOutput } from "../output/standard-streams.js";
import type { LazyCommand } from "../program/client-program.js";
import { completionScript, SHELLS, type Shell } from "../program/completions.js";
import { programOutlines } from "../program/program-outlines.js";

export function completionCommand(commands: readonly LazyCommand[]): Command {
  return new Command("completion")
    .addArgument(new Argument("<shell>", "the shell to generate the script for").choices(SHELLS))
    .action(async (shell: Shell) => {
      standardOutput().write(completionScript(shell, await programOutlines(commands)));
    });
}
