/** The calls that plans make on a single string, which a dictionary evaluates once per distinct value. */

import { canonicalValue } from "../../formats/canonical/canonical-fields.js";
import type { Expression, FieldExpression, MapPlan } from "../../plan.js";
import { isInfallible } from "../conditions.js";
import { expressionText } from "../expression-text.js";

export interface StringUse {
  /** A field, or `url_host` of a field. */
  readonly subject: Expression;
  /** The distinct maximal calls. None of them can fail. */
  readonly calls: readonly Expression[];
}

/** Returns the expressions that a plan evaluates per row. */
export function expressionsOf({ filter, keys, aggregates }: MapPlan): readonly Expression[] {
  const aggregateInputs = aggregates.flatMap(({ argument, filter: condition, order }) => [argument, condition, order]);
  return [filter, ...keys, ...aggregateInputs].flatMap((expression) => expression ?? []);
}

/** Finds the strings worth a dictionary: those that are used more than once. */
export function stringUses(plans: readonly MapPlan[]): readonly StringUse[] {
  const uses = new Map<string, { subject: Expression; calls: Map<string, Expression>; count: number }>();
  const visit = (expression: Expression): void => {
    if (isCheap(expression)) return;
    const [subject, other] = partsOf(expression, isSubject);
    if (subject?.type !== "string" || other !== undefined || !isInfallible(expression)) {
      if (expression.kind === "call") for (const argument of expression.arguments) visit(argument);
      return;
    }
    // Whole records hardly ever repeat.
    if (subject.kind === "field" && subject.name === "_raw") return;
    const use = uses.get(expressionText(subject)) ?? { subject, calls: new Map<string, Expression>(), count: 0 };
    uses.set(expressionText(subject), use);
    use.count += 1;
    if (expression !== subject) use.calls.set(expressionText(expression), expression);
  };
  for (const plan of plans) for (const expression of expressionsOf(plan)) visit(expression);
  // Messages rarely repeat either, so they are worth a dictionary only if it saves several calls.
  const isMessage = (subject: Expression): boolean =>
    subject.kind === "field" && subject.name === canonicalValue("_message");
  return [...uses.values()]
    .filter(({ subject, calls, count }) => (isMessage(subject) ? calls.size > 2 : count > 1))
    .map(({ subject, calls }) => ({ subject, calls: [...calls.values()] }));
}

/** A million referrers have only a few hosts, and extracting a host is faster than looking up a referrer. */
const isSubject = (part: Expression): part is Expression =>
  part.kind === "field" || (part.kind === "call" && part.function === "url_host" && part.arguments.every(isField));

/** Functions not worth caching: NULL tests are trivial, and there are almost as many paths as URLs. */
const CHEAP: ReadonlySet<string> = new Set(["is_null", "not", "split_part", "url_path", "url_route"]);

const isCheap = (expression: Expression): boolean =>
  expression.kind === "call" &&
  CHEAP.has(expression.function) &&
  expression.arguments.every((argument) => argument.kind !== "call" || isCheap(argument));

const isField = (part: Expression): part is FieldExpression => part.kind === "field";

/** Returns the distinct fields that an expression reads. */
export const fieldsOf = (expression: Expression): readonly FieldExpression[] => partsOf(expression, isField);

/** Returns the distinct outermost subexpressions that satisfy the predicate. */
function partsOf<Part extends Expression>(
  expression: Expression,
  predicate: (part: Expression) => part is Part,
): readonly Part[] {
  const parts = new Map<string, Part>();
  const visit = (part: Expression): void => {
    if (predicate(part)) parts.set(expressionText(part), part);
    else if (part.kind === "call") for (const argument of part.arguments) visit(argument);
  };
  visit(expression);
  return [...parts.values()];
}
