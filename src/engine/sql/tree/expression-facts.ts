/** What the syntax of an expression shows, however it is spelled. */

import { isAggregateName, SYNONYMS } from "../expressions/bind-call.js";
import type { SyntaxExpression, SyntaxItem, SyntaxNode, SyntaxSelect, TextRange } from "../parsing/syntax.js";
import { partsOf, type SyntaxPart } from "./walk.js";

export type Call = SyntaxNode<"call">;

export const textOf = (sql: string, { start, end }: TextRange): string => sql.slice(start, end);

/** Returns the canonical name of the function that a part calls, or an empty string if it is not a call. */
export const functionOf = (part: SyntaxPart): string =>
  part.kind === "call" ? (SYNONYMS.get(part.call.name) ?? part.call.name) : "";

export const isClock = (part: SyntaxPart): part is Call => ["now", "today"].includes(functionOf(part));

export const isWindowCall = (part: SyntaxPart): boolean => part.kind === "call" && part.call.over !== null;

export const isAggregate = (part: SyntaxPart): part is Call => !isWindowCall(part) && isAggregateName(functionOf(part));

export const aggregatesIn = (roots: readonly (SyntaxPart | null)[]): readonly Call[] =>
  partsOf(roots, isAggregate).filter(isAggregate);

/** Whether an item calls an aggregate or a window function. */
export const isAggregated = ({ expression }: SyntaxItem): boolean =>
  partsOf([expression]).some((part) => isWindowCall(part) || isAggregate(part));

/** Whether a SELECT has neither GROUP BY nor an aggregate of its own. */
export const isUngrouped = (select: SyntaxSelect): boolean =>
  select.groupBy.length === 0 && !partsOf([select], (part) => part !== select && "id" in part).some(isAggregate);

/** Returns the names outside aggregates, in lowercase. */
export const namesIn = (roots: readonly (SyntaxPart | null)[]): readonly string[] =>
  partsOf(roots, isAggregate).flatMap((part) => (part.kind === "name" ? part.name.toLowerCase() : []));

/** Returns the name of an item's result column. That of a plain column may have another case in the logs. */
export const itemName = (sql: string, item: SyntaxItem): string =>
  item.alias ?? (item.expression.kind === "name" ? item.expression.name : textOf(sql, item).replace(/\s+/g, " "));

/** Whether two expressions differ at most in comments, parentheses, synonyms and the case of names. */
export const isSameExpression = (left: SyntaxExpression, right: SyntaxExpression): boolean =>
  normalized(left) === normalized(right);

export const normalized = (expression: SyntaxExpression): string =>
  JSON.stringify(expression, (key, value) => {
    if (key === "start" || key === "end" || key === "typeStart") return typeof value === "number" ? undefined : value;
    if (key === "query") return String(value.id);
    if (key === "call") return { ...value, name: SYNONYMS.get(value.name) ?? value.name };
    return key === "name" || key === "qualifier" ? value?.toLowerCase() : value;
  });
