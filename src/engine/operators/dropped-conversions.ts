/**
 * Reports the text that a plan's conversions turn into NULL. Kernels evaluate every expression in every row, so a failure counts
 * only in the rows whose outcome depends on it: `CASE WHEN kind = 'size' THEN value::int END` drops no value of another kind.
 */

import type { Column } from "../batches/batch.js";
import { noFailures, type Step } from "../batches/step.js";
import type { DroppedRows, DropSource } from "../formats/steps/dropped-rows.js";
import { hasCall } from "../functions/rewrite-expression.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS } from "../kernels/layout.js";
import type { CallExpression, Expression } from "../plan.js";
import { fieldsOf } from "./dictionaries/string-uses.js";
import type { ExpressionCompiler } from "./expressions.js";

/** Keep in sync with `keepOutcomes` in assembly/dropped-values.ts. */
const OUTCOME = { false: 1, true: 2, null: 4 } as const;

/** A conversion matters only where `expression` has one of these outcomes. */
export interface Guard {
  readonly expression: Expression;
  readonly outcomes: number;
}

export interface GuardedConversion {
  readonly call: CallExpression;
  readonly text: Expression;
  readonly guards: readonly Guard[];
}

const CONVERSIONS: ReadonlySet<string> = new Set(["cast", "quantity", "written_time", "time_of_day", "strptime"]);

/** Returns the text that a call converts, if it is a conversion of a column's value. */
function convertedText({ function: name, arguments: [text] }: CallExpression): Expression | undefined {
  return CONVERSIONS.has(name) && text?.type === "string" && fieldsOf(text).length > 0 ? text : undefined;
}

const hasConversion = (expression: Expression): boolean =>
  expression.kind === "call" && (convertedText(expression) !== undefined || expression.arguments.some(hasConversion));

export const whereTrue = (expression: Expression): Guard => ({ expression, outcomes: OUTCOME.true });
const whereNotTrue = (expression: Expression): Guard => ({ expression, outcomes: OUTCOME.false | OUTCOME.null });

/** Returns the conditions under which an argument affects the result of its call. */
function guardsOf(call: CallExpression, index: number): readonly Guard[] {
  const others = call.arguments.filter((_, at) => at !== index);
  switch (call.function) {
    case "and":
      // Another conversion may be NULL for the same reason.
      return others.map((expression) => {
        return { expression, outcomes: hasConversion(expression) ? OUTCOME.true | OUTCOME.null : OUTCOME.true };
      });
    case "or":
      return others.map(whereNotTrue);
    case "case":
      return call.arguments.flatMap((condition, at) => {
        if (at % 2 === 1 || at >= index) return [];
        return at === index - 1 ? whereTrue(condition) : whereNotTrue(condition);
      });
    case "coalesce":
      // A constant hides a dropped value, whereas another expression is a second attempt to read it.
      return call.arguments.at(-1)?.kind === "literal" ? [] : [{ expression: call, outcomes: OUTCOME.null }];
    default:
      return [];
  }
}

/** Returns the conversions in an expression. One that is tested for NULL is meant to fail, and is omitted. */
export function conversionsIn(
  expression: Expression | null,
  guards: readonly Guard[] = [],
): readonly GuardedConversion[] {
  if (expression?.kind !== "call" || expression.function === "is_null") return [];
  const text = convertedText(expression);
  const inner = expression.arguments.flatMap((argument, index) =>
    hasConversion(argument) ? conversionsIn(argument, [...guards, ...guardsOf(expression, index)]) : [],
  );
  return text === undefined ? inner : [...inner, { call: expression, text, guards }];
}

/**
 * Compiles the report for the live rows, which must follow the steps that compute the conversions. The compiler must have no
 * pending steps.
 */
export function droppedConversionSteps(
  compiler: ExpressionCompiler,
  dropped: DroppedRows,
  conversions: readonly GuardedConversion[],
): readonly Step[] {
  const reports = conversions.map((conversion) => reportStep(compiler, dropped, conversion));
  // These steps exist only if a dictionary has computed an expression without its parts. They must not change the counters.
  const parts = compiler.takeSteps().map(
    (step): Step =>
      (rows) =>
        step(rows, noFailures()),
  );
  return [...parts, ...reports];
}

/** Returns the column that a text comes from. A plan does not have the names of the columns that a join supplies. */
function nameOf(text: Expression): string {
  const name = fieldsOf(text)[0]?.name ?? "";
  if (hasCall(text, (call) => call.function === "lookup_value") || name.startsWith("\0join")) return "a joined table";
  return name.startsWith("\0") ? "a subquery" : name;
}

function reportStep(compiler: ExpressionCompiler, dropped: DroppedRows, conversion: GuardedConversion): Step {
  const { batch } = compiler;
  const source: DropSource = { tokens: compiler.compile(conversion.text), kinds: 0, cause: "type" };
  const out = compiler.compile(conversion.call);
  const guards = conversion.guards.map(({ expression, outcomes }): [Column, number] => [
    compiler.compile(expression),
    outcomes,
  ]);
  const name = nameOf(conversion.text);
  const guardedRows = (rows: number): Address => {
    const { call, memory } = batch.kernels;
    const mask = batch.shared("guarded rows", () => memory.allocate(BATCH_ROWS).address);
    call.copyMemory(mask, batch.live, rows);
    for (const [{ vector }, outcomes] of guards) call.keepOutcomes(vector, outcomes, mask, rows);
    return mask;
  };
  return (rows, failures) => {
    const found = dropped.find(source, out, batch.live, rows);
    const isGuarded = found > 0 && guards.length > 0;
    dropped.add(name, source, isGuarded ? dropped.find(source, out, guardedRows(rows), rows) : found, failures);
  };
}
