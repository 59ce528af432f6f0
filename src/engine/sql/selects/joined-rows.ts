/** JOIN of two small tables, of any kind and with several rows for a value: both are known, and so is what they make together. */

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
  standingFor,
  tablesOf,
  valuesOfRows,
} from "./bind-join.js";
import type { Surroundings } from "./bind-select.js";
import { commonColumn } from "./common-column.js";
import type { Relation } from "./relation.js";

type Row = readonly Value[];

const LEFT_MARK = innerName("left ");
/** They are constants of the plan. */
const MAX_ROWS = 1_000_000;
const MAX_VALUES = 10_000_000;

interface JoinedRows {
  /** Their rows, with columns of inner names. */
  readonly part: { readonly columns: readonly FieldName[]; readonly rows: readonly Row[] };
  /** What a relation of that part is to the query around the JOIN. */
  over(relation: Relation): Relation;
}

/** Throws a QueryError. Without the rows of one of the tables there are none. */
export function joinedRows(
  surroundings: Surroundings,
  join: SyntaxJoin,
  left: JoinedTable,
  right: JoinedTable,
): JoinedRows {
  const ofLeft = { columns: standingFor(left.columns, LEFT_MARK), areColumnsOpen: false };
  const ofRight = standingFor(right.columns, LOOKUP_MARK);
  const pairs = bindPairs(surroundings, join, ofLeft, ofRight);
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
  const matches = matchesOf(
    surroundings.sql,
    join,
    maxRows,
    [leftRows.length, leftKeys],
    [rightRows.length, rightKeys],
  );
  const nothing = (columns: readonly FieldName[]): Row => columns.map(() => null);
  const shared = join.using.map((name) => [placeOf(left.columns, name), placeOf(right.columns, name)] as const);
  const rows = matches.map(([leftRow, rightRow]): Row => {
    const cells = (leftRow === undefined ? undefined : leftRows[leftRow]) ?? nothing(left.columns);
    const others = (rightRow === undefined ? undefined : rightRows[rightRow]) ?? nothing(right.columns);
    return [...cells, ...others, ...shared.map(([place, other]) => cells[place] ?? others[other] ?? null)];
  });
  const known = new Set<string>();
  const [first, second] = [
    standingApart(left.columns, join.left, known),
    standingApart(right.columns, join.right, known),
  ];
  const ofBoth = shared.flatMap(([place, other]) => {
    const [own, others] = [left.columns[place], right.columns[other]];
    return own === undefined || others === undefined ? [] : [commonColumn(own, others) ?? own];
  });
  const sharedColumns = standingApart(ofBoth, { qualifiers: [] }, known).map((column) => ({
    ...column,
    isShared: true,
  }));
  // The first table has them all, unless rows of the second are kept without a match.
  const isOfFirst = join.keeps === "matches" || join.keeps === "left";
  const sharedOrOwn = (column: FieldName): FieldName =>
    (isOfFirst ? undefined : sharedColumns.find(({ name }) => name === column.name)) ?? column;
  const inner = [...first, ...second, ...sharedColumns].map(({ stands, ...column }): FieldName => {
    return { ...column, name: stands?.kind === "field" ? stands.name : column.name };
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

/** Columns that stand for fields with the names of their tables in front, which messages may show. `known`: names that are taken. */
function standingApart(
  columns: readonly FieldName[],
  { qualifiers }: Pick<SyntaxSource, "qualifiers">,
  known: Set<string>,
): readonly FieldName[] {
  return columns.map((column): FieldName => {
    const { type, holds } = column;
    let name = [...qualifiers.slice(-1), column.name].join(".");
    while (known.has(name)) name += "_";
    known.add(name);
    return { ...column, stands: { kind: "field", type, name, ...(holds === undefined ? {} : { holds }) } };
  });
}

const placeOf = (columns: readonly FieldName[], wanted: string): number =>
  columns.findIndex(({ name }) => name.toLowerCase() === wanted.toLowerCase());

/** How many rows a table has, and what must be equal of each. */
type KeyedRows = readonly [count: number, keys: readonly ((row: number) => Value)[]];

/** Numbers of rows that go together; undefined for one that is kept without a match. */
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
    const alike = key === undefined ? undefined : byKey.get(key);
    if (alike !== undefined) alike.push(row);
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

/** Undefined where one of the values is NULL, which equals nothing. */
function keyOf(keys: KeyedRows[1], row: number): string | undefined {
  const values = keys.map((read) => read(row));
  return values.includes(null) ? undefined : keyOfLookup(values);
}
