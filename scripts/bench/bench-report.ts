/**
 * Compares the HTML report with GoAccess, and measures the latency of `--live`. logmr runs before and after each GoAccess
 * run, because the speed of a shared machine can change during one.
 *
 *     npm run tool -- bench-report --size 256MiB
 */

import { statSync } from "node:fs";
import { join } from "node:path";
import { formatByteSize } from "../../src/base/byte-size.js";
import { builtFile, packageRoot } from "../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { byteSize, readFlags, refuse, run, wholeNumber } from "../command-line.js";
import { isPresent } from "./local/contenders.js";
import { Inputs, readThrough } from "./local/inputs.js";
import { liveDelays } from "./local/live-delay.js";
import { median, type Run, runOnce, timeText } from "./local/measure.js";
import { PEAK_HOOK, peakBytesOf } from "./local/peak-memory.js";
import { textTable } from "./local/text-table.js";

const HELP = `Usage: npm run tool -- bench-report [options]

  --size SIZE   size of the generated combined log (default 1GiB), cached in .cache/bench
  --runs N      runs of GoAccess; medians are shown (default 1)
`;

/** Number of logmr runs before and after each GoAccess run. */
const LOGMR_RUNS = 3;

const secondsOf = (runs: readonly Run[]): number => median(runs.map(({ seconds }) => seconds));

function measure(log: string, directory: string, rounds: number): string {
  const [ourPage, theirPage] = [join(directory, "logmr.html"), join(directory, "goaccess.html")];
  const timed = (name: string, command: string, args: readonly string[]): Run => {
    readThrough(log);
    return runOnce({ name, command, args, answerOf: String });
  };
  const report = ["--import", PEAK_HOOK, builtFile("bin/logmr.js"), "report", log, "-o", ourPage, "--quiet"];
  const runLogmr = (): Run[] => Array.from({ length: LOGMR_RUNS }, () => timed("logmr", process.execPath, report));
  const [ours, theirs]: [Run[], Run[]] = [runLogmr(), []];
  for (let round = 0; round < rounds; round += 1) {
    theirs.push(timed("GoAccess", "goaccess", [log, "--log-format=COMBINED", "--no-progress", "-o", theirPage]));
    ours.push(...runLogmr());
  }
  const rowOf = (name: string, runs: readonly Run[], page: string): readonly string[] => [
    name,
    timeText(runs.map(({ seconds }) => seconds)),
    formatByteSize(statSync(page).size),
    runs.map(({ seconds }) => seconds.toFixed(1)).join(" "),
  ];
  const rows = [rowOf("logmr", ours, ourPage), rowOf("GoAccess", theirs, theirPage)];
  const peak = formatByteSize(Math.max(...ours.map(({ stderr }) => peakBytesOf(stderr) ?? Number.NaN)));
  const ratio = (secondsOf(theirs) / secondsOf(ours)).toFixed(1);
  return `${textTable(["", "median", "page", "runs"], rows)}\n\nlogmr takes 1/${ratio} of the time, and ${peak} of memory at most.\n`;
}

await run("bench-report", async () => {
  const flags = readFlags(HELP, { size: { type: "string", default: "1GiB" }, runs: { type: "string", default: "1" } });
  const [sizeBytes, rounds] = [byteSize("--size", flags.size), wholeNumber("--runs", flags.runs, 1)];
  if (!isPresent("goaccess")) refuse("goaccess is not installed: on Debian, apt-get install goaccess");
  const log = await new Inputs(join(packageRoot(), ".cache/bench"), sizeBytes).prepare("combined");
  const directory = temporaryDirectory("bench-report");
  try {
    process.stdout.write(measure(log, directory, rounds));
    const delays = await liveDelays(log, directory);
    const [medianDelay, longest] = [median(delays), Math.max(...delays)].map((seconds) => seconds.toFixed(2));
    process.stdout.write(
      `--live shows a new line after ${medianDelay} s (median of ${delays.length}), ${longest} s at most.\n`,
    );
  } finally {
    removeDirectory(directory);
  }
});
