/**
 * The source of a SELECT: its columns, and how to stack a query on it. Logs are scanned by the kernels. A subquery that
 * only projects and filters is inlined. Any other subquery produces rows for the next stage of the plan.
 */

import type { RowSequence } from "../../../job/result.js";
import {
  CANONICAL_FIELDS,
  canonicalValue,
  PREFER_CANONICAL,
  shadowsCanonical,
} from "../../formats/canonical/canonical-fields.js";
import { COMMON_FIELDS } from "../../formats/model/format.js";
import { withMapExpressions } from "../../functions/rewrite-expression.js";
import {
  type Expression,
  type FieldExpression,
  type MapPlan,
  type QueryPlan,
  type RowStage,
  withFields,
} from "../../plan.js";
import { asFilter, call, connected, TRUE } from "../canonical.js";
import type { CompileOptions } from "../compile-options.js";
import { literalOf } from "../literals.js";
import type { SyntaxLogs, SyntaxQuery } from "../parsing/syntax.js";
import { definitionOf, type FieldName, FieldNames } from "../scope.js";
import { timeRange } from "../time-range.js";
import { withComputedColumns } from "./computed-columns.js";
import { fuseStages } from "./fuse-stages.js";

/** The two phases of a query. */
export type Halves = Pick<RowStage, "map" | "finish">;

export interface Relation {
  readonly columns: readonly FieldName[];
  /** Whether unknown names are NULL columns. Set when there are no rows to infer columns from. */
  readonly areColumnsOpen: boolean;
  /** A predicate to combine with WHERE, or null for all rows. */
  readonly filter: Expression | null;
  /** For a JOIN, the columns of each table by lowercase qualifier. */
  readonly tables?: ReadonlyMap<string, readonly FieldName[]>;
  /** For a hash join, the sort keys that define the order of its rows. Otherwise their position does. */
  readonly order?: readonly Expression[];
  /**
   * The `_time` of a row, by which aggregates such as `first` order rows by default. It is null if a subquery has sorted the
   * rows. Without it, a column named `time` decides, and then the position.
   */
  readonly time?: Expression | null | undefined;
  /** Returns the plan of a query over this relation. */
  plan(halves: Halves): QueryPlan;
}

export const filtered = (relation: Relation, conditions: readonly Expression[]): Relation => ({
  ...relation,
  filter: asFilter(connected("and", [relation.filter ?? TRUE, ...conditions])),
});

export const withHiddenColumn = (relation: Relation, column: FieldName): Relation => ({
  ...relation,
  columns: [...relation.columns, { ...column, isHidden: true }],
});

/** Replaces each field that a map phase reads. */
export const withMapFields = (map: MapPlan, replace: (field: FieldExpression) => Expression): MapPlan =>
  withMapExpressions(map, (expression) => withFields(expression, replace));

/** A query whose names and types are resolved. */
export interface BoundQuery {
  readonly plan: QueryPlan;
  readonly columns: readonly FieldName[];
  /** The query as an inlined relation, if it only projects and filters. */
  readonly view?: Relation;
}

const RAW: Expression = { kind: "field", type: "string", name: "_raw" };

/** The canonical columns of an unparsed line, which has no fields except the common ones. */
const UNPARSED_COLUMNS = CANONICAL_FIELDS.map((field): FieldName => {
  const { name, type } = field;
  if (name === "_pattern") return { ...field, definition: call("pattern_of", type, RAW) };
  const source =
    name === "_offset" || name === "_zone" ? canonicalValue(name) : name === "_message" ? "_raw" : undefined;
  return { ...field, definition: source === undefined ? literalOf(type, null) : { kind: "field", type, name: source } };
});

/**
 * In `records()`, the canonical columns take precedence over keys of the same name. The message of a record that does not
 * parse is its text.
 */
