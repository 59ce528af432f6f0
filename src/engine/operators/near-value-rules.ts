/**
 * The rules for records whose value almost equals one that a query compares it with: `ERROR` for `level = 'error'`, and
 * `504, 200` for `upstream_status = '504'`. See near-miss-rules.ts.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import { isPodField } from "../../job/pods.js";
import { RECORD_ZONE } from "../formats/canonical/canonical-fields.js";
import { isOptionalColumn } from "../formats/model/pick.js";
import { withParts } from "../functions/rewrite-expression.js";
import { columnOfOwnType, type Expression, type FieldExpression, type MapPlan } from "../plan.js";
import { callOf, textOf } from "./calls/call-compiler.js";
import { conjunctsOf } from "./conditions.js";
import { type NearMissRule, rejectedBy } from "./near-miss-rules.js";

/** A longer list has identifiers that were copied from somewhere, and would slow down the scan. */
const MAX_VALUES = 32;
const MAX_VALUE_LENGTH = 200;
/** These conditions select files, so that a scan would not see the records of the others. */
const ORIGINS = ["_raw", "_file", "_node", RECORD_ZONE];

interface Comparison {
  readonly field: FieldExpression;
  readonly values: readonly string[];
}

/** Recognizes `column = 'a'`, `column <> 'a'` and `column IN ('a', 'b')`. */
function comparisonOf(test: Expression): Comparison | undefined {
  if (test.kind !== "call" || !["eq", "ne", "in"].includes(test.function)) return undefined;
  const field = test.arguments.find((operand) => operand.kind === "field");
  if (field?.type !== "string" || columnOfOwnType(field) !== undefined) return undefined;
  if (ORIGINS.includes(field.name) || isPodField(field.name) || isOptionalColumn(field.name)) return undefined;
  const values = test.arguments.flatMap((one) =>
    one.kind === "literal" && typeof one.value === "string" ? one.value : [],
  );
  const areShort = values.every(({ length }) => length <= MAX_VALUE_LENGTH);
  return areShort && values.length === test.arguments.length - 1 ? { field, values } : undefined;
}

const comparisonsIn = (expression: Expression | null): readonly Comparison[] =>
  expression?.kind === "call" ? [comparisonOf(expression) ?? expression.arguments.flatMap(comparisonsIn)].flat() : [];

const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

/** For each cause, the regular expression for a value that equals one of `values`, or almost does. */
const PATTERNS = {
  case: (values: string): string => `(?i)^(?:${values})$`,
  list: (values: string): string => String.raw`(?:^|,)[ "\[]*(?:${values})[ "\]]*(?:,|$)`,
} as const;

/** The values that have another case, and the codes, tags and addresses that lists consist of. */
const APPLIES = { case: /[a-z]/i, list: /^[\w.:@-]+$/ } as const;

/** Returns `filter` with comparisons that also accept near values. */
function lenientFilter(filter: Expression, cause: keyof typeof PATTERNS): Expression {
  return withParts(filter, (test) => {
    const comparison = comparisonOf(test);
    if (comparison === undefined || comparison.values.length > MAX_VALUES || test.kind !== "call") return undefined;
    const pattern = PATTERNS[cause](comparison.values.map(escaped).join("|"));
    const isNear = callOf("regexp_matches", "bool", comparison.field, textOf(pattern));
    return test.function === "ne" ? callOf("not", "bool", isNear) : isNear;
  });
}

/** A search has rules of its own for case and lists, and its prefilter would hide near values. */
export function nearValueRules({ filter, keys, aggregates, withUnparsed }: MapPlan): readonly NearMissRule[] {
  if (withUnparsed === true) return [];
  const inResult = [...keys, ...aggregates.flatMap((one) => [one.argument, one.filter])].flatMap(comparisonsIn);
  const columns = new Map<string, { readonly field: FieldExpression; readonly values: Set<string> }>();
  for (const { field, values } of [...comparisonsIn(filter), ...inResult]) {
    const column = getOrCreate(columns, field.name, () => ({ field, values: new Set<string>() }));
    for (const value of values) column.values.add(value);
  }
  return [...columns.values()].flatMap(({ field, values: all }) =>
    (["case", "list"] as const).flatMap((cause): readonly NearMissRule[] => {
      const values = [...all].filter((value) => APPLIES[cause].test(value));
      if (values.length === 0 || all.size > MAX_VALUES) return [];
      const rule = { cause, column: field.name, subject: field.name, near: values };
      if (filter === null) return [{ ...rule, conditions: [] }];
      const lenient = lenientFilter(filter, cause);
      const changesResult = inResult.some((comparison) => comparison.field.name === field.name);
      return [
        { ...rule, conditions: conjunctsOf(lenient), ...(!changesResult && { isRejected: rejectedBy(filter) }) },
        // With <> or NOT IN, a near value is selected although it was not meant.
        ...(hasNegation(filter) ? [{ ...rule, conditions: [...conjunctsOf(filter), rejectedBy(lenient)] }] : []),
      ];
    }),
  );
}

/** Whether a comparison may count against a record. */
function hasNegation(condition: Expression): boolean {
  if (condition.kind !== "call") return false;
  if (condition.function === "and" || condition.function === "or") return condition.arguments.some(hasNegation);
  return comparisonOf(condition) === undefined ? comparisonsIn(condition).length > 0 : condition.function === "ne";
}
