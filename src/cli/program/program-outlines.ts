import { type LazyCommand, programWith } from "./client-program.js";
import { nodeCommand } from "./node-command.js";
import { type CommandOutline, outlineOf } from "./program-outline.js";

/** Returns the outlines of `logmr`, with all of these commands loaded, and of `logmr-node`. */
export async function programOutlines(lazy: readonly LazyCommand[]): Promise<readonly CommandOutline[]> {
  const client = outlineOf(await programWith(lazy, () => true));
  const commands = client.commands.map((command) => ({
    ...command,
    examples: lazy.find(({ name }) => name === command.name)?.examples ?? [],
  }));
  return [{ ...client, commands }, outlineOf(nodeCommand())];
}
