/**
 * Runs several plans on the same batch. Each plan starts with all parsed rows, and shared expressions are evaluated
 * once.
 */

import { lazy } from "../../base/lazy.js";
import { Batch, type Column } from "../batches/batch.js";
import type { ScanFailures, Step } from "../batches/step.js";
import { CodeSteps } from "../code/code-steps.js";
import type { Format } from "../formats/model/format.js";
import { DroppedRows } from "../formats/steps/dropped-rows.js";
import type { Address } from "../kernels/kernel-exports.js";
import { conjunctsOf, countsMalformed, isInfallible, mayFail, mayOverflow } from "../operators/conditions.js";
import { Dictionary } from "../operators/dictionaries/dictionary.js";
import { expressionsOf, stringUses } from "../operators/dictionaries/string-uses.js";
import { expressionText } from "../operators/expression-text.js";
import { ExpressionCompiler, type FieldSource } from "../operators/expressions.js";
import { planForFormat } from "../operators/plan-for-format.js";
import { PlanSteps } from "../operators/plan-steps.js";
import { type MapSteps, unnestSteps } from "../operators/unnest-steps.js";
import type { Expression, MapPlan } from "../plan.js";
import type { PlanGroups } from "./plan-groups.js";

/** A call that this many plans make after their filters is evaluated once, before those filters. */
const MANY_PLANS = 4;
/** Size at which a dictionary is reset. Strings that repeat tend to repeat soon, and a larger dictionary is slower. */
const MAX_DICTIONARY_BYTES = 20 * 1024 * 1024;

type Grouping = Pick<PlanGroups, "plan" | "tables" | "schema" | "rowLimit" | "code" | "keepBounded">;

export function groupingForFormat(grouping: PlanGroups, format: Format): Grouping {
  const { plan, tables, schema, rowLimit, code } = grouping;
  if (format.varied === undefined) return grouping;
  return {
    plan: planForFormat(plan, format),
    tables,
    schema,
    rowLimit,
    code,
    keepBounded: () => grouping.keepBounded(),
  };
}

export class SharedSteps {
  readonly #batch: Batch;
  /** Copy of `live` before any plan's own filter. */
  readonly #parsed: Address;
  /** Drops the rows that fail a condition of all plans. */
  readonly #commonFilter: readonly Step[];
  readonly #common: readonly Step[];
  readonly #plans: readonly MapSteps[];
  readonly #dictionaries: readonly Dictionary[];
  readonly #dropped: DroppedRows;
  /** Set if they are reported for all rows, because no single filter selects the records. */
  readonly #unfilteredKeys: FieldSource["unlistedKeys"];
  /** Columns that the caller must fill with the rows' positions. */
  readonly positions: readonly Column[];

