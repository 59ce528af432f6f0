/** Finds the rows from which a query computes its result, so that a value can lead to them even if no search can. */

import { readableSqlName } from "../base/sql-text.js";
import type { SyntaxQuery } from "../engine/front/sql.js";
import type { RowSource } from "./chart-model.js";
import { meaningOfColumn, operandsOf } from "./column-meaning.js";
import type { Expression } from "./condition-search.js";

/** A line comment would hide whatever is appended. */
export function sqlOf(sql: string, { start, end }: Pick<Expression, "start" | "end">): string {
  const text = sql.slice(start, end).trim();
  return text.includes("--") ? `${text}\n` : text;
}

const namesOf = (expression: Expression): readonly string[] =>
  expression.kind === "name" ? [expression.name.toLowerCase()] : operandsOf(expression).flatMap(namesOf);

/** `names` are those of the result's columns. For a union or `SELECT *`, the rows are those of the result itself. */
export function rowSourceOf(sql: string, query: SyntaxQuery, names: readonly string[]): RowSource {
  if (query.kind !== "select" || query.places === undefined || query.stars.length > 0) {
    const keys = names.map((name) => ({ sql: readableSqlName(name), isList: false }));
    return { head: `SELECT *\nFROM (\n${sql.replace(/;\s*$/, "")}\n)`, where: "", tail: "", keys };
  }
  const { items, places, source, where } = query;
  const isKey = (index: number): boolean => meaningOfColumn(query, index, names[index] ?? "").isMeasured !== true;
  const keys = items.map((item, index) => {
    const { expression } = item;
    const [list] = expression.kind === "call" && expression.call.name === "unnest" ? expression.call.arguments : [];
    return isKey(index) ? { sql: sqlOf(sql, list ?? item), isList: list !== undefined } : null;
  });
  // The conditions may refer to an alias, so its item stays selected.
  const aliased = items.flatMap((item, index) => {
    const others = [where ?? [], ...items.map((other) => (other === item ? [] : other.expression))].flat();
    const isUsed = item.alias !== null && others.flatMap(namesOf).includes(item.alias.toLowerCase());
    return isUsed && isKey(index) ? `${sqlOf(sql, item)} AS ${readableSqlName(item.alias)}` : [];
  });
  const isLog = source.kind === "logs";
  const hasTime = isLog && !source.readsUnparsed;
  const columns = [...(hasTime ? ["_time"] : []), isLog ? "_file, _raw" : "*", ...aliased].join(", ");
  const from = sqlOf(sql, places.from);
  return {
    head: `${sql.slice(0, query.start)}SELECT ${columns}${from === "" ? "" : `\nFROM ${from}`}`.trimStart(),
    where: sqlOf(sql, places.where),
    tail: hasTime ? "ORDER BY _time DESC" : "",
    keys,
  };
}
