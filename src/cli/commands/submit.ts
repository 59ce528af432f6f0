/** `logmr submit`: submits a query to a cluster and prints the job ID, or with `--wait` the result. */

import { Command } from "commander";
import { withDefaultInputs } from "../../client/default-inputs.js";
import { usageError } from "../../client/exit-codes.js";
import { nodeFor } from "../../client/open-client.js";
import { withNode } from "../../client/remote/connect.js";
import { awaitResult, jobRequestOf, submitJob } from "../../client/remote/jobs.js";
import { RemoteQueryClient } from "../../client/remote/remote-client.js";
import { nodeOption } from "../options/listing.js";
import { noteIgnoredPipe } from "../options/piped-input.js";
import {
  addJobOptions,
  addNoteOptions,
  addSqlOptions,
  clientOptionsOf,
  type QueryFlags,
  queryTimesOf,
  withoutLogZone,
} from "../options/query-options.js";
import { printTable } from "../output/print-table.js";
import { printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";
import { printResult } from "./result.js";

export function submitCommand(): Command {
  const command = new Command("submit")
    .argument("<sql>", "a SELECT statement; without FROM, it reads the inputs")
    .argument("[inputs...]", "cluster sources, such as web: or web:access.log (default: all sources)")
    .action(runSubmit);
  addNoteOptions(addSqlOptions(command)).option("--wait", "wait for the job and print its result instead of its ID");
  return addJobOptions(withoutLogZone(command).addOption(nodeOption()));
}

async function runSubmit(
  sql: string,
  inputs: readonly string[],
  flags: QueryFlags & { wait?: boolean },
): Promise<void> {
  const given = clientOptionsOf(inputs, flags);
  const node = inputs.length === 0 ? flags.node : await nodeFor(given);
  if (inputs.length > 0 && node === undefined) {
    const advice = "name a source such as web:access.log and pass --node, or use logmr query for local files";
    throw usageError(`submit reads only a cluster's sources; ${advice}`);
  }
  noteIgnoredPipe(flags);
  await withNode(node, async (client) => {
    const options = await withDefaultInputs({ ...given, node: client.address }, sql);
    const query = { sql, ...queryTimesOf(flags) };
    if (flags.explain) {
      const plan = await new RemoteQueryClient({ ...options, node: client.address }).explain(query);
      return await printTable(plan, flags.output, standardOutput());
    }
    const { jobId, copies, zones } = await submitJob(client, await jobRequestOf(client, options, query), options);
    if (copies === 0) printNotes([notStoredNote(jobId)]);
    else if (zones === 1) printNotes([oneZoneNote(jobId)]);
    if (flags.wait) await printResult(await awaitResult(client, jobId, options.observer), client.address, flags);
    else standardOutput().write(`${jobId}\n`);
  });
}

const oneZoneNote = (jobId: string): string =>
  `job ${jobId} is stored in only one zone so far, and is lost if that zone fails before replication completes. ` +
  "If you did not pass --durability 1, check the nodes of the other zones with logmr members";

const notStoredNote = (jobId: string): string =>
  `job ${jobId} is running but is not stored yet, because the disks of its nodes are full, failing or slow. ` +
  "It is lost if its node stops before a retry succeeds (see copies in logmr status JOB). " +
  "Free some disk space, or submit with --durability N to fail unless N nodes have stored the job";
