/** Parses window definitions, and ORDER BY for both windows and queries. */

import type { SyntaxExpression, SyntaxFrame, SyntaxFrameBound, SyntaxSortKey, SyntaxWindow } from "./syntax.js";
import type { TokenCursor } from "./token-cursor.js";

export type ReadExpression = (cursor: TokenCursor) => SyntaxExpression;

/** Parses the window after OVER, or after a name in the WINDOW clause. */
export function parseWindow(cursor: TokenCursor, readExpression: ReadExpression): SyntaxWindow {
  const { start } = cursor.peek();
  const none = { partitionBy: [], orderBy: [], frame: null, start };
  if (!cursor.isSymbol("(")) return { ...none, base: cursor.expectName("expected a window: (PARTITION BY …)") };
  cursor.expectSymbol("(");
  const first = cursor.peek();
  const isBase = first.kind === "name" || (first.kind === "word" && !CLAUSE_KEYWORDS.has(first.text.toLowerCase()));
  const base = isBase ? cursor.next().text : null;
  const partitionBy = cursor.takeWithBy("partition") ? cursor.list(readExpression) : [];
  const orderBy = cursor.takeWithBy("order") ? parseOrderBy(cursor, readExpression) : [];
  const frame = parseFrame(cursor, readExpression);
  cursor.expectSymbol(")");
  return { base, partitionBy, orderBy, frame, start };
}

const UNITS = ["rows", "range", "groups"] as const;
const CLAUSE_KEYWORDS: ReadonlySet<string> = new Set(["partition", "order", ...UNITS]);

function parseFrame(cursor: TokenCursor, readExpression: ReadExpression): SyntaxFrame | null {
  const unit = UNITS.find((word) => cursor.takeKeywords(word));
  if (unit === undefined) return null;
  const isBetween = cursor.takeKeywords("between");
  const start = parseBound(cursor, readExpression);
  if (isBetween) cursor.expectKeyword("and");
  const end = isBetween ? parseBound(cursor, readExpression) : ({ kind: "current-row", start: start.start } as const);
  if (cursor.isKeyword("exclude")) throw cursor.failure("not-supported", "EXCLUDE is not supported in a frame");
  return { unit, start, end };
}

function parseBound(cursor: TokenCursor, readExpression: ReadExpression): SyntaxFrameBound {
  const { start } = cursor.peek();
  if (cursor.takeKeywords("unbounded", "preceding")) return { kind: "unbounded-preceding", start };
  if (cursor.takeKeywords("unbounded", "following")) return { kind: "unbounded-following", start };
  if (cursor.takeKeywords("current", "row")) return { kind: "current-row", start };
  const offset = readExpression(cursor);
  if (cursor.takeKeywords("preceding")) return { kind: "preceding", offset, start };
  if (cursor.takeKeywords("following")) return { kind: "following", offset, start };
  throw cursor.unexpected("expected PRECEDING or FOLLOWING", ["PRECEDING", "FOLLOWING"]);
}

export function parseOrderBy(cursor: TokenCursor, readExpression: ReadExpression): readonly SyntaxSortKey[] {
  return cursor.list((): SyntaxSortKey => {
    const expression = cursor.takeKeywords("all") ? "all" : readExpression(cursor);
    const descending = cursor.takeKeywords("desc");
    if (!descending) cursor.takeKeywords("asc");
    const nullsFirst = cursor.takeKeywords("nulls", "first");
    if (!nullsFirst) cursor.takeKeywords("nulls", "last");
    return { expression, descending, nullsFirst };
  });
}
