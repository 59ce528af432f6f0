/** Binds a SELECT: finds its keys, aggregates and output, and splits it into the map phase and the finish phase. */

import { suggestion } from "../../errors/nearest-name.js";
import { QueryError } from "../../errors/query-error.js";
import { compareText } from "../../functions/scalar/compare-values.js";
import {
  type AggregateCall,
  ascending,
  type Expression,
  type FinishPlan,
  type OutputColumn,
  type SortKey,
} from "../../plan.js";
import { asFilter, call, connected, TRUE } from "../canonical.js";
import { refuseAmbiguous } from "../coerce.js";
import { ExpressionBinder } from "../expressions/bind-expression.js";
import { isWindowValue } from "../expressions/bind-window.js";
import { numberTypeOf } from "../json-values.js";
import { isLiteral } from "../literals.js";
import { nodeText } from "../node-text.js";
import type { SyntaxExpression, SyntaxItem, SyntaxSelect, SyntaxSource, SyntaxWindow } from "../parsing/syntax.js";
import {
  type BindingContext,
  type FieldName,
  FieldNames,
  plainContext,
  type Scope,
  type StatementContext,
  scopeOf,
} from "../scope.js";
import { sortedBy } from "../text-values.js";
import { traitsOf } from "../time-forms.js";
import { resolvedKeys } from "../tree/class-divisions.js";
import { isUngrouped } from "../tree/expression-facts.js";
import { AggregateConversions } from "./aggregate-conversions.js";
import { RowKeys, rowPlans } from "./bind-rows.js";
import { collectPodFields, FinishRewriter } from "./finish-rewriter.js";
import { conversionChecks, impliedKeysOf } from "./key-operations.js";
import type { BoundQuery, Halves, Relation } from "./relation.js";
import { type BoundItem, expandStars, outputColumns } from "./select-items.js";
import { type SelectOutput, type SelectSteps, selectSteps } from "./select-steps.js";

const SELECT = scopeOf("SELECT", true, true);
const WHERE = scopeOf("WHERE");
const GROUP_BY = scopeOf("GROUP BY");
const HAVING = scopeOf("HAVING", true);
const QUALIFY = scopeOf("QUALIFY", true, true);
const ORDER_BY = scopeOf("ORDER BY", true, true);

/** The clauses of a SELECT, bound to the columns of its source. */
interface BoundClauses {
  readonly filter: Expression | null;
  readonly items: readonly BoundItem[];
  /** In written order, without duplicates and constants. */
  readonly keys: readonly Expression[];
  readonly having: Expression | null;
  readonly qualify: Expression | null;
  readonly sortKeys: readonly SortKey[];
}

/** Throws a QueryError. */
export function bindSelect(statement: StatementContext, select: SyntaxSelect, relation: Relation): BoundQuery {
  try {
    return bindOnce(statement, select, relation);
  } catch (error) {
    // `SELECT coalesce(items.sku, '-') … GROUP BY items.sku` cannot be computed from the elements of `items`.
    if (!(error instanceof QueryError) || select.groupBy.length === 0) throw error;
    return bindOnce({ ...statement, groupsByNames: true }, select, relation);
  }
}

function bindOnce(statement: StatementContext, select: SyntaxSelect, relation: Relation): BoundQuery {
  const context = contextOf(statement, select, relation);
  const impliedKeys = impliedKeysOf(context, select);
  const binder = new ExpressionBinder({
    ...context,
    select: { source: select.source, isUngrouped: isUngrouped(select) },
    groupKeys: groupKeysOf(select),
    impliedKeys,
  });
  const clauses = bindClauses(binder, select, relation);
  const isGrouped = clauses.keys.length > 0 || binder.context.aggregates.length > 0;
  const { first, others } = isGrouped ? groupSteps(binder, select, clauses) : rowSteps(binder, select, clauses);
  const plan = relation.plan(first);
  const output = (others.at(-1) ?? first).finish.columns;
  const columns = output.map((column, index) => columnOf(binder, column, clauses.items[index]?.expression));
  const whole = others.length === 0 ? plan : { ...plan, steps: [...(plan.steps ?? []), ...others] };
  if (isGrouped || others.length > 0 || !isPlain(select)) return { plan: whole, columns };
  const named = columns.map((column, index): FieldName => {
    const definition = clauses.items[index]?.expression;
    return definition === undefined ? column : { ...column, definition };
  });
  if (nodeText(named).length > MAX_VIEW_CHARACTERS) return { plan: whole, columns };
  const { plan: planOf, time } = relation;
  const { fields } = binder.context;
  const passed = named.map((column, index): FieldName => {
    const node = clauses.items[index]?.item.expression;
    const variants = fields.hasVariants && node?.kind === "name" ? fields.get(node.name)?.variants : undefined;
    return variants === undefined ? column : { ...column, variants };
  });
  return {
    plan: whole,
    columns,
    view: { columns: passed, areColumnsOpen: false, filter: clauses.filter, time, plan: planOf },
  };
}

