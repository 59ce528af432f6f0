/**
 * Measures the peak memory of a GROUP BY with many groups. It runs under a small memory limit, and every row is verified.
 */

import { spawn } from "node:child_process";
import { closeSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { formatByteSize } from "../../src/base/byte-size.js";
import { builtFile } from "../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { readFlags, wholeNumber } from "../command-line.js";
import { timeText } from "./local/measure.js";
import { PEAK_HOOK, peakBytesOf } from "./local/peak-memory.js";

const HELP = `Usage: npm run tool -- bench-memory [options]

  --groups N      URLs in the log (default 10000000)
  --memory SIZE   memory limit of logmr query (default 512MB)
  --threads N     threads of logmr query (default 2)
  --runs N        runs of each query (default 1)
`;

/** A prime. Multiplying by it modulo the number of groups shuffles the groups. */
const STRIDE = 2_654_435_761n;
/** Every Nth group has two lines. */
const TWICE_EVERY = 10;
const MAX_BYTES = 5_000;
const LINES_PER_WRITE = 20_000;

const values = readFlags(HELP, {
  groups: { type: "string", default: "10000000" },
  memory: { type: "string", default: "512MB" },
  threads: { type: "string", default: "2" },
  runs: { type: "string", default: "1" },
});
const groups = wholeNumber("--groups", values.groups, 1);
const runs = wholeNumber("--runs", values.runs, 1);

const urlOf = (group: number): string => `/item/${group.toString(36)}/view`;
const groupOf = (url: string): number => Number.parseInt(url.slice("/item/".length, -"/view".length), 36);
const linesOf = (group: number): number => (group % TWICE_EVERY === 0 ? 2 : 1);
const bytesOf = (group: number): number => group % MAX_BYTES;
const total = (of: (group: number) => number): number => {
  let sum = 0;
  for (let group = 0; group < groups; group += 1) sum += of(group);
  return sum;
};

function writeLog(path: string): void {
  const file = openSync(path, "w");
  let lines: string[] = [];
  const add = (group: number): void => {
    lines.push(
      `10.0.0.1 - - [10/Oct/2025:13:55:36 +0000] "GET ${urlOf(group)} HTTP/1.1" 200 ${bytesOf(group)} "-" "-"\n`,
    );
    if (lines.length < LINES_PER_WRITE) return;
    writeSync(file, lines.join(""));
    lines = [];
  };
  for (let index = 0; index < groups; index += 1) add(Number((BigInt(index) * STRIDE) % BigInt(groups)));
  for (let group = 0; group < groups; group += TWICE_EVERY) add(group);
  writeSync(file, lines.join(""));
  closeSync(file);
}

/** Verifies a result row by row. Both methods throw if the result does not match the log. */
interface Check {
  readonly sql: string;
  row(cells: readonly string[]): void;
  end(): void;
}

const wrong = (what: string): Error => new Error(`The answer is wrong: ${what}`);

const TOP = 10;

function someGroups(): Check {
  const sentBy = (group: number): number => linesOf(group) * bytesOf(group);
  const order = (left: number, right: number): number => sentBy(right) - sentBy(left) || compareUrls(left, right);
  let expected: number[] = [];
  for (let group = 0; group < groups; group += 1) {
    const last = expected[TOP - 1];
    if (last === undefined || order(group, last) < 0) expected = [...expected, group].sort(order).slice(0, TOP);
  }
  let index = 0;
  return {
    sql: `SELECT url, count(*) AS n, sum(bytes) AS sent GROUP BY url ORDER BY sent DESC, url LIMIT ${TOP}`,
    row(cells) {
      checkRow(cells);
      if (groupOf(cells[0] ?? "") !== expected[index]) throw wrong(`${cells[0]} is at position ${index}`);
      index += 1;
    },
    end() {
      if (index !== expected.length) throw wrong(`it has ${index} rows`);
    },
  };
}

const compareUrls = (left: number, right: number): number => (urlOf(left) < urlOf(right) ? -1 : 1);

function allGroups(): Check {
  const seen = new Uint8Array(groups);
  let count = 0;
  let before = "";
  return {
    sql: "SELECT url, count(*) AS n, sum(bytes) AS sent GROUP BY url",
    row(cells) {
      checkRow(cells);
      const [url = ""] = cells;
      const group = groupOf(url);
      if (url <= before || seen[group] !== 0) throw wrong(`${url} comes after ${before}`);
      before = url;
      seen[group] = 1;
      count += 1;
    },
    end() {
      if (count !== groups) throw wrong(`it has ${count} rows`);
    },
  };
}

function checkRow([url = "", lines, sent]: readonly string[]): void {
  const group = groupOf(url);
  if (urlOf(group) !== url || Number(lines) !== linesOf(group) || Number(sent) !== linesOf(group) * bytesOf(group)) {
    throw wrong(`${url} has ${lines} lines and ${sent} bytes`);
  }
}

function distinctGroups(): Check {
  const expected = `${groups},${total(linesOf)}`;
  let found = "";
  return {
    sql: "SELECT count(DISTINCT url), count(*)",
    row(cells) {
      found += cells.join();
    },
    end() {
      if (found !== expected) throw wrong(`${found} instead of ${expected}`);
    },
  };
}

type Cost = Readonly<Record<"seconds" | "peakBytes" | "spilledBytes", number>>;

async function runCheck(log: string, { sql, row, end }: Check): Promise<Cost> {
  const flags = ["--memory", values.memory, "--threads", values.threads, "--output", "csv", "--stats", "--quiet"];
  const child = spawn(
    process.execPath,
    ["--import", PEAK_HOOK, builtFile("bin/logmr.js"), "query", sql, log, ...flags],
    {
      stdio: ["ignore", "pipe", "pipe"],
    },
  );
  let stderr = "";
  child.stderr.on("data", (text) => {
    stderr += String(text);
  });
  const exited = new Promise<number | null>((resolve) => child.on("close", resolve));
  let isHeader = true;
  for await (const line of createInterface({ input: child.stdout })) {
    if (!isHeader) row(line.split(","));
    isHeader = false;
  }
  const code = await exited;
  const stats = /^\{.*\}$/m.exec(stderr)?.[0];
  const peakBytes = peakBytesOf(stderr);
  if (code !== 0 || stats === undefined || peakBytes === undefined) throw new Error(`exit ${code}: ${stderr.trim()}`);
  end();
  const { elapsedMs, spilledBytes } = JSON.parse(stats) as { elapsedMs: number; spilledBytes: number };
  return { seconds: elapsedMs / 1000, peakBytes, spilledBytes };
}

const directory = temporaryDirectory("bench-memory");
try {
  const log = join(directory, "access.log");
  process.stderr.write(`Writing a log of ${groups} URLs …\n`);
  writeLog(log);
  for (const check of [someGroups, distinctGroups, allGroups]) {
    const costs: Cost[] = [];
    while (costs.length < runs) costs.push(await runCheck(log, check()));
    const all = (figure: keyof Cost): number[] => costs.map((cost) => cost[figure]);
    const most = (figure: keyof Cost): string => formatByteSize(Math.max(...all(figure)));
    console.log(
      `${timeText(all("seconds"), 1)}, peak ${most("peakBytes")}, spilled ${most("spilledBytes")}: ${check().sql}`,
    );
  }
} finally {
  removeDirectory(directory);
}
