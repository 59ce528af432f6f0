/** Helpers for defining strict scalar functions, which return NULL if any argument is NULL. */

import type { Value } from "../../../job/result.js";
import { checkStringLength } from "../../errors/scalar-error.js";
import type { ValueType } from "../../plan.js";
import type { ScalarFunction } from "../scalar-function.js";

type NonNull = Exclude<Value, null>;

/** Defines a strict function that is memoized by its arguments. Arguments from index `minArguments` on are optional. */
export const strictFunction = (
  name: string,
  types: readonly ValueType[],
  result: ValueType,
  compute: (...values: readonly NonNull[]) => Value,
  minArguments = types.length,
): ScalarFunction => ({
  name,
  rule: { kind: "exactly", types, min: minArguments },
  resultType: () => result,
  evaluate: (values) => {
    const present = values.filter((value): value is NonNull => value !== null);
    if (present.length < values.length) return null;
    const value = compute(...present);
    if (typeof value === "string" && value.length > String(present[0]).length) checkStringLength(name, value.length);
    return value;
  },
  inKernels: false,
});

/** Marks a function that operators/calls compiles to kernels. */
export const inKernels = (definition: ScalarFunction): ScalarFunction => ({ ...definition, inKernels: true });

/** Defines a strict function of one string. */
export const stringFunction = (name: string, result: ValueType, compute: (text: string) => Value): ScalarFunction =>
  strictFunction(name, ["string"], result, (text) => compute(String(text)));

/** Makes a function callable by its name and synonyms, and adds it to the manual. */
export const documented = (
  [form, description, example, value]: readonly [form: string, description: string, example: string, value: string],
  definition: ScalarFunction,
  ...synonyms: readonly string[]
): ScalarFunction => ({ ...definition, manual: { form, description, example, value, synonyms } });
