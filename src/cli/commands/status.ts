/** `logmr status`: shows the progress of a job, once or until it ends. Without a job ID, lists all jobs. */

import { Command } from "commander";
import { usageError } from "../../client/exit-codes.js";
import { withNode } from "../../client/remote/connect.js";
import { warningsOf } from "../../client/remote/job-result.js";
import type { RoamingClient } from "../../client/remote/roaming-client.js";
import type { JobStatus } from "../../job/status.js";
import { printJobs } from "../cluster/job-listing.js";
import { LiveStatus } from "../cluster/live-status.js";
import { jsonLine, type ListingFormat, listingFormat, listingOutputOption, nodeOption } from "../options/listing.js";
import { GROUP } from "../options/option-groups.js";
import { verboseOption } from "../options/query-options.js";
import { noteInputs } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";

interface StatusFlags {
  readonly verbose?: boolean;
  readonly node?: string;
  readonly output?: ListingFormat;
  readonly follow?: boolean;
}

export function statusCommand(): Command {
  return new Command("status")
    .argument("[job]", "the job ID (default: list all jobs)")
    .addOption(listingOutputOption())
    .optionsGroup(GROUP.output)
    .option("--follow", "show progress until the job ends: a live view on a terminal, else one line of JSON per change")
    .addOption(nodeOption())
    .addOption(verboseOption())
    .action(runStatus);
}

async function runStatus(job: string | undefined, flags: StatusFlags): Promise<void> {
  if (job === undefined && flags.follow) throw usageError("--follow needs a job ID: logmr status JOB --follow");
  await withNode(flags.node, async (client) => {
    if (job === undefined) return printJobs(await client.jobs(), flags.output);
    if (flags.follow) await follow(client, job, flags.output);
    const status = await client.status(job);
    if (!flags.follow) show(status, flags.output, false);
    const warnings = await warningsOf(status);
    noteInputs(warnings, { ...flags, node: client.address, format: status.format ?? undefined });
  });
}

/** Shows a live view on a terminal. Otherwise, prints every change. */
async function follow(client: RoamingClient, job: string, format: ListingFormat | undefined): Promise<void> {
  if (format === undefined && standardOutput().isTTY) {
    await new LiveStatus(client, job, standardOutput(), (address) => client.openAt(address)).follow();
  } else await client.watch(job, (status) => show(status, format, true));
}

/** With `isOneOfMany`, JSON is printed on a single line. */
function show(status: JobStatus, format: ListingFormat | undefined, isOneOfMany: boolean): void {
  const stream = standardOutput();
  if (listingFormat(format, stream) === "json") stream.write(jsonLine(status, isOneOfMany ? undefined : 2));
  else printJobs([status], "table");
}