/**
 * Limit on a subquery that is inlined. Its expressions are copied to each use, so nesting could grow them without
 * bound.
 */
const MAX_VIEW_CHARACTERS = 64 * 1024;

const groupKeysOf = (select: SyntaxSelect): readonly SyntaxExpression[] =>
  resolvedKeys(select.distinct && select.groupBy.length === 0 ? { ...select, groupBy: "all" } : select);

/** Returns whether a SELECT only projects and filters. */
const isPlain = ({ distinct, orderBy, limit, offset }: SyntaxSelect): boolean =>
  !distinct && orderBy.length === 0 && limit === null && offset === 0;

/** Describes an output column to the enclosing query. */
function columnOf(
  binder: ExpressionBinder,
  { name, expression: { type } }: OutputColumn,
  bound: Expression | undefined,
): FieldName {
  return { name, type, ...(bound && traitsOf(bound, binder.context.aggregates)) };
}

function bindClauses(binder: ExpressionBinder, select: SyntaxSelect, relation: Relation): BoundClauses {
  const where = select.where === null ? TRUE : binder.predicate(select.where, WHERE);
  refuseExcluded(binder, select, relation);
  const items = expandStars(binder, select, relation.columns).map((item) => ({
    item,
    expression: binder.bind(item.expression, SELECT),
  }));
  const keys = bindKeys(binder, select, items);
  const having = select.having === null ? null : bindOverGroups(binder, keys, HAVING, select.having, true);
  const qualify = select.qualify === null ? null : bindOverGroups(binder, keys, QUALIFY, select.qualify, true);
  const sortKeys = select.orderBy.flatMap(({ expression: node, ...direction }): SortKey[] => {
    const sorted =
      node === "all" ? items.map(({ expression }) => expression) : [bindSortKey(binder, items, keys, node)];
    if (node !== "all") for (const expression of sorted) refuseAmbiguous(binder.context.sql, { ...node, expression });
    if (node !== "all" && sorted.some((key) => numberTypeOf(key) !== undefined)) {
      const problem = "this sort key has several numbers in some records";
      throw binder.failure("type-mismatch", node.start, `${problem}; add them with list_sum(), or unnest() them`);
    }
    return sorted.flatMap(sortedBy).map((expression) => ({ ...direction, expression }));
  });
  return {
    filter: asFilter(connected("and", [relation.filter ?? TRUE, where])),
    items,
    keys,
    having,
    qualify: qualify === null ? null : asFilter(qualify),
    sortKeys,
  };
}

/** Rejects unknown names in `* EXCLUDE`. */
function refuseExcluded(binder: ExpressionBinder, { stars }: SyntaxSelect, relation: Relation): void {
  const known = new FieldNames(relation.columns, relation.areColumnsOpen);
  for (const { excluded, end } of stars) {
    const unknown = excluded.find((name) => known.get(name) === undefined && !known.areOpen);
    if (unknown === undefined) continue;
    throw binder.failure("unknown-column", end, `unknown column "${unknown}"${suggestion(unknown, known.names())}`);
  }
}

/** Plans a query without aggregation. */
function rowSteps(binder: ExpressionBinder, select: SyntaxSelect, clauses: BoundClauses): SelectSteps {
  if (select.having !== null) {
    throw binder.failure("grouping", select.having.start, "HAVING needs GROUP BY or an aggregate; use WHERE");
  }
  const { filter, items, sortKeys } = clauses;
  const { windows } = binder.context;
  const { distinct, limit, offset } = select;
  if (windows.length > 0) {
    const columns = outputColumns(binder, items, (expression) => expression);
    const output: SelectOutput = { columns, filter: clauses.qualify, distinct, orderBy: sortKeys, limit, offset };
    return selectSteps({ kind: "rows", filter }, windows, output);
  }
  refuseQualify(binder, select);
  const rowKeys = new RowKeys(true);
  const columns = outputColumns(binder, items, (expression) => rowKeys.take(expression));
  const orderBy = sortKeys.map((key) => ({ ...key, expression: rowKeys.takeWhole(key.expression) }));
  return { first: rowPlans(filter, rowKeys, { columns, having: null, orderBy, limit, offset }), others: [] };
}

