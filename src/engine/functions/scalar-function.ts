/** The definition of a scalar function: its types for the binder, and its implementation in JavaScript. */

import type { Value } from "../../job/result.js";
import type { ValueType } from "../plan.js";

/** The allowed argument types. With `same`, the binder unifies all arguments to one type. */
export type ArgumentRule =
  /** One argument per type. Those from index `min` on are optional. */
  | { readonly kind: "exactly"; readonly types: readonly ValueType[]; readonly min?: number }
  | {
      readonly kind: "same";
      readonly min: number;
      readonly max: number;
      /** The accepted types. Default: all. */
      readonly among?: readonly ValueType[];
    };

export interface CallTypes {
  readonly arguments: readonly ValueType[];
  readonly result: ValueType;
  /** Evaluates `CallExpression.test` for the values of its keys. */
  readonly test?: ((keys: readonly Value[]) => Value) | undefined;
}

/** A function's entry in docs/reference/functions.md. A test evaluates the example. */
export interface FunctionManual {
  /** The signature, such as `round(x [, digits])`. */
  readonly form: string;
  /** What the function returns, in one sentence. */
  readonly description: string;
  /** An expression, or a whole query over the page's sample log. */
  readonly example: string;
  /** The example's result, as in CSV output. */
  readonly value: string;
  /** Other names for the function. */
  readonly synonyms?: readonly string[];
}

export interface ScalarFunction {
  readonly name: string;
  readonly rule: ArgumentRule;
  /** Returns the result type, given the argument types. */
  resultType(types: readonly ValueType[]): ValueType;
  /** `types` are those of the call. Throws a `ScalarError`, for example on overflow. */
  evaluate(values: readonly Value[], types: CallTypes): Value;
  /** Present for functions that queries call by name. Operators have none. */
  readonly manual?: FunctionManual;
  /** Lets the queries that logmr generates call a function that has no manual. */
  readonly isInternal?: true;
  /** Whether a kernel computes it for every row. Other functions are memoized by their arguments. */
  readonly inKernels: boolean;
}
