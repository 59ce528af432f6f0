import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Processes, runClient } from "../../support/node-process.js";

const processes = new Processes();
afterAll(() => processes.close());

test("a keyword in a string literal does not reduce the memory for groups", async () => {
  const log = join(processes.directory, "wide.log");
  writeFileSync(log, Array.from({ length: 40_000 }, (_, index) => `${`${index} `.padEnd(900, "x")}\n`).join(""));
  const spilledBytes = async (word: string): Promise<number> => {
    const sql = `SELECT _raw, count(*) WHERE _raw <> 'failed ${word} it' GROUP BY 1 ORDER BY 2 DESC LIMIT 1`;
    const { stderr } = await runClient([
      "query",
      sql,
      log,
      "--memory",
      "64MiB",
      "--threads",
      "1",
      "--stats",
      "--quiet",
    ]);
    return JSON.parse(stderr).spilledBytes;
  };
  expect(await spilledBytes("with")).toBe(await spilledBytes("near"));
});