function groupSteps(binder: ExpressionBinder, select: SyntaxSelect, clauses: BoundClauses): SelectSteps {
  const { filter, keys: written, items } = clauses;
  collectPodFields(binder, written);
  const { aggregates: collected, windows } = binder.context;
  const selected = items.map(({ expression }) => expression);
  collected.push(...conversionChecks(binder.context, written, selected, clauses.having));
  const keys = [...written].sort(compareCanonical);
  const aggregates = [...collected].sort(compareCanonical);
  const indexes = collected.map((entry) => aggregates.indexOf(entry));
  const rewriter = new FinishRewriter(binder, keys, indexes);
  const rewritten = (sortKeys: readonly SortKey[], clause: string): readonly SortKey[] =>
    sortKeys.map((key) => ({ ...key, expression: rewriter.rewrite(key.expression, clause) }));
  const having = clauses.having === null ? null : asFilter(rewriter.rewrite(clauses.having, "HAVING"));
  const byKeys = rewritten(written.flatMap(sortedBy).map(ascending), "GROUP BY");
  const orderBy = rewritten(clauses.sortKeys, "ORDER BY");
  const columns = outputColumns(binder, items, (expression) => rewriter.rewrite(expression, "SELECT"));
  const { distinct, limit, offset } = select;
  const map = { filter, keys, aggregates };
  const allGroups = (needed: readonly OutputColumn[], condition: Expression | null): Halves => ({
    map,
    finish: { columns: needed, orderBy: byKeys, limit: null, offset: 0, having: condition },
  });
  // DISTINCT has no effect if every key is selected.
  const isDistinct = distinct && !keys.every((_, index) => columns.some(({ expression }) => isKey(expression, index)));
  if (windows.length === 0 && !isDistinct) {
    refuseQualify(binder, select);
    const conversions = new AggregateConversions(aggregates);
    const lateFilter = having !== null && conversions.areIn(having) ? having : null;
    if (lateFilter === null && ![...columns, ...orderBy].some(({ expression }) => conversions.areIn(expression))) {
      const finish: FinishPlan = { columns, orderBy: orderBy.length > 0 ? orderBy : byKeys, limit, offset, having };
      return { first: { map, finish }, others: [] };
    }
    const halves = (needed: readonly OutputColumn[]): Halves => allGroups(needed, lateFilter === null ? having : null);
    const output: SelectOutput = { columns, filter: lateFilter, distinct: false, orderBy, limit, offset };
    return selectSteps({ kind: "groups", conversions, halves }, [], output);
  }
  const overGroups = windows.map((window) => ({
    ...window,
    partition: window.partition.map((key) => rewriter.rewrite(key, "PARTITION BY")),
    order: rewritten(window.order, "the ORDER BY of a window"),
    operands: window.operands.map((operand) => rewriter.rewrite(operand, "a window function")),
  }));
  const qualify = clauses.qualify === null ? null : rewriter.rewrite(clauses.qualify, "QUALIFY");
  const output: SelectOutput = { columns, filter: qualify, distinct, orderBy, limit, offset };
  return selectSteps({ kind: "groups", halves: (needed) => allGroups(needed, having) }, overGroups, output);
}

const isKey = (expression: Expression, index: number): boolean =>
  expression.kind === "key" && expression.index === index;

function refuseQualify(binder: ExpressionBinder, { qualify }: SyntaxSelect): void {
  if (qualify === null) return;
  throw binder.failure("grouping", qualify.start, "QUALIFY needs a window function; use WHERE or HAVING");
}

/** Returns a binder for expressions over the rows of a source, which may use the aliases of `items`. */
export const rowBinder = (
  statement: StatementContext,
  source: SyntaxSource,
  relation: Relation,
  items: readonly SyntaxItem[] = [],
): ExpressionBinder => new ExpressionBinder(contextOf(statement, { source, items, windows: new Map() }, relation));

function contextOf(
  statement: StatementContext,
  select: Pick<SyntaxSelect, "source" | "items" | "windows">,
  relation: Relation,
): BindingContext {
  const aliases = new Map<string, SyntaxItem>();
  for (const item of select.items) {
    const name = item.alias?.toLowerCase();
    if (name !== undefined && !aliases.has(name)) aliases.set(name, item);
  }
  const windowNamed = (window: SyntaxWindow, depth = 0): SyntaxWindow => {
    if (window.base === null) return window;
    const refusal = (problem: string): QueryError => new QueryError("grouping", statement.sql, window.start, problem);
    const named = select.windows.get(window.base.toLowerCase());
    if (named === undefined)
      throw refusal(`there is no window "${window.base}"; write WINDOW ${window.base} AS (…) after HAVING`);
    if (depth === select.windows.size) throw refusal(`window "${window.base}" refers to itself`);
    const known = windowNamed(named, depth + 1);
    if (window.partitionBy.length > 0 && known.partitionBy.length > 0)
      throw refusal(`window "${window.base}" already has PARTITION BY; remove one`);
    return {
      ...known,
      partitionBy: [...known.partitionBy, ...window.partitionBy],
      orderBy: window.orderBy.length > 0 ? window.orderBy : known.orderBy,
      frame: window.frame ?? known.frame,
    };
  };
  const fields = new FieldNames(relation.columns, relation.areColumnsOpen, relation.tables);
  const qualifiers = relation.tables?.keys() ?? select.source.qualifiers.map((name) => name.toLowerCase());
  return { ...plainContext(statement, fields, qualifiers), time: relation.time ?? undefined, aliases, windowNamed };
}