  /** Throws a `PlanError` if the kernels cannot compute a plan. */
  constructor(batch: Batch, groupings: readonly Grouping[], fields: FieldSource) {
    this.#batch = batch;
    this.#parsed = batch.newList();
    const compiler = new ExpressionCompiler(batch, fields);
    // The sides of a join return rows, which gain nothing from dictionaries.
    const plans = groupings.flatMap(({ plan }) => (plan.rows === undefined && plan.unnests === undefined ? plan : []));
    const conditions = plans.length < groupings.length ? [] : earlyConditions(plans);
    for (const condition of conditions) {
      const { vector } = compiler.compile(condition);
      compiler.addStep((rows) => batch.kernels.call.keepTrue(vector, batch.live, rows));
    }
    this.#commonFilter = compiler.takeSteps();
    const defined = plans.length < 2 ? [] : defineDictionaries(compiler, plans);
    const known = defined.flatMap(({ columns }) => columns);
    const common = commonExpressions(plans, new Set(known.map(({ expression }) => expressionText(expression)))).map(
      (expression) => ({ expression, column: compiler.compile(expression) }),
    );
    this.#dictionaries = defined.map(({ dictionary }) => dictionary);
    this.#common = compiler.takeSteps();
    this.#dropped = new DroppedRows(batch);
    const context = { common: [...known, ...common], dropped: this.#dropped };
    this.#plans = groupings.map((grouping) => {
      const { tables, schema, plan, rowLimit, code } = grouping;
      // The shared columns have a value per row, not per element.
      const own = { ...(plan.unnests === undefined && context), rowLimit };
      const compile = (rest: MapPlan, source: FieldSource): MapSteps =>
        code !== undefined
          ? new CodeSteps(batch, rest, source, code)
          : new PlanSteps(batch, tables, schema, rest, source, own);
      return unnestSteps(batch, plan, fields, compile, () => grouping.keepBounded());
    });
    const filtersRecords = groupings.length === 1 && groupings.every(({ plan, code }) => !plan.unnests && !code);
    this.#unfilteredKeys = filtersRecords ? undefined : fields.unlistedKeys;
    this.positions = this.#plans.flatMap(({ position }) => position ?? []);
  }

  setOrigin(fileName: string, nodeName: string | null): void {
    for (const plan of this.#plans) plan.setOrigin(fileName, nodeName);
  }

  /**
   * Runs every plan on the live rows among the first `rows`. Returns the number that passed the first plan's filter.
   */
  run(rows: number, failures: ScanFailures): number {
    const { kernels, live } = this.#batch;
    const { call } = kernels;
    const [first, ...others] = this.#plans;
    this.#dropped.begin();
    this.#unfilteredKeys?.report(failures);
    if (others.length === 0) return first?.run(rows, failures) ?? 0;
    for (const step of this.#commonFilter) step(rows, failures);
    if (!this.#batch.hasLiveRow(rows)) return 0;
    for (const dictionary of this.#dictionaries) if (dictionary.arenaBytes > MAX_DICTIONARY_BYTES) dictionary.reset();
    for (const step of this.#common) step(rows, failures);
    call.copyMemory(this.#parsed, live, rows);
    const matched = first?.run(rows, failures) ?? 0;
    for (const plan of others) {
      call.copyMemory(live, this.#parsed, rows);
      plan.run(rows, failures);
    }
    return matched;
  }
}

interface DefinedDictionary {
  readonly dictionary: Dictionary;
  readonly columns: readonly { readonly expression: Expression; readonly column: Column }[];
}

/**
 * Dictionary-encodes the string fields that the plans use repeatedly, along with the calls that depend only on them.
 */
function defineDictionaries(compiler: ExpressionCompiler, plans: readonly MapPlan[]): readonly DefinedDictionary[] {
  const { batch } = compiler;
  const scratch = lazy(() => new Batch(batch.kernels));
  return stringUses(plans).flatMap(({ subject, calls }) => {
    const source = compiler.compile(subject);
    // Already interned, such as a constant.
    if (source.isInterned === true) return [];
    const dictionary = new Dictionary(batch, source, { subject, calls, scratch });
    compiler.addStep((rows) => dictionary.fill(rows));
    const results = dictionary.results.map((column, index) => ({ expression: calls[index], column }));
    const columns = [{ expression: subject, column: dictionary.column }, ...results].flatMap(
      ({ expression, column }) => (expression === undefined ? [] : [{ expression, column }]),
    );
    for (const { expression, column } of columns) compiler.define(expression, column);
    return [{ dictionary, columns }];
  });
}

/**
 * Returns the infallible calls that several plans evaluate, innermost first, excluding those in `known`. Calls that are
 * needed only after a plan-specific filter are left to that plan, because most batches may have no rows that pass it,
 * unless many plans need them.
 */
function commonExpressions(plans: readonly MapPlan[], known: ReadonlySet<string>): readonly Expression[] {
  if (plans.length < 2) return [];
  const users = new Map<string, { readonly expression: Expression; readonly plans: Set<MapPlan> }>();
  const visit = (expression: Expression, plan: MapPlan): void => {
    if (expression.kind !== "call") return;
    const text = expressionText(expression);
    if (known.has(text)) return;
    for (const argument of expression.arguments) visit(argument, plan);
    const user = users.get(text) ?? { expression, plans: new Set() };
    users.set(text, user);
    user.plans.add(plan);
  };
  const filter = commonConditions(plans);
  for (const plan of plans) {
    const isFiltered = conditionsOf(plan).length > filter.length;
    for (const expression of isFiltered ? conditionsOf(plan) : expressionsOf(plan)) visit(expression, plan);
  }
  const needed = new Set(users.values());
  for (const plan of plans) for (const expression of expressionsOf(plan)) visit(expression, plan);
  return [...users.values()]
    .filter((use) => needed.has(use) || (use.plans.size >= MANY_PLANS && !mayOverflow(use.expression)))
    .filter((use) => use.plans.size > 1 && isInfallible(use.expression))
    .map(({ expression }) => expression);
}

const conditionsOf = ({ filter }: MapPlan): readonly Expression[] => conjunctsOf(filter);

/** Returns the common conditions to apply before anything else, if that cannot change the count of malformed fields. */
function earlyConditions(plans: readonly MapPlan[]): readonly Expression[] {
  if (plans.length < 2 || plans.some(({ filter }) => filter !== null && countsMalformed(filter))) return [];
  return commonConditions(plans).filter((condition) => !mayFail(condition));
}

/** Returns the conditions common to all plans, such as those from `--where` and `--since`. */
function commonConditions(plans: readonly MapPlan[]): readonly Expression[] {
  const [first = [], ...others] = plans.map(conditionsOf);
  const texts = others.map((conditions) => new Set(conditions.map(expressionText)));
  return first.filter((condition) => texts.every((known) => known.has(expressionText(condition))));
}
