/**
 * Operations on group keys. The finish phase knows neither the log nor the rows that a key comes from, so the map phase
 * evaluates those operations that depend on the log's own type, or that can drop a value.
 */

import { conversionsIn } from "../../operators/dropped-conversions.js";
import { type AggregateCall, type Expression, isInnerName } from "../../plan.js";
import { asFilter, connected, flattened, TRUE } from "../canonical.js";
import { spansRows } from "../expressions/per-log.js";
import { nodeText } from "../node-text.js";
import type { SyntaxExpression, SyntaxSelect } from "../parsing/syntax.js";
import { partsOf, type SyntaxPart } from "../parsing/syntax-parts.js";
import type { BindingContext, FieldName } from "../scope.js";
import { resolvedKeys } from "../tree/class-divisions.js";

const OPERATIONS: ReadonlySet<SyntaxPart["kind"]> = new Set([
  "binary",
  "between",
  "in",
  "like",
  "ilike",
  "matches",
  "cast",
  "case",
  "call",
  "negate",
]);

/** Returns the column that a name certainly means, directly or as its alias. */
function columnOf(context: BindingContext, part: SyntaxPart): FieldName | undefined {
  const { fields, aliases, qualifiers } = context;
  if (part.kind !== "name") return undefined;
  if (part.qualifier !== null) return qualifiers.has(part.qualifier.toLowerCase()) ? fields.get(part.name) : undefined;
  const field = fields.get(part.name);
  const aliased = aliases.get(part.name.toLowerCase())?.expression;
  if (aliased === undefined) return field;
  if (field === undefined) return aliased.kind === "name" ? fields.get(aliased.name) : undefined;
  const readsItself = partsOf([aliased]).some((inner) => inner.kind === "name" && fields.get(inner.name) === field);
  return readsItself && field.isHidden !== true ? field : undefined;
}

/**
 * Returns the largest expressions in SELECT and HAVING that read only grouped columns, of which one differs between the logs.
 * They become additional keys, which divide a group only if its logs disagree about their value.
 */
export function impliedKeysOf(context: BindingContext, select: SyntaxSelect): readonly SyntaxExpression[] {
  if (!context.fields.hasVariants || context.groupsByNames) return [];
  const { items, groupBy, having } = select;
  const written =
    groupBy === "all"
      ? resolvedKeys(select)
      : groupBy.map((key) => (key.kind === "number" ? (items[Number(key.text) - 1]?.expression ?? key) : key));
  const grouped = new Set(written.flatMap((key) => columnOf(context, key) ?? []));
  if (grouped.size === 0) return [];
  const isImplied = (part: SyntaxPart): part is SyntaxExpression => {
    if (!OPERATIONS.has(part.kind)) return false;
    const parts = partsOf([part], spansRows);
    const columns = parts.filter(({ kind }) => kind === "name").map((name) => columnOf(context, name));
    const readsKeys = !parts.some(spansRows) && columns.every((column) => column !== undefined && grouped.has(column));
    return readsKeys && columns.some((column) => column?.variants !== undefined);
  };
  const roots = [...items.map(({ expression }) => expression), ...(having === null ? [] : [having])];
  return partsOf(roots, (part) => spansRows(part) || isImplied(part)).filter(isImplied);
}

const readsOnlyRow = (expression: Expression): boolean =>
  expression.kind === "call"
    ? expression.arguments.every(readsOnlyRow)
    : expression.kind === "literal" || (expression.kind === "field" && !isInnerName(expression.name));

/** Returns the largest parts without aggregates. What is tested for NULL is meant to fail, and is omitted. */
function rowPartsOf(expression: Expression): readonly Expression[] {
  if (expression.kind !== "call" || expression.function === "is_null") return [];
  return readsOnlyRow(expression) ? [expression] : expression.arguments.flatMap(rowPartsOf);
}

/** Returns aggregates whose only purpose is that the scan reports the keys which `selected` and `having` fail to convert. */
export function conversionChecks(
  context: BindingContext,
  keys: readonly Expression[],
  selected: readonly Expression[],
  having: Expression | null,
): readonly AggregateCall[] {
  if (keys.length === 0) return [];
  const textsOf = (expression: Expression): readonly string[] =>
    conversionsIn(expression).map(({ call }) => nodeText(call));
  const inKeys = new Set(keys.flatMap(textsOf));
  const converts = (expression: Expression): boolean => textsOf(expression).some((text) => !inKeys.has(text));
  const conditions = having === null ? [] : flattened("and", having).filter(readsOnlyRow);
  const parts = [...selected, ...(having === null ? [] : [having])].flatMap(rowPartsOf).filter(converts);
  if (parts.length === 0) return [];
  const filter = asFilter(connected("and", [TRUE, ...conditions.filter((condition) => !converts(condition))]));
  const checks = parts.map((argument): AggregateCall => ({ function: "count", argument, filter }));
  const known = new Set(context.aggregates.map((aggregate) => nodeText(aggregate)));
  return [...new Map(checks.map((check) => [nodeText(check), check]))].flatMap(([text, check]) =>
    known.has(text) ? [] : check,
  );
}
