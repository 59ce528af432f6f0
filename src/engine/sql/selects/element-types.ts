/**
 * Infers the types of the values inside arrays, which no format lists. A SELECT is bound once to find those that it reads.
 * A short scan samples them, which settles the type of text. Any other type must fit every row. A scan that groups
 * assumes it, and reports a misfit. After that, and for every other plan, a full scan finds the type first.
 */

import { digestOf } from "../../../base/digest.js";
import type { Value } from "../../../job/result.js";
import { QueryError } from "../../errors/query-error.js";
import { exactReader } from "../../finish/evaluate.js";
import { JSON_KIND } from "../../functions/scalar/nested-values.js";
import { expressionText } from "../../operators/expression-text.js";
import { type Expression, isInnerName, type QueryPlan, type ValueType } from "../../plan.js";
import { call, connected, negated } from "../canonical.js";
import { jsonOf, leavesOf } from "../json-values.js";
import { literalOf } from "../literals.js";
import type { ElementTypes } from "../scope.js";
import { RowKeys, rowPlans } from "../selects/bind-rows.js";
import { filtered, type Relation } from "../selects/relation.js";
import { holding, holdsOf } from "../text-values.js";

const SAMPLED_ROWS = 16;
/** The IDs of these scans are below those of subqueries and of the planner's searches. */
const FIRST_ID = -(2 ** 50);
const ID_DIGITS = 12;

/** Whether a plan only infers types. The queries that share a scan can each run those first. */
export const infersTypes = ({ part = 0 }: QueryPlan): boolean => part <= FIRST_ID;

/** The parts of a query have an empty one with this ID once an assumed type has proved wrong. */
export const MISFIT_PART = FIRST_ID + 1;

/** Whether a part of a plan assumes a type: anywhere or, with `isInScan`, where the scan would not report a misfit. */
function assumes(node: unknown, isInScan = false): boolean {
  if (typeof node !== "object" || node === null) return false;
  if (!isInScan && "function" in node && node.function === "json_checked") return true;
  return Object.entries(node).some(([key, child]) => key !== "before" && assumes(child, isInScan && key !== "test"));
}

export const assumesTypes = ({ map }: QueryPlan): boolean => assumes(map);

/** Whether a misfit of each assumed type would be reported before anything depends on it. */
export const checksAssumptions = ({ map, ...later }: QueryPlan): boolean =>
  !assumes(later) && !assumes(map, map.rows === undefined && later.part === undefined);

/** The kinds that have each type. Text is assumed only for a name that has a single value in each sampled row. */
const FITTING_KINDS: Readonly<Partial<Record<ValueType, readonly bigint[]>>> = {
  bool: [JSON_KIND.boolean, JSON_KIND.boolean],
  i64: [JSON_KIND.long, JSON_KIND.integer],
  f64: [JSON_KIND.integer, JSON_KIND.fraction],
  string: [JSON_KIND.boolean, JSON_KIND.fraction],
};

/** The lowest and the highest `JSON_KIND` of some values, or NULLs if there are none. */
type Kinds = readonly Value[];

/** Whether the kinds of a sample are enough. */
type IsSettled = (kinds: Kinds) => boolean;

/** Returns the rows of a plan that has run. Otherwise it throws to have it run, or returns none if it can be skipped. */
export type Scan = (plan: QueryPlan & { readonly part: number }, isOptional?: boolean) => readonly (readonly Value[])[];

const NO_CLAUSES = { having: null, orderBy: [], limit: null, offset: 0 } as const;

function typeOf([lowest, highest]: Kinds): ValueType {
  if (highest === JSON_KIND.boolean) return "bool";
  if (typeof lowest !== "bigint" || lowest <= JSON_KIND.text || highest === JSON_KIND.array) return "string";
  return highest !== JSON_KIND.fraction ? "i64" : lowest === JSON_KIND.long ? "string" : "f64";
}

const inputsOf = (expression: Expression): readonly Expression[] =>
  expression.kind === "call"
    ? expression.arguments.flatMap(inputsOf)
    : expression.kind === "literal"
      ? []
      : [expression];

export class ScannedTypes implements ElementTypes {
  readonly #relation: Relation;
  readonly #name: string;
  readonly #scan: Scan;
  readonly #showsRecords: boolean;
  /** By the text of the JSON expression. */
  readonly #known = new Map<string, Kinds>();
  /** Those of the known kinds that come from a sample, and may not fit all rows. */
  readonly #assumed = new Set<Kinds | undefined>();
  readonly #wanted = new Map<string, { readonly kind: Expression; readonly isSettled: IsSettled }>();

  /** `name` identifies the SELECT among all of a job. With `showsRecords`, as in a search, a name through arrays stays text. */
  constructor(relation: Relation, name: string, scan: Scan, showsRecords: boolean) {
    this.#relation = relation;
    this.#name = name;
    this.#scan = scan;
    this.#showsRecords = showsRecords;
  }

