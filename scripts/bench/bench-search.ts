/**
 * Compares `logmr search` with ripgrep. Both must print the same lines.
 *
 *     npm run tool -- bench-search --size 256MiB
 */

import { closeSync, openSync, readSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { builtFile, packageRoot } from "../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { byteSize, readFlags, refuse, run, wholeNumber } from "../command-line.js";
import { type Contender, isPresent } from "./local/contenders.js";
import { Inputs, JSON_SHARE } from "./local/inputs.js";
import { BenchError, median, runInterleaved, runOnce, timeText } from "./local/measure.js";
import { textTable } from "./local/text-table.js";

const HELP = `Usage: npm run tool -- bench-search [options]

  --size SIZE   size of the access log and of the JSON log (default 1GiB), cached in .cache/bench
  --runs N      runs of each program; medians are shown (default 5)
`;

const SAMPLE_BYTES = 4 * 1024 * 1024;
const ADDRESS = /\b\d+\.\d+\.\d+\.\d+\b/g;

interface Case {
  readonly title: string;
  readonly search: string;
  readonly ripgrep: readonly string[];
}

function sampleOf(path: string): string {
  const bytes = Buffer.alloc(SAMPLE_BYTES);
  const descriptor = openSync(path, "r");
  const length = readSync(descriptor, bytes);
  closeSync(descriptor);
  return bytes.toString("latin1", 0, length);
}

/** Returns the matches that occur only once in the sample. */
function rareMatches(sample: string, pattern: RegExp): readonly string[] {
  const counts = new Map<string, number>();
  for (const [text] of sample.matchAll(pattern)) counts.set(text, (counts.get(text) ?? 0) + 1);
  return [...counts].flatMap(([text, count]) => (count === 1 ? text : []));
}

function casesOf(sample: string, idPattern: RegExp): readonly Case[] {
  const [id = ""] = rareMatches(sample, idPattern);
  const [product = ""] = rareMatches(sample, /[a-z]+-[a-z]+-\d{3}/g);
  const addresses = rareMatches(sample, ADDRESS).slice(0, 50);
  const regex = product.replace(/\d+$/, "[0-9]{2}7");
  return [
    { title: "a rare id", search: id, ripgrep: ["-F", id] },
    { title: "ignoring case", search: product, ripgrep: ["-iF", product] },
    {
      title: "50 addresses",
      search: addresses.join(" OR "),
      ripgrep: ["-F", ...addresses.flatMap((one) => ["-e", one])],
    },
    { title: "a regex with a literal", search: `/${regex}/`, ripgrep: ["-i", regex] },
  ];
}

const sortedLines = (output: string): string => output.split("\n").sort().join("\n");

function measure({ title, search, ripgrep }: Case, path: string, shortLog: string, rounds: number): readonly string[] {
  const logmr = (name: string, file: string): Contender => {
    const args = [builtFile("bin/logmr.js"), "search", "-e", search, file, "--threads", "2"];
    return { name, command: process.execPath, args, answerOf: sortedLines };
  };
  const ours = logmr("logmr", path);
  const args = [...ripgrep, ...(path.endsWith(".gz") ? ["-z"] : []), path];
  const theirs = { name: "ripgrep", command: "rg", args, answerOf: sortedLines };
  const { answer } = runOnce(ours);
  if (answer !== runOnce(theirs).answer) throw new BenchError(`logmr and ripgrep print different lines for ${title}`);
  const times = runInterleaved([ours, logmr("startup", shortLog), theirs], rounds);
  const seconds = [...times.values()].map((runs) => runs.map((one) => one.seconds));
  const [total = 0, startup = 0, peer = 0] = seconds.map(median);
  const figures = seconds.map((own) => timeText(own));
  return [title, String(answer.split("\n").length - 1), ...figures, ((total - startup) / peer).toFixed(2)];
}

await run("bench-search", async () => {
  const flags = readFlags(HELP, { size: { type: "string", default: "1GiB" }, runs: { type: "string", default: "5" } });
  const [sizeBytes, rounds] = [byteSize("--size", flags.size), wholeNumber("--runs", flags.runs, 1)];
  if (!isPresent("rg")) refuse("ripgrep is not installed: on Debian, apt-get install ripgrep");
  const cache = join(packageRoot(), ".cache/bench");
  const inputs = new Inputs(cache, sizeBytes);
  const access = await inputs.prepare("combined");
  const json = await new Inputs(cache, sizeBytes / JSON_SHARE).prepare("json");
  const logs = [
    { name: "access log", path: access, sample: sampleOf(access), id: ADDRESS },
    { name: "JSON", path: json, sample: sampleOf(json), id: /\b[0-9a-f]{16}\b/g },
    { name: "gzip, a quarter of the size", path: await inputs.prepare("gzip"), sample: sampleOf(access), id: ADDRESS },
  ];
  const directory = temporaryDirectory("bench-search");
  try {
    for (const { name, path, sample, id } of logs) {
      const shortLog = join(directory, "short.log");
      writeFileSync(shortLog, `${sample.split("\n", 100).join("\n")}\n`);
      const rows = casesOf(sample, id).map((one) => measure(one, path, shortLog, rounds));
      const heading = [name, "lines", "logmr", "on 100 lines", "ripgrep", "(logmr - startup) / ripgrep"];
      process.stdout.write(`${textTable(heading, rows)}\n\n`);
    }
  } finally {
    removeDirectory(directory);
  }
});
