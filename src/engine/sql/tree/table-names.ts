/** The names of the tables in a JOIN. Every reference to files has the qualifier `logs`, but it can mean only one of them. */

import { numberedName, type SyntaxJoin, type SyntaxSource } from "../parsing/syntax.js";

type Table = SyntaxJoin["right"];

const hasQualifier = ({ qualifiers }: SyntaxSource, qualifier: string): boolean =>
  qualifiers.some((name) => name.toLowerCase() === qualifier.toLowerCase());

/** Whether a table is explicitly named `logs`, as in `FROM logs` or `FROM 'a.log' AS logs`, but not in `FROM 'a.log'` or `FROM logs a`. */
function isNamedLogs(table: Table): boolean {
  const { qualifiers } = table;
  if (qualifiers.at(-1)?.toLowerCase() !== "logs") return false;
  if (table.kind !== "logs") return table.kind === "query";
  // Files have a default name before their alias.
  const isBare = table.from === null && qualifiers.length === 1;
  return isBare || qualifiers.slice(0, -1).includes("logs");
}

const lacksAlias = (table: Table): boolean =>
  table.kind === "logs" && table.qualifiers.at(-1) === "logs" && !isNamedLogs(table);

/** Returns the tables whose columns a SELECT can use, as they are written. A SEMI or ANTI JOIN has no columns of its right side. */
function writtenTables(source: SyntaxSource): readonly Table[] {
  if (source.kind !== "join") return [source];
  return source.filter === undefined ? [...writtenTables(source.left), source.right] : writtenTables(source.left);
}

/** Files that have no other name get `fallback`. */
function withoutDefaultName(table: Table, fallback: string): Table {
  if (table.kind !== "logs") return table;
  const own = table.qualifiers.filter((name) => name !== "logs");
  return { ...table, qualifiers: own.length > 0 ? own : [fallback] };
}

function withoutDefaultNames(source: SyntaxSource): SyntaxSource {
  if (source.kind !== "join") return withoutDefaultName(source, numberedName(source));
  const left = withoutDefaultNames(source.left);
  const right = source.filter === undefined ? withoutDefaultName(source.right, numberedName(source)) : source.right;
  return { ...source, left, right, qualifiers: source.qualifiers.filter((name) => name !== "logs") };
}

/** The default names `records` and `unparsed` stay with an earlier table that has no alias. */
function withoutTakenName(table: Table, unaliased: readonly Table[]): Table {
  const [first = "", ...others] = table.qualifiers;
  const isTaken = first !== "logs" && !lacksAlias(table) && unaliased.some((earlier) => hasQualifier(earlier, first));
  return isTaken && others.length > 0 ? { ...table, qualifiers: others } : table;
}

/** Gives the qualifier `logs` to the table that is explicitly named `logs`, and otherwise to the left side. */
export function withOwnQualifiers(join: SyntaxJoin): SyntaxJoin {
  const { left, filter } = join;
  if (!left.qualifiers.includes("logs")) return join;
  const earlier = writtenTables(left);
  const unaliased = earlier.filter(lacksAlias);
  const right = withoutTakenName(join.right, unaliased);
  const takesName = isNamedLogs(right) && join.isRightNumbered !== true && !earlier.some(isNamedLogs);
  if (!takesName) return { ...join, right: withoutDefaultName(right, numberedName(join)) };
  // A `*` needs some name for each table.
  const needsNames = unaliased.length > 0 && filter === undefined;
  return { ...join, left: needsNames ? withoutDefaultNames(left) : left, right };
}

/** Like {@link writtenTables}, with the names that the tables have in the JOIN. */
export function selectableTables(source: SyntaxSource): readonly Table[] {
  if (source.kind !== "join") return [source];
  const { left, right, filter } = withOwnQualifiers(source);
  return filter === undefined ? [...selectableTables(left), right] : selectableTables(left);
}

/** Returns the table that a qualifier means in a SELECT. */
export const tableNamed = (source: SyntaxSource, qualifier: string): Table | undefined =>
  selectableTables(source).findLast((table) => hasQualifier(table, qualifier));
