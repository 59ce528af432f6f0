import type { RowSequence } from "../../../job/result.js";
import { QueryError } from "../../errors/query-error.js";
import type { Unnest } from "../../plan.js";
import { quoteOperand } from "../coerce.js";
import { isAggregateName } from "../expressions/bind-call.js";
import { jsonOperand, unnestedName } from "../expressions/bind-lists.js";
import type { Binder } from "../expressions/binder.js";
import { columnsOf, tablesOf } from "../joins/join-columns.js";
import { inJoinOrder } from "../joins/join-order.js";
import { elementOf, listOf } from "../json-values.js";
import type { SyntaxExpression, SyntaxFunction, SyntaxJoin, SyntaxNode, SyntaxSelect } from "../parsing/syntax.js";
import { leftJoinNode } from "../parsing/syntax.js";
import { outputExpressions } from "../parsing/syntax-parts.js";
import type { FieldName } from "../scope.js";
import { type StatementContext, scopeOf } from "../scope.js";
import { POSITION } from "../selects/bind-rows.js";
import { rowBinder } from "../selects/bind-select.js";
import { bindSeries } from "../selects/bind-series.js";
import { bindValues } from "../selects/bind-values.js";
import type { Relation } from "../selects/relation.js";
import { withHiddenColumn } from "../selects/relation.js";
import { holdsOf } from "../text-values.js";
import { functionOf, isWindowCall, normalized } from "../tree/expression-facts.js";
import { partsOf } from "../tree/walk.js";
import type { JoinedTable } from "./bind-join.js";

/** Each one needs a sort key, and multiplies the rows. */
const MAX_UNNESTS = 8;

interface Unnested {
  /** The repeated rows, without the new columns. */
  readonly rows: Relation;
  readonly element: Omit<FieldName, "name">;
  readonly ordinal: Omit<FieldName, "name">;
}

function unnested(
  binder: Binder,
  source: Relation,
  operands: readonly SyntaxExpression[],
  start: number,
  keepsEmpty: boolean,
): Unnested {
  const [operand, other] = operands;
  if (operand === undefined || other !== undefined)
    throw binder.failure("type-mismatch", start, "unnest() takes one list");
  const written = binder.operand(operand, scopeOf("unnest(); compute it in a subquery"));
  const list = jsonOperand(binder, written);
  const name = `unnest(${quoteOperand(binder.context.sql, written)}) at ${start}`;
  const unnest: Unnest = {
    list: listOf(list),
    element: { kind: "field", type: "string", name },
    ordinal: { kind: "field", type: "i64", name: `ordinality of ${name}` },
    keepsEmpty,
  };
  const plan: Relation["plan"] = ({ map, finish }) => {
    const unnests = [unnest, ...(map.unnests ?? [])];
    if (unnests.length > MAX_UNNESTS)
      throw binder.failure("too-deep", start, `a query can unnest at most ${MAX_UNNESTS} lists at once`);
    const [first, ...others] = inJoinOrder({ map: { ...map, unnests }, finish }, [POSITION]);
    const whole = source.plan(first);
    return others.length === 0 ? whole : { ...whole, steps: [...(whole.steps ?? []), ...others] };
  };
  const { order: _, ...rows } = source;
  const definition = elementOf(list, unnest.element);
  const holds = holdsOf(definition);
  return {
    rows: { ...rows, plan },
    element: { type: "string", definition, ...(holds && { holds }) },
    ordinal: { type: "i64", definition: unnest.ordinal },
  };
}

/** Names the columns of a function. Without a column list, its alias also names the first, as in PostgreSQL. */
function functionColumns(
  sql: string,
  { name, columnNames, qualifiers: [alias = name], start }: SyntaxFunction,
  values: readonly Omit<FieldName, "name">[],
): readonly FieldName[] {
  if (columnNames !== null && columnNames.length > values.length) {
    throw new QueryError(
      "grouping",
      sql,
      start,
      `${columnNames.length} names for the ${values.length} columns of ${name}()`,
    );
  }
  const columns = values.map((value, index) => ({
    ...value,
    name: columnNames?.[index] ?? (index === 0 ? alias : "ordinality"),
  }));
  return columnNames !== null || alias === name
    ? columns
    : [...columns, ...columns.slice(0, 1).map((column) => ({ ...column, name, isHidden: true }))];
}

