/** Conditions that look right to who knows shells, GoAccess or other databases, and hold for no row. */

import { parseStatement } from "./parsing/parse-query.js";
import type { SyntaxExpression, SyntaxNode } from "./parsing/syntax.js";

/** What an expression is as it is written. */
type TextOf = (node: SyntaxExpression) => string;
type Condition = SyntaxNode<"binary" | "in" | "between" | "like" | "ilike">;

const NETWORK = /^(?:\d+\.\d+\.\d+\.\d+|[\da-f:]+:[\da-f:]*)\/(\d{1,3})$/i;
const DAY = /^\d{4}-\d\d-\d\d$/;
/** `/static/*` and `%bot%`, but not `%2F`. */
const WILDCARD = /^[*%](?![\dA-F]{2})|[*%]$/;

/** What to write instead of such conditions of a query that found nothing. Throws a QueryError for what does not parse. */
export function hintsOnConditions(sql: string): readonly string[] {
  const textOf: TextOf = ({ start, end }) => sql.slice(start, end).trim();
  const hints = [...conditionsIn(parseStatement(sql).query)].flatMap((condition) => {
    const help = helpWith(condition, textOf);
    return help === undefined ? [] : [`${textOf(condition)} ${help}`];
  });
  return [...new Set(hints)];
}

/** Comparisons, wherever they stand. */
function* conditionsIn(syntax: unknown, visited = new Set<unknown>()): Iterable<Condition> {
  if (typeof syntax !== "object" || syntax === null || visited.has(syntax)) return;
  visited.add(syntax);
  if ("kind" in syntax && COMPARISONS.has(syntax.kind)) yield syntax as Condition;
  for (const part of Object.values(syntax)) yield* conditionsIn(part, visited);
}

const COMPARISONS: ReadonlySet<unknown> = new Set<Condition["kind"]>(["binary", "in", "between", "like", "ilike"]);

function helpWith(condition: Condition, textOf: TextOf): string | undefined {
  const { kind } = condition;
  if (kind === "binary") return helpWithBinary(condition, textOf);
  if (kind === "in") {
    const { operand, candidates } = condition;
    if (candidates.some((value) => value.kind === "null")) return "has a NULL, which equals nothing; leave it out";
    return candidates.map((value) => helpWithEqual(operand, value, textOf)).find((help) => help !== undefined);
  }
  if (kind === "between") {
    const { operand, low, high } = condition;
    if (!isTime(operand) || high.kind !== "string" || !DAY.test(high.value)) return undefined;
    const range = `${textOf(low)} AND ${textOf(high)}`;
    return `ends when that day begins; write date_trunc('day', ${textOf(operand)}) BETWEEN ${range}`;
  }
  return helpWithLike(condition, textOf);
}

const isTime = (node: SyntaxExpression): boolean => node.kind === "name" && node.name.toLowerCase() === "time";

/** Those of HTTP are written in capitals. */
const isMethod = (node: SyntaxExpression): boolean => node.kind === "name" && node.name.toLowerCase() === "method";

function helpWithBinary({ operator, left, right }: SyntaxNode<"binary">, textOf: TextOf): string | undefined {
  if (operator === "=") return helpWithEqual(left, right, textOf);
  const isNull = operator === "<>" && right.kind === "null";
  return isNull ? `holds for no row; write ${textOf(left)} IS NOT NULL` : undefined;
}

function helpWithEqual(operand: SyntaxExpression, value: SyntaxExpression, textOf: TextOf): string | undefined {
  const [column, written] = [textOf(operand), textOf(value)];
  if (value.kind === "null") return `holds for no row; write ${column} IS NULL`;
  if (value.kind !== "string") return undefined;
  const [, bits] = NETWORK.exec(value.value) ?? [];
  if (bits !== undefined) return `compares texts; for a network, write ip_prefix(${column}, ${bits}) = ${written}`;
  if (isTime(operand) && DAY.test(value.value)) {
    return `means the moment when that day begins; write date_trunc('day', ${column}) = ${written}`;
  }
  if (value.value === "-") return `misses what an access log has as -, which is NULL; write ${column} IS NULL`;
  if (isMethod(operand) && /^[a-z]+$/.test(value.value))
    return `never holds; write ${column} = ${written.toUpperCase()}`;
  if (!WILDCARD.test(value.value)) return undefined;
  return `compares whole texts; write ${column} LIKE ${written.replaceAll("*", "%")}`;
}

function helpWithLike({ kind, operand, pattern }: SyntaxNode<"like" | "ilike">, textOf: TextOf): string | undefined {
  if (pattern.kind !== "string" || /[%_]/.test(pattern.value)) return undefined;
  const written = textOf(pattern);
  const wider = written.includes("*") ? written.replaceAll("*", "%") : `'%${written.slice(1, -1)}%'`;
  return `compares whole texts, with % for any part; write ${textOf(operand)} ${kind.toUpperCase()} ${wider}`;
}
