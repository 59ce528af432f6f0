import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { runClient } from "../../support/node-process.js";

const directory = temporaryDirectory("parquet");
afterAll(() => removeDirectory(directory));

test.each([
  ["report", "--quiet"],
  ["search", "up"],
])("%s writes no other format to a .parquet file", async (...command) => {
  writeFileSync(join(directory, "app.log"), "PAR1 is up\n");
  const { code, stderr } = await runClient([
    ...command,
    join(directory, "app.log"),
    "-o",
    join(directory, "out.parquet"),
  ]);
  expect(stderr).toContain("only logmr query writes Parquet");
  expect(code).not.toBe(0);
  expect(readdirSync(directory)).toEqual(["app.log"]);
});
