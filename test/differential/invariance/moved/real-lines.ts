/** Divides the lines of the fixtures and recordings into usual and unusual ones, by their look alone. Text is Latin-1. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { groupBy } from "../../../../src/base/group-by.js";
import { packageRoot } from "../../../../src/base/package-root.js";
import { REAL_LOGS } from "../../../support/real-logs.js";

const CORPUS = join(packageRoot(), "test/unit/engine/formats/corpus");
const TRACES = join(packageRoot(), "test/unit/engine/traces/recorded");
const INCIDENTS = join(REAL_LOGS, "../incidents");
/** The distinct lines and runs of one log that are used. */
const MAX_DRAWN = 200;
const MAX_RUN_LINES = 200;

const COLOR_CODES = new RegExp(`${String.fromCharCode(27)}\\[[\\d;]*m`, "g");

export interface RealLog {
  readonly name: string;
  /** Lines of the most common shape, each with a timestamp. Empty if there are none, as in a recorded crash. */
  readonly usual: readonly string[];
  /** Each run of other lines, with the usual line before it, if any. */
  readonly unusual: readonly (readonly string[])[];
}

/** Returns `{` for a JSON record, and `0.0.0.0 - ` for a request. */
export const startOf = (line: string): string =>
  line.startsWith("{")
    ? "{"
    : line
        .replace(COLOR_CODES, "")
        .replace(/\d+/g, "0")
        .replace(/[A-Za-z]+/g, "a")
        .slice(0, 10);

/** Removes the color codes, and the pairs at the end. */
export const undecorated = (line: string): string =>
  line.replace(COLOR_CODES, "").replace(/(?: \w+=(?:"[^"]*"|\S*))+$/, "");

/** Lines differ in shape if they start differently, or in color codes, pairs or the number of quotes. */
export const shapeOf = (line: string): string =>
  [startOf(line), line.includes("\x1b"), line.includes("="), line.split('"').length].join();

function divide(name: string, text: string): RealLog {
  const lines = text.replace(/\n$/, "").split("\n");
  const timed = lines.filter((line) => /^\S/.test(line) && /\d\d:\d\d:\d\d|\b1\d{9}/.test(line));
  const [[shape, common = []] = []] = [...groupBy(timed, shapeOf)].sort(
    ([, one], [, other]) => other.length - one.length,
  );
  const usual = new Set(common);
  const runs: string[][] = [];
  for (const [index, line] of lines.entries()) {
    if (usual.has(line)) continue;
    const before = lines[index - 1];
    if (before === undefined || usual.has(before)) runs.push(before === undefined ? [] : [before]);
    runs.at(-1)?.push(line);
  }
  const distinct = new Map(runs.map((run) => [run.map(shapeOf).join(), run.slice(0, MAX_RUN_LINES)]));
  return {
    name,
    usual: shape === undefined ? [] : [...usual].slice(0, MAX_DRAWN),
    unusual: [...distinct.values()].slice(0, MAX_DRAWN),
  };
}

const filesBelow = (directory: string, suffix: string): string[] =>
  (existsSync(directory) ? readdirSync(directory, { recursive: true, encoding: "utf8" }) : [])
    .filter((path) => path.endsWith(suffix))
    .sort()
    .map((path) => join(directory, path));

const read = (base: string, paths: readonly string[]): RealLog[] =>
  paths.map((path) => divide(relative(base, path), readFileSync(path, "latin1")));

export interface RealLogs {
  readonly fixtures: readonly RealLog[];
  /** Each has one run: all of its lines. */
  readonly traces: readonly RealLog[];
  /** Empty unless the real logs are present. */
  readonly recordings: readonly RealLog[];
}

/** Extracts the recorded incidents into `scratch`. */
export function readRealLogs(scratch: string): RealLogs {
  for (const set of ["orders", "shop", "stack"].filter((one) => existsSync(join(INCIDENTS, `${one}.tar.zst`)))) {
    mkdirSync(join(scratch, set), { recursive: true });
    execFileSync("tar", ["-xf", join(INCIDENTS, `${set}.tar.zst`), "--no-same-owner"], { cwd: join(scratch, set) });
  }
  const traces = filesBelow(TRACES, ".txt").map((path) => ({
    name: relative(TRACES, path),
    usual: [],
    unusual: [readFileSync(path, "latin1").replace(/\n+$/, "").split("\n")],
  }));
  return {
    fixtures: read(CORPUS, filesBelow(CORPUS, "input.log")),
    traces,
    recordings: [...read(REAL_LOGS, filesBelow(REAL_LOGS, ".log")), ...read(scratch, filesBelow(scratch, ".log"))],
  };
}
