/** Parses the expression of a computed field. */

import { QueryError } from "../../errors/query-error.js";
import { parseStatement, type SyntaxStatement } from "./parse-query.js";
import type { SyntaxExpression } from "./syntax.js";

const SELECT = "SELECT ";

/** Returns the query that the positions in a definition refer to. */
export const definitionQuery = (sql: string): string => SELECT + sql;

/** Returns an error about {@link definitionQuery} that quotes only the expression, after `prefix`. */
export function definitionError(error: QueryError, prefix: string, isProbed = false): QueryError {
  const { code, source, position, problem, column } = error;
  const facts = isProbed && column !== undefined ? { column } : {};
  const at = Math.max(0, position - SELECT.length);
  return new QueryError(code, source.slice(SELECT.length), at, `${prefix}: ${problem}`, facts);
}

export interface Definition extends Pick<SyntaxStatement, "columnNames"> {
  readonly expression: SyntaxExpression;
}

/** Throws a QueryError about {@link definitionQuery}. */
export function parseDefinition(sql: string): Definition {
  const text = definitionQuery(sql);
  const { query, columnNames } = parseStatement(text);
  const [item] = query.kind === "select" ? query.items : [];
  // A condition admits no alias, list, clause or `*`.
  const isExpression = (): boolean => {
    try {
      return parseStatement(`${SELECT}CASE WHEN ${sql}\n THEN 1 END`).query.kind === "select";
    } catch (error) {
      if (error instanceof QueryError) return false;
      throw error;
    }
  };
  if (item !== undefined && isExpression()) return { expression: item.expression, columnNames };
  const problem = "expected a single expression, without AS, FROM or any other clause";
  throw new QueryError("syntax", text, item?.expression.end ?? SELECT.length, problem);
}
