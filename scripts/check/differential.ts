/**
 * Holds generated queries against DuckDB's answers: `npm run differential -- --queries N --seed S`. DuckDB is installed on
 * demand, outside the product's dependencies. A difference prints what replays it; exit code 1 if there is any.
 */

import { copyFileSync } from "node:fs";
import { Differential } from "../../test/differential/differential.js";
import { DuckDb, installDuckDb } from "../../test/differential/duckdb.js";
import { readFlags, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run differential -- [options]

  --queries N   (default 300)
  --seed S      decides the queries and their logs (default 1)
  --only K      the K-th query alone, counted from 0: replays a difference
  --keep FILE   with --only: where to put its log
`;

const values = readFlags(HELP, {
  queries: { type: "string", default: "300" },
  seed: { type: "string", default: "1" },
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
const judge = await DuckDb.open();
const differential = new Differential(seed, judge);
let differences = 0;
for (const number of numbers) {
  const difference = await differential.run(number);
  if (values.only !== undefined && values.keep !== undefined) copyFileSync(differential.logPath, values.keep);
  if (difference === undefined) continue;
  differences += 1;
  console.log(`query ${number} over ${difference.format} differs: ${difference.problem}`);
  console.log(`  logmr:  ${difference.query.ours}\n  DuckDB: ${difference.query.theirs}`);
  console.log(`  again with: npm run differential -- --seed ${seed} --only ${number} --keep generated.log`);
}
differential.close();
judge.close();
if (differential.skipped > 0) console.log(`${differential.skipped} more were not answered, for reasons that are known`);
const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
const { rows, empty } = differential.compared;
console.log(
  `seed ${seed}: ${numbers.length - differential.skipped} queries with ${rows} rows compared, ${empty} without any, ` +
    `${differences} differences, ${seconds} s`,
);
process.exitCode = differences > 0 ? 1 : 0;
