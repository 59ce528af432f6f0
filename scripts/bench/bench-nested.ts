/**
 * Compares the CPU time of queries over arrays with DuckDB's, on one thread. Only logmr's includes startup.
 *
 *     npm run tool -- bench-nested --size 512MiB
 */

import { appendFileSync, existsSync, mkdirSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { builtFile, packageRoot } from "../../src/base/package-root.js";
import { sqlString } from "../../src/base/sql-text.js";
import { DuckDb, installDuckDb } from "../../test/differential/duckdb.js";
import { cpuSecondsOf } from "../../test/support/process-usage.js";
import { RandomStream } from "../../test/support/random-stream.js";
import { byteSize, readFlags, run, wholeNumber } from "../command-line.js";
import { BenchError, runOnce, timeText } from "./local/measure.js";
import { textTable } from "./local/text-table.js";

const HELP = `Usage: npm run tool -- bench-nested [options]

  --size SIZE   size of the JSON log (default 512MiB), cached in .cache/bench
  --runs N      runs of each query, in turns; medians are shown (default 3)
`;

const TAGS = ["beta", "eu", "us", "mobile", "retry", "cached", "premium", "beta-2"];
const BLOCK_RECORDS = 10_000;

function generate(path: string, bytes: number): void {
  const random = new RandomStream(1, "orders");
  const some = (make: () => unknown): readonly unknown[] => Array.from({ length: random.integer(0, 4) }, make);
  let timeMs = Date.UTC(2026, 2, 2);
  const line = (): string => {
    timeMs += 20;
    const items = some(() => ({ sku: `sku-${random.integer(1, 5000)}`, n: random.integer(1, 9) }));
    const user = { id: random.integer(1, 100_000), plan: random.pick(TAGS) };
    const record = {
      time: new Date(timeMs),
      level: "info",
      msg: "order placed",
      user,
      tags: some(() => random.pick(TAGS)),
      items,
    };
    return `${JSON.stringify(record)}\n`;
  };
  const draft = `${path}.part`;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(draft, "");
  while (statSync(draft).size < bytes) appendFileSync(draft, Array.from({ length: BLOCK_RECORDS }, line).join(""));
  renameSync(draft, path);
}

/** With a `search`, logmr counts its matches instead of running the SQL. */
const QUERIES: readonly { readonly name: string; readonly sql: string; readonly search?: string }[] = [
  {
    name: "count by element",
    sql: "SELECT tag, count(*) FROM (SELECT unnest(tags) AS tag FROM logs) GROUP BY 1 ORDER BY 1",
  },
  {
    name: "sum over objects",
    sql: "SELECT i.sku, sum(i.n) FROM (SELECT unnest(items) AS i FROM logs) GROUP BY 1 ORDER BY 1",
  },
  {
    name: "search for an element",
    search: "tags:beta",
    sql: "SELECT count(*) FROM logs WHERE list_contains(tags, 'beta')",
  },
  {
    name: "search in objects",
    search: "items.n:>8",
    sql: "SELECT count(*) FROM logs WHERE list_max([i.n FOR i IN items]) > 8",
  },
];

async function measured(
  answer: () => string | Promise<string>,
): Promise<{ readonly text: string; readonly seconds: number }> {
  const before = cpuSecondsOf("self");
  const text = await answer();
  const after = cpuSecondsOf("self");
  return { text, seconds: after.own + after.children - before.own - before.children };
}

await run("bench-nested", async () => {
  const flags = readFlags(HELP, {
    size: { type: "string", default: "512MiB" },
    runs: { type: "string", default: "3" },
  });
  const [bytes, rounds] = [byteSize("--size", flags.size), wholeNumber("--runs", flags.runs, 1)];
  const path = join(packageRoot(), `.cache/bench/nested-${bytes}.json`);
  if (!existsSync(path)) generate(path, bytes);
  installDuckDb();
  const duckDb = await DuckDb.open();
  await duckDb.query(`CREATE VIEW logs AS FROM read_json(${sqlString(path)})`);
  const rows: string[][] = [];
  for (const { name, sql, search } of QUERIES) {
    const words = search === undefined ? ["query", sql, "--output", "csv"] : ["search", "-c", search];
    const args = [builtFile("bin/logmr.js"), ...words, path, "--threads", "1", "--quiet"];
    const answerOf = (output: string): string =>
      output
        .trim()
        .split(/\r?\n/)
        .slice(Number(search === undefined))
        .join();
    const times: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round += 1) {
      const ours = await measured(() => runOnce({ name: "logmr", command: process.execPath, args, answerOf }).answer);
      const theirs = await measured(async () => (await duckDb.query(sql)).join());
      if (ours.text !== theirs.text) throw new BenchError(`the results of "${name}" differ`);
      times[0].push(ours.seconds);
      times[1].push(theirs.seconds);
    }
    rows.push([name, ...times.map((seconds) => timeText(seconds))]);
  }
  duckDb.close();
  process.stdout.write(`${textTable(["CPU time", "logmr", "DuckDB"], rows)}\n`);
});
