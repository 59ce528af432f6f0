/** Reduces a SELECT to the clauses that `bindSelect` handles, and resolves the rows that it reads. */

import { withEqualities } from "./joins/comma-join.js";
import { type InnerSources, withCorrelatedExists } from "./joins/correlated-exists.js";
import { type SelectRows, withCorrelatedValues } from "./joins/correlated-values.js";
import { withSelectedUnnests } from "./joins/unnest-relation.js";
import type { SyntaxSelect, SyntaxSource } from "./parsing/syntax.js";
import { FieldNames, type StatementContext } from "./scope.js";
import { withoutDistinctOn } from "./selects/distinct-on.js";
import { withoutGroupingSets } from "./selects/grouping-sets.js";
import type { Relation } from "./selects/relation.js";

export interface Sources extends InnerSources {
  /** Resolves the SELECT's own FROM clause. */
  own(source: SyntaxSource, hasStar: boolean): Relation;
}

/** Throws a QueryError. */
export function selectRows(statement: StatementContext, written: SyntaxSelect, sources: Sources): SelectRows {
  const { sql } = statement;
  const plain = withoutDistinctOn(sql, written);
  const own = sources.own(withEqualities(plain), plain.stars.length > 0);
  if (plain.groupingSets !== undefined) {
    const fields = new FieldNames(own.columns, own.areColumnsOpen, own.tables);
    return selectRows(statement, withoutGroupingSets(sql, plain, fields), sources);
  }
  const tested = withCorrelatedExists(statement, plain, own, sources);
  const { select, rows } = withCorrelatedValues(statement, { select: plain, rows: tested }, sources);
  return { select, rows: withSelectedUnnests(statement, select, rows) };
}
