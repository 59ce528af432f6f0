/**
 * Writes a seeded, realistic access log of any size.
 *
 *     npm run tool -- generate-log --bytes 1GiB --output access.log
 *     npm run --silent tool -- generate-log --lines 1000 --seed 7 --format json --output -
 */

import { existsSync } from "node:fs";
import { formatByteSize } from "../../src/base/byte-size.js";
import { LOG_FORMATS, type LogFormat } from "../../test/support/logs/generator/line-formats.js";
import {
  DEFAULT_LOG_OPTIONS,
  type LogLength,
  type LogOptions,
} from "../../test/support/logs/generator/log-generator.js";
import { writeBlocks, writeLogFile } from "../../test/support/logs/generator/write-log.js";
import { byteSize, readFlags, refuse, run, ScriptError, wholeNumber } from "../command-line.js";

const HELP = `Usage: generate-log (--bytes SIZE | --lines N) --output FILE|- [options]

  --bytes SIZE         stop after reaching SIZE, such as 1GiB, 20MB, 4096
  --lines N            stop after N lines
  --output FILE|-      where to write; - is stdout
  --seed N             the same seed and options give the same bytes (default ${DEFAULT_LOG_OPTIONS.seed})
  --format NAME        ${LOG_FORMATS.join(", ")} (default ${DEFAULT_LOG_OPTIONS.format})
  --broken-rate SHARE  fraction of unparsable lines, 0 to 1 (default ${DEFAULT_LOG_OPTIONS.brokenRate})
  --days N             number of days that the log spans (default ${DEFAULT_LOG_OPTIONS.days})
  --force              replace an existing FILE
`;

function parseOptions() {
  const values = readFlags(HELP, {
    bytes: { type: "string" },
    lines: { type: "string" },
    output: { type: "string" },
    seed: { type: "string", default: String(DEFAULT_LOG_OPTIONS.seed) },
    format: { type: "string", default: DEFAULT_LOG_OPTIONS.format },
    "broken-rate": { type: "string", default: String(DEFAULT_LOG_OPTIONS.brokenRate) },
    days: { type: "string", default: String(DEFAULT_LOG_OPTIONS.days) },
    force: { type: "boolean", default: false },
  });
  const output = values.output ?? refuse("--output is missing: name a file, or - for stdout");
  const options: LogOptions = {
    length: lengthOf(values.bytes, values.lines),
    seed: wholeNumber("--seed", values.seed, 0),
    format: formatOf(values.format),
    brokenRate: numberOf("--broken-rate", values["broken-rate"], 0, 1),
    days: numberOf("--days", values.days, 1 / 24, 3650),
  };
  if (output !== "-" && !values.force && existsSync(output)) {
    refuse(`${output} exists: remove it, or add --force to replace it`);
  }
  return { options, output };
}

function lengthOf(bytes: string | undefined, lines: string | undefined): LogLength {
  if (lines !== undefined && bytes === undefined) return { lines: wholeNumber("--lines", lines, 0) };
  if (bytes !== undefined && lines === undefined) return { bytes: byteSize("--bytes", bytes) };
  return refuse("pass either --bytes or --lines");
}

function numberOf(flag: string, text: string, low: number, high: number): number {
  const value = Number(text);
  if (text.trim() !== "" && value >= low && value <= high) return value;
  return refuse(`${flag} ${text} is not a number from ${low} to ${high}`);
}

const formatOf = (text: string): LogFormat =>
  LOG_FORMATS.find((name) => name === text) ?? refuse(`--format ${text} is unknown: choose ${LOG_FORMATS.join(", ")}`);

async function write({ options, output }: ReturnType<typeof parseOptions>): Promise<void> {
  if (output === "-") {
    await writeBlocks(options, 1, () => undefined);
    return;
  }
  const { lines, bytes, brokenLines } = await writeLogFile(output, options, showProgress);
  const clear = process.stderr.isTTY ? "\r\u001b[K" : "";
  process.stderr.write(`${clear}${output}: ${lines} lines, ${formatByteSize(bytes)}, ${brokenLines} lines broken\n`);
}

function showProgress(doneBytes: number): void {
  if (process.stderr.isTTY) process.stderr.write(`\r${formatByteSize(doneBytes)} written`);
}

await run("generate-log", async () => {
  const options = parseOptions();
  try {
    await write(options);
  } catch (error) {
    // The reader closed the pipe.
    if (error instanceof Error && "code" in error && error.code === "EPIPE") return;
    throw new ScriptError(error instanceof Error ? error.message : String(error), { cause: error });
  }
});
