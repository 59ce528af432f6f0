/**
 * Binds a statement with its CTEs, subqueries and set operations. A plan scans the logs once. If several SELECTs read
 * logs, all but one run first as separate queries, and their results are embedded in the plans that follow.
 */

import type { RowSequence } from "../../job/result.js";
import { QueryError, type QueryErrorCode } from "../errors/query-error.js";
import type { Expression, QueryPlan } from "../plan.js";
import { innerName } from "../plan.js";
import type { TimeZone } from "../time/time-zone.js";
import { call, negated } from "./canonical.js";
import { type CompileOptions, CUSTOM_COUNTRIES } from "./compile-options.js";
import { ExpansionBudget } from "./expansion-budget.js";
import { zoneOf } from "./expressions/bind-zone.js";
import { asOfRelation } from "./joins/asof-join.js";
import { bindJoin, type JoinedTable, namedColumns, startOf, startOfGroups } from "./joins/bind-join.js";
import { existsName } from "./joins/correlated-exists.js";
import { asCorrelationError } from "./joins/correlated-values.js";
import { withPrecedence } from "./joins/join-columns.js";
import { withoutLateralNames, withoutOuterStars } from "./joins/outer-names.js";
import { foundValueName, semiJoinRelation } from "./joins/semi-join.js";
import { functionTable, unnestJoin } from "./joins/unnest-relation.js";
import { listOf } from "./json-values.js";
import { literalOf } from "./literals.js";
import type { SyntaxStatement } from "./parsing/parse-query.js";
import type {
  SyntaxFunction,
  SyntaxIntersectOrExcept,
  SyntaxJoin,
  SyntaxLogs,
  SyntaxNode,
  SyntaxQuery,
  SyntaxSelect,
  SyntaxSource,
  SyntaxTable,
  SyntaxUnion,
} from "./parsing/syntax.js";
import type { FieldName, JoinedList, OuterScope, Subqueries, SubqueryValues } from "./scope.js";
import { definitionOf, type StatementContext } from "./scope.js";
import { selectRows } from "./select-rows.js";
import { RowKeys, rowPlans } from "./selects/bind-rows.js";
import { bindSelect } from "./selects/bind-select.js";
import { commonColumns } from "./selects/common-column.js";
import { constantOf, withoutWideIntegers } from "./selects/constant-of.js";
import { MISFIT_PART, NeedsScan, type Scan, ScannedTypes } from "./selects/element-types.js";
import { allOf, markedColumns, setOperationSelects } from "./selects/intersect-except.js";
import { type BoundQuery, logsRelation, queryRelation, type Relation, withSelectedTime } from "./selects/relation.js";
import { shownFields } from "./selects/select-items.js";
import { alignedByName, type SubqueryResult } from "./selects/union-by-name.js";
import { holding, holdsList } from "./text-values.js";
import { withOwnQualifiers } from "./tree/table-names.js";

/** The right side of a JOIN is numbered by its position in the text, above the numbers of all subqueries. */
const JOIN_PARTS = 2 ** 24;
/** Added to the number of a subquery of IN whose result may be dropped for its size. */
const LIST_PARTS = 2 ** 25;

/** A table that is embedded in the plan. `rows` is undefined until its query has run. */
interface Constants {
  readonly columns: readonly FieldName[];
  readonly rows: RowSequence | undefined;
}

export class QueryBinder implements Subqueries {
  /** Undefined for UTC. */
  readonly zone: TimeZone | undefined;
  readonly #sql: string;
  readonly #statement: SyntaxStatement;
  readonly #options: CompileOptions;
  readonly #results = new Map<number, SubqueryResult>();
  /** By query number. A CTE is bound once, however often it is referenced, and a failed subquery is not retried. */
  readonly #bound = new Map<number, BoundQuery | QueryError>();
  readonly #budget: ExpansionBudget;
  /** The INs of the current SELECT that have too many values, and are not joined yet. Undefined outside its clauses. */
  #longLists: Set<SyntaxNode<"in-query">> | undefined;
  /** The plan of the first subquery that has not run yet. */
  pending: QueryPlan | undefined;
  /** Whether the type of some elements comes from a sample alone. */
  hasAssumed = false;

