/** `logmr detect`: shows the format of each file, how many of its lines parse, and its columns. */

import { Command } from "commander";
import { groupBy } from "../../base/group-by.js";
import { fitWidth, safeJson, safeText } from "../../base/safe-text.js";
import { withDefaultInputs } from "../../client/default-inputs.js";
import { openClient } from "../../client/open-client.js";
import type { DetectedFile, UnparsedLines } from "../../client/query-client.js";
import { jsonText, plainText } from "../../engine/front/display.js";
import type { TextContent } from "../../engine/plan.js";
import { onlyMasks } from "../../job/masks.js";
import { NO_COUNTERS, type ResultTable } from "../../job/result.js";
import { nodeOption } from "../options/listing.js";
import { GROUP } from "../options/option-groups.js";
import { inputsOrPipe } from "../options/piped-input.js";
import { clientOptionsOf, OPTIONAL_INPUTS_HELP, type QueryFlags, verboseOption } from "../options/query-options.js";
import { outputOf } from "../options/value-parsers.js";
import { wrappedFor } from "../output/print-message.js";
import { printTable, textTable } from "../output/print-table.js";
import { noteInputs } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";

/** Maximum width of an example in a table. JSON has the whole value. */
const MAX_EXAMPLE_COLUMNS = 60;

export function detectCommand(): Command {
  return new Command("detect")
    .argument("[inputs...]", OPTIONAL_INPUTS_HELP)
    .optionsGroup(GROUP.output)
    .option("--output <format>", "print as table or json", outputOf(["table", "json"]), "table")
    .option("--quiet", "suppress notes and progress")
    .addOption(verboseOption())
    .addOption(nodeOption())
    .action(async (inputs: readonly string[], flags: QueryFlags) => {
      const options = await withDefaultInputs(clientOptionsOf(await inputsOrPipe(inputs, flags), flags));
      const client = await openClient(options);
      const detected = await client.detect();
      if (flags.output === "json") standardOutput().write(`[\n${detected.map(jsonOf).join(",\n")}\n]\n`);
      else await printTables(detected);
      const notes = detected.flatMap((file) => file.notes);
      const read = { ...flags, node: client.node, format: onlyMasks(flags.format) };
      noteInputs({ notes, leftOut: totalUnparsed(detected), patterns: options.inputs }, read, "unlimited");
    });
}

function totalUnparsed(detected: readonly DetectedFile[]): UnparsedLines | undefined {
  const first = detected.find(({ leftOut }) => leftOut !== undefined)?.leftOut?.first;
  const lines = detected.reduce((sum, file) => sum + file.lines, 0);
  const parsed = detected.reduce((sum, file) => sum + file.parsed, 0);
  return lines === parsed ? undefined : { lines, unparsed: lines - parsed, first };
}

function jsonOf({ file, format, lines, parsed, zone, columns, canonical }: DetectedFile): string {
  const listOf = (isInText: boolean): string =>
    columns
      .filter((column) => (column.isInText === true) === isInText)
      .map(
        ({ name, type, example }) =>
          `{"name":${JSON.stringify(name)},"type":${JSON.stringify(type)},"example":${jsonText(example, type)}}`,
      )
      .join(",");
  const head = JSON.stringify({ file, format, lines, parsed, zone }).slice(0, -1);
  return safeJson(
    `${head},"columns":[${listOf(false)}],"canonical":${JSON.stringify(canonical)},"fieldsInText":[${listOf(true)}]}`,
  );
}

const SAMPLE_LEGEND = `
"lines" and "parsed" count the whole file, including lines that another format parses.
"reason" counts only the sample from which the format was chosen.
`;

/** Prints the files, then the columns of each group of files that have the same columns. */
async function printTables(detected: readonly DetectedFile[]): Promise<void> {
  await printTable(filesTable(detected), "table", standardOutput());
  if (detected.some((file) => file.hasOtherSampleCounts))
    standardOutput().write(wrappedFor(standardOutput(), SAMPLE_LEGEND));
  const zoned = detected.flatMap(({ file, zone }) => (zone === undefined ? [] : [[file, zone.name, zone.reason]]));
  if (zoned.length > 0) {
    standardOutput().write("\n");
    await printTable(textTable(["file", "time zone", "reason"], zoned), "table", standardOutput());
  }
  const groups = groupBy(detected, (file) =>
    JSON.stringify([file.format, file.columns.map(({ name, type }) => [name, type])]),
  );
  for (const [first, ...others] of groups.values()) {
    const more = others.length === 0 ? "" : ` and ${others.length} more`;
    standardOutput().write(wrappedFor(standardOutput(), `\nColumns of ${safeText(first.file)}${more}:\n`));
    if (first.columns.length > 0) {
      await printTable(columnsTable(first), "table", standardOutput());
      standardOutput().write("\n");
    }
    await printTable(canonicalTable(first), "table", standardOutput());
  }
}

const filesTable = (detected: readonly DetectedFile[]): ResultTable => ({
  columns: [
    { name: "file", type: "string" },
    { name: "format", type: "string" },
    { name: "lines", type: "i64" },
    { name: "parsed", type: "i64" },
    { name: "reason", type: "string" },
  ],
  rows: detected.map(({ file, format, lines, parsed, reason }) => [
    file,
    format,
    BigInt(lines),
    BigInt(parsed),
    reason,
  ]),
  counters: NO_COUNTERS,
});

const WITHOUT_SOURCE = {
  _time: "none found",
  _level: "none found",
  _message: "the whole record",
  _client: "none found",
  _user: "none found",
} as const;

function canonicalTable({ canonical }: DetectedFile): ResultTable {
  const names = Object.keys(WITHOUT_SOURCE) as (keyof typeof WITHOUT_SOURCE)[];
  const rows = names.map((name) => [name, canonical[name].join(", else ") || WITHOUT_SOURCE[name]]);
  return textTable(["canonical", "source"], rows);
}

/** The strings that are ordered by the values that they contain, rather than as text. */
const CONVERTED_STRINGS: Readonly<Partial<Record<TextContent, string>>> = {
  numbers: "numeric string",
  times: "string with timestamps",
  "written-times": "string with timestamps",
  "month-first": "string with timestamps",
  "day-first": "string with timestamps",
  truths: "string with booleans",
};

function columnsTable({ columns }: DetectedFile): ResultTable {
  const rows = columns.map(({ name, type, holds, example, isInText }) => {
    const text = example === null ? null : fitWidth(safeText(plainText(example, type)), MAX_EXAMPLE_COLUMNS);
    const kind = (holds && CONVERTED_STRINGS[holds]) ?? type;
    return [name, isInText === true ? `${kind}, inside the text` : kind, text];
  });
  return textTable(["column", "type", "example"], rows);
}
