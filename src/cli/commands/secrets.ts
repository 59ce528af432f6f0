/** `logmr secrets`: lists the files that have secrets or personal data, without printing any. */

import { Command } from "commander";
import { findSensitive, type SensitiveFinding } from "../../client/find-sensitive.js";
import { timesOf } from "../../client/time-range.js";
import { type ListingColumn, listingFormat, listingOutputOption, listingText, nodeOption } from "../options/listing.js";
import { inputsOrPipe } from "../options/piped-input.js";
import type { ListingFlags } from "../options/query-options.js";
import {
  addInputOptions,
  addQuietOptions,
  addResourceOptions,
  clientOptionsOf,
  OPTIONAL_INPUTS_HELP,
} from "../options/query-options.js";
import { withLogZone } from "../options/with-log-zone.js";
import { noteWarnings, printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";

const COLUMNS: readonly ListingColumn<SensitiveFinding>[] = [
  { name: "node", type: "string", value: ({ node }) => node ?? "" },
  { name: "file", type: "string", value: ({ file }) => file },
  { name: "kind", type: "string", value: ({ kind }) => kind },
  { name: "records", type: "i64", value: ({ count }) => BigInt(count) },
  { name: "first offset", type: "i64", value: ({ firstOffset }) => BigInt(firstOffset) },
];

export function secretsCommand(): Command {
  const command = new Command("secrets").argument("[inputs...]", OPTIONAL_INPUTS_HELP).action(runSecrets);
  addQuietOptions(addInputOptions(command).addOption(listingOutputOption()));
  return addResourceOptions(command).addOption(nodeOption());
}

async function runSecrets(named: readonly string[], flags: ListingFlags): Promise<void> {
  const options = clientOptionsOf(await inputsOrPipe(named, flags), flags, 0);
  const result = await findSensitive(options, timesOf({ ...(await withLogZone(options.inputs, flags)), seek: false }));
  const [findings, stream] = [result.value, standardOutput()];
  const columns = findings.some(({ node }) => node !== null) ? COLUMNS : COLUMNS.slice(1);
  const isClean = findings.length === 0 && listingFormat(flags.output, stream) === "table";
  stream.write(
    isClean ? "No secrets or personal data were recognized.\n" : listingText(findings, columns, flags.output, stream),
  );
  const masked = result.notes.find(({ code }) => code === "masked");
  if (masked !== undefined && !flags.quiet)
    printNotes([
      `The logs were masked first (${masked.parameters.kinds}), so they may have values that are not listed. Run the command without a mask, or ask someone who may.`,
    ]);
  // Unparsed lines were searched too, and their note would quote one.
  noteWarnings({ ...result, leftOut: undefined }, flags);
}