  constructor(sql: string, statement: SyntaxStatement, options: CompileOptions) {
    this.#sql = sql;
    this.#budget = new ExpansionBudget(sql);
    this.#statement = statement;
    this.#options = options;
    this.zone = zoneOf(sql, options.timeZone);
  }

  /** Throws a QueryError. */
  bind(query: SyntaxQuery): BoundQuery {
    const known = this.#bound.get(query.id);
    if (known instanceof QueryError) throw known;
    if (known !== undefined) return known;
    try {
      const bound = this.#budget.nested(query.start, () => this.#bindQuery(query));
      this.#bound.set(query.id, bound);
      return bound;
    } catch (error) {
      if (error instanceof QueryError) this.#bound.set(query.id, error);
      throw error;
    }
  }

  #bindQuery(query: SyntaxQuery): BoundQuery {
    if (query.kind === "select") return this.#bindWithLists(query);
    return this.#bindSelect(allOf(query), query.kind === "union" ? this.#unionOf(query) : this.#comparisonOf(query));
  }

  value(query: SyntaxQuery, outer: OuterScope): Expression {
    const { column, values } = this.#valuesOf(query, this.#resultOf(query, outer));
    const type = column.type;
    if (values === undefined) return { kind: "field", type, name: innerName(`part ${query.id}`) };
    if (values.length <= 1) {
      const constant = constantOf(column, values[0] ?? null);
      return holdsList(definitionOf(column)) ? holding(listOf(constant), column.holds ?? "lists") : constant;
    }
    const problem = `this subquery returns ${values.length} rows where one value is needed`;
    throw this.#failure("grouping", query.start, `${problem}; add LIMIT 1 or an aggregate, or write IN (SELECT …)`);
  }

  list(node: SyntaxNode<"in-query">, outer: OuterScope): SubqueryValues | JoinedList {
    const { query } = node;
    const { maxListValues, parts } = this.#options;
    const longLists = this.#longLists;
    if (maxListValues === undefined || longLists === undefined)
      return this.#valuesOf(query, this.#resultOf(query, outer));
    const { plan, columns } = this.#bindWithin(query, outer);
    const part = LIST_PARTS + query.id;
    const table = parts?.get(part);
    if (table === undefined) this.pending ??= { ...plan, part, maxListValues };
    const rows = table && [...table.rows];
    if (rows?.[0]?.length !== 0) return this.#valuesOf(query, { columns, rows });
    const found = outer.fields.get(foundValueName(node));
    if (found !== undefined) return { found: definitionOf(found), hasNull: rows.length > 1 };
    longLists.add(node);
    return this.#valuesOf(query, { columns, rows: undefined });
  }

  #valuesOf(query: SyntaxQuery, { columns, rows }: SubqueryResult): SubqueryValues {
    const [column] = columns;
    if (column === undefined || columns.length > 1) {
      throw this.#failure("grouping", query.start, `this subquery has ${columns.length} columns where one is needed`);
    }
    return { column, values: rows?.map(([value = null]) => value) };
  }

  exists(query: SyntaxQuery, outer: OuterScope): Expression {
    const joined = outer.fields.get(existsName(query))?.definition;
    if (joined?.kind === "literal") return literalOf("bool", joined.value !== null);
    if (joined !== undefined) return negated(call("is_null", "bool", joined));
    const { rows } = this.#resultOf(
      { ...withoutOuterStars(query, outer), limit: Math.min(1, query.limit ?? 1) },
      outer,
    );
    if (rows === undefined) return { kind: "field", type: "bool", name: innerName(`part ${query.id}`) };
    return literalOf("bool", rows.length > 0);
  }

  /** Binds a SELECT again if an IN has too many values: with a join, or else with all values in memory. */
  #bindWithLists(written: SyntaxSelect): BoundQuery {
    const { select, rows: relation } = this.#collecting(undefined, () =>
      selectRows(this.#context, written, {
        own: (source, hasStar) => this.#relationOf(source, hasStar),
        relation: (source) => (source.kind === "query" ? this.#subqueryOf(source) : this.#relationOf(source)),
        table: (source) => this.#joinedOf(source, false),
      }),
    );
    const longLists = new Set<SyntaxNode<"in-query">>();
    const bound = this.#bindSelect(select, relation, longLists);
    if (longLists.size === 0 || this.pending !== undefined) return bound;
    try {
      let joined: Relation | undefined = relation;
      for (const node of longLists) {
        const list = this.bind(node.query);
        const { withUnparsed, ofUnparsed } = list.plan.map;
        const sharesScan = withUnparsed === bound.plan.map.withUnparsed && ofUnparsed === bound.plan.map.ofUnparsed;
        joined = joined && sharesScan ? semiJoinRelation(this.#context, select.source, joined, node, list) : undefined;
      }
      if (joined !== undefined) return this.#bindSelect(select, joined, new Set());
    } catch (error) {
      // The IN applies to groups or windows, not to the rows of the source.
      if (!(error instanceof QueryError)) throw error;
    }
    return this.#bindSelect(select, relation);
  }

  #bindSelect(select: SyntaxSelect, relation: Relation, longLists?: Set<SyntaxNode<"in-query">>): BoundQuery {
    const { id, source } = select;
    const showsRecords = source.kind === "logs" && source.readsAll === true;
    return this.#collecting(longLists, () =>
      this.#withTypes(relation, `select ${id}`, showsRecords, (context) => bindSelect(context, select, relation)),
    );
  }

  /** Runs `bind` with the types of the elements in `rows`. Without `parts`, the caller only checks the query, and scans nothing. */
  #withTypes<Bound>(
    rows: Relation,
    name: string,
    showsRecords: boolean,
    bind: (context: StatementContext) => Bound,
  ): Bound {
    const { parts } = this.#options;
    const scan: Scan = (plan, isOptional) => {
      const isMissing = parts?.has(plan.part) === false;
      if (isMissing && (!isOptional || parts.has(MISFIT_PART))) throw new NeedsScan(this.pending ?? plan);
      this.hasAssumed ||= isMissing;
      return [...(parts?.get(plan.part)?.rows ?? [])];
    };
    const elementTypes = new ScannedTypes(rows, `${name} ${this.#sql}`, scan, showsRecords);
    return elementTypes.binding(() => bind({ ...this.#context, elementTypes }));
  }

  #collecting<Result>(longLists: Set<SyntaxNode<"in-query">> | undefined, bind: () => Result): Result {
    const outer = this.#longLists;
    this.#longLists = longLists;
    try {
      return bind();
    } finally {
      this.#longLists = outer;
    }
  }

  get #context(): StatementContext {
    const { nowMs, lookups, mayBeColumn, mayHaveColumn, onAlias, perLog, arrayKeys } = this.#options;
    const [[countries] = []] = lookups?.get(CUSTOM_COUNTRIES)?.rows ?? [];
    return {
      sql: this.#sql,
      nowMs,
      zone: this.zone,
      subqueries: this,
      budget: this.#budget,
      countries: countries?.toString(),
      mayBeColumn,
      mayHaveColumn,
      onAlias,
      perLog,
      arrayKeys,
    };
  }

  /** `hasStar` says whether the enclosing SELECT has a `*`. */
  #joinOf(written: SyntaxJoin, hasStar: boolean): Relation {
    const join = withOwnQualifiers(written);
    if (join.right.kind === "function" && join.right.name === "unnest")
      return unnestJoin(this.#context, join, join.right, this.#relationOf(join.left, hasStar));
    const bindLeft = (): Relation =>
      join.left.kind === "query" ? this.#subqueryOf(join.left) : this.#relationOf(join.left, hasStar);
    const { relation, ...rows } = withoutLateralNames(this.#sql, join, bindLeft, () =>
      this.#joinedOf(join.right, hasStar && join.filter === undefined),
    );
    const left = bindLeft();
    const columns = withPrecedence(join, left, relation.columns);
    const right = { ...relation, columns };
    return this.#withTypes(left, `join ${join.start}`, false, (context) =>
      join.isAsOf
        ? asOfRelation(context, join, { left, right })
        : bindJoin(context, join, left, { relation: right, ...rows }),
    );
  }

  /** Resolves the right side of a JOIN. Until its start has been read, it appears to be empty. */
  #joinedOf(source: SyntaxJoin["right"], hasStar: boolean): JoinedTable {
    if (source.kind === "function") return this.#functionOf(source);
    const sent = source.kind === "logs" ? this.#lookupOf(source) : undefined;
    if (sent !== undefined) return { relation: this.#tableOf(sent, []), rows: sent.rows ?? [] };
    const whole = source.kind === "logs" ? this.#relationOf(source) : this.#subqueryOf(source);
    // Empty files have the columns of all formats, which would make those of the left side ambiguous.
    if (whole.areColumnsOpen)
      return { relation: { ...this.#tableOf({ columns: [], rows: [] }, []), areColumnsOpen: true }, rows: [] };
    const shown = new Set(source.kind === "logs" ? shownFields(whole.columns) : whole.columns);
    const columns = this.#isTable(source)
      ? [...shown]
      : whole.columns.map((column) => (shown.has(column) ? column : { ...column, isHidden: true }));
    const read = source.kind === "logs" ? namedColumns(columns, this.#statement.columnNames, hasStar) : columns;
    const part = JOIN_PARTS + source.start;
    const table = this.#options.parts?.get(part);
    if (table === undefined) {
      const ofGroups = source.kind === "logs" ? undefined : startOfGroups(this.bind(source.query).plan);
      this.pending ??= { ...(ofGroups ?? startOf(whole, read, (from) => this.#isLog(from))), part };
    }
    const rows = table?.rows ?? [];
    const [first] = rows;
    if (first?.length === 0) return { relation: { ...whole, columns } };
    // The columns that the statement does not name are never read. They remain for hints about misspelled names.
    const stored = [...read, ...columns.filter((column) => !read.includes(column))];
    const constants = withoutWideIntegers(
      stored.map(({ definition: _, variants: _variants, ...column }) => column),
      rows,
    );
    return { relation: this.#tableOf(constants, []), rows: constants.rows };
  }

  #functionOf(source: SyntaxFunction): JoinedTable {
    return functionTable(this.#context, source, (columns, rows) => this.#tableOf({ columns, rows }, []));
  }

  #isLog(from: string | null): boolean {
    return (this.#options.fieldsOf?.get(from) ?? this.#options).isLog !== false;
  }

  /** Whether a source is a joined table of reference data, which has only its own columns and no time range. */
  #isTable(source: SyntaxSource): boolean {
    if (source.kind !== "logs" || source.from === null || !this.#statement.tables.includes(source.from)) return false;
    return this.#options.lookups?.has(source.from) === true || !this.#isLog(source.from);
  }

  #lookupOf({ from, start }: SyntaxLogs): Constants | undefined {
    if (from === null || !this.#statement.lookups.includes(from)) return undefined;
    if (this.#options.fieldsOf?.has(from) === true) return undefined;
    const table = this.#options.lookups?.get(from);
    if (table !== undefined) return { columns: table.columns, rows: table.rows };
    const problem = `the file "${from}" of this JOIN was not sent with the query; upgrade the client`;
    throw this.#failure("unknown-table", start, problem);
  }

  #relationOf(source: SyntaxSource, hasStar = false): Relation {
    if (source.kind === "join") return this.#joinOf(source, hasStar);
    if (source.kind === "function") return this.#functionOf(source).relation;
    if (source.kind === "logs") {
      const lookup = this.#lookupOf(source);
      if (lookup !== undefined) return this.#tableOf(lookup, []);
      const { sinceMs: _since, untilMs: _until, ...timeless } = this.#options;
      return logsRelation(this.#sql, source, this.#isTable(source) ? timeless : this.#options);
    }
    const { query, columnNames } = source;
    const relation = this.#subqueryOf(source);
    // A CTE that is used more than once is materialized, unless it can be inlined.
    const isShared = (this.#statement.uses.get(query.id) ?? 0) > 1 && this.bind(query).view === undefined;
    return isShared ? { ...this.#tableOf(this.#resultOf(query), columnNames ?? []), time: relation.time } : relation;
  }

  #subqueryOf(source: SyntaxTable): Relation {
    const bound = this.bind(source.query);
    this.#checkNames(source, bound.columns.length);
    return withSelectedTime(queryRelation(bound, source.columnNames ?? []), source.query);
  }

  #checkNames({ columnNames, start }: SyntaxTable, columns: number): void {
    if (columnNames === null || columnNames.length <= columns) return;
    throw this.#failure("grouping", start, `${columnNames.length} names for the ${columns} columns of this query`);
  }

  #resultOf(query: SyntaxQuery, outer?: OuterScope): SubqueryResult {
    const known = this.#results.get(query.id);
    if (known !== undefined) return known;
    const { plan, columns } = this.#bindWithin(query, outer);
    const table = this.#options.parts?.get(query.id);
    if (table === undefined) this.pending ??= { ...plan, part: query.id };
    const part = { columns, rows: table === undefined ? undefined : [...table.rows] };
    this.#results.set(query.id, part);
    return part;
  }

  /** Binds a subquery, and reports a reference to the enclosing query as an unsupported correlation. */
  #bindWithin(query: SyntaxQuery, outer: OuterScope | undefined): BoundQuery {
    try {
      return this.bind(query);
    } catch (error) {
      throw asCorrelationError(this.#context, query, error, outer);
    }
  }

  /** Wraps materialized rows in a relation that scans no logs. */
  #tableOf({ columns, rows }: Constants, names: readonly string[]): Relation {
    const finish = { columns: [], having: null, orderBy: [], limit: 0, offset: 0 };
    const from = this.#statement.logs[0]?.from ?? null;
    const nothing = { ...rowPlans(null, new RowKeys(), finish), from };
    return queryRelation({ plan: nothing, columns }, names, rows ?? []);
  }

  #unionOf(query: SyntaxUnion): Relation {
    const { arms, start } = query;
    let parts = arms.slice(0, -1).map((arm) => this.#resultOf(arm));
    const last = arms.at(-1);
    if (last === undefined) throw this.#failure("syntax", start, "UNION needs at least one SELECT");
    let bound = this.bind(last);
    if (parts[0] === undefined) return queryRelation(bound, []);
    if (query.isByName) {
      const { first, second } = alignedByName(query, parts[0], bound.columns);
      parts = [first];
      bound = this.#bindSelect(second, queryRelation({ plan: bound.plan, columns: bound.columns }, []));
    }
    const columns = commonColumns(this.#sql, arms, [...parts.map((part) => part.columns), bound.columns]);
    const before = parts.flatMap(({ rows = [] }) => rows);
    return queryRelation({ plan: bound.plan, columns }, [], before);
  }

  #comparisonOf(query: SyntaxIntersectOrExcept): Relation {
    const [left, right] = query.arms;
    const first = this.#resultOf(left);
    const second = this.bind(right);
    const columns = commonColumns(this.#sql, query.arms, [first.columns, second.columns]);
    const rows = (first.rows ?? []).map((row) => [...row, true]);
    const both = queryRelation({ plan: second.plan, columns: markedColumns(columns) }, [], rows);
    const names = columns.map(({ name }) => name);
    return setOperationSelects(query, names).reduce(
      (relation, select) => queryRelation(this.#bindSelect(select, relation), []),
      both,
    );
  }

  #failure(code: QueryErrorCode, position: number, problem: string): QueryError {
    return new QueryError(code, this.#sql, position, problem);
  }
}
