/**
 * Adds computed fields to the columns of logs. Each is an expression over the format's fields, like a column of an inlined
 * subquery, so scans, caches and indexes see an ordinary plan.
 */

import { lazy } from "../../../base/lazy.js";
import { sqlName } from "../../../base/sql-text.js";
import { QueryError } from "../../errors/query-error.js";
import { LEVELS, type Level, spellingsOf } from "../../formats/model/levels.js";
import { type Expression, withFields } from "../../plan.js";
import { call, nullUnless } from "../canonical.js";
import type { AppliedFields, CompileOptions } from "../compile-options.js";
import { CUSTOM_COUNTRIES } from "../compile-options.js";
import { ExpansionBudget } from "../expansion-budget.js";
import { ExpressionBinder } from "../expressions/bind-expression.js";
import { literalOf } from "../literals.js";
import { definitionError, definitionQuery, parseDefinition } from "../parsing/parse-definition.js";
import { definitionOf, type FieldName, FieldNames, plainContext, type StatementContext, scopeOf } from "../scope.js";
import { traitsOf } from "../time-forms.js";
import { checkFieldSet, fieldPlace, type ParsedField } from "../tree/check-field-set.js";

const levelBranch = (level: Level): string =>
  `WHEN lower(trim(CAST(value AS VARCHAR))) IN ('${spellingsOf(level).join("', '")}') THEN '${level}'`;

/** The canonical columns that can be computed, each as a function of the expression's `value` and of the column's `guess`. */
const canonicalColumns = lazy(
  (): ReadonlyMap<string, string> =>
    new Map([
      ["_client", "nullif(nullif(CAST(value AS VARCHAR), ''), '-')"],
      ["_user", "nullif(nullif(CAST(value AS VARCHAR), ''), '-')"],
      ["_level", `CASE ${LEVELS.map(levelBranch).join(" ")} END`],
      ["_message", "coalesce(nullif(CAST(value AS VARCHAR), ''), guess)"],
      ["_pattern", "coalesce(nullif(CAST(value AS VARCHAR), ''), guess)"],
    ]),
);

/** The canonical columns that follow from a computed field, unless they have definitions of their own. */
const IMPLIED: readonly (readonly [from: string, name: string])[] = [
  ["level", "_level"],
  ["severity", "_level"],
  ["message", "_message"],
  ["_message", "_pattern"],
];

/** Returns the names that a set defines or implies, with canonical ones in lowercase. */
export function computedNamesOf({ fields }: AppliedFields["set"]): readonly string[] {
  const names = fields.map(({ name }) => (canonicalColumns().has(name.toLowerCase()) ? name.toLowerCase() : name));
  for (const [from, name] of IMPLIED) if (names.includes(from) && !names.includes(name)) names.push(name);
  return names;
}

const SQL_TYPES = { i64: "BIGINT", f64: "DOUBLE", bool: "BOOLEAN", string: "VARCHAR", timestamp: "TIMESTAMP" };
const NOTHING = { type: "string", holds: "nothing", definition: literalOf("string", null) } as const;

/** A column without its name. */
type Value = Omit<FieldName, "name">;

/** Later sets can read the fields of earlier ones, and replace them. Throws a QueryError for an invalid definition. */
export const withComputedColumns = (
  columns: readonly FieldName[],
  sets: readonly AppliedFields[],
  options: CompileOptions,
): readonly FieldName[] => sets.reduce((base, applied) => new SetBinder(base, applied, options).columns(), columns);

/** Throws a QueryError for the mistakes in a set that show without any columns, such as an unknown function. */
export function checkFunctions(set: AppliedFields["set"]): void {
  const columns = withComputedColumns([], [{ set, condition: undefined, absenceOf: () => "null" }], {
    nowMs: 0,
    fields: [],
  });
  for (const { problem } of columns)
    if (problem instanceof QueryError && problem.code === "unknown-function") throw problem;
}

/** Replaces the column of the same name, or else appends one. */
function withColumn(columns: readonly FieldName[], column: FieldName): readonly FieldName[] {
  const at = columns.findIndex(({ name }) => name.toLowerCase() === column.name.toLowerCase());
  const exact = columns.findIndex(({ name }) => name === column.name);
  return at < 0 ? [...columns, column] : columns.with(exact < 0 ? at : exact, column);
}

class SetBinder {
  readonly #base: readonly FieldName[];
  readonly #guesses: FieldNames;
  readonly #applied: AppliedFields;
  readonly #options: CompileOptions;

  constructor(base: readonly FieldName[], applied: AppliedFields, options: CompileOptions) {
    this.#base = base;
    this.#guesses = new FieldNames(base);
    this.#applied = applied;
    this.#options = options;
  }

