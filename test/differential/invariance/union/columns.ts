/**
 * Compares the columns that logmr adds to a log, which `SELECT *` hides: the canonical ones such as `_time`, the derived ones
 * such as `client_addr`, and a user's computed fields. No other log of a query may change their values.
 */

import { basename } from "node:path";
import { sqlName } from "../../../../src/base/sql-text.js";
import { parseFormatsFile } from "../../../../src/cli/options/formats-file.js";
import { requestOf } from "../../../../src/cli/options/formats-option.js";
import { openClient } from "../../../../src/client/open-client.js";
import type { ClientOptions } from "../../../../src/client/query-client.js";
import { ADDED_FIELDS } from "../../../../src/engine/formats/canonical/canonical-fields.js";
import { inspectInputs } from "../../../../src/sources/local/inputs.js";
import { fieldsOfFormats } from "../../../../src/sources/model/format-fields.js";
import { type Judgment, textOf } from "./answers.js";

/** A computed field for each column that every format has. */
const COMPUTED = ADDED_FIELDS.filter(({ name }) => name.startsWith("_")).map(({ name }) => ({
  name: `computed${name}`,
  sql: name,
}));

const FORMATS_FILE = JSON.stringify({
  every: { format: "auto", files: "*", fields: Object.fromEntries(COMPUTED.map(({ name, sql }) => [name, { sql }])) },
});

/** The values of one log, by column, in the order of its records. */
type Values = ReadonlyMap<string, readonly string[]>;

export interface LogColumns {
  readonly file: string;
  readonly values: Values;
}

/** Returns the names of the hidden columns of a log, as the definition of its format lists them. */
export async function addedColumnsOf(path: string): Promise<readonly string[]> {
  const formats = (await inspectInputs([path], {})).map(({ format }) => format);
  // Internal columns have a space in their names.
  return fieldsOfFormats(formats).flatMap(({ name, isHidden }) => (isHidden && !name.includes(" ") ? name : []));
}

async function select(columns: readonly string[], options: ClientOptions) {
  const format = await requestOf(undefined, parseFormatsFile("formats.yaml", FORMATS_FILE));
  const sql = `SELECT _file, ${columns.map(sqlName).join(", ")}`;
  return await (await openClient({ ...options, format })).query({ sql }, async ({ table, notes }) => {
    const byFile = new Map<string, Map<string, string[]>>();
    for (const [path, ...cells] of table.rows) {
      const file = basename(String(path));
      const values = byFile.get(file) ?? new Map(columns.map((name) => [name, []]));
      byFile.set(file, values);
      for (const [at, name] of columns.entries())
        values.get(name)?.push(textOf(cells[at] ?? null, table.columns[at + 1]?.type ?? ""));
    }
    return { byFile, notes };
  });
}

export async function columnsAlone(path: string): Promise<LogColumns> {
  const columns = [...(await addedColumnsOf(path)), ...COMPUTED.map(({ name }) => name)];
  const { byFile } = await select(columns, { inputs: [path], threads: 1 });
  return { file: basename(path), values: byFile.get(basename(path)) ?? new Map() };
}

/** `options` select all of `logs`. A note excuses a difference only in the column and the log that it names. */
export async function judgeColumns(logs: readonly LogColumns[], options: ClientOptions): Promise<Judgment> {
  const columns = [...new Set(logs.flatMap(({ values }) => [...values.keys()]))];
  const { byFile, notes } = await select(columns, options);
  const differences = logs.flatMap(({ file, values }) =>
    [...values].flatMap(([name, own]) => {
      const together = byFile.get(file)?.get(name) ?? [];
      const row = own.findIndex((value, at) => value !== together[at]);
      if (row < 0 && own.length === together.length) return [];
      const isNoted = notes.some(
        ({ code, parameters, text }) => code === "mixed-types" && parameters.name === name && text.includes(file),
      );
      const change =
        row < 0 ? `has ${together.length} values, not ${own.length}` : `is ${together[row]}, not ${own[row]}`;
      return { isNoted, problem: `in ${file}, ${name} ${change}` };
    }),
  );
  const problems = differences.flatMap(({ isNoted, problem }) => (isNoted ? [] : problem));
  if (problems.length > 0) return { verdict: "violation", problem: problems.join("; ") };
  return { verdict: differences.length > 0 ? "reported" : "same" };
}
