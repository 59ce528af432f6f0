/**
 * Chooses how a JOIN runs. The start of the right side is read first, as a separate query. If that query returns all rows,
 * they become constants, and a lookup joins them during the scan of the left side if their keys are unique. Any other JOIN is a
 * hash join (docs/internals/decisions/0124-joins.md).
 */

import type { RowSequence } from "../../../job/result.js";
import { ConstantTable } from "../../constant-table.js";
import { QueryError } from "../../errors/query-error.js";
import { synonymsOf } from "../../formats/model/synonyms.js";
import { lastStageOf, type MapPlan, type QueryPlan, type RowStage } from "../../plan.js";
import { TRUE } from "../canonical.js";
import type { SyntaxJoin } from "../parsing/syntax.js";
import type { FieldName } from "../scope.js";
import { definitionOf, type StatementContext } from "../scope.js";
import { RowKeys, rowPlans } from "../selects/bind-rows.js";
import { filtered, type Relation } from "../selects/relation.js";
import { shownFields } from "../selects/select-items.js";
import { hashJoinRelation } from "./hash-join-relation.js";
import { bindCondition, sideOf } from "./join-condition.js";
import { Lookup } from "./lookup-join.js";
import { joinedWithKeys, onlyInequality } from "./semi-join.js";

/** The right side of a JOIN. */
export interface JoinedTable {
  readonly relation: Relation;
  /** All rows, if they are few. `relation` then reads these instead of the logs. */
  readonly rows?: RowSequence;
}

/** Limits on the rows of a lookup. That for log records is lower, because they can be long, and each thread collects that many. */
const MAX_TABLE_ROWS = 2 ** 17;
const MAX_LOG_ROWS = 2 ** 14;
/** Each side has its own tables in every thread. */
const MAX_JOINED_SCANS = 16;

/** Throws a QueryError. */
export function bindJoin(statement: StatementContext, join: SyntaxJoin, left: Relation, table: JoinedTable): Relation {
  const { relation: right, rows } = table;
  const condition = bindCondition(statement, join, left, right);
  const needsOnlyKeys = join.filter !== undefined && condition.others.every((other) => sideOf(other) !== undefined);
  const needsOnlyExtremes = join.filter !== undefined && onlyInequality(condition) !== undefined;
  if (needsOnlyExtremes || (rows === undefined && needsOnlyKeys && condition.keys.length > 0))
    return joinedWithKeys(join, left, right, condition);
  if (rows === undefined) return hashJoinRelation(join, { left, right }, condition);
  const lookup = new Lookup(
    condition,
    ConstantTable.of(
      rows,
      right.columns.map(({ type }) => type),
    ),
  );
  if (join.filter !== undefined && (needsOnlyKeys || lookup.isUnique)) return lookup.joined(join, left, right.columns);
  const { keeps } = join;
  if (lookup.isUnique && (keeps === "matches" || keeps === "left")) {
    return { ...lookup.joined(join, left, right.columns), areColumnsOpen: left.areColumnsOpen || right.areColumnsOpen };
  }
  // The scan can still drop the rows that have no match.
  const candidates = keeps === "matches" || keeps === "right" ? filtered(left, [lookup.isFound]) : left;
  return hashJoinRelation(join, { left: candidates, right }, condition);
}

/** Returns the columns of logs that a statement may read, given the names in its text. */
export function namedColumns(
  columns: readonly FieldName[],
  names: readonly string[],
  hasStar: boolean,
): readonly FieldName[] {
  const wanted = new Set(names.flatMap((name) => [name, ...synonymsOf(name)]).map((name) => name.toLowerCase()));
  const shown = new Set(hasStar ? shownFields(columns) : []);
  return columns.filter((column) => shown.has(column) || wanted.has(column.name.toLowerCase()));
}

/** Plans the query that reads `columns` of the first rows of a right side: one more than a lookup can have. */
export function startOf(
  right: Relation,
  columns: readonly FieldName[],
  isLog: (from: string | null) => boolean,
): QueryPlan {
  const rowKeys = new RowKeys();
  const values = columns.length === 0 ? [TRUE] : columns.map(definitionOf);
  const output = values.map((value, index) => ({
    name: columns[index]?.name ?? "row",
    expression: rowKeys.take(value),
  }));
  const planOf = (maxPartRows: number): QueryPlan => {
    const finish = { columns: output, having: null, orderBy: [], limit: maxPartRows + 1, offset: 0 };
    return { ...right.plan(rowPlans(right.filter, rowKeys, finish)), maxPartRows };
  };
  const plan = planOf(MAX_TABLE_ROWS);
  return plan.steps === undefined && isLog(plan.from) ? planOf(MAX_LOG_ROWS) : plan;
}

/**
 * Like {@link startOf}, for a subquery that ends with GROUP BY or aggregates. Returns undefined for any other. It adds no stage,
 * because a stage cannot read sums beyond 64 bits.
 */
export function startOfGroups(plan: QueryPlan): QueryPlan | undefined {
  const { map, finish } = lastStageOf(plan);
  if (map.rows !== undefined) return undefined;
  const limited = { ...finish, limit: Math.min(finish.limit ?? Number.POSITIVE_INFINITY, MAX_TABLE_ROWS + 1) };
  const steps = plan.steps?.map((step, index, all) => (index === all.length - 1 ? { ...step, finish: limited } : step));
  return { ...plan, ...(steps?.length ? { steps } : { finish: limited }), maxPartRows: MAX_TABLE_ROWS };
}

/** Adds the scans of the right sides of all hash joins to the scan of `plan`. Throws a QueryError. */
export function withJoinedScans(sql: string, plan: QueryPlan): QueryPlan {
  const also: MapPlan[] = [];
  const scanOf = ({ map, from }: QueryPlan): MapPlan => ({ ...map, input: { from } });
  const numbered = (query: QueryPlan): QueryPlan => {
    const steps = query.steps?.map((step): RowStage => {
      if (step.join === undefined) return step;
      const { right } = step.join;
      // Constant rows come from a stage after a scan that returns nothing.
      const scan = right.map.rows?.limit === 0 ? {} : { scan: also.push(scanOf(right)) - 1 };
      if (also.length > MAX_JOINED_SCANS) {
        throw new QueryError("too-deep", sql, 0, `a query can join at most ${MAX_JOINED_SCANS + 1} large tables`);
      }
      return { ...step, join: { ...step.join, ...scan, right: numbered(right) } };
    });
    return steps === undefined ? query : { ...query, steps };
  };
  const whole = numbered(plan);
  if (also.length === 0) return whole;
  if (also.some((map) => map.ofUnparsed !== plan.map.ofUnparsed || map.withUnparsed !== plan.map.withUnparsed)) {
    const problem = "unparsed() and records() can be joined with other logs only if the right side is small";
    throw new QueryError("not-supported", sql, 0, `${problem}; filter or group it in a subquery`);
  }
  return { ...whole, map: { ...scanOf(plan), also } };
}
