/** Name resolution, and the state that is collected while the expressions of a SELECT are bound. */

import type { Value } from "../../job/result.js";
import type { QueryError } from "../errors/query-error.js";
import { ADDED_FIELDS } from "../formats/canonical/canonical-fields.js";
import { unescapedName } from "../formats/model/escaped-names.js";
import type { FieldSpec } from "../formats/model/format.js";
import { synonymsOf } from "../formats/model/synonyms.js";
import type { AggregateCall, Expression, SortKey, WindowCall } from "../plan.js";
import type { TimeZone } from "../time/time-zone.js";
import type { ExpansionBudget } from "./expansion-budget.js";
import type {
  SyntaxExpression,
  SyntaxItem,
  SyntaxLogs,
  SyntaxNode,
  SyntaxQuery,
  SyntaxSelect,
  SyntaxWindow,
} from "./parsing/syntax.js";

/** What a timestamp represents. See time-forms.ts. */
export type TimeForm = "moment" | "local" | "date";

/** What a column is in some of the logs of a query, if others give it another type or spelling. See `expressions/per-log.ts`. */
export interface ColumnVariant {
  /** Unique within a FROM clause. */
  readonly id: string;
  readonly column: string;
  readonly from: string | null;
  readonly formats: readonly string[];
  /** True in the records of those formats. */
  readonly condition: Expression;
  readonly value: Expression;
  /** Set if `value` is read as timestamps or booleans, but may have other values: the column in a type that fits those too. */
  readonly widened?: Expression;
  /** The value as text that converts where an expression needs another type. */
  readonly asText: Expression;
  /** Whether the formats have no such column, although their records may. */
  readonly lacksColumn: boolean;
  /** Whether the formats have the column only under a synonym. An alias takes precedence over that. */
  readonly isSynonym: boolean;
  /** Whether a scan chose the type for all of these logs together, so that a value in one of them may have caused it. */
  readonly isShared: boolean;
  /** Whether it has values such as `1,500`, which convert to no type. */
  readonly isAmbiguous: boolean;
  /** Whether some of these logs may have only whole numbers, although the type allows fractions. */
  readonly wasWhole: boolean;
  /** Whether a probe has found no fraction in those of these logs that the query selects. */
  readonly isWhole: boolean;
  /** For logs without values in their samples, the ID of the only other variant, if they are read in the same type. */
  readonly follows?: string;
}

/** Logs for which a query may give other values than it would for them alone. */
export interface Misfit {
  readonly variant: ColumnVariant;
  /**
   * An `operation` does not apply to them. Or else they affect other logs: they
   * determine the `order` of the column, or `//` keeps the `fraction` because of their values or of their type (`widening`).
   */
  readonly problem: "operation" | "order" | "fraction" | "widening";
  /** True for the values that are affected. */
  readonly evidence?: Expression | undefined;
  /** Set if a search applies its comparison to those of the values that convert. */
  readonly converts?: boolean;
  /** Set if such a value makes the query invalid. */
  readonly error?: QueryError;
}

/** How columns with variants are bound, and what the binder reports about them. */
export interface PerLogOptions {
  /** In a search, a comparison that does not apply to a log matches nothing there. */
  readonly isSearch: boolean;
  /** Called for a column that is read in the type that it has in a result. */
  onResult(column: FieldName, scope: Scope): void;
  /** Called if `//` keeps the fraction of these columns, whose names are in lowercase, in the type that they have in a result. */
  onFraction(names: readonly string[]): void;
  onMisfit(misfit: Misfit): void;
}

export interface FieldName extends Omit<FieldSpec, "description"> {
  /** Set for a date or a local time. Timestamps in logs are instants. */
  readonly form?: TimeForm;
  /** For a column of an inlined subquery, the expression that defines it. */
  readonly definition?: Expression;
  /** Set if the logs differ in this column. `type` is then the one that it has in a result. */
  readonly variants?: readonly ColumnVariant[] | undefined;
  /** True in the logs whose samples lack this column. Absent if there are none. */
  readonly isLackedBy?: Expression;
  /** Set for a computed field of a custom format. */
  readonly isComputed?: boolean;
  /** Why a computed field has no `definition`. Reading the column throws it. */
  readonly problem?: Error;
  /** Set for a column of a subquery, inside which the planner cannot search for keys. */
  readonly isSelected?: boolean;
  /** In a JOIN, the name of the column's table. */
  readonly table?: string;
  /**
   * Set if the unqualified name is not ambiguous, as for a USING column. That has no table if neither side has all its
   * values.
   */
  readonly isShared?: boolean;
}

/** Returns the expression that reads a column of a relation. */
export function definitionOf({ name, type, holds, definition, problem }: FieldName): Expression {
  if (problem !== undefined) throw problem;
  return definition ?? { kind: "field", type, name, ...(holds && { holds }) };
}

