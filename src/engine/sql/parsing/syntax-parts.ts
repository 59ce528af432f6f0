/** Lists the parts of a syntax tree. */

import type {
  SyntaxExpression,
  SyntaxQuery,
  SyntaxSelect,
  SyntaxSortKey,
  SyntaxSource,
  SyntaxWindow,
} from "./syntax.js";

export type SyntaxPart = SyntaxExpression | SyntaxQuery | SyntaxSource;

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

export const sortedExpressions = (keys: readonly SyntaxSortKey[]): readonly SyntaxExpression[] =>
  keys.flatMap(({ expression }) => (expression === "all" ? [] : [expression]));

/** Returns the written keys of GROUP BY. */
export const groupKeysOf = ({ groupBy }: SyntaxSelect): readonly SyntaxExpression[] =>
  groupBy === "all" ? [] : groupBy;

/** Like {@link partsOf}, but does not enter subqueries. */
export const ownParts = (roots: readonly (SyntaxPart | null)[]): readonly SyntaxPart[] =>
  partsOf(roots, (part) => "id" in part);

/** Returns the expressions of the select list, GROUP BY and ORDER BY. */
export const outputExpressions = (select: SyntaxSelect): readonly SyntaxExpression[] => [
  ...select.items.map(({ expression }) => expression),
  ...groupKeysOf(select),
  ...sortedExpressions(select.orderBy),
];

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
        ...part.stars.flatMap(({ replaced = [] }) => replaced.map(({ expression }) => expression)),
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
