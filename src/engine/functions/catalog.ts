/**
 * The catalog of scalar functions, including operators (`eq` for `=`). The binder uses it for types and constant
 * folding, the finish phase evaluates it, and the kernels are tested against it. Values are those of `job/result.ts`,
 * and an interval is a bigint in microseconds.
 */

import type { CallExpression, Expression } from "../plan.js";
import { ADDRESSES, WITHOUT_PORT } from "./scalar/addresses.js";
import { ARITHMETIC } from "./scalar/arithmetic.js";
import { CASTS, isKernelCast } from "./scalar/cast.js";
import { COMPARISONS } from "./scalar/comparison.js";
import { COUNTRIES, COUNTRY_IN } from "./scalar/countries.js";
import { DURATIONS } from "./scalar/durations.js";
import { ENCODINGS } from "./scalar/encodings.js";
import { LETTER_CASE } from "./scalar/letter-case.js";
import { LIST_VALUES } from "./scalar/list-values.js";
import { LISTS } from "./scalar/lists.js";
import { LOGIC } from "./scalar/logic.js";
import { LOOKUPS } from "./scalar/lookup.js";
import { MATHEMATICS } from "./scalar/mathematics.js";
import { MESSAGES } from "./scalar/message-template.js";
import { NESTED_VALUES } from "./scalar/nested-values.js";
import { PACKING } from "./scalar/packing.js";
import { PATTERN_OF } from "./scalar/pattern-of.js";
import { PATTERNS } from "./scalar/patterns.js";
import { PODS } from "./scalar/pods.js";
import { QUANTITY } from "./scalar/quantity.js";
import { TEXT } from "./scalar/text.js";
import { TEXT_PARTS } from "./scalar/text-parts.js";
import { TEXT_SHAPES } from "./scalar/text-shapes.js";
import { TIME } from "./scalar/time.js";
import { TIME_DIFFERENCES } from "./scalar/time-differences.js";
import { TIME_PARTS } from "./scalar/time-parts.js";
import { TYPED_LISTS } from "./scalar/typed-lists.js";
import { URLS } from "./scalar/urls.js";
import { USER_AGENTS } from "./scalar/user-agents.js";
import { WRITTEN_TIME } from "./scalar/written-time.js";
import { TIME_ZONES } from "./scalar/zone-functions.js";
import type { FunctionManual, ScalarFunction } from "./scalar-function.js";
import { CONDITIONALS, CURRENT_TIME_FUNCTIONS, LIST_FORMS } from "./special-forms.js";

const TEXTS = [...TEXT, ...TEXT_PARTS, ...TEXT_SHAPES];
const TIMES = [...TIME, ...TIME_PARTS, ...TIME_DIFFERENCES, ...TIME_ZONES];
const LOGS = [...URLS, ...ADDRESSES, ...COUNTRIES, ...USER_AGENTS, ...MESSAGES, ...PODS];
const ALL: readonly ScalarFunction[] = [
  ...[COMPARISONS, LOGIC, ARITHMETIC, MATHEMATICS, TEXTS, TIMES, CASTS, [QUANTITY, WRITTEN_TIME]].flat(),
  ...[
    PATTERNS,
    PACKING,
    LOOKUPS,
    [COUNTRY_IN, WITHOUT_PORT, PATTERN_OF],
    ENCODINGS,
    LOGS,
    LISTS,
    NESTED_VALUES,
    DURATIONS,
  ].flat(),
  ...LIST_VALUES,
  ...TYPED_LISTS,
  ...LETTER_CASE,
];
const BY_NAME: ReadonlyMap<string, ScalarFunction> = new Map(ALL.map((entry) => [entry.name, entry]));

/** Returns whether a kernel computes this call from its arguments. */
export function hasKernel(call: CallExpression): boolean {
  const from = call.arguments[0]?.type ?? call.type;
  if (call.function === "cast" && from !== call.type && !isKernelCast(from, call.type)) return false;
  return BY_NAME.get(call.function)?.inKernels === true;
}

/** Returns whether kernels compute the whole expression. */
export const isComputedInKernels = (expression: Expression): boolean =>
  expression.kind !== "call" || (hasKernel(expression) && expression.arguments.every(isComputedInKernels));

export const scalarFunction = (name: string): ScalarFunction | undefined => BY_NAME.get(name);

const manualsOf = (functions: readonly ScalarFunction[]): readonly FunctionManual[] =>
  functions.flatMap(({ manual }) => manual ?? []);

/** The manual entries of all scalar functions, by their headings in docs/reference/functions.md. */
export const SCALAR_MANUALS: ReadonlyMap<string, readonly FunctionManual[]> = new Map([
  ["Conditionals", [...manualsOf(LOGIC), ...CONDITIONALS]],
  ["Strings", manualsOf(TEXTS)],
  ["Regular expressions", manualsOf(PATTERNS)],
  ["Dates and times", [...manualsOf(TIMES), ...CURRENT_TIME_FUNCTIONS]],
  ["Logs", manualsOf(LOGS)],
  ["Lists and JSON", [...LIST_FORMS, ...manualsOf(LISTS)]],
  ["Numbers", manualsOf(MATHEMATICS)],
  ["Encodings and digests", manualsOf(ENCODINGS)],
]);

/** The names of all scalar functions and operators. */
export const SCALAR_NAMES: readonly string[] = ALL.filter(({ isInternal }) => !isInternal).map(({ name }) => name);

/** The names that a query can call. */
export const CALLABLE_FUNCTIONS: readonly string[] = ALL.filter(({ manual }) => manual !== undefined).map(
  ({ name }) => name,
);

/** Maps lowercase synonyms to canonical names. */
export const SCALAR_SYNONYMS: ReadonlyMap<string, string> = new Map(
  ALL.flatMap(({ name, manual }) => (manual?.synonyms ?? []).map((synonym): [string, string] => [synonym, name])),
);
