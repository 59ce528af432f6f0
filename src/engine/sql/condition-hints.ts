/** Hints for conditions that look right to users of shells, GoAccess or other databases, but match no rows. */

import { parseStatement } from "./parsing/parse-query.js";
import type { SyntaxExpression, SyntaxNode } from "./parsing/syntax.js";
import { functionOf } from "./tree/expression-facts.js";
import { partsOf } from "./tree/walk.js";

/** Returns the source text of an expression. */
type TextOf = (node: SyntaxExpression) => string;
type Condition = SyntaxNode<"binary" | "in" | "between" | "like" | "ilike">;

const NETWORK = /^(?:\d+\.\d+\.\d+\.\d+|[\da-f]*:[\da-f:]*)\/\d{1,3}%?$/i;
const ADDRESS = /^\d+\.\d+\.\d+\.\d+$/;
const DAY = /^\d{4}-\d\d-\d\d$/;
/** Matches `/static/*` and `%bot%`, but not `%2F`. */
const WILDCARD = /^[*%](?![\dA-F]{2})|[*%]$/;

/** Returns corrections for a query that found nothing. Throws a QueryError on a syntax error. */
export function hintsOnConditions(sql: string): readonly string[] {
  const textOf: TextOf = ({ start, end }) => sql.slice(start, end).trim();
  const hints = conditionsIn(sql).flatMap((condition) => {
    const help = hintFor(condition, textOf);
    return help === undefined ? [] : [`${textOf(condition)} ${help}`];
  });
  return [...new Set(hints)];
}

/** Returns corrections for conditions that compare an address range as text, which is wrong whatever they match. */
export function hintsOnNetworks(sql: string): readonly string[] {
  const textOf: TextOf = ({ start, end }) => sql.slice(start, end).trim();
  // The result of ip_prefix is a network, and so is a column that the query computes with it.
  if (partsOf([parseStatement(sql).query]).some((part) => functionOf(part) === "ip_prefix")) return [];
  const hints = conditionsIn(sql).flatMap((condition) => {
    const operands = operandsOf(condition);
    const texts = operands.flatMap((operand) => (operand.kind === "string" ? operand.value : []));
    const isRange =
      condition.kind === "between" || (condition.kind === "binary" && /^[<>]=?$/.test(condition.operator));
    const network = texts.find((text) => NETWORK.test(text))?.replace("%", "");
    const column = operands.find(({ kind }) => kind !== "string");
    if (column === undefined || (network === undefined && !(isRange && texts.some((text) => ADDRESS.test(text)))))
      return [];
    const call = `ip_in_network(${textOf(column)}, '${network ?? "10.0.0.0/8"}')`;
    return `${textOf(condition)} compares strings, not addresses; to test for a network, write ${call}`;
  });
  return [...new Set(hints)];
}

function operandsOf(condition: Condition): readonly SyntaxExpression[] {
  if (condition.kind === "binary") return condition.operator === "||" ? [] : [condition.left, condition.right];
  if (condition.kind === "in") return [condition.operand, ...condition.candidates];
  return condition.kind === "between"
    ? [condition.operand, condition.low, condition.high]
    : [condition.operand, condition.pattern];
}

const conditionsIn = (sql: string): readonly Condition[] =>
  partsOf([parseStatement(sql).query]).filter((part): part is Condition => COMPARISONS.has(part.kind));

const COMPARISONS: ReadonlySet<unknown> = new Set<Condition["kind"]>(["binary", "in", "between", "like", "ilike"]);

function hintFor(condition: Condition, textOf: TextOf): string | undefined {
  const { kind } = condition;
  if (kind === "binary") return hintForBinary(condition, textOf);
  if (kind === "in") {
    const { operand, candidates } = condition;
    if (candidates.some((value) => value.kind === "null")) return "contains NULL, which equals nothing; remove it";
    return candidates.map((value) => hintForEquality(operand, value, textOf)).find((help) => help !== undefined);
  }
  if (kind === "between") {
    const { operand, low, high } = condition;
    if (!isTime(operand) || high.kind !== "string" || !DAY.test(high.value)) return undefined;
    const range = `${textOf(low)} AND ${textOf(high)}`;
    return `ends at the start of that day; write date_trunc('day', ${textOf(operand)}) BETWEEN ${range}`;
  }
  return hintForLike(condition, textOf);
}

const isTime = (node: SyntaxExpression): boolean => node.kind === "name" && node.name.toLowerCase() === "time";

/** HTTP methods are uppercase. */
const isMethod = (node: SyntaxExpression): boolean => node.kind === "name" && node.name.toLowerCase() === "method";

function hintForBinary({ operator, left, right }: SyntaxNode<"binary">, textOf: TextOf): string | undefined {
  if (operator === "=") return hintForEquality(left, right, textOf);
  const isNull = operator === "<>" && right.kind === "null";
  return isNull ? `is never true; write ${textOf(left)} IS NOT NULL` : undefined;
}

function hintForEquality(operand: SyntaxExpression, value: SyntaxExpression, textOf: TextOf): string | undefined {
  const [column, written] = [textOf(operand), textOf(value)];
  if (value.kind === "null") return `is never true; write ${column} IS NULL`;
  if (value.kind !== "string") return undefined;
  if (isTime(operand) && DAY.test(value.value)) {
    return `matches only the start of that day; write date_trunc('day', ${column}) = ${written}`;
  }
  if (value.value === "-")
    return `does not match the - of an access log, which is read as NULL; write ${column} IS NULL`;
  if (isMethod(operand) && /^[a-z]+$/.test(value.value))
    return `is never true; write ${column} = ${written.toUpperCase()}`;
  if (!WILDCARD.test(value.value)) return undefined;
  return `compares whole strings; write ${column} LIKE ${written.replaceAll("*", "%")}`;
}

function hintForLike({ kind, operand, pattern }: SyntaxNode<"like" | "ilike">, textOf: TextOf): string | undefined {
  if (pattern.kind !== "string" || /[%_]/.test(pattern.value) || NETWORK.test(pattern.value)) return undefined;
  const written = textOf(pattern);
  const wider = written.includes("*") ? written.replaceAll("*", "%") : `'%${written.slice(1, -1)}%'`;
  return `matches the whole string, with % as the wildcard; write ${textOf(operand)} ${kind.toUpperCase()} ${wider}`;
}