  /** Calls `bind` until it has needed no type that is unknown. */
  binding<Bound>(bind: () => Bound): Bound {
    while (true) {
      try {
        const bound = bind();
        if (this.#wanted.size === 0) return bound;
      } catch (error) {
        if (!(error instanceof QueryError && error.code === "type-mismatch") || this.#wanted.size === 0) throw error;
      }
      this.#scanWanted();
    }
  }

  get isPending(): boolean {
    return this.#wanted.size > 0;
  }

  typed(expression: Expression, isOperand = false): Expression {
    const json = jsonOf(expression);
    const isSeveral = holdsOf(expression) === "several";
    if (json === undefined || (isSeveral && this.#showsRecords && !isOperand)) return expression;
    const kinds = this.#kindsOf(json, (sampled) =>
      isSeveral ? sampled[1] === JSON_KIND.array : typeOf(sampled) === "string",
    );
    if (kinds === undefined) return expression;
    const type = typeOf(kinds);
    const bounds = (FITTING_KINDS[type] ?? []).map((kind) => literalOf("i64", kind));
    const text = call(
      "json_text",
      "string",
      this.#assumed.has(kinds) ? call("json_checked", "string", json, ...bounds) : json,
    );
    if (type !== "string") return call("cast", type, text);
    return kinds[1] === JSON_KIND.array ? expression : holding(text, "elements");
  }

  isFlat(column: Expression, path?: string): boolean {
    const other = call(
      "case",
      "string",
      call("is_null", "bool", column),
      literalOf("string", null),
      literalOf("string", "{}"),
    );
    return this.#kindsOf(call("coalesce", "string", leavesOf(column, path), other), () => true)?.[1] === JSON_KIND.text;
  }

  occurs(condition: Expression): boolean | undefined {
    const marker = call("case", "string", condition, literalOf("string", "true"), literalOf("string", null));
    const kinds = this.#kindsOf(marker, () => true);
    return kinds && kinds[0] !== null;
  }

  #kindsOf(json: Expression, isSettled: IsSettled): Kinds | undefined {
    const [text, kind, inputs] = [expressionText(json), call("json_kind", "i64", json), inputsOf(json)];
    if (inputs.length === 0)
      return Array(2).fill(exactReader(kind, { keyValue: () => null, aggregateValue: () => null })(0));
    // Aggregates and window functions have no value in the rows of the source.
    if (!inputs.every((input) => input.kind === "field" && !isInnerName(input.name))) return undefined;
    if (!this.#known.has(text)) this.#wanted.set(text, { kind, isSettled });
    return this.#known.get(text);
  }

  #scanWanted(): void {
    const wanted = [...this.#wanted].map(([text, request]) => ({ text, ...request }));
    this.#wanted.clear();
    const hasValue = connected(
      "or",
      wanted.map(({ kind }) => negated(call("is_null", "bool", kind))),
    );
    const { filter } = filtered(this.#relation, [hasValue]);
    const part = FIRST_ID - 2 * Number.parseInt(digestOf(this.#name, expressionText(hasValue)).slice(0, ID_DIGITS), 16);
    const rowKeys = new RowKeys();
    const sampled = wanted.map(({ kind }, index) => ({ name: `kind${index}`, expression: rowKeys.takeWhole(kind) }));
    const rows = this.#scan({
      ...this.#relation.plan(rowPlans(filter, rowKeys, { ...NO_CLAUSES, columns: sampled, limit: SAMPLED_ROWS })),
      part,
    });
    const open = wanted.filter(({ text, isSettled }, index) => {
      const values = rows.flatMap((row) => row[index] ?? []).sort();
      const kinds = [values[0] ?? null, values.at(-1) ?? null];
      this.#known.set(text, kinds);
      return rows.length === SAMPLED_ROWS && (values.length === 0 || !isSettled(kinds));
    });
    if (open.length === 0) return;
    const aggregates = open.flatMap(({ kind }) =>
      ["min", "max"].map((name) => ({ function: name, argument: kind, filter: null })),
    );
    const columns = aggregates.map((_, index) => ({
      name: `kind${index}`,
      expression: { kind: "aggregate", type: "i64", index } as const,
    }));
    const [all] = this.#scan(
      {
        ...this.#relation.plan({ map: { filter, keys: [], aggregates }, finish: { ...NO_CLAUSES, columns } }),
        part: part - 1,
      },
      open.every(({ text }) => this.#known.get(text)?.[0] !== null),
    );
    for (const [index, { text }] of open.entries()) {
      if (all === undefined) this.#assumed.add(this.#known.get(text));
      else this.#known.set(text, all.slice(2 * index, 2 * index + 2));
    }
  }
}

/** Ends the binding of a statement until `plan` has run. */
export class NeedsScan extends Error {
  readonly plan: QueryPlan;

  constructor(plan: QueryPlan) {
    super("the query needs an earlier scan");
    this.plan = plan;
  }
}
