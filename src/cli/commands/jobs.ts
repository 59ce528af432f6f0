/** `logmr jobs`: lists the jobs that a node has records of. */

import { Command } from "commander";
import { withNode } from "../../client/remote/connect.js";
import { withoutContinued } from "../../job/status.js";
import { printJobs } from "../cluster/job-listing.js";
import { type ListingFormat, listingOutputOption, nodeOption } from "../options/listing.js";

export function jobsCommand(): Command {
  return new Command("jobs")
    .addOption(nodeOption())
    .addOption(listingOutputOption())
    .action(async (flags: { readonly node?: string; readonly output?: ListingFormat }) => {
      printJobs(withoutContinued(await withNode(flags.node, (client) => client.jobs())), flags.output);
    });
}
