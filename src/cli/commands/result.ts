/** `logmr result`: prints the result of a job, waiting for it if it is still running. */

import { setTimeout } from "node:timers/promises";
import { Command } from "commander";
import { withNode } from "../../client/remote/connect.js";
import { queryResultOf } from "../../client/remote/job-result.js";
import { awaitResult } from "../../client/remote/jobs.js";
import type { ResultOfJob } from "../../client/remote/node-client.js";
import type { RoamingClient } from "../../client/remote/roaming-client.js";
import { isTerminal } from "../../job/status.js";
import { nodeOption } from "../options/listing.js";
import { addNoteOptions, type QueryFlags, tableFormatOption } from "../options/query-options.js";
import { userZone } from "../options/user-zone.js";
import { withLocalTimes } from "../output/local-times.js";
import { defaultFormat, printTable } from "../output/print-table.js";
import { noteWarnings } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";
import { stderrObserver } from "../output/stderr-observer.js";

const PREVIEW_INTERVAL_MS = 1000;
/** Moves the cursor to the top left and clears the screen below it. */
const CLEAR_SCREEN = "\x1b[H\x1b[J";

export function resultCommand(): Command {
  const command = new Command("result").argument("<job>", "the job ID that submit printed");
  return addNoteOptions(command.addOption(tableFormatOption()))
    .option("--preview", "print the partial result now; on a terminal, refresh it every second until the job ends")
    .addOption(nodeOption())
    .action((job: string, flags: QueryFlags & { readonly preview?: boolean }) =>
      withNode(flags.node, async (client) => {
        if (flags.preview) await showPreviews(client, job, flags);
        else await printResult(await awaitResult(client, job, stderrObserver(flags)), client.address, flags);
      }),
    );
}

async function showPreviews(client: RoamingClient, job: string, flags: QueryFlags): Promise<void> {
  for (;;) {
    const result = await client.result(job, true);
    if (standardOutput().isTTY) standardOutput().write(CLEAR_SCREEN);
    await printResult(result, client.address, flags);
    if (isTerminal(result.status.state) || !standardOutput().isTTY) return;
    await setTimeout(PREVIEW_INTERVAL_MS);
    process.exitCode = undefined;
  }
}

/** Prints a job's table. stderr and the exit code show whether it is a preview, is incomplete, or skipped lines. */
export async function printResult(job: ResultOfJob, node: string, flags: QueryFlags): Promise<void> {
  const result = await queryResultOf(job);
  const format = flags.output ?? defaultFormat(standardOutput());
  await printTable(
    withLocalTimes(result.table, format, flags.tz === undefined ? userZone() : undefined),
    format,
    standardOutput(),
  );
  const leftOut = isTerminal(job.status.state) ? result.leftOut : undefined;
  noteWarnings({ ...result, leftOut }, { ...flags, node, format: job.status.format ?? undefined });
}