  columns(): readonly FieldName[] {
    const computed = new Map<string, FieldName>();
    const add = (written: string, bind: () => Value): void => {
      const column = this.#columnOf(written, bind);
      computed.set(column.name, column);
    };
    for (const field of checkFieldSet(this.#applied.set))
      add(field.name, () => this.#bindField(field, [...computed.values()].reduce(withColumn, this.#base)));
    for (const [from, name] of IMPLIED) {
      const source = computed.get(from);
      if (source === undefined || computed.has(name)) continue;
      add(name, () =>
        describedValue(name === "_pattern" ? call("pattern_of", "string", definitionOf(source)) : definitionOf(source)),
      );
    }
    const names = computedNamesOf(this.#applied.set);
    const written = names.flatMap((name) => computed.get(name) ?? []);
    return written.map((column) => this.#forItsFiles(column)).reduce(withColumn, this.#base);
  }

  /** A mistake fails only the queries that read the field. */
  #columnOf(written: string, bind: () => Value): FieldName {
    const canonical = canonicalColumns().get(written.toLowerCase());
    const name = canonical === undefined ? written : written.toLowerCase();
    const traits = { name, isComputed: true, ...(canonical !== undefined && { isHidden: true }) };
    try {
      const value = bind();
      const guess = this.#guesses.get(name) ?? NOTHING;
      const column = { ...(canonical === undefined ? value : this.#combine(canonical, { value, guess })), ...traits };
      return name === "_client"
        ? { ...column, definition: call("without_port", "string", definitionOf(column)) }
        : column;
    } catch (error) {
      if (!(error instanceof QueryError)) throw error;
      return { ...traits, type: "string", problem: error };
    }
  }

  #bindField(field: ParsedField, columns: readonly FieldName[]): Value {
    try {
      return this.#bind(field.sql, columns);
    } catch (error) {
      // The error of an input already has its place.
      if (!(error instanceof QueryError) || columns.some(({ problem }) => problem === error)) throw error;
      const { column: name } = error;
      const absence = name === undefined ? "mistake" : this.#applied.absenceOf(name);
      if (name === undefined || absence !== "null" || columns.some((column) => column.name === name))
        throw definitionError(error, fieldPlace(field), absence === "unsearched");
      return this.#bindField(field, [...columns, { name, isHidden: true, ...NOTHING }]);
    }
  }

  /** The other files keep their own column of that name, or a key or a field inside their text. */
  #forItsFiles(column: FieldName): FieldName {
    const { condition } = this.#applied;
    const { name, type, isHidden, problem } = column;
    if (condition === undefined || problem !== undefined) return column;
    // CASE evaluates both branches, and a conversion must neither count nor fail on the values of other files.
    const value = { ...column, definition: withFields(definitionOf(column), (field) => nullUnless(condition, field)) };
    const applies = { type: "bool", definition: condition } as const;
    const own = this.#guesses.get(name) ?? this.#guesses.synonym(name);
    if (own?.problem !== undefined) return own;
    // Their values may have fractions. An unknown column makes the planner search for it and infer its type.
    if (own === undefined && type === "i64" && this.#applied.absenceOf(name) === "unsearched")
      return this.#columnOf(name, () => this.#bind(sqlName(name), this.#base));
    const other = own ?? { type: "string", definition: { kind: "field", type: "string", name } };
    const choose = (first: string, second: string): Value =>
      this.#combine(`CASE WHEN applies THEN ${first} ELSE ${second} END`, { applies, value, other });
    const isNumeric = [type, other.type].every((one) => one === "i64" || one === "f64");
    const common = type === "i64" && own?.holds === "numbers" ? "f64" : type;
    const chosen =
      type === other.type || isNumeric || value.holds === "nothing"
        ? choose("value", "other")
        : (own === undefined || own.holds !== undefined) && common !== "interval" && own?.holds !== "codes"
          ? choose("value", `TRY_CAST(CASE WHEN applies THEN NULL ELSE other END AS ${SQL_TYPES[common]})`)
          : choose("CAST(value AS VARCHAR)", "CAST(other AS VARCHAR)");
    return { ...chosen, name, isComputed: true, ...(isHidden === true && { isHidden }) };
  }

  /** Binds SQL over some values. */
  #combine(sql: string, values: Readonly<Record<string, Value | FieldName>>): Value {
    const columns = Object.entries(values).map(([name, value]) => {
      const definition = definitionOf({ name, ...value });
      return { ...value, name, definition };
    });
    return this.#bind(sql, columns);
  }

  /** Calendar functions use UTC, so that a field has the same value in every query. */
  #bind(sql: string, columns: readonly FieldName[]): Value {
    const { lookups, perLog } = this.#options;
    const [[countries] = []] = lookups?.get(CUSTOM_COUNTRIES)?.rows ?? [];
    const text = definitionQuery(sql);
    const refuse = (): never => {
      throw new Error("Assertion failed: a computed field has no subqueries");
    };
    const statement: StatementContext = {
      sql: text,
      nowMs: 0,
      zone: undefined,
      budget: new ExpansionBudget(text),
      subqueries: { value: refuse, list: refuse, exists: refuse },
      countries: countries?.toString(),
      perLog,
    };
    const binder = new ExpressionBinder(plainContext(statement, new FieldNames(columns)));
    return describedValue(binder.bind(parseDefinition(sql).expression, scopeOf("a computed field")));
  }
}

const describedValue = (definition: Expression): Value => ({
  type: definition.type,
  definition,
  ...traitsOf(definition, []),
});
