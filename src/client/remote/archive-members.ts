/** Counts the lines of the members of archives. A source lists them as files, but an input can name only their archive. */

import { sqlString } from "../../base/sql-text.js";
import type { ResultTable } from "../../job/result.js";

export interface LineCounts {
  readonly lines: number;
  readonly unparsed: number;
}

const LINES = "sum(1 + length(_raw) - length(replace(_raw, chr(10), '')))";

/** Returns the counts of each file of `input` that has lines, by its `_file`. `run` queries that input. */
export async function lineCountsByFile(
  run: (sql: string) => Promise<{ readonly table: ResultTable }>,
): Promise<ReadonlyMap<string, LineCounts>> {
  const countIn = async (table: string): Promise<ReadonlyMap<string, number>> => {
    const { rows } = (await run(`SELECT _file, ${LINES} FROM ${table} GROUP BY 1`)).table;
    return new Map(rows.map(([file, lines]) => [String(file), Number(lines)]));
  };
  const [all, unparsed] = [await countIn("records()"), await countIn("unparsed()")];
  return new Map([...all].map(([file, lines]) => [file, { lines, unparsed: unparsed.get(file) ?? 0 }]));
}

/** Restricts a query without a WHERE clause to one file. */
export const onlyInFile = (sql: string, file: string): string =>
  sql.replace(/ LIMIT (?=\d+(?:\n.*)?$)/, () => ` WHERE _file = ${sqlString(file)} LIMIT `);

/** Returns the paths of the directories and archives that contain a path. */
export const parentsOf = (path: string): readonly string[] =>
  Array.from(path.matchAll(/\//g), ({ index }) => path.slice(0, index));
