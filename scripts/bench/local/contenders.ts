/** The commands that are measured: logmr and its alternatives. Each runs as a separate process. */

import { spawnSync } from "node:child_process";
import { builtFile } from "../../../src/base/package-root.js";
import type { Engine } from "./peers.js";
import type { Query } from "./queries.js";

export interface Contender {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  /** Normalizes the command's output for comparison. */
  readonly answerOf: (output: string) => string;
}

const LOGMR = builtFile("bin/logmr.js");

/** `program` is the `logmr.js` of another build. */
export function logmrContender(query: Query, file: string, threads: number, program = LOGMR): Contender {
  const format = query.format === undefined ? [] : ["--format", query.format];
  const options = [file, ...format, "--threads", String(threads), "--quiet"];
  if (query.search !== undefined) {
    const args = [program, "search", "-c", query.search, ...options];
    return { name: "logmr", command: process.execPath, args, answerOf: (output) => output.trim() };
  }
  const args = [program, "query", query.sql, ...options, "--output", "json"];
  return {
    name: "logmr",
    command: process.execPath,
    args,
    answerOf: (output) => {
      const rows = JSON.parse(output) as readonly Readonly<Record<string, unknown>>[];
      return sortedLines(rows.map((row) => Object.values(row).join(" ")));
    },
  };
}

/** Returns undefined if the engine cannot run the query. */
export function engineContender(
  engine: Engine,
  runner: string,
  query: Query,
  file: string,
  threads: number,
): Contender | undefined {
  const sql = (engine === "duckdb" ? query.duckdb : query.clickhouse)?.replaceAll("{file}", file);
  if (sql === undefined) return undefined;
  return {
    name: engine,
    command: process.execPath,
    args: [runner, sql, String(threads)],
    answerOf: (output) => linesOf(query, output),
  };
}

/** Returns undefined if the query has no awk program. */
export function mawkContender(query: Query, file: string): Contender | undefined {
  if (query.awk === undefined) return undefined;
  const resultOf = (output: string): string => linesOf(query, output);
  if (query.input === "gzip") {
    return { name: "mawk", command: "sh", args: ["-c", ZCAT_INTO_MAWK, "sh", file, query.awk], answerOf: resultOf };
  }
  return { name: "mawk", command: "mawk", args: ["-F", '"', query.awk, file], answerOf: resultOf };
}

const ZCAT_INTO_MAWK = `zcat "$1" | mawk -F '"' "$2"`;

/** An approximate lower bound for searches. Returns undefined if ripgrep cannot express the query. */
export function ripgrepContender(command: string | undefined, query: Query, file: string): Contender | undefined {
  if (query.ripgrep === undefined || command === undefined) return undefined;
  const args = ["--no-config", "--count", query.ripgrep, file];
  return { name: "ripgrep", command, args, answerOf: (output) => output.trim() };
}

/** An approximate lower bound for one core: reads every byte and counts newlines. */
export function lineCounter({ input }: Query, file: string): Contender {
  const resultOf = (output: string): string => output.trim().split(" ")[0] ?? "";
  if (input === "gzip")
    return { name: "wc -l", command: "sh", args: ["-c", 'zcat "$1" | wc -l', "sh", file], answerOf: resultOf };
  return { name: "wc -l", command: "wc", args: ["-l", file], answerOf: resultOf };
}

const linesOf = ({ normalize = (line) => line }: Query, output: string): string =>
  sortedLines(output.replace(/\n$/, "").split("\n").map(normalize));

const sortedLines = (lines: readonly string[]): string => [...lines].sort().join("\n");

/** Checks whether a tool is installed. */
export function isPresent(command: string): boolean {
  return spawnSync(command, ["--version"], { stdio: "ignore" }).error === undefined;
}
