/**
 * Measures searches for recent lines in a large log with 30 archives. The baseline is the same searches in an 8 MiB file.
 *
 *     npm run tool -- bench-seek --size 1GiB
 */

import {
  appendFileSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { builtFile, packageRoot } from "../../src/base/package-root.js";
import { readerAt, readRange } from "../../src/sources/files/read-at.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../test/support/logs/generator/log-generator.js";
import { LOG_START_MS } from "../../test/support/logs/generator/traffic-clock.js";
import { byteSize, readFlags, run, wholeNumber } from "../command-line.js";
import { BenchError, median, type Run, runOnce, timeText } from "./local/measure.js";
import { textTable } from "./local/text-table.js";

const HELP = `Usage: npm run tool -- bench-seek [options]

  --size SIZE   size of the current log, which spans two days (default 5GiB), cached in .cache/bench
  --runs N      runs of each search, in turns; medians are shown (default 9)
`;

const MIB = 1024 * 1024;
const DAY_MS = 86_400_000;
const ARCHIVES = 30;

const clfDate = (ms: number): string => `[${new Date(ms).toUTCString().split(" ").slice(1, 4).join("/")}`;

/** Writes `large/`, as logrotate leaves it after a month, and `small/`, which has the last 8 MiB. */
function generate(directory: string, bytes: number): void {
  const draft = `${directory}.part`;
  rmSync(draft, { recursive: true, force: true });
  for (const name of ["large", "small"]) mkdirSync(join(draft, name), { recursive: true });
  const log = join(draft, "large/access.log");
  for (const block of generateLog({ ...DEFAULT_LOG_OPTIONS, length: { bytes }, days: 2 })) appendFileSync(log, block);
  const blocks = generateLog({ ...DEFAULT_LOG_OPTIONS, length: { bytes: 32 * MIB }, days: 1 });
  const day = Array.from(blocks, (block) => Buffer.from(block).toString("latin1")).join("");
  for (let age = 1; age <= ARCHIVES; age += 1) {
    const text = day.replaceAll(clfDate(LOG_START_MS), clfDate(LOG_START_MS - age * DAY_MS));
    writeFileSync(`${log}.${age}.gz`, gzipSync(Buffer.from(text, "latin1"), { level: 1 }));
    const rotated = new Date(LOG_START_MS - (age - 1) * DAY_MS);
    utimesSync(`${log}.${age}.gz`, rotated, rotated);
  }
  const descriptor = openSync(log, "r");
  const end = readRange(readerAt(descriptor), Math.max(0, statSync(log).size - 8 * MIB), 8 * MIB);
  closeSync(descriptor);
  writeFileSync(join(draft, "small/access.log"), end.subarray(end.indexOf("\n") + 1));
  renameSync(draft, directory);
}

const search = (flags: readonly string[], input: string): Run =>
  runOnce({
    name: "logmr",
    command: process.execPath,
    args: [builtFile("bin/logmr.js"), "search", ...flags, input, "--threads", "2", "--quiet"],
    answerOf: String,
  });

await run("bench-seek", async () => {
  const flags = readFlags(HELP, { size: { type: "string", default: "5GiB" }, runs: { type: "string", default: "9" } });
  const [bytes, rounds] = [byteSize("--size", flags.size), wholeNumber("--runs", flags.runs, 1)];
  const directory = join(packageRoot(), `.cache/bench/seek-${bytes}`);
  if (!existsSync(directory)) generate(directory, bytes);
  const [large, small] = [join(directory, "large"), join(directory, "small")];
  const newest: { readonly time: string } = JSON.parse(search(["HTTP", "-n", "1", "--output", "ndjson"], small).answer);
  const since = new Date(Date.parse(newest.time) - 5 * 60_000).toISOString();
  const searches = [
    ["status:404", "--since", since],
    ["", "--since", since],
    ["", "-n", "100"],
    ["status:404", "-n", "100"],
  ];
  const rows = searches.map((words) => {
    const pairs = Array.from({ length: rounds }, () => [search(words, large), search(words, small)] as const);
    // Five minutes can be more than the small file has.
    if (pairs.some(([one, other]) => !one.answer.endsWith(other.answer)))
      throw new BenchError(`the results of ${words.join(" ")} differ`);
    const [slow, fast] = [pairs.map(([one]) => one.seconds), pairs.map(([, other]) => other.seconds)];
    return [
      words.map((word) => word || "''").join(" "),
      timeText(slow, 3),
      timeText(fast, 3),
      (median(slow) / median(fast)).toFixed(2),
    ];
  });
  process.stdout.write(`${textTable(["search", `${flags.size} and ${ARCHIVES} archives`, "8 MiB", "ratio"], rows)}\n`);
});
