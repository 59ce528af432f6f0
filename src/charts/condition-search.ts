/** Translates a SQL condition into search terms, so that a point of a chart can lead to its lines. */

import { fieldTerm } from "../engine/front/search.js";
import type { SyntaxItem } from "../engine/front/sql.js";
import { allOf, type LineFilter, UNKNOWN_FILTER } from "./chart-model.js";

export type Expression = SyntaxItem["expression"];

/** Returns the field of the log that an expression is, or null. */
export type FieldOf = (expression: Expression) => string | null;

const MIRRORED: Readonly<Record<string, string>> = { "<": ">", "<=": ">=", ">": "<", ">=": "<=" };
const LEVEL_FIELD = /^_?level$/i;
const STATUS_FIELD = /(?:^|[._])status(?:_?code)?$/i;
const ERROR_LEVEL = /^(?:error|fatal)$/i;

/** For example, `status:`. */
export const fieldPrefix = (field: string): string => fieldTerm(field, "x").slice(0, -1);

/** In a search, `level:` tests `_level`. A log's own `level` may have other values, such as `WARNING` or `30`. */
export const isSearchable = (field: string | null | undefined): field is string =>
  typeof field === "string" && field.toLowerCase() !== "level";

/** Returns the tone of a value of a level field. */
export function toneOfLevel(field: string | null, value: string): "error" | "warn" | undefined {
  if (!LEVEL_FIELD.test(field ?? "")) return undefined;
  return ERROR_LEVEL.test(value) ? "error" : /^warn(?:ing)?$/i.test(value) ? "warn" : undefined;
}

function literalOf(expression: Expression): string | undefined {
  if (expression.kind === "number") return expression.text;
  if (expression.kind === "negate" && expression.operand.kind === "number") return `-${expression.operand.text}`;
  return expression.kind === "string" || expression.kind === "boolean" ? String(expression.value) : undefined;
}

interface Comparison {
  readonly field: string;
  readonly operator: string;
  /** Alternatives. */
  readonly values: readonly string[];
  /** Whether SQL orders the values as text, which a search cannot. */
  readonly isText: boolean;
}

/** Recognizes `field OPERATOR literal`, its mirror image, and `field IN (literals)`. */
function comparisonOf(condition: Expression, fieldOf: FieldOf): Comparison | undefined {
  const compare = (left: Expression, operator: string, right: readonly Expression[]): Comparison | undefined => {
    const [field, values] = [fieldOf(left), right.flatMap((one) => literalOf(one) ?? [])];
    const isText = right.some(({ kind }) => kind === "string");
    return field === null || values.length < right.length ? undefined : { field, operator, values, isText };
  };
  if (condition.kind === "in") return compare(condition.operand, "=", condition.candidates);
  if (condition.kind !== "binary") return undefined;
  const { left, operator, right } = condition;
  return compare(left, operator, [right]) ?? compare(right, MIRRORED[operator] ?? operator, [left]);
}

const exactly = (...terms: readonly string[]): LineFilter => ({ terms, isExact: true });

/** Selects the records that have a field. */
export const presentFilter = (field: string | undefined): LineFilter =>
  isSearchable(field) ? exactly(`${fieldPrefix(field)}*`) : UNKNOWN_FILTER;

/** SQL compares text exactly, whereas a term without a capital also matches other spellings. Levels have only one. */
export const mayHaveCaseTwins = (field: string, value: string): boolean =>
  field !== "_level" &&
  value === value.toLowerCase() &&
  value !== value.toUpperCase() &&
  !/^(?:true|false)$/.test(value);

/** In SQL, a negated test is still false for NULL. */
const negated = (field: string, term: string): LineFilter => exactly(`${fieldPrefix(field)}*`, `-${term}`);

function comparisonFilter({ field, operator, values, isText }: Comparison, isNegated: boolean): LineFilter {
  if (!isSearchable(field)) return UNKNOWN_FILTER;
  const prefix = fieldPrefix(field);
  const texts = values.map((value) => fieldTerm(field, value, mayHaveCaseTwins(field, value)).slice(prefix.length));
  if (operator === "=" || operator === "<>") {
    const term = prefix + (texts.length === 1 ? texts.join() : `(${texts.join(" OR ")})`);
    return isNegated === (operator === "=") ? negated(field, term) : exactly(term);
  }
  if (MIRRORED[operator] === undefined || isText || !/^-?\d+(?:\.\d+)?$/.test(values.join())) return UNKNOWN_FILTER;
  const term = `${prefix}${operator}${values.join()}`;
  return isNegated ? negated(field, term) : exactly(term);
}

/** Returns the terms of the parts of a condition that a search can express. */
export function filterOf(condition: Expression | null, fieldOf: FieldOf, isNegated = false): LineFilter {
  if (condition === null) return exactly();
  const comparison = comparisonOf(condition, fieldOf);
  if (comparison !== undefined) return comparisonFilter(comparison, isNegated);
  if (condition.kind === "not") return filterOf(condition.operand, fieldOf, !isNegated);
  if (condition.kind === "and" || condition.kind === "or") {
    const parts = condition.operands.map((operand) => filterOf(operand, fieldOf, isNegated));
    if (isNegated === (condition.kind === "or")) return allOf(...parts);
    const alternatives = parts.map(({ terms }) => terms.join(" "));
    return parts.every(({ isExact }) => isExact) ? exactly(`(${alternatives.join(" OR ")})`) : UNKNOWN_FILTER;
  }
  const field = "operand" in condition ? fieldOf(condition.operand) : null;
  if (!isSearchable(field)) return UNKNOWN_FILTER;
  if (condition.kind === "is-null") return exactly(`${isNegated ? "" : "-"}${fieldPrefix(field)}*`);
  const term = rangeOrPattern(condition);
  if (term === undefined) return UNKNOWN_FILTER;
  return isNegated ? negated(field, fieldPrefix(field) + term) : exactly(fieldPrefix(field) + term);
}

/** Returns the value of a term for BETWEEN, or for a LIKE whose pattern needs no quotes. */
function rangeOrPattern(condition: Expression): string | undefined {
  if (condition.kind === "between" && condition.low.kind === "number" && condition.high.kind === "number") {
    return `[${condition.low.text} TO ${condition.high.text}]`;
  }
  if (condition.kind !== "like" && condition.kind !== "ilike") return undefined;
  const pattern = literalOf(condition.pattern) ?? "";
  if (!/^[\p{L}\p{N}%_ /.:@=-]+$/u.test(pattern)) return undefined;
  const source = pattern.replace(/[./]/g, "\\$&").replaceAll("_", ".").replaceAll("%", ".*");
  return `/(?${condition.kind === "like" ? "s-i" : "si"})\\A${source}\\z/`;
}

/** Tests whether only errors satisfy a condition: by their level, or by an HTTP status from 500. */
export function selectsErrors(condition: Expression | null, fieldOf: FieldOf): boolean {
  if (condition === null) return false;
  if (condition.kind === "and") return condition.operands.some((operand) => selectsErrors(operand, fieldOf));
  if (condition.kind === "or") return condition.operands.every((operand) => selectsErrors(operand, fieldOf));
  const { field = "", operator = "", values = [] } = comparisonOf(condition, fieldOf) ?? {};
  if (LEVEL_FIELD.test(field)) return operator === "=" && values.every((value) => ERROR_LEVEL.test(value));
  return STATUS_FIELD.test(field) && ["=", ">=", ">"].includes(operator) && values.every((one) => Number(one) >= 500);
}
