/**
 * Tracks what a timestamp represents: an instant (`moment`), a local time as from `AT TIME ZONE`, or a date as from
 * `time::date`. Plans store all three as microseconds. They differ in how they are printed and compared.
 */

import type { AggregateCall, Expression, FinishPlan, QueryPlan } from "../plan.js";
import type { TimeZone } from "../time/time-zone.js";
import { call } from "./canonical.js";
import { isNull, literalOf } from "./literals.js";
import type { FieldName, TimeForm } from "./scope.js";
import { passedContentOf } from "./text-values.js";

const FORMS: ReadonlyMap<string, TimeForm> = new Map([
  ["date", "date"],
  ["last_day", "date"],
  ["make_date", "date"],
  ["local_time", "local"],
  ["moment_of", "moment"],
]);
/** Functions whose result has the form of their arguments. Shifting a date makes it a local time. */
const CHOOSING: ReadonlySet<string> = new Set(["case", "coalesce", "greatest", "least"]);
const SHIFTING: ReadonlySet<string> = new Set(["add", "add_months", "sub", "date_trunc", "time_bucket"]);

/** The forms of folded constants and of subquery columns. */
const recordedForms = new WeakMap<Expression, TimeForm>();

/** Records the form of an expression from which it cannot be derived. */
export function withForm<Bound extends Expression>(expression: Bound, form: TimeForm | undefined): Bound {
  if (form !== undefined && form !== "moment") recordedForms.set(expression, form);
  return expression;
}

/** `aggregates` is the list that the expression refers to. */
export function formOf(expression: Expression, aggregates: readonly AggregateCall[]): TimeForm {
  if (expression.type !== "timestamp") return "moment";
  if (expression.kind === "aggregate") {
    const argument = aggregates[expression.index]?.argument;
    return argument === null || argument === undefined ? "moment" : formOf(argument, aggregates);
  }
  if (expression.kind !== "call") return recordedForms.get(expression) ?? "moment";
  const { function: name, arguments: operands } = expression;
  const form = FORMS.get(name);
  if (form !== undefined) return form;
  if (!CHOOSING.has(name) && !SHIFTING.has(name)) return "moment";
  const forms = operands.filter(({ type }) => type === "timestamp").map((operand) => formOf(operand, aggregates));
  if (forms.length === 0 || forms.includes("moment")) return "moment";
  return CHOOSING.has(name) && forms.every((each) => each === "date") ? "date" : "local";
}

/** Returns what a column with this value is known to hold. A NULL column takes whatever type is needed. */
export function traitsOf(value: Expression, aggregates: readonly AggregateCall[]): Pick<FieldName, "holds" | "form"> {
  const holds = value.type === "string" && isNull(value) ? "nothing" : passedContentOf(value);
  const form = formOf(value, aggregates);
  return { ...(holds && { holds }), ...(form !== "moment" && { form }) };
}

/** Returns the arguments that identify a zone in a call. */
export const zoneArguments = ({ name, rules }: TimeZone): readonly Expression[] => [
  literalOf("string", name),
  literalOf("string", rules),
];

function shownAs(expression: Expression, form: TimeForm, zone: TimeZone | undefined): Expression {
  if (form === "date") return call("date_text", "string", expression);
  if (form === "local") return call("local_text", "string", expression);
  return zone === undefined ? expression : call("zoned_text", "string", expression, ...zoneArguments(zone));
}

/** Makes a plan print intervals, dates and local times in their own formats, and instants with the offset of the zone, if any. */
export function withTimeDisplay(plan: QueryPlan, columns: readonly FieldName[], zone: TimeZone | undefined): QueryPlan {
  const shown = ({ finish }: Pick<QueryPlan, "finish">): FinishPlan => ({
    ...finish,
    columns: finish.columns.map(({ name, expression }, index) => ({
      name,
      expression:
        expression.type === "timestamp"
          ? shownAs(expression, columns[index]?.form ?? "moment", zone)
          : expression.type === "interval"
            ? call("interval_text", "string", expression)
            : expression,
    })),
  });
  const last = plan.steps?.at(-1);
  if (last === undefined) return { ...plan, finish: shown(plan) };
  return { ...plan, steps: [...(plan.steps ?? []).slice(0, -1), { ...last, finish: shown(last) }] };
}
