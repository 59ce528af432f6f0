/**
 * Measures the CPU time that masks add to a count by status. Compares `logmr secrets` with gitleaks if that is on the PATH.
 * Exits with code 1 if a mask changes the counts. Needs Linux.
 */

import { spawnSync } from "node:child_process";
import { appendFileSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { formatByteSize } from "../../src/base/byte-size.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../test/support/logs/generator/log-generator.js";
import { CLIENT_FILE } from "../../test/support/node-process.js";
import { byteSize, readFlags, run, wholeNumber } from "../command-line.js";
import { BenchError, median, type Run, runInterleaved, timeText } from "./local/measure.js";

const HELP = `Usage: npm run tool -- bench-masks [options]

  --size SIZE    the size of the access log; logmr secrets reads a quarter of it (default 1GiB)
  --runs N       the number of measured runs of each count (default 3)
`;

const flags = readFlags(HELP, { size: { type: "string", default: "1GiB" }, runs: { type: "string", default: "3" } });
const sizeBytes = byteSize("--size", flags.size);
const rounds = wholeNumber("--runs", flags.runs, 1);
const directory = temporaryDirectory("masks");
const log = join(directory, "access.log");

const logmr = (name: string, ...words: readonly string[]) => ({
  name,
  command: process.execPath,
  args: [CLIENT_FILE, ...words, log],
  answerOf: String,
});

/** Prints each contender's times, and its CPU time relative to the first one's. */
function print(results: ReadonlyMap<string, readonly Run[]>): void {
  let baseline: number | undefined;
  for (const [name, runs] of results) {
    const cpu = runs.map(({ cpuSeconds }) => cpuSeconds);
    baseline ??= median(cpu);
    console.log(
      `  ${name}: CPU ${timeText(cpu)}, ratio ${(median(cpu) / baseline).toFixed(1)}; elapsed ${timeText(runs.map(({ seconds }) => seconds))}`,
    );
  }
}

async function main(): Promise<void> {
  process.env.XDG_CONFIG_HOME = directory;
  for (const part of generateLog({ ...DEFAULT_LOG_OPTIONS, length: { bytes: sizeBytes } })) appendFileSync(log, part);
  const query = ["query", "SELECT status, count(*) GROUP BY 1 ORDER BY 1"];
  const masked = ["secrets", "all"].map((kinds) => logmr(`--mask ${kinds}`, ...query, "--mask", kinds));
  const counts = runInterleaved([logmr("no mask", ...query), ...masked], rounds);
  if (new Set([...counts.values()].flat().map(({ answer }) => answer)).size > 1)
    throw new BenchError("a mask changed the counts");
  console.log(`A count by status over ${formatByteSize(sizeBytes)}`);
  print(counts);
  truncateSync(log, Math.floor(sizeBytes / 4));
  const gitleaks = { name: "gitleaks", command: "gitleaks", args: ["dir", "--exit-code", "0", log], answerOf: String };
  const hasGitleaks = spawnSync("gitleaks", ["version"]).status === 0;
  console.log(
    `A search for secrets in ${formatByteSize(sizeBytes / 4)}${hasGitleaks ? "" : " (gitleaks is not installed)"}`,
  );
  print(runInterleaved([logmr("logmr secrets", "secrets"), ...(hasGitleaks ? [gitleaks] : [])], 1));
}

await run("bench-masks", () => main().finally(() => removeDirectory(directory)));
