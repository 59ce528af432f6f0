/** Rewrites DISTINCT ON as a window function. */

import { QueryError } from "../../errors/query-error.js";
import { binaryNode, type SyntaxExpression, type SyntaxSelect } from "../parsing/syntax.js";
import { numberNode, rowNumberNode } from "../tree/rewrite.js";

/** Keeps the first row of each key, in the order of ORDER BY and then of the input. Throws a QueryError. */
export function withoutDistinctOn(sql: string, select: SyntaxSelect): SyntaxSelect {
  const { distinctOn, items, stars, qualify, start } = select;
  if (distinctOn === undefined) return select;
  if (qualify !== null)
    throw new QueryError(
      "not-supported",
      sql,
      qualify.start,
      "DISTINCT ON cannot be combined with QUALIFY; move one into a subquery",
    );
  // Unlike a window, these clauses accept positions, and prefer an alias to a column.
  const resolved = (key: SyntaxExpression | "all"): readonly SyntaxExpression[] => {
    if (key !== "all" && key.kind !== "number") {
      const isAlias = key.kind === "name" && key.qualifier === null;
      return [items.find(({ alias }) => isAlias && alias?.toLowerCase() === key.name.toLowerCase())?.expression ?? key];
    }
    const chosen = items.filter((_, index) => key === "all" || index + 1 === Number(key.text));
    if (stars.length === 0 && chosen.length > 0) return chosen.map(({ expression }) => expression);
    throw new QueryError(
      "not-supported",
      sql,
      key === "all" ? start : key.start,
      "with DISTINCT ON, write the name of this column",
    );
  };
  const orderBy = select.orderBy.flatMap((key) =>
    resolved(key.expression).map((expression) => ({ ...key, expression })),
  );
  const over = { base: null, partitionBy: distinctOn.flatMap(resolved), orderBy, frame: null, start };
  const range = { start, end: start };
  return { ...select, distinct: false, qualify: binaryNode(rowNumberNode(over), "=", numberNode(1, range), range) };
}
