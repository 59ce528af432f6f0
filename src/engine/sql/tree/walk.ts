/**
 * Walks a syntax tree. This directory answers every question about the SQL of a rule, a panel or a note, and makes every
 * change to it, so that comments, parentheses, letter case and synonyms never matter.
 */

import type {
  SyntaxExpression,
  SyntaxQuery,
  SyntaxSelect,
  SyntaxSortKey,
  SyntaxSource,
  SyntaxWindow,
} from "../parsing/syntax.js";

export type SyntaxPart = SyntaxExpression | SyntaxQuery | SyntaxSource;

/** A SELECT as the parser returns it. */
export type WrittenSelect = SyntaxSelect & Required<Pick<SyntaxSelect, "places">>;

export const isWrittenSelect = (part: SyntaxPart): part is WrittenSelect =>
  part.kind === "select" && part.places !== undefined;

/**
 * Returns the roots and everything below them, parents first, except what is below a part for which `isLeaf` is true. A CTE
 * is visited once, however often it is used.
 */
export function partsOf(
  roots: readonly (SyntaxPart | null)[],
  isLeaf: (part: SyntaxPart) => boolean = () => false,
): readonly SyntaxPart[] {
  const found = new Set<SyntaxPart>();
  const pending = roots.toReversed();
  for (let part = pending.pop(); part !== undefined; part = pending.pop()) {
    if (part === null || found.has(part)) continue;
    found.add(part);
    if (!isLeaf(part)) for (const child of childrenOf(part).toReversed()) pending.push(child);
  }
  return [...found];
}

/** Returns every SELECT of a query, including CTEs and subqueries. */
export const selectsOf = (query: SyntaxQuery): readonly WrittenSelect[] => partsOf([query]).filter(isWrittenSelect);

export const sortedExpressions = (keys: readonly SyntaxSortKey[]): readonly SyntaxExpression[] =>
  keys.flatMap(({ expression }) => (expression === "all" ? [] : [expression]));

/** Returns the written keys of GROUP BY. */
export const groupKeysOf = ({ groupBy }: SyntaxSelect): readonly SyntaxExpression[] =>
  groupBy === "all" ? [] : groupBy;

function windowParts({ partitionBy, orderBy, frame }: SyntaxWindow): readonly SyntaxExpression[] {
  const bounds = frame === null ? [] : [frame.start, frame.end];
  const offsets = bounds.flatMap((bound) => ("offset" in bound ? [bound.offset] : []));
  return [...partitionBy, ...sortedExpressions(orderBy), ...offsets];
}

function childrenOf(part: SyntaxPart): readonly (SyntaxPart | null)[] {
  switch (part.kind) {
    case "logs":
      return [];
    case "function":
      return part.arguments;
    case "query":
      return [part.query];
    case "join":
      return [part.left, part.right, part.on];
    case "union":
    case "intersect":
    case "except":
      return [...part.arms, ...sortedExpressions(part.orderBy)];
    case "select":
      return [
        ...(part.distinctOn ?? []),
        ...part.items.map(({ expression }) => expression),
        ...[part.source, part.where, ...groupKeysOf(part), part.having, part.qualify],
        ...[...part.windows.values()].flatMap(windowParts),
        ...sortedExpressions(part.orderBy),
      ];
    default:
      return operandsOf(part);
  }
}

function operandsOf(node: SyntaxExpression): readonly (SyntaxPart | null)[] {
  switch (node.kind) {
    case "number":
    case "string":
    case "boolean":
    case "null":
    case "timestamp":
    case "interval":
    case "name":
      return [];
    case "call": {
      const { arguments: operands, orderBy = [], filter, over } = node.call;
      return [...operands, ...sortedExpressions(orderBy), filter, ...(over === null ? [] : windowParts(over))];
    }
    case "row":
      return node.values;
    case "negate":
    case "not":
    case "is-null":
    case "is-boolean":
    case "cast":
      return [node.operand];
    case "binary":
    case "is-distinct":
      return [node.left, node.right];
    case "and":
    case "or":
      return node.operands;
    case "between":
      return [node.operand, node.low, node.high];
    case "in":
      return [node.operand, ...node.candidates];
    case "in-query":
      return [node.operand, node.query];
    case "subquery":
    case "exists":
      return [node.query];
    case "matches":
    case "like":
    case "ilike":
      return [node.operand, node.pattern];
    case "case":
      return [...node.branches.flatMap(({ when, value }) => [when, value]), node.otherwise];
  }
}
