/** Parses the keys of GROUP BY: `a, b`, `ALL`, `a, ROLLUP (b, (c, d))`, `CUBE (a, b)` or `GROUPING SETS ((a, b), a, ())`. */

import { parseExpression, parseList } from "./parse-expression.js";
import type { SyntaxExpression, SyntaxSelect } from "./syntax.js";
import type { TokenCursor } from "./token-cursor.js";

export type Grouping = Pick<SyntaxSelect, "groupBy" | "groupingSets">;
type Sets = NonNullable<SyntaxSelect["groupingSets"]>;

/** Each set is a scan. */
export const MAX_GROUPING_SETS = 32;

/** Throws a QueryError. */
export function parseGroupBy(cursor: TokenCursor): Grouping {
  if (cursor.takeKeywords("all")) return { groupBy: "all" };
  let sets: Sets = [[]];
  let hasSets = false;
  do {
    const listed = parseSets(cursor);
    hasSets ||= listed !== undefined;
    sets = product(cursor, sets, listed ?? [[parseExpression(cursor)]]);
  } while (cursor.takeSymbol(","));
  if (cursor.isKeyword("with") && cursor.isKeyword("rollup", 1))
    throw cursor.failure("not-supported", "WITH ROLLUP is not supported; write GROUP BY ROLLUP (a, b)");
  if (!hasSets) return { groupBy: sets.flat() };
  cursor.queries.noteWindow();
  return { groupBy: [...new Set(sets.flat())], groupingSets: sets };
}

function product(cursor: TokenCursor, left: Sets, right: Sets): Sets {
  if (left.length * right.length <= MAX_GROUPING_SETS)
    return left.flatMap((keys) => right.map((more) => [...keys, ...more]));
  const problem = `GROUP BY has more than ${MAX_GROUPING_SETS} grouping sets; list the ones you need in GROUPING SETS`;
  throw cursor.failure("too-long", problem, cursor.peek(-1).start);
}

const keysOf = (node: SyntaxExpression): readonly SyntaxExpression[] => (node.kind === "row" ? node.values : [node]);

/** Returns undefined if an ordinary key follows. */
function parseSets(cursor: TokenCursor): Sets | undefined {
  if (cursor.isSymbol("(") && cursor.isSymbol(")", 1)) {
    cursor.next();
    cursor.next();
    return [[]];
  }
  if (cursor.isSymbol("(", 1) && cursor.takeKeywords("rollup")) {
    const levels = parseList(cursor).map(keysOf);
    return [...levels.map((_, dropped) => levels.slice(0, levels.length - dropped).flat()), []];
  }
  if (cursor.isSymbol("(", 1) && cursor.takeKeywords("cube"))
    return parseList(cursor).reduce<Sets>((sets, node) => product(cursor, sets, [keysOf(node), []]), [[]]);
  if (!cursor.takeKeywords("grouping", "sets")) return undefined;
  return cursor
    .enclosedList((): Sets => cursor.nested(() => parseSets(cursor)) ?? [keysOf(parseExpression(cursor))])
    .flat();
}
