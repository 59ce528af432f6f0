/** A hash join of two materialized tables. It supports every join type and duplicate keys. */

import type { Value } from "../../../job/result.js";
import { keyOfLookup } from "../../functions/scalar/lookup.js";
import { innerName } from "../../plan.js";
import type { SyntaxJoin, SyntaxSource } from "../parsing/syntax.js";
import { QueryError } from "../query-error.js";
import type { FieldName } from "../scope.js";
import {
  bindPairs,
  columnsOf,
  type JoinedTable,
  LOOKUP_MARK,
  placeholdersFor,
  tablesOf,
  valuesOfRows,
} from "./bind-join.js";
import type { StatementContext } from "./bind-select.js";
import { commonColumn } from "./common-column.js";
import type { Relation } from "./relation.js";

type Row = readonly Value[];

const LEFT_MARK = innerName("left ");
/** Limits on the result, which becomes a constant in the plan. */
const MAX_ROWS = 1_000_000;
const MAX_VALUES = 10_000_000;

interface JoinedRows {
  /** The joined rows, with internal column names. */
  readonly part: { readonly columns: readonly FieldName[]; readonly rows: readonly Row[] };
  /** Exposes a relation over those rows to the enclosing query. */
  over(relation: Relation): Relation;
}

/** The result is empty until both tables are available. Throws a QueryError. */
export function joinedRows(
  statement: StatementContext,
  join: SyntaxJoin,
  left: JoinedTable,
  right: JoinedTable,
): JoinedRows {
  const leftRelation = { columns: placeholdersFor(left.columns, LEFT_MARK), areColumnsOpen: false };
  const rightColumns = placeholdersFor(right.columns, LOOKUP_MARK);
  const pairs = bindPairs(statement, join, leftRelation, rightColumns);
  const [leftRows, rightRows] = [left.rows ?? [], right.rows ?? []];
  const leftKeys = valuesOfRows(
    pairs.map((pair) => pair.left),
    LEFT_MARK,
    leftRows,
  );
  const rightKeys = valuesOfRows(
    pairs.map((pair) => pair.right),
    LOOKUP_MARK,
    rightRows,
  );
  const maxRows = Math.min(MAX_ROWS, Math.floor(MAX_VALUES / (left.columns.length + right.columns.length)));
  const matches = matchesOf(statement.sql, join, maxRows, [leftRows.length, leftKeys], [rightRows.length, rightKeys]);
  const nothing = (columns: readonly FieldName[]): Row => columns.map(() => null);
  const shared = join.using.map((name) => [columnIndex(left.columns, name), columnIndex(right.columns, name)] as const);
  const rows = matches.map(([leftRow, rightRow]): Row => {
    const cells = (leftRow === undefined ? undefined : leftRows[leftRow]) ?? nothing(left.columns);
    const others = (rightRow === undefined ? undefined : rightRows[rightRow]) ?? nothing(right.columns);
    return [...cells, ...others, ...shared.map(([index, other]) => cells[index] ?? others[other] ?? null)];
  });
  const known = new Set<string>();
  const [first, second] = [
    uniqueFields(left.columns, join.left, known),
    uniqueFields(right.columns, join.right, known),
  ];
  const usingColumns = shared.flatMap(([index, other]) => {
    const [own, others] = [left.columns[index], right.columns[other]];
    return own === undefined || others === undefined ? [] : [commonColumn(own, others) ?? own];
  });
  const sharedColumns = uniqueFields(usingColumns, { qualifiers: [] }, known).map((column) => ({
    ...column,
    isShared: true,
  }));
  // A USING column comes from the left table, unless unmatched rows of the right table are kept.
  const usesLeftKeys = join.keeps === "matches" || join.keeps === "left";
  const sharedOrOwn = (column: FieldName): FieldName =>
    (usesLeftKeys ? undefined : sharedColumns.find(({ name }) => name === column.name)) ?? column;
  const inner = [...first, ...second, ...sharedColumns].map(({ definition, ...column }): FieldName => {
    return { ...column, name: definition?.kind === "field" ? definition.name : column.name };
  });
  return {
    part: { columns: inner, rows },
    over: (relation) => ({
      ...relation,
      columns: columnsOf(join, { columns: first.map(sharedOrOwn) }, second),
      tables: tablesOf(join, { columns: first }, second),
    }),
  };
}

/**
 * Maps columns to fields with unique, table-qualified names, which may appear in messages. `known` has the names in
 * use.
 */
function uniqueFields(
  columns: readonly FieldName[],
  { qualifiers }: Pick<SyntaxSource, "qualifiers">,
  known: Set<string>,
): readonly FieldName[] {
  return columns.map((column): FieldName => {
    const { type, holds } = column;
    let name = [...qualifiers.slice(-1), column.name].join(".");
    while (known.has(name)) name += "_";
    known.add(name);
    return { ...column, definition: { kind: "field", type, name, ...(holds === undefined ? {} : { holds }) } };
  });
}

const columnIndex = (columns: readonly FieldName[], wanted: string): number =>
  columns.findIndex(({ name }) => name.toLowerCase() === wanted.toLowerCase());

/** The row count of a table, and the readers of its join keys. */
type KeyedRows = readonly [count: number, keys: readonly ((row: number) => Value)[]];

/** A pair of row indexes. One is undefined for an unmatched row in an outer join. */
type Match = readonly [left: number | undefined, right: number | undefined];

function matchesOf(
  sql: string,
  { keeps, start }: SyntaxJoin,
  maxRows: number,
  [leftCount, leftKeys]: KeyedRows,
  [rightCount, rightKeys]: KeyedRows,
): readonly Match[] {
  const byKey = new Map<string, number[]>();
  for (let row = 0; row < rightCount; row += 1) {
    const key = keyOf(rightKeys, row);
    const bucket = key === undefined ? undefined : byKey.get(key);
    if (bucket !== undefined) bucket.push(row);
    else if (key !== undefined) byKey.set(key, [row]);
  }
  const matches: Match[] = [];
  const matched = new Set<number>();
  for (let row = 0; row < leftCount; row += 1) {
    const found = byKey.get(keyOf(leftKeys, row) ?? "") ?? [];
    if (matches.length + found.length > maxRows) {
      const problem = `this JOIN returns more than ${maxRows} rows`;
      throw new QueryError("too-long", sql, start, `${problem}; group or filter the tables in their subqueries`);
    }
    for (const other of found) {
      matches.push([row, other]);
      matched.add(other);
    }
    if (found.length === 0 && (keeps === "left" || keeps === "both")) matches.push([row, undefined]);
  }
  if (keeps === "left" || keeps === "matches") return matches;
  const others = Array.from({ length: rightCount }, (_, row) => row).filter((row) => !matched.has(row));
  return [...matches, ...others.map((row): Match => [undefined, row])];
}

/** Returns undefined if a key is NULL, which equals nothing. */
function keyOf(keys: KeyedRows[1], row: number): string | undefined {
  const values = keys.map((read) => read(row));
  return values.includes(null) ? undefined : keyOfLookup(values);
}
