/**
 * Compares queries over flow logs in Parquet with DuckDB. Times are those of whole processes. Fails if the results differ.
 *
 *     npm run tool -- bench-parquet --rows 1000000
 */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, statSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";
import { choice, readFlags, run, wholeNumber } from "../command-line.js";
import { differenceOf } from "./local/compare-answers.js";
import { type Contender, engineContender, logmrContender } from "./local/contenders.js";
import { FLOW_QUERIES, type FlowQuery, ONE_HOUR, writeFlowLogs } from "./local/flow-logs.js";
import { BenchError, median, runInterleaved, runOnce, timeText } from "./local/measure.js";
import { installEngines } from "./local/peers.js";
import { textTable } from "./local/text-table.js";

const HELP = `Usage: npm run tool -- bench-parquet [options]

  --rows N        rows of the generated files (default 10000000), cached in .cache/bench
  --codec NAME    snappy or zstd (default: both)
  --only NAME     run only the query with this name
  --runs N        runs per median (default 3)
  --threads N     threads of each engine (default 2)
  --baseline DIR  also measure the built checkout in DIR, in turns
`;

const flags = readFlags(HELP, {
  rows: { type: "string", default: "10000000" },
  codec: { type: "string" },
  only: { type: "string" },
  runs: { type: "string", default: "3" },
  threads: { type: "string", default: "2" },
  baseline: { type: "string" },
});
const [rows, runs, threads] = [
  wholeNumber("--rows", flags.rows, 1),
  wholeNumber("--runs", flags.runs, 1),
  wholeNumber("--threads", flags.threads, 1),
];
const logProgress = (text: string): void => void process.stderr.write(`${text}\n`);

function prepare(runner: string, codec: string, count: number = rows): string {
  const directory = join(packageRoot(), ".cache/bench");
  const path = join(directory, `flows-${count}-${codec}.parquet`);
  if (existsSync(path)) return path;
  logProgress(`generating ${path} …`);
  mkdirSync(directory, { recursive: true });
  execFileSync(process.execPath, [runner, writeFlowLogs(`${path}.part`, count, codec), "1"]);
  renameSync(`${path}.part`, path);
  return path;
}

function contendersOf(
  runner: string,
  { name, sql, duckDb = sql }: FlowQuery,
  path: string,
): readonly [Contender, ...Contender[]] {
  const query = {
    id: name,
    title: name,
    input: "json",
    sql,
    clickhouse: "",
    duckdb: duckDb.replace("FROM logs", "FROM '{file}'"),
  } as const;
  const baseline = flags.baseline && {
    ...logmrContender(query, path, threads, join(flags.baseline, "dist/bin/logmr.js")),
    name: "baseline",
  };
  const others = [engineContender("duckdb", runner, query, path, threads), baseline];
  return [logmrContender(query, path, threads), ...others.flatMap((other) => other || [])];
}

/** Includes the program's own files. Linux adds the reads of a finished child to those of its parent. */
function bytesReadBy(contender: Contender): number {
  const total = (): number => Number(/^rchar: (\d+)/.exec(readFileSync("/proc/self/io", "utf8"))?.[1]);
  const before = total();
  runOnce(contender);
  return total() - before;
}

function measure(runner: string, codec: string): void {
  const path = prepare(runner, codec);
  const ratios: number[] = [];
  const lines = choice("--only", flags.only, [...FLOW_QUERIES, ONE_HOUR], ({ name }) => name).map((query) => {
    const all = [...runInterleaved(contendersOf(runner, query, path), runs)];
    const [first, ...others] = all.flatMap(([name, own]) => own.map(({ answer }) => ({ name, answer })));
    const difference = first && others.map((other) => differenceOf(first, other, 0)).find(Boolean);
    if (difference !== undefined) throw new BenchError(`the results of "${query.name}" differ: ${difference}`);
    const times = all.map(([, own]) => own.map(({ cpuSeconds }) => cpuSeconds));
    const ratio = median(times[0] ?? []) / median(times[1] ?? []);
    if (query !== ONE_HOUR) ratios.push(ratio);
    return [query.name, ...times.map((seconds) => timeText(seconds)), ratio.toFixed(2)];
  });
  const mean = ratios.reduce((product, ratio) => product * ratio, 1) ** (1 / ratios.length);
  const header = [`CPU time, ${codec}`, "logmr", "DuckDB", ...(flags.baseline ? ["baseline"] : []), "over DuckDB"];
  process.stdout.write(`${textTable(header, lines)}\n`);
  if (ratios.length > 0) process.stdout.write(`geometric mean, without ${ONE_HOUR.name}: ${mean.toFixed(2)}\n`);
  if (process.platform !== "linux") return;
  const readsOf = (file: string): number => bytesReadBy(contendersOf(runner, ONE_HOUR, file)[0]);
  // A tiny file shows how much of that is code, except for the code of further threads.
  const share = (readsOf(path) - readsOf(prepare(runner, codec, 10))) / statSync(path).size;
  process.stdout.write(`${ONE_HOUR.name} reads at most ${(100 * share).toFixed(1)}% of the file\n\n`);
}

await run("bench-parquet", async () => {
  const runner = installEngines(logProgress).get("duckdb");
  if (runner === undefined) throw new BenchError("DuckDB is needed to write the files");
  for (const codec of choice("--codec", flags.codec, ["snappy", "zstd"], String)) measure(runner, codec);
});
