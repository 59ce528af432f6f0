/** Draws searches and queries from the names and values of the logs. Each returns rows that start with a file. */

import { sqlName, sqlString } from "../../../../src/base/sql-text.js";
import type { RandomStream } from "../../../support/random-stream.js";

export interface UnionCheck {
  readonly kind: "search" | "filter" | "excluding" | "arithmetic" | "name" | "alias" | "columns";
  /** A search, the names of two logs for `columns`, or else SQL. */
  readonly text: string;
  /** For `excluding`, the one log that the query selects. */
  readonly file?: string;
}

export interface LogValue {
  readonly file: string;
  readonly name: string;
  readonly value: string;
}

const isNumber = (value: string): boolean => /^\d{1,15}(?:\.\d+)?$/.test(value);
const isOrdered = (value: string): boolean => isNumber(value) || /^\d+m?s$|^\d{4}-\d\d-\d\dT/.test(value);

function drawTerm(random: RandomStream, { name, value }: LogValue): string {
  // On a cluster, `node:` without backticks selects a node.
  const field = /^[A-Za-z][\w.]*$/.test(name) && name !== "node" ? name : `\`${name}\``;
  const operator = isOrdered(value) ? random.pick([":", ":", ":>=", ":<", ":>"]) : ":";
  const term = field + operator + (/^\w[\w.:,-]*$/.test(value) ? value : JSON.stringify(value));
  return random.chance(0.15) ? `-${term}` : random.chance(0.05) ? `${field}:*` : term;
}

function drawFilter(random: RandomStream, { name, value }: LogValue): string {
  const column = sqlName(name);
  if (!isNumber(value))
    return `${column} ${isOrdered(value) ? random.pick(["=", ">=", "<"]) : "="} ${sqlString(value)}`;
  return random.pick([
    `${column} ${random.pick(["=", "<>", ">=", "<"])} ${value}`,
    `${column} // 100 = ${Math.floor(Number(value) / 100)}`,
    `${column} + 1 > ${value}`,
    `${column} IN (${value}, 200)`,
    `${column} BETWEEN 5 AND ${value}`,
  ]);
}

/** `values` must not be empty. Names that several logs have are drawn most often. */
export function drawUnionCheck(random: RandomStream, values: readonly LogValue[]): UnionCheck {
  const isContested = ({ name, file }: LogValue): boolean =>
    values.some((other) => other.file !== file && other.name.toLowerCase() === name.toLowerCase());
  const candidates = Array.from({ length: 3 }, () => random.pick(values));
  const drawn = candidates.find(isContested) ?? random.pick(candidates);
  const column = sqlName(drawn.name);
  const kind = random.pick([
    ...(["search", "search", "search", "search", "filter", "filter"] as const),
    ...(["excluding", "arithmetic", "name", "alias"] as const),
  ]);
  switch (kind) {
    case "search": {
      const other = random.chance(0.15) ? `${random.pick([" ", " OR "])}${drawTerm(random, random.pick(values))}` : "";
      return { kind, text: drawTerm(random, drawn) + other };
    }
    case "filter":
      return { kind, text: `SELECT _file, _offset WHERE ${drawFilter(random, drawn)}` };
    case "excluding": {
      const selected = `ends_with(_file, ${sqlString(drawn.file)})`;
      return {
        kind,
        file: drawn.file,
        text: `SELECT _file, _offset WHERE ${selected} AND ${drawFilter(random, drawn)}`,
      };
    }
    case "arithmetic":
      return { kind, text: `SELECT _file, _offset, ${column} ${random.pick(["// 100", "* 2", "% 7", "/ 4"])}` };
    case "name":
      return { kind, text: `SELECT _file, _offset, ${column}` };
    case "alias":
      return { kind, text: `SELECT _file, _offset % 3 AS ${column}, count(*) GROUP BY _file, ${column}` };
  }
}
