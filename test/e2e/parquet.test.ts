import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runClient } from "./node-process.js";

const directory = mkdtempSync(join(tmpdir(), "logmr-parquet-"));
afterAll(() => rmSync(directory, { recursive: true }));

test.each([
  ["query", "SELECT *"],
  ["search", "up"],
])("%s writes no other format to a .parquet file", async (...command) => {
  writeFileSync(join(directory, "app.log"), "PAR1 is up\n");
  const { code, stderr } = await runClient([
    ...command,
    join(directory, "app.log"),
    "-o",
    join(directory, "out.parquet"),
  ]);
  expect(stderr).toContain("Parquet is not supported");
  expect(code).not.toBe(0);
  expect(readdirSync(directory)).toEqual(["app.log"]);
});
