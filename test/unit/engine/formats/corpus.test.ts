/**
 * Pins what detection does. Each directory of `corpus/` is one case:
 *
 * - `input.log`: a small log, written for this test.
 * - `options.json`, optional: `modified`, the file's modification time, and `format`, a value of `--format`.
 * - `expected.txt`: the format string, the kinds of doubts, and the rows. `vitest --update` writes it.
 *
 * A new heuristic needs a new case. Format strings are part of cache keys, so review every change to one.
 */

import { existsSync, readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../../src/client/local/local-query.js";
import { parseSpec, printSpec } from "../../../../src/engine/formats/model/spec-syntax.js";
import { plainText } from "../../../../src/engine/front/display.js";
import { doubtsOf, resolveFormat } from "../../../../src/engine/front/formats.js";
import { removeDirectory, temporaryDirectory } from "../../../support/directories.js";

interface CaseOptions {
  readonly modified?: string;
  readonly format?: string;
}

const CORPUS = join(import.meta.dirname, "corpus");
const DEFAULT_MODIFIED = "2026-06-01T00:00:00Z";

const directory = temporaryDirectory("corpus");
afterAll(() => removeDirectory(directory));

/** Returns one line per row, without its NULLs, and the number of unparsed lines. */
async function queryRows(path: string, format: string | undefined): Promise<readonly string[]> {
  const sql = "SELECT _time, _level, _message, *";
  const { table } = await runLocalQuery({ sql, files: [path], threads: 1, ...(format && { format }) });
  const rows = table.rows.map((row) =>
    table.columns.flatMap(({ name, type }, index) => {
      const value = row[index] ?? null;
      if (value === null) return [];
      return `${name}=${type === "string" ? JSON.stringify(value) : plainText(value, type)}`;
    }),
  );
  return [`unparsed: ${table.counters.unparsed}`, ...rows.map((values) => `row: ${values.join(" ")}`)];
}

test.each(readdirSync(CORPUS))("%s", async (name) => {
  const optionsPath = join(CORPUS, name, "options.json");
  const options: CaseOptions = existsSync(optionsPath) ? JSON.parse(readFileSync(optionsPath, "utf8")) : {};
  const modified = new Date(options.modified ?? DEFAULT_MODIFIED);
  const bytes = readFileSync(join(CORPUS, name, "input.log"));
  const path = join(directory, `${name}.log`);
  writeFileSync(path, bytes);
  utimesSync(path, modified, modified);

  const sample = { bytes, isWhole: true, referenceMs: modified.getTime() };
  const { format } = resolveFormat(options.format, sample);
  expect(printSpec(parseSpec(format))).toBe(format);
  const lines = [
    `format: ${format}`,
    `doubts: ${doubtsOf(format, sample).join(", ") || "none"}`,
    ...(await queryRows(path, options.format)),
  ];
  await expect(`${lines.join("\n")}\n`).toMatchFileSnapshot(join(CORPUS, name, "expected.txt"));
});
