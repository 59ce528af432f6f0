/** Kept lines stay under their own path, and stay kept, whatever other files and the clock do. */

import { appendFileSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";
import { until } from "../../support/polling.js";

let cluster: KeepCluster;
beforeEach(() => {
  cluster = new KeepCluster();
});
afterEach(() => cluster.close());

const FLAGS = ["--keep", "web=7d", ...QUICKLY];
const pathOf = (name: string): string => join(cluster.logs("a"), name);

test.each([50, 200])(
  "An archive of %i lines that starts like another team's log does not take it over",
  async (lines) => {
    const logOf = (team: string, count: number): string =>
      "the banner of every run\n".repeat(200) + `paid by ${team}\n`.repeat(count);
    for (const team of ["bank", "shop"]) mkdirSync(pathOf(team));
    writeFileSync(pathOf("bank/run.log"), logOf("bank", 100));
    await cluster.start("a", FLAGS);
    await cluster.poll("a");
    rmSync(pathOf("bank/run.log"));
    await cluster.poll("a");
    await cluster.kill("a");
    writeFileSync(pathOf("shop/run.log.gz"), gzipSync(logOf("shop", lines)));
    await cluster.start("a", FLAGS);
    const sql =
      "SELECT substr(_file, 5, 4) AS team, _raw AS line, count(*) AS n FROM 'web:' WHERE _raw LIKE 'paid%' GROUP BY 1, 2 ORDER BY 1";
    for (let round = 0; round < 5; round += 1) {
      expect(await cluster.rows("a", sql)).toEqual([
        { team: "bank", line: "paid by bank", n: 100 },
        { team: "shop", line: "paid by shop", n: lines },
      ]);
    }
  },
);

test("A clock that is a year ahead deletes nothing, and keeping goes on once it is set back", async () => {
  const [script, days] = [join(cluster.directory, "clock.cjs"), join(cluster.directory, "days")];
  writeFileSync(
    script,
    `const now = Date.now; Date.now = () => now() + 864e5 * require("fs").readFileSync(${JSON.stringify(days)}, "utf8");`,
  );
  writeFileSync(days, "0");
  writeFileSync(pathOf("app.log"), numberedLines(0, 10));
  const node = await cluster.start("a", FLAGS, { NODE_OPTIONS: `--require ${script}` });
  for (const [round, ahead] of [0, 365, 365, 0].entries()) {
    writeFileSync(`${days}.new`, String(ahead));
    renameSync(`${days}.new`, days);
    const before = new Set(segmentsIn(cluster.keptIn("a")));
    appendFileSync(pathOf("app.log"), numberedLines(10 * round + 10, 10 * round + 20));
    await until(() => segmentsIn(cluster.keptIn("a")).filter((path) => !before.has(path)).length >= 2, node.log);
  }
  rmSync(pathOf("app.log"));
  expect(await cluster.rows("a", "SELECT count(*) AS n FROM 'web:'")).toEqual([{ n: 50 }]);
});