/** A key that is equal in all rows. Grouping by constants alone yields one group, or none if there are no rows. */
const SAME_FOR_ALL = call("is_null", "bool", { kind: "field", type: "string", name: "_file" });

/** Returns the keys in written order, without duplicates and constants. */
function bindKeys(binder: ExpressionBinder, select: SyntaxSelect, items: readonly BoundItem[]): readonly Expression[] {
  const plain = items.filter(({ expression }) => !hasAggregate(expression));
  const isUngrouped = binder.context.windows.length === 0 && plain.length === items.length;
  const isDistinctRows = select.distinct && select.groupBy.length === 0 && isUngrouped;
  const bound =
    select.groupBy === "all" || isDistinctRows
      ? plain.map(({ expression }) => expression)
      : select.groupBy.map((node) => bindKey(binder, items, node));
  const implied = (binder.context.impliedKeys ?? []).map((node) => binder.bind(node, GROUP_BY));
  const keys = new Map([...bound, ...implied].filter((key) => !isLiteral(key)).map((key) => [nodeText(key), key]));
  return keys.size === 0 && bound.length > 0 ? [SAME_FOR_ALL] : [...keys.values()];
}

function bindKey(binder: ExpressionBinder, items: readonly BoundItem[], node: SyntaxExpression): Expression {
  const key = bindPosition(binder, items, node, "GROUP BY") ?? binder.bind(node, GROUP_BY);
  if (!hasAggregate(key)) return key;
  throw binder.failure("grouping", node.start, "GROUP BY cannot contain an aggregate");
}

/** A bare name resolves to an alias first. Inside an expression, a column takes precedence. */
function bindSortKey(
  binder: ExpressionBinder,
  items: readonly BoundItem[],
  keys: readonly Expression[],
  node: SyntaxExpression,
): Expression {
  const position = bindPosition(binder, items, node, "ORDER BY");
  if (position !== undefined) return position;
  if (node.kind === "name") return binder.bind(node, { ...ORDER_BY, aliases: "first" });
  return bindOverGroups(binder, keys, ORDER_BY, node, false);
}

/**
 * If a name is both a column and an alias, the column wins, as in DuckDB, unless it is neither grouped nor aggregated.
 * In `sum(bytes) AS bytes … HAVING bytes > 1000`, only the alias is valid.
 */
function bindOverGroups(
  binder: ExpressionBinder,
  keys: readonly Expression[],
  scope: Scope,
  node: SyntaxExpression,
  isCondition: boolean,
): Expression {
  const bind = (within: Scope): Expression =>
    isCondition ? binder.predicate(node, within) : binder.bind(node, within);
  const { aggregates, windows } = binder.context;
  const collected = [aggregates.length, windows.length] as const;
  try {
    const expression = bind(scope);
    const isUngrouped = keys.length === 0 && aggregates.length === 0;
    if (!isUngrouped) new FinishRewriter(binder, keys, []).rewrite(expression, scope.clause);
    return expression;
  } catch (error) {
    if (!(error instanceof QueryError) || error.code === "too-deep") throw error;
    [aggregates.length, windows.length] = collected;
    return bind({ ...scope, aliases: "first" });
  }
}

/** Resolves an ordinal such as `GROUP BY 2`. Returns undefined for anything but a whole number. */
function bindPosition(
  binder: ExpressionBinder,
  items: readonly BoundItem[],
  node: SyntaxExpression,
  clause: string,
): Expression | undefined {
  if (node.kind !== "number" || !/^\d+$/.test(node.text)) return undefined;
  const item = items[Number(node.text) - 1];
  if (item !== undefined) return item.expression;
  const count =
    items.length === 1 ? "there is 1 selected expression" : `there are ${items.length} selected expressions`;
  throw binder.failure("grouping", node.start, `${clause} ${node.text} is out of range: ${count}`);
}

/** Returns whether an expression contains an aggregate or a window function, and so cannot be a group key. */
function hasAggregate(expression: Expression): boolean {
  if (expression.kind === "aggregate" || isWindowValue(expression)) return true;
  return expression.kind === "call" && expression.arguments.some(hasAggregate);
}

function compareCanonical(left: Expression | AggregateCall, right: Expression | AggregateCall): number {
  return compareText(nodeText(left), nodeText(right));
}
