/** Refuses references to an enclosing query that the binder would otherwise resolve inside the subquery. */

import { QueryError } from "../../errors/query-error.js";
import type { SyntaxJoin, SyntaxNode, SyntaxQuery, SyntaxSource } from "../parsing/syntax.js";
import { FieldNames, type OuterScope } from "../scope.js";
import type { Relation } from "../selects/relation.js";
import { tableNamed } from "../tree/table-names.js";
import { partsOf } from "../tree/walk.js";

export const outerNameError = (sql: string, start: number, name: string): QueryError =>
  new QueryError(
    "not-supported",
    sql,
    start,
    `a subquery cannot use "${name}" from the enclosing query; write a JOIN or a window function instead`,
  );

/** Whether `logs` is the name of a table in FROM, and not only the fallback of files with an alias. */
const declaresLogs = (source: SyntaxSource): boolean =>
  source.kind === "join"
    ? declaresLogs(source.left) || declaresLogs(source.right)
    : source.qualifiers.at(-1)?.toLowerCase() === "logs";

/** Returns the queries directly inside `query`, and its other parts. */
const ownParts = (query: SyntaxQuery) =>
  partsOf([query], (part) => part !== query && "id" in part).filter((part) => part !== query);

/** Returns the first `logs.x` that no table of `query` declares. With `isNestedOnly`, it must be in a further subquery. */
function undeclaredName(query: SyntaxQuery, isNestedOnly: boolean): SyntaxNode<"name"> | undefined {
  if (query.kind === "select" && declaresLogs(query.source)) return undefined;
  for (const part of ownParts(query)) {
    if (part.kind === "name" && !isNestedOnly && part.qualifier?.toLowerCase() === "logs") return part;
    const found = "id" in part && !isCte(query, part) ? undeclaredName(part, false) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

/** A CTE is defined before the query that reads it, and cannot see the tables around that query. */
const isCte = (reader: SyntaxQuery, query: SyntaxQuery): boolean => query.start < reader.start;

/**
 * In `FROM logs WHERE x IN (SELECT … FROM logs b WHERE b.k = logs.k)`, `logs.k` belongs to the enclosing query, whose source
 * is `outer`. `isJoined` says that the subquery became a join, which resolves its own names. Throws a QueryError.
 */
export function refuseOuterLogs(sql: string, outer: SyntaxSource, query: SyntaxQuery, isJoined: boolean): void {
  const name = declaresLogs(outer) ? undeclaredName(query, isJoined) : undefined;
  if (name !== undefined) throw outerNameError(sql, name.start, `${name.qualifier}.${name.name}`);
}

/** Drops each `a.*` of the enclosing query from the subquery of an EXISTS, whose columns do not matter. */
export function withoutOuterStars(query: SyntaxQuery, outer: OuterScope): SyntaxQuery {
  if (query.kind !== "select" || query.source.kind !== "join") return query;
  const isOuter = (qualifier: string | null): boolean =>
    qualifier !== null &&
    outer.qualifiers.has(qualifier.toLowerCase()) &&
    tableNamed(query.source, qualifier) === undefined;
  return { ...query, stars: query.stars.filter(({ qualifier }) => !isOuter(qualifier)) };
}

/**
 * Turns an unknown column in the subquery on the right of a JOIN into a refusal, if the left side has it. The planner would
 * otherwise look for it among the keys of the logs. With ON or USING, an unqualified name does mean such a key.
 */
function asLateralError(sql: string, error: unknown, join: SyntaxJoin, left: () => Relation): unknown {
  if (!(error instanceof QueryError) || error.code !== "unknown-column" || join.right.kind !== "query") return error;
  const node = partsOf([join.right.query]).find((part) => part.kind === "name" && part.start === error.position);
  if (node?.kind !== "name" || node.start < join.start) return error;
  const { qualifier, name, start } = node;
  if (qualifier !== null) {
    const isOuter = (source: SyntaxSource): boolean =>
      source.qualifiers.some((table) => table.toLowerCase() === qualifier.toLowerCase());
    const isOwn = partsOf([join.right.query]).some((part) => part.kind === "select" && isOuter(part.source));
    return isOuter(join.left) && !isOwn ? outerNameError(sql, start, `${qualifier}.${name}`) : error;
  }
  const isCross = join.on === null && join.using.length === 0;
  return isCross && new FieldNames(left().columns).get(name) !== undefined ? outerNameError(sql, start, name) : error;
}

/** Runs `bindRight`, and refuses a subquery on the right of a JOIN that reads the left side. Throws a QueryError. */
export function withoutLateralNames<Bound>(
  sql: string,
  join: SyntaxJoin,
  bindLeft: () => Relation,
  bindRight: () => Bound,
): Bound {
  const { left, right } = join;
  if (right.kind === "query" && right.query.start > join.start) refuseOuterLogs(sql, left, right.query, false);
  try {
    return bindRight();
  } catch (error) {
    throw asLateralError(sql, error, join, bindLeft);
  }
}
