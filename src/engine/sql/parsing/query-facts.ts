/** What a query does with the canonical columns and with time, as far as its syntax shows. */

import { parseStatement } from "./parse-query.js";
import type { SyntaxExpression, SyntaxQuery, SyntaxSortKey, SyntaxSource } from "./syntax.js";

export interface QueryFacts {
  /** The column names that expressions refer to, in lowercase. */
  readonly columns: ReadonlySet<string>;
  /** Whether any FROM clause is `records()`. */
  readonly readsRecords: boolean;
  /** Whether it compares a timestamp column with a bound, or reads the clock. */
  readonly filtersByTime: boolean;
  /** Whether it compares the `_time` of different rows, by sorting or with `min` or `max`. */
  readonly ordersByTime: boolean;
}

type SyntaxPart = SyntaxExpression | SyntaxQuery | SyntaxSource | SyntaxSortKey;

/** The last word of a name such as `@timestamp` or `event.time`. */
const TIME_COLUMN = /(?:^|\W)(?:_?time|timestamp|ts)$/i;
const CLOCKS: ReadonlySet<string> = new Set(["now", "current_timestamp", "get_current_timestamp"]);
const INEQUALITIES: ReadonlySet<string> = new Set(["<", "<=", ">", ">="]);

/** Throws a QueryError on a syntax error. */
export function queryFactsOf(sql: string): QueryFacts {
  const { query, logs, columnNames } = parseStatement(sql);
  const parts = partsOf(query);
  return {
    columns: new Set(columnNames.map((name) => name.toLowerCase())),
    readsRecords: logs.some(({ readsAll }) => readsAll === true),
    filtersByTime: parts.some(isTimeFilter),
    ordersByTime: parts.some(isTimeOrder),
  };
}

/** Returns the tagged nodes and the sort keys of a tree. A CTE is visited once, however often it is used. */
function partsOf(query: SyntaxQuery): readonly SyntaxPart[] {
  const found = new Set<object>([query]);
  for (const parent of found) {
    for (const child of parent instanceof Map ? parent.values() : Object.values(parent)) {
      if (typeof child === "object" && child !== null) found.add(child);
    }
  }
  return [...found].filter((part): part is SyntaxPart => "kind" in part || "descending" in part);
}

const nameOf = (expression: SyntaxExpression | "all"): string =>
  expression !== "all" && expression.kind === "name" ? expression.name.toLowerCase() : "";

function isTimeFilter(part: SyntaxPart): boolean {
  if (!("kind" in part)) return false;
  if (part.kind === "call") return CLOCKS.has(part.call.name);
  if (part.kind === "between") return TIME_COLUMN.test(nameOf(part.operand));
  if (part.kind !== "binary" || !INEQUALITIES.has(part.operator)) return false;
  return [part.left, part.right].some((side) => TIME_COLUMN.test(nameOf(side)));
}

function isTimeOrder(part: SyntaxPart): boolean {
  if (!("kind" in part)) return nameOf(part.expression) === "_time";
  if (part.kind !== "call" || (part.call.name !== "min" && part.call.name !== "max")) return false;
  return part.call.arguments.some((argument) => nameOf(argument) === "_time");
}