/** Binds `left, unnest(…)`, where `right` is the right side of `join`. Throws a QueryError. */
export function unnestJoin(
  statement: StatementContext,
  join: SyntaxJoin,
  right: SyntaxFunction,
  left: Relation,
): Relation {
  const { keeps, on, using, filter, start } = join;
  if (
    (keeps !== "matches" && keeps !== "left") ||
    filter !== undefined ||
    using.length > 0 ||
    !(on === null || (on.kind === "boolean" && on.value))
  ) {
    throw new QueryError(
      "not-supported",
      statement.sql,
      start,
      "join unnest() with a comma, CROSS JOIN or LEFT JOIN … ON true, and put conditions in WHERE",
    );
  }
  const { rows, element, ordinal } = unnested(
    rowBinder(statement, join.left, left),
    left,
    right.arguments,
    right.start,
    keeps === "left",
  );
  const added = functionColumns(statement.sql, right, right.hasOrdinality ? [element, ordinal] : [element]);
  return { ...rows, columns: columnsOf(join, left, added), tables: tablesOf(join, left, added) };
}

/** Adds a hidden column for each `unnest` in a select list. Throws a QueryError. */
export function withSelectedUnnests(statement: StatementContext, select: SyntaxSelect, source: Relation): Relation {
  const ownParts = (roots: readonly (SyntaxExpression | null)[]) =>
    partsOf(roots, (part) => "id" in part || isAggregateName(functionOf(part)));
  const callsIn = (roots: readonly SyntaxExpression[]): readonly SyntaxNode<"call">[] =>
    ownParts(roots).filter((part): part is SyntaxNode<"call"> => functionOf(part) === "unnest");
  const roots = outputExpressions(select);
  const elements = new Map<string, Unnested["element"]>();
  let relation = source;
  for (const node of callsIn(roots).toReversed()) {
    let element = elements.get(normalized(node));
    if (element === undefined) {
      // DuckDB pairs the elements of several lists, and computes windows first.
      if (
        callsIn(node.call.arguments).length < elements.size ||
        ownParts([...roots, select.qualify]).some(isWindowCall)
      ) {
        const problem = "a select list can unnest only one list, and then has no window function";
        throw new QueryError(
          "not-supported",
          statement.sql,
          node.start,
          `${problem}; write FROM logs, unnest(a) WITH ORDINALITY AS t(x, n), and b[n] for a second list`,
        );
      }
      ({ rows: relation, element } = unnested(
        rowBinder(statement, select.source, relation, select.items),
        relation,
        node.call.arguments,
        node.start,
        false,
      ));
      elements.set(normalized(node), element);
    }
    relation = withHiddenColumn(relation, { ...element, name: unnestedName(node) });
  }
  return relation;
}

/** Resolves a function that reads no other table. `tableOf` wraps constant rows. Throws a QueryError. */
export function functionTable(
  statement: StatementContext,
  source: SyntaxFunction,
  tableOf: (columns: readonly FieldName[], rows: RowSequence) => Relation,
): JoinedTable {
  const oneRow = tableOf([], [[]]);
  if (source.name === "unnest") {
    const cross = leftJoinNode({ ...source, qualifiers: [] }, source, null, source.start);
    const join = { ...cross, keeps: "matches", qualifiers: source.qualifiers } as const;
    return { relation: unnestJoin(statement, join, source, oneRow) };
  }
  if (source.name === "values") {
    const { columns, rows } = bindValues(rowBinder(statement, source, oneRow), source);
    return { relation: tableOf(columns, rows), rows };
  }
  const series = bindSeries(rowBinder(statement, source, oneRow), source);
  const columns = functionColumns(statement.sql, source, [{ type: series.type }]);
  const rows = series.values.map((value) => columns.map(() => value));
  return { relation: tableOf(columns, rows), rows };
}
