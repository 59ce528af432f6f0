/** Turns an EXISTS that refers to the enclosing query into a join. */

import { QueryError } from "../../errors/query-error.js";
import { innerName } from "../../plan.js";
import { isLiteral, literalOf } from "../literals.js";
import { dueSearch, underlyingLogs } from "../own-logs.js";
import type { SyntaxJoin, SyntaxNode, SyntaxQuery, SyntaxSelect, SyntaxSource } from "../parsing/syntax.js";
import { leftJoinNode } from "../parsing/syntax.js";
import { outputExpressions, ownParts } from "../parsing/syntax-parts.js";
import { FieldNames, type StatementContext } from "../scope.js";
import type { Relation } from "../selects/relation.js";
import { withHiddenColumn } from "../selects/relation.js";
import { isAggregated } from "../tree/expression-facts.js";
import { bindJoin, type JoinedTable } from "./bind-join.js";
import { bindCondition, conjuncts, sideOf } from "./join-condition.js";
import { joinedWithKeys } from "./semi-join.js";

/** The name of a hidden column that is NULL unless the subquery has a row. */
export const existsName = ({ id }: SyntaxQuery): string => innerName(`exists ${id}`);

/** Resolves the source of a subquery. */
export interface InnerSources {
  relation(source: SyntaxSource): Relation;
  table(source: SyntaxJoin["right"]): JoinedTable;
}

/** An alias hides the name `logs`. */
export const ownQualifiers = (source: SyntaxSource): readonly string[] =>
  source.kind === "join"
    ? [...ownQualifiers(source.left), ...ownQualifiers(source.right)]
    : source.qualifiers.slice(-1);

/** Whether the logs that a `*` selects from have a field inside text of this name. Their other hidden columns are not part of any record. */
const omitsField = (source: SyntaxSource, name: string, sources: InnerSources): boolean =>
  !name.startsWith("_") &&
  underlyingLogs(source).some((logs) => {
    const column = new FieldNames(sources.relation(logs).columns).get(name);
    return column?.isHidden === true && column.definition === undefined;
  });

/**
 * Returns a test for the names in a subquery that refer to the enclosing query, whose source is `left`. The subquery's own columns
 * take precedence, so the test reports a name as unknown until the planner has searched the subquery's logs for it.
 */
export function outerNameTest(
  statement: StatementContext,
  left: SyntaxSource,
  outer: Relation,
  { source, items, where }: SyntaxSelect,
  sources: InnerSources,
): (node: SyntaxNode<"name">) => boolean {
  const has = (qualifiers: readonly string[], name: string): boolean =>
    qualifiers.some((own) => own.toLowerCase() === name.toLowerCase());
  const qualifiers = ownQualifiers(source);
  const aliases = items.flatMap(({ alias }) => alias ?? []);
  const isAlias = ({ qualifier, name }: SyntaxNode<"name">): boolean => qualifier === null && has(aliases, name);
  const conditionNames = ownParts([where]).filter((part) => part.kind === "name");
  const isOuterColumn = (node: SyntaxNode<"name">): boolean => {
    const { qualifier, name, start } = node;
    if (qualifier !== null) return !has(qualifiers, qualifier) && has(left.qualifiers, qualifier);
    if (new FieldNames(outer.columns).get(name) === undefined) return false;
    const inner = new FieldNames(sources.relation(source).columns);
    if ((inner.get(name) ?? inner.synonym(name)) !== undefined) return false;
    const search = dueSearch(statement, underlyingLogs(source), node);
    if (search !== undefined) throw search;
    if (source.kind === "logs" || (isAlias(node) && !conditionNames.includes(node))) return false;
    if (!omitsField(source, name, sources)) return !isAlias(node);
    const problem = `* omits the field "${name}"; select it by name, or qualify the enclosing query's column`;
    throw new QueryError("not-supported", statement.sql, start, problem);
  };
  // Once WHERE has become the condition of a join, it cannot see the aliases.
  const seesAliases = !conditionNames.some((node) => !isAlias(node) && isOuterColumn(node));
  return (node: SyntaxNode<"name">): boolean => !(seesAliases && isAlias(node)) && isOuterColumn(node);
}

/** Returns the join of `left` with the source of a subquery, if that only filters one table, and uses names of `left` for it. */
function joinOf(
  statement: StatementContext,
  left: SyntaxSource,
  outer: Relation,
  query: SyntaxQuery,
  sources: InnerSources,
): SyntaxJoin | undefined {
  if (query.kind !== "select" || query.source.kind === "join" || query.items.some(isAggregated)) return undefined;
  const { source, where, having, qualify, limit, offset, start } = query;
  if (having !== null || qualify !== null || limit === 0 || offset > 0 || query.groupingSets !== undefined)
    return undefined;
  const qualifiers = ownQualifiers(source);
  const isOuter = outerNameTest(statement, left, outer, query, sources);
  // Every name is tested, because any of them may need a search.
  const outerNames = ownParts([where]).filter((part) => part.kind === "name" && isOuter(part));
  if (outerNames.length === 0) return undefined;
  return { ...leftJoinNode(left, { ...source, qualifiers }, where, start), isCorrelated: true };
}

/** Adds the column {@link existsName} for each correlated EXISTS of a SELECT. Throws a QueryError. */
export function withCorrelatedExists(
  statement: StatementContext,
  select: SyntaxSelect,
  source: Relation,
  sources: InnerSources,
): Relation {
  const roots = [select.where, ...outputExpressions(select)];
  let left = source;
  for (const node of ownParts(roots)) {
    const join = node.kind === "exists" ? joinOf(statement, select.source, left, node.query, sources) : undefined;
    if (join === undefined || node.kind !== "exists") continue;
    const name = existsName(node.query);
    const required = conjuncts(select.where).find((part) => (part.kind === "not" ? part.operand : part) === node);
    if (required !== undefined) {
      const kind = required === node ? ({ filter: "semi", keeps: "matches" } as const) : ({ filter: "anti" } as const);
      const kept = bindJoin(statement, { ...join, ...kind }, left, sources.table(join.right));
      const definition = literalOf("bool", required === node || null);
      left = withHiddenColumn(kept, { name, type: "bool", definition });
      continue;
    }
    const right = sources.relation(join.right);
    const condition = bindCondition(statement, join, left, right);
    if (right.areColumnsOpen || left.areColumnsOpen) {
      left = withHiddenColumn(left, { name, type: "bool", definition: literalOf("bool", null) });
    } else if (
      condition.keys.length > 0 &&
      condition.others.every((other) => isLiteral(other) || sideOf(other) !== undefined)
    ) {
      left = joinedWithKeys({ ...join, right: { ...join.right, qualifiers: [] } }, left, right, condition, [name]);
    } else {
      const problem = "here, EXISTS can compare the enclosing query's columns only with =";
      throw new QueryError(
        "not-supported",
        statement.sql,
        node.start,
        `${problem}; make it a condition of WHERE, joined by AND`,
      );
    }
  }
  return left;
}
