/** Checks that docs/reference/functions.md matches the function definitions, and that its examples give the results shown. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { runLocalQuery } from "../../src/client/local/local-query.js";
import { plainText } from "../../src/engine/finish/cell-text.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { functionPage, REQUESTS, SECTIONS } from "../generate/function-page/page-text.js";

let folder = "";
beforeAll(() => {
  folder = temporaryDirectory("functions");
  writeFileSync(join(folder, "requests.csv"), REQUESTS);
});
afterAll(() => removeDirectory(folder));

it("is up to date", () => {
  const page = readFileSync(join(packageRoot(), "docs/reference/functions.md"), "utf8");
  expect(page, "run npm run generate").toBe(functionPage());
});

it.each(SECTIONS)("%s: the examples have these results", async (_, manuals) => {
  const examples = manuals.map(({ example }, index) => `${example} AS c${index}`).join(", ");
  const { table } = await runLocalQuery({
    sql: `SELECT ${examples} LIMIT 1`,
    files: [join(folder, "requests.csv")],
    threads: 1,
  });
  const [row = []] = table.rows;
  const texts = row.map((value, index) =>
    value === null ? "NULL" : plainText(value, table.columns[index]?.type ?? "string"),
  );
  const results = (values: readonly string[]) => manuals.map(({ example }, index) => `${example} → ${values[index]}`);
  expect(results(texts)).toEqual(results(manuals.map(({ value }) => value)));
});