/** Returns the computed field that a bound name refers to. The binder copies a definition, but not its operands. */
export const computedFieldOf = (fields: FieldNames, expression: Expression): FieldName | undefined =>
  expression.kind === "call"
    ? fields
        .all()
        .find(
          ({ isComputed, definition }) =>
            isComputed && definition?.kind === "call" && definition.arguments === expression.arguments,
        )
    : undefined;

/** Looks up fields by exact name, or else by the first case-insensitive match. */
export class FieldNames {
  readonly #byName: ReadonlyMap<string, FieldName>;
  readonly #byLowerCase: ReadonlyMap<string, FieldName>;
  readonly #escaped: readonly FieldName[];
  /** Whether unknown names are NULL columns. */
  readonly areOpen: boolean;
  /** Whether operations are bound for each variant of some column. After a JOIN, a row belongs to several logs. */
  readonly hasVariants: boolean;
  readonly #tables: ReadonlyMap<string, FieldNames>;

  /** `tables` has the columns of each table of a JOIN. */
  constructor(fields: readonly FieldName[], areOpen = false, tables?: ReadonlyMap<string, readonly FieldName[]>) {
    this.areOpen = areOpen;
    this.hasVariants = tables === undefined && fields.some(({ variants }) => variants !== undefined);
    this.#tables = new Map([...(tables ?? [])].map(([table, columns]) => [table, new FieldNames(columns, areOpen)]));
    this.#byName = new Map(fields.map((field) => [field.name, field]));
    this.#escaped = fields.filter(({ name }) => name.includes("\\"));
    // Reversed, because a Map keeps the last of equal keys.
    this.#byLowerCase = new Map(fields.toReversed().map((field) => [field.name.toLowerCase(), field]));
  }

  get(name: string): FieldName | undefined {
    return this.#byName.get(name) ?? this.#byLowerCase.get(name.toLowerCase());
  }

  /** Returns the fields of one table of a JOIN, or all fields if there is no such table. */
  ofTable(qualifier: string): FieldNames {
    return this.#tables.get(qualifier.toLowerCase()) ?? this;
  }

