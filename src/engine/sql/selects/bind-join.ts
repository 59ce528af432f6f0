/**
 * Binds a JOIN with a small table as a lookup: a function of the row's join keys. Rows can then be filtered and grouped
 * where they are read, and are never materialized.
 */

import type { Value } from "../../../job/result.js";
import { exactReader } from "../../finish/evaluate.js";
import { keyOfLookup, lookupText } from "../../functions/scalar/lookup.js";
import { type Expression, innerName } from "../../plan.js";
import { asFilter, call, connected, isBool, negated, TRUE } from "../canonical.js";
import { type Operand, unify } from "../coerce.js";
import { ExpressionBinder } from "../expressions/bind-expression.js";
import { literalOf } from "../literals.js";
import type { SyntaxExpression, SyntaxJoin, SyntaxSource } from "../parsing/syntax.js";
import { QueryError } from "../query-error.js";
import { type FieldName, FieldNames, type Scope } from "../scope.js";
import type { StatementContext } from "./bind-select.js";
import { constantOf } from "./constant-of.js";
import type { Relation } from "./relation.js";

/** The table on the right. `rows` is undefined until its subquery has run. */
export interface JoinedTable {
  readonly columns: readonly FieldName[];
  readonly rows: readonly (readonly Value[])[] | undefined;
}

const ON: Scope = { clause: "ON", aggregates: false, windows: false, aliases: "last", within: [] };
const MIB = 2 ** 20;
/** The table is a constant in the plan, so every thread and node holds a copy. */
const MAX_TABLE_CHARACTERS = 4 * MIB;

/** Throws a QueryError. */
export function joinRelation(
  statement: StatementContext,
  join: SyntaxJoin,
  left: Relation,
  { columns, rows }: JoinedTable,
): Relation {
  const { sql } = statement;
  const placeholders = placeholdersFor(columns, LOOKUP_MARK);
  const pairs = bindPairs(statement, join, left, placeholders);
  const isOuter = join.keeps === "left";
  if (pairs.length === 0) return withConstants(sql, join, left, { columns, rows });
  const text =
    rows === undefined
      ? "[]"
      : tableText(
          sql,
          join,
          rows,
          pairs.map(({ right }) => right),
        );
  const found = call("lookup", "string", literalOf("string", text), ...pairs.map((pair) => pair.left));
  const added = columns.map(({ name, type }, index): FieldName => {
    return { name, type, definition: call("unpack", type, found, literalOf("i64", BigInt(index))) };
  });
  const isFound = isOuter ? TRUE : negated(call("is_null", "bool", found));
  return withColumns(join, left, added, isFound);
}

/** Adds columns to `left`, and keeps the rows for which `condition` holds. */
function withColumns(join: SyntaxJoin, left: Relation, added: readonly FieldName[], condition: Expression): Relation {
  return {
    ...left,
    columns: columnsOf(join, left, added),
    filter: asFilter(connected("and", [left.filter ?? TRUE, condition])),
    tables: tablesOf(join, left, added),
  };
}

/** Joins every row with a table of at most one row, whose values become constants. */
function withConstants(sql: string, join: SyntaxJoin, left: Relation, { columns, rows = [] }: JoinedTable): Relation {
  const [row, ...others] = rows;
  if (others.length > 0) {
    const problem = `the right side of this JOIN has ${rows.length} rows, but no join key`;
    throw new DuplicateKeyError("not-supported", sql, join.start, `${problem}; join on a column: ON a.name = b.name`);
  }
  const added = columns.map((column, index): FieldName => {
    return { name: column.name, type: column.type, definition: constantOf(column, row?.[index] ?? null) };
  });
  return withColumns(join, left, added, literalOf("bool", row !== undefined || join.keeps === "left"));
}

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
    ...added.filter(({ name }) => !shared.has(name.toLowerCase())).map((column) => inTable(column, join.right)),
  ];
}

/** Several rows of the table have the same join key. */
export class DuplicateKeyError extends QueryError {}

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

export const LOOKUP_MARK = innerName("lookup ");

/** Replaces columns with placeholder fields whose names encode the table (`mark`) and the column index. */
export const placeholdersFor = (columns: readonly FieldName[], mark: string): readonly FieldName[] =>
  columns.map((column, index): FieldName => {
    const { type, holds } = column;
    const content = holds === undefined ? {} : { holds };
    return { ...column, definition: { kind: "field", type, name: `${mark}${index}`, ...content } };
  });

/** A pair of join keys that must be equal. */
export interface Pair {
  readonly left: Expression;
  readonly right: Expression;
}

