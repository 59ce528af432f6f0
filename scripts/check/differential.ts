/**
 * Compares the results of generated queries with DuckDB. DuckDB is installed on demand and is not a dependency. For each
 * difference, prints a command to replay it and exits with code 1.
 *
 *     npm run tool -- differential --queries 1000 --seed 7
 */

import { copyFileSync } from "node:fs";
import { Differential } from "../../test/differential/differential.js";
import { DuckDb, installDuckDb } from "../../test/differential/duckdb.js";
import { readFlags, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run tool -- differential [options]

  --queries N   number of queries (default 300)
  --seed S      seed for the queries and logs (default 1)
  --lists       query nested values, series and durations
  --only K      replay only query K, counting from 0
  --keep FILE   with --only, save the log to FILE
`;

const values = readFlags(HELP, {
  queries: { type: "string", default: "300" },
  seed: { type: "string", default: "1" },
  lists: { type: "boolean" },
  only: { type: "string" },
  keep: { type: "string" },
});

const startMs = performance.now();
const seed = wholeNumber("--seed", values.seed, 0);
const numbers =
  values.only === undefined
    ? Array.from({ length: wholeNumber("--queries", values.queries, 1) }, (_, number) => number)
    : [wholeNumber("--only", values.only, 0)];
installDuckDb();
const duckDb = await DuckDb.open();
const differential = new Differential(seed, duckDb, values.lists);
let differences = 0;
for (const number of numbers) {
  const difference = await differential.run(number);
  if (values.only !== undefined && values.keep !== undefined) copyFileSync(differential.logPath, values.keep);
  if (difference === undefined) continue;
  differences += 1;
  console.log(`query ${number} over ${difference.format} differs: ${difference.problem}`);
  console.log(`  logmr:  ${difference.query.ours}\n  DuckDB: ${difference.query.theirs}`);
  console.log(
    `  replay with: npm run tool -- differential${values.lists ? " --lists" : ""} --seed ${seed} --only ${number} --keep generated.log`,
  );
}
differential.close();
duckDb.close();
if (differential.skipped > 0) console.log(`${differential.skipped} more were skipped because of known limitations`);
const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
const { rows, empty } = differential.compared;
console.log(
  `seed ${seed}: ${numbers.length - differential.skipped} queries with ${rows} rows compared, ${empty} empty results, ` +
    `${differences} differences, ${seconds} s`,
);
process.exitCode = differences > 0 ? 1 : 0;