  /**
   * Returns the tables of a JOIN that have this column, if there are several. A hidden column counts only in the first
   * table, unless it is canonical in both.
   */
  tablesWith(name: string): readonly string[] {
    if (this.get(name)?.isShared === true) return [];
    const found = [...this.#tables].flatMap(([table, fields]) => {
      const field = fields.#byLowerCase.get(name.toLowerCase());
      return field === undefined ? [] : [{ table, field }];
    });
    const first = found[0]?.field;
    const isCanonical = first?.isHidden === true && ADDED_FIELDS.some((field) => field.name === first.name);
    const rivals = found.filter(({ field }) => isCanonical || field.isHidden !== true || field === first);
    // A table's last name is its alias.
    const tables = new Map(rivals.map(({ table, field }) => [field, table]));
    return tables.size < 2 ? [] : [...tables.values()];
  }

  /** Returns the field that is a synonym of `name`, such as `severity` for `level`, or `caf\u00e9` for `café`. */
  synonym(name: string): FieldName | undefined {
    return [...synonymsOf(name).map((other) => this.get(other)), ...this.escapedSpellings(name)].find(
      (field) => field !== undefined,
    );
  }

  /** Returns the fields whose names are `name` with JSON escapes. */
  escapedSpellings(name: string): readonly FieldName[] {
    return this.#escaped.filter((field) => field.name !== name && unescapedName(field.name) === name);
  }

  /** Includes hidden fields. */
  all(): readonly FieldName[] {
    return [...this.#byName.values()];
  }

  /** Excludes hidden fields. */
  names(): readonly string[] {
    return [...this.#byName.values()].filter(({ isHidden }) => isHidden !== true).map(({ name }) => name);
  }
}

/** A bound window function. Its value is in the column `name`. */
export interface BoundWindow extends Omit<WindowCall, "arguments"> {
  readonly operands: readonly Expression[];
  readonly partition: readonly Expression[];
  readonly order: readonly SortKey[];
}

export interface Scope {
  /** The name of the clause in messages, such as `WHERE` or `GROUP BY`. */
  readonly clause: string;
  /** Whether aggregates are allowed. */
  readonly aggregates: boolean;
  /** Whether window functions are allowed. */
  readonly windows: boolean;
  /** Whether aliases take precedence over columns. */
  readonly aliases: "first" | "last";
  /** The select items whose aliases are being expanded. An alias is not visible inside its own definition. */
  readonly within: readonly SyntaxItem[];
  /** The name that stands for one element of its column. */
  readonly element?: SyntaxNode<"name">;
}

/** Returns the scope of a clause. By default, its expressions read one row. */
export const scopeOf = (clause: string, aggregates = false, windows = false): Scope => ({
  clause,
  aggregates,
  windows,
  aliases: "last",
  within: [],
});

/** The result of a single-column subquery. `values` is undefined until it has run. */
export interface SubqueryValues {
  readonly column: FieldName;
  readonly values: readonly Value[] | undefined;
}

/** The result of a subquery whose values were too many for a list. See `joins/semi-join.ts`. */
export interface JoinedList {
  /** The value that equals the operand of IN in this row, or NULL if there is none. */
  readonly found: Expression;
  readonly hasNull: boolean;
}

/** See selects/element-types.ts. */
export interface ElementTypes {
  /** Whether a type is still unknown. The SELECT is then bound again after a scan. */
  readonly isPending: boolean;
  /**
   * Converts a value from inside JSON to the type that fits it in all rows. Returns any other expression unchanged. In
   * `records()`, a name through arrays is converted only if `isOperand` is set.
   */
  typed(expression: Expression, isOperand?: boolean): Expression;
  /** Whether the first values of a string column are known to include no array or, given a path into them, no object either. */
  isFlat(column: Expression, path?: string): boolean;
  /** Whether any row meets a condition. Returns undefined if that is still pending, or if no scan can find out. */
  occurs(condition: Expression): boolean | undefined;
}

/** The names of the query that encloses a subquery. */
export type OuterScope = Pick<BindingContext, "fields" | "qualifiers">;

/** Binds subqueries in expressions. All methods can throw a QueryError. */
export interface Subqueries {
  /** Returns the value of a scalar subquery, or NULL if it has no rows. */
  value(query: SyntaxQuery, outer: OuterScope): Expression;
  /** Returns the values for IN, or the result of joining the rows with them. */
  list(node: SyntaxNode<"in-query">, outer: OuterScope): SubqueryValues | JoinedList;
  /** Returns whether the subquery has any rows. */
  exists(query: SyntaxQuery, outer: OuterScope): Expression;
}

/** The context that all SELECTs of a statement share. */
export interface StatementContext {
  readonly sql: string;
  /** The value of `now()`, in milliseconds since the Unix epoch. */
  readonly nowMs: number;
  /** The zone for calendar functions and for timestamps without an offset, or undefined for UTC. */
  readonly zone: TimeZone | undefined;
  readonly subqueries: Subqueries;
  readonly budget: ExpansionBudget;
  /** A custom table for `country()`, or undefined for the built-in one. */
  readonly countries: string | undefined;
  /** Absent where no rows can be scanned for the types of elements, which are then text. */
  readonly elementTypes?: ElementTypes;
  /** Set if a group has only the values of a name such as `items.sku`, and not the elements that they come from. */
  readonly groupsByNames?: boolean;
  /** See `CompileOptions`. */
  readonly perLog?: PerLogOptions | undefined;
  readonly arrayKeys?: ReadonlySet<string> | undefined;
  readonly mayBeColumn?: ((name: string, searchesText?: boolean) => boolean) | undefined;
  readonly mayHaveColumn?: ((name: string, logs: readonly SyntaxLogs[]) => boolean) | undefined;
  readonly onAlias?: ((alias: FieldName, search: QueryError | undefined) => void) | undefined;
}

/** The binder's state for one SELECT. */
export interface BindingContext extends StatementContext {
  readonly fields: FieldNames;
  /** See `Relation.time`. */
  readonly time?: Expression | undefined;
  /** The names that may qualify a column, in lowercase. */
  readonly qualifiers: ReadonlySet<string>;
  /** Select items by lowercase alias. The first of several wins. */
  readonly aliases: ReadonlyMap<string, SyntaxItem>;
  /** The distinct aggregates in order of appearance. An aggregate expression is an index into this list. */
  readonly aggregates: AggregateCall[];
  /** The distinct window functions, which are referenced by name. */
  readonly windows: BoundWindow[];
  /** Merges a window with the named window that it extends. Throws a QueryError for an unknown name. */
  windowNamed(window: SyntaxWindow): SyntaxWindow;
  /** The SELECT whose clauses are bound, if any. Without groups, each of them may read any column. */
  readonly select?: Pick<SyntaxSelect, "source"> & { readonly isUngrouped: boolean };
  /** The keys of GROUP BY, or the items of SELECT DISTINCT, with positions and aliases resolved. */
  readonly groupKeys?: readonly SyntaxExpression[];
  /** The operations on keys that are bound for each log, as keys are. See selects/key-operations.ts. */
  readonly impliedKeys?: readonly SyntaxExpression[];
}

/** Returns the context of expressions that have no aliases or named windows. `qualifiers` are in lowercase. */
export const plainContext = (
  statement: StatementContext,
  fields: FieldNames,
  qualifiers: Iterable<string> = [],
): BindingContext => ({
  ...statement,
  fields,
  qualifiers: new Set(qualifiers),
  aliases: new Map(),
  aggregates: [],
  windows: [],
  windowNamed: (window) => window,
});
