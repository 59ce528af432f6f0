/** `logmr cache`: manages the query cache of a cluster. */

import { Command } from "commander";
import { safeText } from "../../base/safe-text.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { withNode } from "../../client/remote/connect.js";
import { withDataDir } from "../options/data-dir-option.js";
import { nodeOption } from "../options/listing.js";
import { standardOutput } from "../output/standard-streams.js";

interface ClearFlags {
  readonly node?: string;
  readonly results?: boolean;
}

export function cacheCommand(): Command {
  const command = new Command("clear")
    .description("delete the query cache on every node")
    .option("--results", "also delete finished jobs and their stored results")
    .addOption(nodeOption())
    .action(clear);
  return new Command("cache").addCommand(withDataDir(command));
}

async function clear({ node, results = false }: ClearFlags): Promise<void> {
  const { cleared, uncleared } = await withNode(node, (client) => client.clearCache(results));
  const nodes = `${cleared.length} of ${cleared.length + uncleared.length} nodes`;
  standardOutput().write(
    results
      ? `Cleared the cache and deleted finished jobs on ${nodes}.\n`
      : `Cleared the cache on ${nodes}. To delete the results of finished jobs too, pass --results.\n`,
  );
  if (uncleared.length === 0) return;
  const names = safeText(uncleared.map(({ name, reason }) => `${name} (${reason})`).join(", "));
  throw new CommandError(EXIT.failed, `the cache was not cleared on ${names}. Run this again when all nodes are up.`);
}
