/**
 * JOIN with a small table. What it adds to a row is looked up by the values that the two have in common, like any other
 * function of the row: so the rows are grouped and filtered where they are read, and never gathered.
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
import type { Surroundings } from "./bind-select.js";
import { constantOf } from "./constant-of.js";
import type { Relation } from "./relation.js";

/** The table on the right; no rows while they are not known. */
export interface JoinedTable {
  readonly columns: readonly FieldName[];
  readonly rows: readonly (readonly Value[])[] | undefined;
}

const ON: Scope = { clause: "ON", aggregates: false, windows: false, aliases: "last", within: [] };
const MIB = 2 ** 20;
/** The table is a constant of the plan, which every thread and node has. */
const MAX_TABLE_CHARACTERS = 4 * MIB;

/** Throws a QueryError. */
export function joinRelation(
  surroundings: Surroundings,
  join: SyntaxJoin,
  left: Relation,
  { columns, rows }: JoinedTable,
): Relation {
  const { sql } = surroundings;
  const placeholders = standingFor(columns, LOOKUP_MARK);
  const pairs = bindPairs(surroundings, join, left, placeholders);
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
    return { name, type, stands: call("unpack", type, found, literalOf("i64", BigInt(index))) };
  });
  const isFound = isOuter ? TRUE : negated(call("is_null", "bool", found));
  return withColumns(join, left, added, isFound);
}

/** The rows of `left` for which a condition holds, with more columns. */
function withColumns(join: SyntaxJoin, left: Relation, added: readonly FieldName[], condition: Expression): Relation {
  return {
    ...left,
    columns: columnsOf(join, left, added),
    filter: asFilter(connected("and", [left.filter ?? TRUE, condition])),
    tables: tablesOf(join, left, added),
  };
}

/** Each row with the one row of a table: what that has is constant. */
function withConstants(sql: string, join: SyntaxJoin, left: Relation, { columns, rows = [] }: JoinedTable): Relation {
  const [row, ...others] = rows;
  if (others.length > 0) {
    const problem = `the table of this JOIN has ${rows.length} rows for each`;
    throw new RepeatedRowError("not-supported", sql, join.start, `${problem}; join by a column: ON a.name = b.name`);
  }
  const added = columns.map((column, index): FieldName => {
    return { name: column.name, type: column.type, stands: constantOf(column, row?.[index] ?? null) };
  });
  return withColumns(join, left, added, literalOf("bool", row !== undefined || join.keeps === "left"));
}

/** What `*` shows: a column that both have is shown once. */
export function columnsOf(
  join: SyntaxJoin,
  left: Pick<Relation, "columns">,
  added: readonly FieldName[],
): readonly FieldName[] {
  const shared = new Set(join.using.map((name) => name.toLowerCase()));
  const ofLeft = left.columns.map((column) => (column.isShared === true ? column : inTable(column, join.left)));
  return [
    ...ofLeft.map((column) => (shared.has(column.name.toLowerCase()) ? { ...column, isShared: true } : column)),
    ...added.filter(({ name }) => !shared.has(name.toLowerCase())).map((column) => inTable(column, join.right)),
  ];
}

/** Several rows of a table match one. */
export class RepeatedRowError extends QueryError {}

/** By the last name of its table, which is the alias where there is one. */
function inTable(column: FieldName, { qualifiers }: SyntaxSource): FieldName {
  const table = column.table ?? qualifiers.at(-1);
  return table === undefined ? column : { ...column, table };
}

/** Which columns a name before a point stands for, in lower case. */
export function tablesOf(
  { left: { qualifiers }, right, using, keeps }: SyntaxJoin,
  left: Pick<Relation, "columns" | "tables">,
  added: readonly FieldName[],
): NonNullable<Relation["tables"]> {
  // In rows that match, both tables have the same: it need not be looked up.
  const same = keeps === "matches" ? using : [];
  const shared = new Map(same.map((name) => [name.toLowerCase(), new FieldNames(left.columns).get(name)]));
  const columns = added.map((column) => shared.get(column.name.toLowerCase()) ?? column);
  return new Map([
    ...(left.tables ?? qualifiers.map((name) => [name.toLowerCase(), left.columns] as const)),
    ...right.qualifiers.map((name) => [name.toLowerCase(), columns] as const),
  ]);
}

