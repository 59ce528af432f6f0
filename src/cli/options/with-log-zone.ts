/** Resolves `--tz log` for the commands that read their logs through a snapshot. */

import type { QueryRequest } from "../../client/query-client.js";
import { inMemory } from "../../job/result.js";
import { printNotes } from "../output/result-notes.js";
import { clientOptionsOf, type QueryFlags } from "./query-options.js";

/** Replaces `--tz log` with the offset of the first row. Standard input cannot be read twice, so `timesOf` refuses it there. */
export async function withLogZone<Flags extends Omit<QueryFlags, "output">>(
  inputs: readonly string[],
  flags: Flags,
): Promise<Flags> {
  if (flags.tz !== "log" || inputs.includes("-")) return flags;
  const { withDefaultInputs } = await import("../../client/default-inputs.js");
  const { zoneOfLog } = await import("../../client/log-zone.js");
  const { openClient } = await import("../../client/open-client.js");
  // The command itself reports the nodes and files that are missing.
  const options = { ...clientOptionsOf(inputs, flags, 0), allowIncomplete: true, clientKey: undefined };
  const client = await openClient(await withDefaultInputs(options));
  const peek = (request: QueryRequest) => client.query(request, async ({ table }) => ({ table: inMemory(table) }));
  return { ...flags, tz: await zoneOfLog(peek, null, (note) => printNotes([note], flags)) };
}
