/** Short forms of scalar functions whose value is NULL where an argument is. */

import type { Value } from "../../../job/result.js";
import type { ValueType } from "../../plan.js";
import { checkStringLength } from "../scalar-error.js";
import type { ScalarFunction } from "../scalar-function.js";

type Present = Exclude<Value, null>;

/**
 * A function that is called by its name and computed once for each distinct list of arguments. `types` are those of its
 * arguments, of which the ones from `least` on may be left out.
 */
export const onPresent = (
  name: string,
  types: readonly ValueType[],
  result: ValueType,
  compute: (...values: readonly Present[]) => Value,
  least = types.length,
): ScalarFunction => ({
  name,
  rule: { kind: "exactly", types, least },
  resultType: () => result,
  evaluate: (values) => {
    const present = values.filter((value): value is Present => value !== null);
    if (present.length < values.length) return null;
    const value = compute(...present);
    if (typeof value === "string" && value.length > String(present[0]).length) checkStringLength(name, value.length);
    return value;
  },
  inKernels: false,
});

/** A function of one text. */
export const onOneText = (name: string, result: ValueType, compute: (text: string) => Value): ScalarFunction =>
  onPresent(name, ["string"], result, (text) => compute(String(text)));

/** Makes a function callable by its name, and by its synonyms. `manual`: form, sentence, example, value of the example. */
export const documented = (
  [form, about, example, value]: readonly [form: string, about: string, example: string, value: string],
  definition: ScalarFunction,
  ...synonyms: readonly string[]
): ScalarFunction => ({ ...definition, manual: { form, about, example, value, synonyms } });