function recordColumn(field: FieldName): FieldName {
  const canonical = CANONICAL_FIELDS.find(({ name }) => name === field.name);
  if (canonical === undefined) return field;
  const { name, type } = canonical;
  const value: Expression = { kind: "field", type, name: canonicalValue(name) };
  if (name === "_pattern") {
    const unparsed = call("case", type, call("is_null", "bool", value), RAW, literalOf(type, null));
    return { ...canonical, definition: call("coalesce", type, value, call("pattern_of", type, unparsed)) };
  }
  return { ...canonical, definition: name === "_message" ? call("coalesce", type, value, RAW) : value };
}

/** Replaces a log's own key with the canonical column of the same name. */
function canonicalColumn(field: FieldName): FieldName {
  const canonical = CANONICAL_FIELDS.find(({ name }) => name === field.name.toLowerCase());
  if (canonical === undefined || !shadowsCanonical(field)) return field;
  return { ...canonical, definition: { kind: "field", type: canonical.type, name: canonicalValue(canonical.name) } };
}

const CANONICAL_TIME: Expression = { kind: "field", type: "timestamp", name: canonicalValue("_time") };

/** Returns the `_time` that a subquery selects, or that is a log's own key. */
function visibleTimeOf(columns: readonly FieldName[]): Expression | undefined {
  const column = columns.find(({ name, type, isHidden }) => name === "_time" && type === "timestamp" && !isHidden);
  return column && definitionOf(column);
}

/** Sets the time of a subquery's rows. An inlined subquery keeps that of its source. */
export function withSelectedTime(rows: Relation, { orderBy }: SyntaxQuery): Relation {
  if (rows.time !== undefined) return rows;
  return { ...rows, time: orderBy.length > 0 ? null : visibleTimeOf(rows.columns) };
}

/** Returns the relation of the log lines within the requested time range. */
export function logsRelation(sql: string, logs: SyntaxLogs, options: CompileOptions): Relation {
  const { from, readsUnparsed } = logs;
  const { fields: own, areFieldsOpen = false, hasTime = true, computed = [] } = options.fieldsOf?.get(from) ?? options;
  const fields = sql.endsWith(PREFER_CANONICAL) ? own.map(canonicalColumn) : own;
  const columns = readsUnparsed
    ? [...fields.filter(({ name }) => isCommon(name)), ...UNPARSED_COLUMNS]
    : withComputedColumns(logs.readsAll === true ? fields.map(recordColumn) : fields, computed, options);
  return {
    columns,
    areColumnsOpen: areFieldsOpen,
    time: hasTime && !readsUnparsed ? (visibleTimeOf(columns) ?? CANONICAL_TIME) : undefined,
    filter: timeRange(sql, new FieldNames(columns, areFieldsOpen), { ...options, hasTime: hasTime && !readsUnparsed }),
    plan: ({ map, finish }) => ({
      map: {
        ...map,
        ...(readsUnparsed && { ofUnparsed: true }),
        ...(logs.readsAll === true && { withUnparsed: true }),
      },
      finish,
      from,
    }),
  };
}

export const isCommon = (name: string): boolean => COMMON_FIELDS.some((common) => common.name === name);

/**
 * Exposes a query's result to the enclosing query. `names` rename its first columns, and the materialized rows in
 * `before` precede its own.
 */
export function queryRelation(
  { plan, columns, view }: BoundQuery,
  names: readonly string[],
  before: RowSequence = [],
): Relation {
  const renamed = (known: readonly FieldName[]): readonly FieldName[] =>
    known.map((column, index) => ({ ...column, name: names[index] ?? column.name, isSelected: true }));
  if (view !== undefined) return { ...view, columns: renamed(view.columns) };
  return {
    columns: renamed(columns),
    areColumnsOpen: false,
    filter: null,
    plan: ({ map, finish }) => {
      const known = plan.steps ?? [];
      const step = { columns: renamed(columns).map(({ name, type }) => ({ name, type })), map, finish };
      if (before.length > 0) return { ...plan, steps: [...known, { ...step, before: [...before] }] };
      const last = known.at(-1);
      const joined = last && fuseStages(last, step);
      return { ...plan, steps: joined === undefined ? [...known, step] : [...known.slice(0, -1), joined] };
    },
  };
}
