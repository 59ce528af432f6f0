/** Gives the columns of a SELECT's own logs precedence over another meaning of a name, even if no sample shows them. */

import { hasFeature } from "../../job/features.js";
import { QueryError } from "../errors/query-error.js";
import type { SyntaxLogs, SyntaxNode, SyntaxSource } from "./parsing/syntax.js";
import type { BindingContext } from "./scope.js";
import { partsOf } from "./tree/walk.js";

type Name = Pick<SyntaxNode<"name">, "name" | "start">;

/** Asks the planner to search only some logs. A search of the others could change what the name means in their SELECT. */
export class UnsearchedColumn extends QueryError {
  readonly logs: readonly SyntaxLogs[];

  constructor(sql: string, { name, start }: Name, logs: readonly SyntaxLogs[]) {
    super("unknown-column", sql, start, `unknown column "${name}"`, { column: name });
    this.logs = logs;
  }
}

/** Returns the logs whose columns a source has, including those behind a `*`. */
export const logsBehind = (source: SyntaxSource): readonly SyntaxLogs[] =>
  partsOf([source], (part) => part.kind === "select" && part.stars.length === 0).filter((part) => part.kind === "logs");

/** Returns the error that starts a search of these logs for a name, or undefined if none is due. */
export function dueSearch(
  context: Pick<BindingContext, "sql" | "lacking" | "mayHaveColumn">,
  logs: readonly SyntaxLogs[],
  node: Name,
): UnsearchedColumn | undefined {
  if (!hasFeature(context, "extendedSql")) return undefined;
  return context.mayHaveColumn?.(node.name, logs) === true ? new UnsearchedColumn(context.sql, node, logs) : undefined;
}
