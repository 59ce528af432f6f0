/** What names mean at one place of a query, and what is gathered while its expressions are bound. */

import type { Value } from "../../job/result.js";
import { synonymsOf } from "../formats/synonyms.js";
import type { TimeZone } from "../functions/scalar/time-zone.js";
import type { AggregateCall, Expression, TextContent, ValueType } from "../plan.js";
import type { ExpansionBudget } from "./expansion-budget.js";
import type { BoundWindow } from "./expressions/bind-window.js";
import type { SyntaxItem, SyntaxQuery, SyntaxWindow } from "./parsing/syntax.js";
import type { TimeForm } from "./time-forms.js";

export interface FieldName {
  readonly name: string;
  readonly type: ValueType;
  readonly holds?: TextContent;
  readonly isHidden?: boolean;
  /** Of a timestamp that is no moment; columns of logs are moments. */
  readonly form?: TimeForm;
  /** Of a subquery that is part of this query: what the name stands for. */
  readonly stands?: Expression;
  /** Of a JOIN: the name of its table. */
  readonly table?: string;
  /** Of a JOIN with USING: what its name means alone. It has no table where neither one has all its values. */
  readonly isShared?: boolean;
}

/** Fields by name: the one that is written just so, or else the first that differs from it in case only. */
export class FieldNames {
  readonly #byName: ReadonlyMap<string, FieldName>;
  readonly #byLowerCase: ReadonlyMap<string, FieldName>;
  /** Whether a name that is none of them is a column too, and NULL. */
  readonly areOpen: boolean;
  readonly #tables: ReadonlyMap<string, FieldNames>;

  /** `tables`: the columns of each table of a JOIN. */
  constructor(fields: readonly FieldName[], areOpen = false, tables?: ReadonlyMap<string, readonly FieldName[]>) {
    this.areOpen = areOpen;
    this.#tables = new Map([...(tables ?? [])].map(([table, columns]) => [table, new FieldNames(columns, areOpen)]));
    this.#byName = new Map(fields.map((field) => [field.name, field]));
    // Of equal keys a map keeps the last.
    this.#byLowerCase = new Map(fields.toReversed().map((field) => [field.name.toLowerCase(), field]));
  }

  get(name: string): FieldName | undefined {
    return this.#byName.get(name) ?? this.#byLowerCase.get(name.toLowerCase());
  }

  /** Those of one table of a JOIN; all of them without one. */
  ofTable(qualifier: string): FieldNames {
    return this.#tables.get(qualifier.toLowerCase()) ?? this;
  }

  /** Tables of a JOIN that each have a column of this name, where there are several. */
  tablesWith(name: string): readonly string[] {
    if (this.get(name)?.isShared === true) return [];
    const found = [...this.#tables].flatMap(([table, fields]) => {
      const field = fields.#byLowerCase.get(name.toLowerCase());
      return field === undefined ? [] : [{ table, field }];
    });
    // The last name of a table is its alias.
    const tables = new Map(found.map(({ table, field }) => [field, table]));
    return tables.size < 2 ? [] : [...tables.values()];
  }

  /** The field that has another name for the same, such as `severity` for `level`. */
  synonym(name: string): FieldName | undefined {
    return synonymsOf(name)
      .map((other) => this.get(other))
      .find((field) => field !== undefined);
  }

  /** Those that are shown, and hidden ones. */
  all(): readonly FieldName[] {
    return [...this.#byName.values()];
  }

  /** Those that are shown. */
  names(): readonly string[] {
    return [...this.#byName.values()].filter(({ isHidden }) => isHidden !== true).map(({ name }) => name);
  }
}

export interface Scope {
  /** How messages name the place: `WHERE`, `GROUP BY`, … */
  readonly clause: string;
  /** Whether an aggregate may stand here. */
  readonly aggregates: boolean;
  /** Whether a window function may. */
  readonly windows: boolean;
  /** Whether a name is looked for among the aliases first or last. */
  readonly aliases: "first" | "last";
  /** Selected expressions whose aliases led here: within them their own names are no aliases. */
  readonly within: readonly SyntaxItem[];
}

/** What a subquery gives where values are wanted; none while they are not known. */
export interface SubqueryValues {
  readonly column: FieldName;
  readonly values: readonly Value[] | undefined;
}

/** What the query has that a subquery stands in. */
export type Around = Pick<BindingContext, "fields" | "qualifiers">;

/** Queries within expressions. All throw a QueryError. */
export interface Subqueries {
  /** Its one value; NULL where it has no row. */
  value(query: SyntaxQuery, around: Around): Expression;
  values(query: SyntaxQuery, around: Around): SubqueryValues;
  /** Whether it has a row. */
  exists(query: SyntaxQuery, around: Around): Expression;
}

/** Everything the binder knows of one query. */
export interface BindingContext {
  readonly sql: string;
  /** What `now()` is, in milliseconds since 1970 UTC. */
  readonly nowMs: number;
  /** Where days begin, and what times without an offset are; undefined for UTC. */
  readonly zone: TimeZone | undefined;
  readonly fields: FieldNames;
  /** Names that may stand before a column, in lower case. */
  readonly qualifiers: ReadonlySet<string>;
  /** Selected expressions by alias in lower case, the first of equal ones. */
  readonly aliases: ReadonlyMap<string, SyntaxItem>;
  /** Aggregates in the order they were met; equal ones once. An aggregate expression is an index into it. */
  readonly aggregates: AggregateCall[];
  /** The same of window functions; one is referred to by its name. */
  readonly windows: BoundWindow[];
  /** A window with what the one that it names adds to it. Throws a QueryError for an unknown name. */
  windowNamed(window: SyntaxWindow): SyntaxWindow;
  readonly subqueries: Subqueries;
  readonly budget: ExpansionBudget;
  /** The user's own table for `country()`; undefined for the one that comes with logmr. */
  readonly countries: string | undefined;
}
