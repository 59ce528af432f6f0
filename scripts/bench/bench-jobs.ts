/**
 * Compares `logmr run` with PySpark's RDD API on two threads. Both must print the same result.
 *
 *     npm run tool -- bench-jobs --size 256MiB --python .venv/bin/python
 */

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { digestOf } from "../../src/base/digest.js";
import { builtFile, packageRoot } from "../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { byteSize, choice, readFlags, refuse, run, wholeNumber } from "../command-line.js";
import { Inputs, readThrough } from "./local/inputs.js";
import { BenchError, median, runOnce, timeText } from "./local/measure.js";
import { textTable } from "./local/text-table.js";

const HELP = `Usage: npm run tool -- bench-jobs [options]

  --size SIZE    size of the access log (default 1GiB), cached in .cache/bench
  --runs N       runs of each program; medians are shown (default 1)
  --job NAME     run only folders or words
  --python PATH  a Python that has pyspark (default python3); Spark also needs Java
`;

/** The same jobs as in jobs/spark.py. */
const JOBS = [
  {
    name: "folders",
    rows: "SELECT url, bytes WHERE status < 400",
    map: 'emit(row.url.split("/")[1], row.bytes ?? 0);',
  },
  { name: "words", rows: "SELECT _raw", map: 'for (const word of row._raw.split(" ")) emit(word, 1);' },
] as const;

await run("bench-jobs", async () => {
  const flags = readFlags(HELP, {
    size: { type: "string", default: "1GiB" },
    runs: { type: "string", default: "1" },
    job: { type: "string" },
    python: { type: "string", default: "python3" },
  });
  const runs = wholeNumber("--runs", flags.runs, 1);
  const jobs = choice("--job", flags.job, JOBS, ({ name }) => name);
  if (spawnSync(flags.python, ["-c", "import pyspark"]).status !== 0)
    refuse(`${flags.python} has no pyspark: pip install pyspark`);
  process.env.PYSPARK_PYTHON = flags.python;
  process.env.SPARK_LOCAL_IP = "127.0.0.1";
  const log = await new Inputs(join(packageRoot(), ".cache/bench"), byteSize("--size", flags.size)).prepare("combined");
  readThrough(log);
  const directory = temporaryDirectory("bench-jobs");
  try {
    const rows = jobs.map(({ name, rows: sql, map }) => {
      const file = join(directory, `${name}.ts`);
      writeFileSync(file, `export default { rows: "${sql}", map(row, emit) { ${map} }, reduce: (a, b) => a + b };`);
      const ours = [builtFile("bin/logmr.js"), "run", file, log, "--threads", "2"];
      const theirs = [join(packageRoot(), "scripts/bench/jobs/spark.py"), name, log];
      const times = Array.from({ length: runs }, () => {
        const logmr = runOnce({ name: "logmr", command: process.execPath, args: ours, answerOf: digestOf });
        const spark = runOnce({ name: "PySpark", command: flags.python, args: theirs, answerOf: digestOf });
        if (logmr.answer !== spark.answer)
          throw new BenchError(`logmr and PySpark print different results for ${name}`);
        return [logmr.seconds, spark.seconds, Number(/job seconds: (\S+)/.exec(spark.stderr)?.[1])];
      });
      const columns = [0, 1, 2].map((index) => times.map((one) => one[index] ?? 0));
      const [logmr = 0, spark = 0, sparkJob = 0] = columns.map(median);
      const seconds = columns.map((column) => timeText(column, 1));
      return [name, ...seconds, (spark / logmr).toFixed(1), (sparkJob / logmr).toFixed(1)];
    });
    const heading = ["job", "logmr", "PySpark", "without its startup", "PySpark / logmr", "without its startup"];
    process.stdout.write(`${textTable(heading, rows)}\n`);
  } finally {
    removeDirectory(directory);
  }
});