export const LOOKUP_MARK = innerName("lookup ");

/** Columns as fields that tell their table, by `mark`, and their place in it. */
export const standingFor = (columns: readonly FieldName[], mark: string): readonly FieldName[] =>
  columns.map((column, index): FieldName => {
    const { type, holds } = column;
    const told = holds === undefined ? {} : { holds };
    return { ...column, stands: { kind: "field", type, name: `${mark}${index}`, ...told } };
  });

/** What must be equal: of a row, and of a row of the table. */
export interface Pair {
  readonly left: Expression;
  readonly right: Expression;
}

export function bindPairs(
  surroundings: Surroundings,
  join: SyntaxJoin,
  left: Pick<Relation, "columns" | "areColumnsOpen" | "tables">,
  placeholders: readonly FieldName[],
): readonly Pair[] {
  const { sql } = surroundings;
  const tables = tablesOf(join, left, placeholders);
  const binder = new ExpressionBinder({
    ...surroundings,
    fields: new FieldNames([...left.columns, ...placeholders], left.areColumnsOpen, tables),
    qualifiers: new Set(tables.keys()),
    aliases: new Map(),
    aggregates: [],
    windows: [],
    windowNamed: (window) => window,
  });
  const ofTable = new ExpressionBinder({ ...binder.context, fields: new FieldNames(placeholders) });
  const ofRows = new ExpressionBinder({ ...binder.context, fields: new FieldNames(left.columns, left.areColumnsOpen) });
  const { start } = join;
  const named = join.using.map((name): readonly Operand[] => {
    const node: SyntaxExpression = { kind: "name", qualifier: null, name, start, end: start };
    return [ofRows.operand(node, ON), ofTable.operand(node, ON)];
  });
  const written = conjuncts(join.on).map((node): readonly Operand[] => {
    if (node.kind === "binary" && node.operator === "=") {
      const operands = [binder.operand(node.left, ON), binder.operand(node.right, ON)];
      const [first, second] = operands.map(({ expression }) => sideOf(expression));
      if (first === "rows" && second === "table") return operands;
      if (first === "table" && second === "rows") return operands.toReversed();
    }
    // A condition on one of the two: where it does not hold, there is nothing to be equal to.
    const condition = binder.predicate(node, ON);
    if (isBool(condition, true)) return [];
    const side = sideOf(condition);
    const holds = { start: node.start, end: node.end, expression: TRUE };
    const tested = { ...holds, expression: call("case", "bool", condition, TRUE, literalOf("bool", null)) };
    if (side === "rows") return [tested, holds];
    if (side === "table") return [holds, tested];
    const problem = "ON takes a.host = b.name and conditions on one of the tables, joined by AND";
    throw new QueryError("not-supported", sql, node.start, problem);
  });
  return [...named, ...written].flatMap((operands) => {
    if (operands.length === 0) return [];
    const [ofRow, ofEntry] = unify(sql, operands);
    if (ofRow === undefined || ofEntry === undefined) throw new QueryError("syntax", sql, start, "JOIN needs ON");
    return [{ left: ofRow, right: ofEntry }];
  });
}

const conjuncts = (node: SyntaxExpression | null): readonly SyntaxExpression[] =>
  node === null ? [] : node.kind === "and" ? node.operands.flatMap(conjuncts) : [node];

/** Which of the two an expression is about; undefined for both and for none. */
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

/** The table as `lookup` reads it: each row by its values under `keys`. */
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
      const problem = `the table of this JOIN has several rows for ${shown}`;
      throw new RepeatedRowError("not-supported", sql, join.start, `${problem}; join a subquery that groups it`);
    }
    entries.set(key, row);
  }
  const text = lookupText(entries);
  if (text.length <= MAX_TABLE_CHARACTERS) return text;
  const problem = `the table of this JOIN takes more than ${MAX_TABLE_CHARACTERS / MIB} MiB`;
  throw new QueryError("too-long", sql, join.start, `${problem}; select fewer columns and rows in a subquery`);
}

/** Reads expressions over {@link standingFor} columns, given the number of a row. */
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
