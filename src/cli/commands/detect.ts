/** `logmr detect`: which format each file has, which share of its lines parsed, and its columns. */

import { Command, InvalidArgumentError } from "commander";
import { fitWidth, safeJson, safeText } from "../../base/safe-text.js";
import type { LeftOut } from "../../client/local/left-out.js";
import { jsonText, plainText } from "../../engine/finish/cell-text.js";
import type { FieldExample } from "../../engine/formats/field-examples.js";
import { NO_COUNTERS, type ResultTable } from "../../job/result.js";
import { noteLeftOut } from "../output/note-left-out.js";
import { printTable } from "../output/print-table.js";
import { standardOutput } from "../output/standard-streams.js";

type DetectOutput = "table" | "json";

/** What there is to say about a file. */
interface Detected {
  readonly file: string;
  /** Its short name, such as `json`. */
  readonly format: string;
  readonly lines: number;
  readonly parsed: number;
  readonly reason: string;
  readonly columns: readonly FieldExample[];
  readonly leftOut: LeftOut | undefined;
}

/** A table has no more of an example; JSON has all of it. */
const MAX_EXAMPLE_COLUMNS = 60;

interface DetectFlags {
  readonly output: DetectOutput;
  readonly quiet: boolean;
  /** Asks for detection with formats of one's own: see formats-option.ts. */
  readonly format?: string;
}

export function detectCommand(): Command {
  return new Command("detect")
    .description("which format each file has, how many of its lines parse, and its columns")
    .argument("<files...>", 'log files: paths, directories, globs, "-" for standard input')
    .option("--output <format>", "table or json", detectOutput, "table")
    .option("--quiet", "no notes", false)
    .action(async (files: readonly string[], flags: DetectFlags) => {
      const detected = await detect(files, flags.format);
      if (flags.output === "json") standardOutput().write(`[\n${detected.map(jsonOf).join(",\n")}\n]\n`);
      else await printTables(detected);
      noteLeftOut(together(detected), { files, format: undefined }, { quiet: flags.quiet, strict: false });
    });
}

function detectOutput(text: string): DetectOutput {
  if (text === "table" || text === "json") return text;
  throw new InvalidArgumentError("It is table or json.");
}

/** The format is judged by the beginning of a file; the counts are of the whole file, which is scanned once. */
async function detect(files: readonly string[], among: string | undefined): Promise<readonly Detected[]> {
  const { inspectInputs } = await import("../../sources/local/inputs.js");
  const { runEmbedded } = await import("../../client/local/embedded.js");
  const { formatByName, shortName } = await import("../../engine/formats/formats.js");
  const { sampleLines } = await import("../../engine/formats/detect-format.js");
  const { fieldExamples } = await import("../../engine/formats/field-examples.js");
  const detected: Detected[] = [];
  const question = { sql: "SELECT count(*) FROM logs", ...(among === undefined ? {} : { format: among }) };
  for (const input of await inspectInputs(files, { hasCopies: true })) {
    const answer = await runEmbedded({ ...question, files: [input.path], inputs: [input] });
    const { lines, unparsed } = answer.table.counters;
    const { format, reason } = answer.formatAt(0);
    const sample = { bytes: input.sample, isWhole: input.isSampleWhole, referenceMs: input.mtimeMs };
    detected.push({
      file: input.path,
      format: shortName(format),
      lines,
      parsed: lines - unparsed,
      reason,
      columns: fieldExamples(formatByName(format), sampleLines(sample)),
      leftOut: answer.leftOut,
    });
  }
  return detected;
}

/** The lines that all files left out; the first is that of the first file. */
function together(detected: readonly Detected[]): LeftOut | undefined {
  const first = detected.find(({ leftOut }) => leftOut !== undefined)?.leftOut?.first;
  const lines = detected.reduce((sum, file) => sum + file.lines, 0);
  const parsed = detected.reduce((sum, file) => sum + file.parsed, 0);
  return lines === parsed ? undefined : { lines, unparsed: lines - parsed, first };
}

function jsonOf({ file, format, lines, parsed, columns }: Detected): string {
  const fields = columns.map(
    ({ name, type, example }) =>
      `{"name":${JSON.stringify(name)},"type":${JSON.stringify(type)},"example":${jsonText(example, type)}}`,
  );
  const head = JSON.stringify({ file, format, lines, parsed }).slice(0, -1);
  return safeJson(`${head},"columns":[${fields.join(",")}]}`);
}

/** The files, then the columns of each set of files that have the same ones. */
async function printTables(detected: readonly Detected[]): Promise<void> {
  await printTable(filesTable(detected), "table", standardOutput());
  const groups = new Map<string, Detected[]>();
  for (const file of detected) {
    const key = JSON.stringify([file.format, file.columns.map(({ name, type }) => [name, type])]);
    groups.set(key, [...(groups.get(key) ?? []), file]);
  }
  for (const [first, ...others] of groups.values()) {
    if (first === undefined || first.columns.length === 0) continue;
    const more = others.length === 0 ? "" : ` and ${others.length} more`;
    standardOutput().write(`\nColumns of ${safeText(first.file)}${more}:\n`);
    await printTable(columnsTable(first), "table", standardOutput());
  }
}

const filesTable = (detected: readonly Detected[]): ResultTable => ({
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

const columnsTable = ({ columns }: Detected): ResultTable => ({
  columns: ["column", "type", "example"].map((name) => ({ name, type: "string" })),
  rows: columns.map(({ name, type, example }) => {
    const text = example === null ? null : fitWidth(safeText(plainText(example, type)), MAX_EXAMPLE_COLUMNS);
    return [name, type, text];
  }),
  counters: NO_COUNTERS,
});
