/** The names under which a query sees the columns of a JOIN. */

import type { SyntaxJoin, SyntaxSource } from "../parsing/syntax.js";
import { type FieldName, FieldNames } from "../scope.js";
import type { Relation } from "../selects/relation.js";

/** Returns the columns of `*`. A USING column appears once. */
export function columnsOf(
  join: SyntaxJoin,
  left: Pick<Relation, "columns">,
  added: readonly FieldName[],
): readonly FieldName[] {
  const shared = new Set(join.using.map((name) => name.toLowerCase()));
  const leftColumns = left.columns.map((column) => (column.isShared === true ? column : inTable(column, join.left)));
  return [
    ...leftColumns.map((column) => (shared.has(column.name.toLowerCase()) ? { ...column, isShared: true } : column)),
    ...unshadowed(left, added)
      .filter(({ name }) => !shared.has(name.toLowerCase()))
      .map((column) => inTable(column, join.right)),
  ];
}

/** Returns the right side's columns that need no qualifier. A hidden column, such as `_file`, yields to that of the left side. */
export function unshadowed(left: Pick<Relation, "columns">, added: readonly FieldName[]): readonly FieldName[] {
  const taken = new FieldNames(left.columns);
  return added.filter(({ name, isHidden }) => isHidden !== true || taken.get(name) === undefined);
}

/** An unqualified name means the column of joined files, unless an earlier table with an alias has that column too. */
export function withPrecedence(
  join: SyntaxJoin,
  left: Pick<Relation, "columns" | "tables">,
  added: readonly FieldName[],
): readonly FieldName[] {
  if (join.right.kind !== "logs") return added;
  const aliases = join.left.qualifiers.filter((name) => name !== "logs" && name !== "table1");
  const rivals = new FieldNames(aliases.flatMap((alias) => left.tables?.get(alias.toLowerCase()) ?? left.columns));
  return added.map((column) => (rivals.get(column.name) === undefined ? { ...column, isShared: true } : column));
}

/** Tags a column with its table's last name, which is the alias if there is one. */
function inTable(column: FieldName, { qualifiers }: SyntaxSource): FieldName {
  const table = column.table ?? qualifiers.at(-1);
  return table === undefined ? column : { ...column, table };
}

/** Returns the columns of each table, by lowercase qualifier. */
export function tablesOf(
  { left: { qualifiers }, right, using, keeps }: SyntaxJoin,
  left: Pick<Relation, "columns" | "tables">,
  added: readonly FieldName[],
): NonNullable<Relation["tables"]> {
  // In an inner join, a USING column is equal on both sides and needs no lookup.
  const same = keeps === "matches" ? using : [];
  const shared = new Map(same.map((name) => [name.toLowerCase(), new FieldNames(left.columns).get(name)]));
  const columns = added.map((column) => shared.get(column.name.toLowerCase()) ?? column);
  return new Map([
    ...(left.tables ?? qualifiers.map((name) => [name.toLowerCase(), left.columns] as const)),
    ...right.qualifiers.map((name) => [name.toLowerCase(), columns] as const),
  ]);
}
