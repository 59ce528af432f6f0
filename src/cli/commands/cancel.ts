/** `logmr cancel`: cancels a job. A job that has already ended is not affected. */

import { Command } from "commander";
import { withNode } from "../../client/remote/connect.js";
import { nodeOption } from "../options/listing.js";
import { standardOutput } from "../output/standard-streams.js";

export function cancelCommand(): Command {
  return new Command("cancel")
    .argument("<job>", "the job ID")
    .addOption(nodeOption())
    .action(async (job: string, flags: { readonly node?: string }) => {
      const status = await withNode(flags.node, (client) => client.cancel(job));
      standardOutput().write(`${status.state}\n`);
    });
}
