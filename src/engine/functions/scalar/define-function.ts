/** Helpers for defining scalar functions. */

import type { Value } from "../../../job/result.js";
import { checkStringLength } from "../../errors/scalar-error.js";
import type { ValueType } from "../../plan.js";
import type { ArgumentRule, ScalarFunction } from "../scalar-function.js";

/** The value of a type, unless it is NULL. */
type ValueOf<Type> = Type extends "string"
  ? string
  : Type extends "f64"
    ? number
    : Type extends "bool"
      ? boolean
      : bigint;
type ValuesOf<Types extends readonly ValueType[]> = { [Index in keyof Types]: ValueOf<Types[Index]> };

/** Defines a function that is memoized by its arguments, any of which may be NULL. */
export const defineFunction = (
  name: string,
  rule: ArgumentRule,
  result: ValueType | ScalarFunction["resultType"],
  evaluate: ScalarFunction["evaluate"],
): ScalarFunction => ({
  name,
  rule,
  resultType: typeof result === "string" ? () => result : result,
  evaluate,
  inKernels: false,
});

/** Like {@link defineFunction}, for a function that operators/calls compiles to kernels. */
export const kernelFunction: typeof defineFunction = (...parts) => inKernels(defineFunction(...parts));

export const exactly = (...types: readonly ValueType[]): ArgumentRule => ({ kind: "exactly", types });

/** The rule for `min` to `max` arguments of one type. */
export const sameType = (min: number, max = Number.POSITIVE_INFINITY, among?: readonly ValueType[]): ArgumentRule => ({
  kind: "same",
  min,
  max,
  ...(among && { among }),
});

/** Defines a strict function, which is NULL if any argument is. Arguments from index `min` on are optional. */
export const strictFunction = <const Types extends readonly ValueType[]>(
  name: string,
  types: Types,
  result: ValueType,
  compute: (...values: ValuesOf<Types>) => Value,
  min: number = types.length,
): ScalarFunction =>
  defineFunction(name, { kind: "exactly", types, min }, result, (values) => {
    if (values.includes(null)) return null;
    const value = compute(...(values as ValuesOf<Types>));
    if (typeof value === "string" && value.length > String(values[0]).length) checkStringLength(name, value.length);
    return value;
  });

/** Marks a function that operators/calls compiles to kernels. */
export const inKernels = (definition: ScalarFunction): ScalarFunction => ({ ...definition, inKernels: true });

/** Defines a strict function of one string. */
export const stringFunction = (name: string, result: ValueType, compute: (text: string) => Value): ScalarFunction =>
  strictFunction(name, ["string"], result, compute);

/** Makes a function callable by its name and synonyms, and adds it to the manual. */
export const documented = (
  [form, description, example, value]: readonly [form: string, description: string, example: string, value: string],
  definition: ScalarFunction,
  ...synonyms: readonly string[]
): ScalarFunction => ({ ...definition, manual: { form, description, example, value, synonyms } });
