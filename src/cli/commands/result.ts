/** `logmr result`: the answer of a job; waits for a running one. */

import { setTimeout } from "node:timers/promises";
import { Command } from "commander";
import { EXIT } from "../../client/exit-codes.js";
import type { ResultTable } from "../../job/result.js";
import { isTerminal, type JobStatus } from "../../job/status.js";
import { awaitResult, withNode } from "../cluster/cluster-client.js";
import { nodeOption } from "../output/listing.js";
import { noteIncomplete } from "../output/note-incomplete.js";
import { type LeftOutFlags, noteLeftOutOfCluster, strictOption } from "../output/note-left-out.js";
import { type OutputFormat, printTable } from "../output/print-table.js";
import { standardOutput } from "../output/standard-streams.js";
import { outputFormat } from "./query.js";

/** How often a preview on a terminal is drawn anew. */
const REFRESH_MS = 1000;
/** Moves the cursor to the top left and clears the screen below it. */
const CLEAR_SCREEN = "\x1b[H\x1b[J";

interface ResultFlags {
  readonly node?: string;
  readonly preview: boolean;
  readonly output?: OutputFormat;
  readonly quiet: boolean;
  readonly strict: boolean;
}

export function resultCommand(): Command {
  return new Command("result")
    .description("the answer of a job; waits for a running one")
    .argument("<job>", "the job's id, as submit printed it")
    .addOption(nodeOption())
    .option(
      "--output <format>",
      "table, json, ndjson, csv, markdown (default: table on a terminal, else ndjson)",
      outputFormat,
    )
    .option("--preview", "what there is of the answer now; on a terminal every second, until the job ends", false)
    .addOption(strictOption())
    .option("--quiet", "no notes and no progress", false)
    .action(async (job: string, flags: ResultFlags) => {
      if (flags.preview) return await showPreviews(job, flags);
      await withNode(flags.node, async (client) => {
        await printResult(await awaitResult(client, job, flags.quiet), { ...flags, node: client.address });
      });
    });
}

/** Once, or on a terminal again and again; the result itself once the job has ended. */
async function showPreviews(job: string, flags: ResultFlags): Promise<void> {
  await withNode(flags.node, async (client) => {
    for (;;) {
      const answer = await client.result(job, true);
      const isOver = isTerminal(answer.status.state);
      if (standardOutput().isTTY) standardOutput().write(CLEAR_SCREEN);
      await printResult(answer, { ...flags, node: client.address });
      if (isOver || !standardOutput().isTTY) return;
      await setTimeout(REFRESH_MS);
      process.exitCode = EXIT.done;
    }
  });
}

/** How a result is shown, and whom it is from. */
interface ResultView extends LeftOutFlags {
  readonly output?: OutputFormat;
  readonly node: string;
}

/** Prints a table; stderr and the exit code say if it is a preview, lacks files or left out lines. */
export async function printResult(
  { table, status }: { readonly table: ResultTable; readonly status: JobStatus },
  view: ResultView,
): Promise<void> {
  await printTable(table, view.output, standardOutput());
  noteIncomplete(status);
  if (!isTerminal(status.state)) return;
  await noteLeftOutOfCluster(table.counters, status, view.node, view);
}
