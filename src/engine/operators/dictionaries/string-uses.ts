/** Which calls several plans make of one string field alone: what a dictionary of the field computes once for each string. */

import type { Expression, FieldExpression, MapPlan } from "../../plan.js";
import { expressionText } from "../expression-text.js";

export interface FieldUse {
  readonly field: FieldExpression;
  /** Different ones, each as large as can be. */
  readonly calls: readonly Expression[];
}

/** What a plan computes of each row. */
export function expressionsOf({ filter, keys, aggregates }: MapPlan): readonly Expression[] {
  const ofAggregates = aggregates.flatMap(({ argument, filter: condition, order }) => [argument, condition, order]);
  return [filter, ...keys, ...ofAggregates].flatMap((expression) => expression ?? []);
}

/** `canCompute`: whether a call may be computed of any string. Fields that are used once are left out. */
export function fieldUses(plans: readonly MapPlan[], canCompute: (call: Expression) => boolean): readonly FieldUse[] {
  const uses = new Map<string, { field: FieldExpression; calls: Map<string, Expression>; count: number }>();
  const note = (expression: Expression): void => {
    if (expression.kind === "field" && expression.type === "string") {
      useOf(expression).count += 1;
    } else if (expression.kind === "call") {
      const field = onlyField(expression);
      if (field === undefined || !canCompute(expression)) {
        for (const argument of expression.arguments) note(argument);
        return;
      }
      const use = useOf(field);
      use.count += 1;
      use.calls.set(expressionText(expression), expression);
    }
  };
  const useOf = (field: FieldExpression) => {
    const use = uses.get(field.name) ?? { field, calls: new Map<string, Expression>(), count: 0 };
    uses.set(field.name, use);
    return use;
  };
  for (const plan of plans) for (const expression of expressionsOf(plan)) note(expression);
  return [...uses.values()]
    .filter(({ count }) => count > 1)
    .map(({ field, calls }) => ({ field, calls: [...calls.values()] }));
}

/** The one field that a call is of, if it is a string. */
function onlyField(call: Expression): FieldExpression | undefined {
  const [field, other] = fieldsOf(call);
  return other === undefined && field?.type === "string" ? field : undefined;
}

/** Each field that an expression reads, once. */
export function fieldsOf(expression: Expression): readonly FieldExpression[] {
  const fields = new Map<string, FieldExpression>();
  const note = (part: Expression): void => {
    if (part.kind === "field") fields.set(part.name, part);
    else if (part.kind === "call") for (const argument of part.arguments) note(argument);
  };
  note(expression);
  return [...fields.values()];
}
