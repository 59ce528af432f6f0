/** Traces the columns of a result back to those of the logs, through aliases, subqueries and set operations. */

import { parseStatement } from "../parsing/parse-query.js";
import type { SyntaxQuery } from "../parsing/syntax.js";
import { itemName } from "./expression-facts.js";
import { isWrittenSelect, partsOf, type SyntaxPart, selectsOf } from "./walk.js";

/** The functions whose result is a whole argument, apart from its case. */
const KEEPING = /^(?:coalesce|nullif|lower|upper|trim|unnest|min|max|mode|first|last|any_value|arg_m(?:in|ax))$/;
/** The functions whose result has no text of their arguments. */
const DESCRIBING = /^(?:sensitive_kinds|count|count_if|approx_count_distinct|len|length|status_class)$/;

export interface ColumnOrigin {
  /** The columns and aliases that the value may come from, in lowercase. They include the column's own name. */
  readonly names: readonly string[];
  /** Whether a function such as `split_part` may have cut the value out of a longer text. */
  readonly isExcerpt: boolean;
}

const isDescription = (part: SyntaxPart): boolean => part.kind === "call" && DESCRIBING.test(part.call.name);

/** Returns the expressions that define each name, in any SELECT of a statement. */
function definitionsIn(sql: string): readonly (readonly [name: string, expression: SyntaxPart])[] {
  const { query } = parseStatement(sql);
  const named = (table: SyntaxQuery, names: readonly string[] = []): (readonly [string, SyntaxPart])[] => {
    const arms = partsOf([table], (part) => part.kind === "select").filter(isWrittenSelect);
    const columns = arms[0]?.items.map((item, index) => names[index] ?? itemName(sql, item)) ?? [];
    return arms.flatMap(({ items }) =>
      items.map(({ expression }, index) => [columns[index]?.toLowerCase() ?? "", expression] as const),
    );
  };
  const subqueries = partsOf([query]).flatMap((part) => (part.kind === "query" ? [part] : []));
  return [
    ...[query, ...selectsOf(query)].flatMap((table) => named(table)),
    ...subqueries.flatMap((part) => named(part.query, part.columnNames ?? [])),
  ];
}

/** Errs toward more origins, because it ignores the scope of a name. Throws a QueryError for a syntax error. */
export function originOfColumn(sql: string, column: string): ColumnOrigin {
  const definitions = definitionsIn(sql);
  const names = new Set([column.toLowerCase()]);
  let isExcerpt = false;
  for (const name of names) {
    const expressions = definitions.flatMap(([defined, expression]) => (defined === name ? [expression] : []));
    for (const part of partsOf(expressions, isDescription)) {
      if (part.kind === "name") names.add(part.name.toLowerCase());
      isExcerpt ||= part.kind === "call" && !isDescription(part) && !KEEPING.test(part.call.name);
    }
  }
  return { names: [...names], isExcerpt };
}