export function bindPairs(
  statement: StatementContext,
  join: SyntaxJoin,
  left: Pick<Relation, "columns" | "areColumnsOpen" | "tables">,
  placeholders: readonly FieldName[],
): readonly Pair[] {
  const { sql } = statement;
  const tables = tablesOf(join, left, placeholders);
  const binder = new ExpressionBinder({
    ...statement,
    fields: new FieldNames([...left.columns, ...placeholders], left.areColumnsOpen, tables),
    qualifiers: new Set(tables.keys()),
    aliases: new Map(),
    aggregates: [],
    windows: [],
    windowNamed: (window) => window,
  });
  const tableBinder = new ExpressionBinder({ ...binder.context, fields: new FieldNames(placeholders) });
  const rowBinder = new ExpressionBinder({
    ...binder.context,
    fields: new FieldNames(left.columns, left.areColumnsOpen),
  });
  const { start } = join;
  const named = join.using.map((name): readonly Operand[] => {
    const node: SyntaxExpression = { kind: "name", qualifier: null, name, start, end: start };
    return [rowBinder.operand(node, ON), tableBinder.operand(node, ON)];
  });
  const written = conjuncts(join.on).map((node): readonly Operand[] => {
    if (node.kind === "binary" && node.operator === "=") {
      const operands = [binder.operand(node.left, ON), binder.operand(node.right, ON)];
      const [first, second] = operands.map(({ expression }) => sideOf(expression));
      if (first === "rows" && second === "table") return operands;
      if (first === "table" && second === "rows") return operands.toReversed();
    }
    // A condition on one table becomes a key that is NULL unless the condition holds.
    const condition = binder.predicate(node, ON);
    if (isBool(condition, true)) return [];
    const side = sideOf(condition);
    const holds = { start: node.start, end: node.end, expression: TRUE };
    const tested = { ...holds, expression: call("case", "bool", condition, TRUE, literalOf("bool", null)) };
    if (side === "rows") return [tested, holds];
    if (side === "table") return [holds, tested];
    const problem =
      "ON supports only equalities such as a.host = b.name and conditions on one table, combined with AND";
    throw new QueryError("not-supported", sql, node.start, problem);
  });
  return [...named, ...written].flatMap((operands) => {
    if (operands.length === 0) return [];
    const [rowKey, tableKey] = unify(sql, operands);
    if (rowKey === undefined || tableKey === undefined) throw new QueryError("syntax", sql, start, "JOIN needs ON");
    return [{ left: rowKey, right: tableKey }];
  });
}

const conjuncts = (node: SyntaxExpression | null): readonly SyntaxExpression[] =>
  node === null ? [] : node.kind === "and" ? node.operands.flatMap(conjuncts) : [node];

/** Returns the side that an expression refers to, or undefined for both or neither. */
function sideOf(expression: Expression): "rows" | "table" | undefined {
  const sides = new Set<"rows" | "table">();
  const visit = (part: Expression): void => {
    if (part.kind === "field") sides.add(part.name.startsWith(LOOKUP_MARK) ? "table" : "rows");
    if (part.kind === "call") part.arguments.forEach(visit);
  };
  visit(expression);
  const [side, ...others] = sides;
  return others.length === 0 ? side : undefined;
}

/** Serializes the table for `lookup`, indexed by `keys`. */
function tableText(
  sql: string,
  join: SyntaxJoin,
  rows: readonly (readonly Value[])[],
  keys: readonly Expression[],
): string {
  const readers = valuesOfRows(keys, LOOKUP_MARK, rows);
  const entries = new Map<string, readonly Value[]>();
  for (const [index, row] of rows.entries()) {
    const values = readers.map((read) => read(index));
    if (values.includes(null)) continue;
    const key = keyOfLookup(values);
    if (entries.has(key)) {
      const shown = values.map(String).join(", ");
      const problem = `the right side of this JOIN has several rows for ${shown}`;
      throw new DuplicateKeyError("not-supported", sql, join.start, `${problem}; join a subquery that groups it`);
    }
    entries.set(key, row);
  }
  const text = lookupText(entries);
  if (text.length <= MAX_TABLE_CHARACTERS) return text;
  const problem = `the right side of this JOIN is larger than ${MAX_TABLE_CHARACTERS / MIB} MiB`;
  throw new QueryError("too-long", sql, join.start, `${problem}; select fewer columns and rows in a subquery`);
}

/** Compiles expressions over {@link placeholdersFor} columns into functions of a row index. */
export function valuesOfRows(
  expressions: readonly Expression[],
  mark: string,
  rows: readonly (readonly Value[])[],
): readonly ((row: number) => Value)[] {
  const reader = { keyValue: (row: number, key: number) => rows[row]?.[key] ?? null, aggregateValue: () => null };
  const overKeys = (expression: Expression): Expression => {
    if (expression.kind === "field") {
      return { kind: "key", type: expression.type, index: Number(expression.name.slice(mark.length)) };
    }
    return expression.kind === "call" ? { ...expression, arguments: expression.arguments.map(overKeys) } : expression;
  };
  return expressions.map((expression) => exactReader(overKeys(expression), reader));
}
