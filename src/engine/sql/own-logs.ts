/** Gives the columns of a SELECT's own logs precedence over another meaning of a name, even if no sample shows them. */

import { QueryError } from "../errors/query-error.js";
import type { SyntaxLogs, SyntaxNode, SyntaxQuery, SyntaxSource } from "./parsing/syntax.js";
import type { BindingContext } from "./scope.js";
import { selectableTables, tableNamed } from "./tree/table-names.js";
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

const joinedTables = (source: SyntaxSource): readonly SyntaxSource[] =>
  source.kind === "join" ? [...joinedTables(source.left), source.right] : [source];

/** Returns the tables whose columns a query passes on with a `*`, under their own names. */
function starredTables(query: SyntaxQuery): readonly SyntaxSource[] {
  if (query.kind !== "select") {
    const isByName = query.kind === "union" && query.isByName === true;
    return (isByName ? query.arms : query.arms.slice(0, 1)).flatMap(starredTables);
  }
  const { source, stars } = query;
  return stars.flatMap(({ qualifier }) =>
    qualifier === null ? selectableTables(source) : (tableNamed(source, qualifier) ?? []),
  );
}

/** Returns the logs whose columns a source has, directly or through a `*`. */
export function underlyingLogs(source: SyntaxSource): readonly SyntaxLogs[] {
  // The loop also visits the tables that it adds, each once.
  const tables = new Set<SyntaxSource>(selectableTables(source));
  for (const table of tables)
    if (table.kind === "query") for (const starred of starredTables(table.query)) tables.add(starred);
  return [...tables].filter((table) => table.kind === "logs");
}

/** Returns the logs that could supply the name at an offset within a query: those of its SELECT, and of the enclosing ones. */
export function logsAt(query: SyntaxQuery, start: number): readonly SyntaxLogs[] {
  const hasName = (select: SyntaxQuery): boolean =>
    partsOf([select], (part) => part.kind === "query").some((part) => part.kind === "name" && part.start === start);
  return partsOf([query]).flatMap((part) =>
    part.kind === "select" && hasName(part) ? joinedTables(part.source).flatMap(underlyingLogs) : [],
  );
}

/** Returns the error that starts a search of these logs for a name, or undefined if none is due. */
export function dueSearch(
  context: Pick<BindingContext, "sql" | "mayHaveColumn">,
  logs: readonly SyntaxLogs[],
  node: Name,
): UnsearchedColumn | undefined {
  return context.mayHaveColumn?.(node.name, logs) === true ? new UnsearchedColumn(context.sql, node, logs) : undefined;
}
