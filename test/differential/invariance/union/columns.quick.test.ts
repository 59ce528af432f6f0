import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { removeDirectory, temporaryDirectory } from "../../../support/directories.js";
import { columnsAlone, judgeColumns, type LogColumns } from "./columns.js";
import { FORMAT_LOGS } from "./format-logs.js";

const directory = temporaryDirectory("union-columns");
afterAll(() => removeDirectory(directory));

const defined = FORMAT_LOGS.filter(({ name }) => !name.startsWith("corpus"));
const logs: LogColumns[] = [];

beforeAll(async () => {
  for (const [index, { name, text }] of defined.entries()) {
    const path = join(directory, `${name.replace(/\W+/g, "-").slice(0, 40)}-${index}x.log`);
    writeFileSync(path, text);
    logs.push(await columnsAlone(path));
  }
});

test("the added columns of every format have the same values when all other formats are read too", async () => {
  const access = logs.find(({ file }) => file.startsWith("format-combined-"));
  expect(access?.values.get("client_addr")?.[0]).toMatch(/^[\d.]+$/);
  const { problem } = await judgeColumns(logs, { inputs: [directory], threads: 1 });
  expect(problem).toBeUndefined();
});
