/** Parses FROM: logs, unparsed lines, subqueries, CTEs and joins. */

import { suggestion } from "../../errors/nearest-name.js";
import type { PreservedSides } from "../../plan.js";
import { refusePivot } from "./other-dialects.js";
import { takeAlias } from "./parse-alias.js";
import { parseExpression, parseList } from "./parse-expression.js";
import { parseSubquery, RESERVED_WORDS } from "./parse-primary.js";
import {
  numberedName,
  type SyntaxFunction,
  type SyntaxJoin,
  type SyntaxLogs,
  type SyntaxSource,
  type SyntaxTable,
} from "./syntax.js";
import type { TokenCursor } from "./token-cursor.js";
import type { Token } from "./tokens.js";

export function parseFrom(cursor: TokenCursor): SyntaxSource {
  if (!cursor.takeKeywords("from")) {
    const reference = [cursor.lastEnd, cursor.lastEnd] as const;
    return registerLogs(cursor, { from: null, readsUnparsed: false, reference, qualifiers: ["logs"] });
  }
  let source: SyntaxSource = parseTable(cursor);
  let hasComma = false;
  while (isJoinAhead(cursor) || cursor.isSymbol(",")) {
    const join = parseJoin(cursor, source);
    // A comma has a lower precedence than JOIN, which changes the result only for these.
    if (hasComma && (join.keeps === "right" || join.keeps === "both")) {
      const problem = "RIGHT and FULL JOIN are not supported after a comma; write CROSS JOIN, or use a subquery";
      throw cursor.failure("not-supported", problem, join.start);
    }
    hasComma ||= join.equalities !== undefined;
    source = join;
  }
  refuseOtherJoin(cursor);
  return source;
}

/** The keywords that start a join, and which unmatched rows each keeps. */
const JOINS: ReadonlyMap<string, PreservedSides> = new Map([
  ["join", "matches"],
  ["inner", "matches"],
  ["cross", "matches"],
  ["left", "left"],
  ["right", "right"],
  ["full", "both"],
  ["semi", "matches"],
  ["anti", "left"],
]);

const FILTERS = ["semi", "anti"] as const;

/** The kinds of joins that other dialects have, with their replacements. */
const OTHER_JOINS: ReadonlyMap<string, string> = new Map([
  ["positional", "select row_number() OVER () AS n on each side, and write JOIN … USING (n)"],
  ["any", "write SEMI JOIN, or group the right side by its key"],
]);

const isJoinAhead = (cursor: TokenCursor, ahead = 0): boolean =>
  cursor.isKeyword("asof", ahead)
    ? !cursor.isKeyword("asof", ahead + 1) && isJoinAhead(cursor, ahead + 1) && !cursor.isTableName("asof")
    : [...JOINS.keys()].some((word) => cursor.isKeyword(word, ahead)) && !isAliasAhead(cursor, ahead);

/** Whether SEMI or ANTI is an alias. These words are not reserved. */
const isAliasAhead = (cursor: TokenCursor, ahead: number): boolean =>
  FILTERS.some(
    (word) => cursor.isKeyword(word, ahead) && (!cursor.isKeyword("join", ahead + 1) || cursor.isTableName(word)),
  );

/** Throws a QueryError if a join of an unsupported kind starts `ahead` tokens from here. */
function refuseOtherJoin(cursor: TokenCursor, ahead = 0): void {
  const { kind, text, start } = cursor.peek(ahead);
  const help = kind === "word" ? OTHER_JOINS.get(text.toLowerCase()) : undefined;
  if (help === undefined || !isJoinAhead(cursor, ahead + 1) || cursor.isTableName(text.toLowerCase())) return;
  throw cursor.failure("not-supported", `${text.toUpperCase()} JOIN is not supported; ${help}`, start);
}

function parseTableAlias(cursor: TokenCursor): string | null {
  refuseOtherJoin(cursor);
  if (cursor.isSymbol("(", 1) && !cursor.isSymbol(",", 3) && !cursor.isSymbol(")", 3)) refusePivot(cursor);
  if (cursor.takeKeywords("as")) {
    if (
      ["symbol", "end"].includes(cursor.peek().kind) ||
      (isJoinAhead(cursor) && isReserved(cursor.peek()) && !cursor.isTableName(cursor.peek().text.toLowerCase()))
    )
      throw cursor.unexpected("expected a name after AS");
    return cursor.next().text;
  }
  if (isJoinAhead(cursor)) return null;
  if (cursor.peek().kind !== "word" || isReserved(cursor.peek())) return takeAlias(cursor);
  refuseOtherJoin(cursor, 1);
  const word = cursor.peek().text.toLowerCase();
  if (FILTERS.some((filter) => filter === word) && isJoinAhead(cursor, 1) && !cursor.isTableName(word))
    throw cursor.failure("syntax", `write ${word.toUpperCase()} JOIN, or AS ${word} for an alias`);
  return isJoinAhead(cursor, 1) ? cursor.next().text : takeAlias(cursor);
}

const isReserved = ({ text }: Token): boolean => RESERVED_WORDS.has(text.toLowerCase());

function parseAsOfJoin(cursor: TokenCursor, left: SyntaxSource): SyntaxJoin {
  const { start } = cursor.next();
  const join = parseJoin(cursor, left);
  if (join.on !== null && join.filter === undefined && (join.keeps === "matches" || join.keeps === "left"))
    return { ...join, isAsOf: true };
  const problem =
    "this kind of ASOF JOIN is not supported; write ASOF [LEFT] JOIN … ON a.id = b.id AND a.time >= b.time";
  throw cursor.failure("not-supported", problem, start);
}

function parseJoin(cursor: TokenCursor, left: SyntaxSource): SyntaxJoin {
  if (cursor.isKeyword("asof")) return parseAsOfJoin(cursor, left);
  const { start, text } = cursor.peek();
  const first = text.toLowerCase();
  if (first !== "join") cursor.next();
  const filter = FILTERS.find((word) => first === word || (first === "left" && cursor.takeKeywords(word)));
  const keeps = JOINS.get(filter ?? first) ?? "matches";
  if (keeps !== "matches" && filter === undefined) cursor.takeKeywords("outer");
  if (first !== ",") cursor.expectKeyword("join");
  const right = cursor.queries.readJoined(() => parseTable(cursor));
  const qualifiers = filter === undefined ? [...left.qualifiers, ...right.qualifiers] : left.qualifiers;
  const filtering = filter && { filter, omitsLeft: first === filter };
  const sides = { kind: "join", left, right, keeps, ...filtering, qualifiers, start } as const;
  const isRightNumbered = cursor.isQualifier(numberedName({ ...sides, on: null, using: [] }));
  const join = isRightNumbered ? { ...sides, isRightNumbered } : sides;
  if (first === "," && right.kind !== "function") {
    return { ...join, on: null, using: [], equalities: [] };
  }
  if (first === "cross" || first === ",") return { ...join, on: null, using: [] };
  if (cursor.takeKeywords("using")) {
    const using = parseColumnNames(cursor);
    if (using === null) throw cursor.unexpected("expected the columns of USING in parentheses");
    for (const name of using) cursor.queries.columnNames.add(name);
    return { ...join, on: null, using };
  }
  cursor.expectKeyword("on");
  return { ...join, on: parseExpression(cursor), using: [] };
}

/** Parses a column list such as `(a, b)`. Returns null if there is none. */
export function parseColumnNames(cursor: TokenCursor): readonly string[] | null {
  return cursor.isSymbol("(") ? cursor.enclosedList(() => cursor.expectName("expected the name of a column")) : null;
}

const ROW_FUNCTIONS = ["unnest", "generate_series", "range"] as const;
/** DuckDB's functions for reading files. The format is detected whichever is used. */
const READERS = /^read_(?:(?:json|ndjson|csv)(?:_auto)?|parquet)$/i;

function functionAhead(cursor: TokenCursor): SyntaxFunction["name"] | undefined {
  const at = Number(cursor.isKeyword("lateral"));
  return ROW_FUNCTIONS.find((name) => cursor.isKeyword(name, at) && cursor.isSymbol("(", at + 1));
}

function parseFunction(cursor: TokenCursor, name: SyntaxFunction["name"]): SyntaxFunction {
  cursor.takeKeywords("lateral");
  const { start } = cursor.next();
  // A series is a stage of its own.
  cursor.queries.noteWindow();
  const operands = parseList(cursor);
  const hasOrdinality = name === "unnest" && cursor.takeKeywords("with", "ordinality");
  const alias = parseTableAlias(cursor);
  const columnNames = alias === null ? null : parseColumnNames(cursor);
  return {
    kind: "function",
    name,
    arguments: operands,
    hasOrdinality,
    columnNames,
    qualifiers: [alias ?? name],
    start,
  };
}

function parseTable(cursor: TokenCursor): SyntaxJoin["right"] {
  const name = functionAhead(cursor);
  const table = name === undefined ? parseRelation(cursor) : parseFunction(cursor, name);
  for (const qualifier of table.qualifiers) cursor.queries.tableNames.add(qualifier.toLowerCase());
  return table;
}

function parseRelation(cursor: TokenCursor): SyntaxLogs | SyntaxTable {
  const token = cursor.peek();
  const logs = (from: string | null, table = "logs"): SyntaxLogs => {
    const reference = [token.start, cursor.lastEnd] as const;
    const qualifiers = [...new Set([table, "logs"]), ...listed(parseTableAlias(cursor))];
    const [readsUnparsed, readsAll] = [table === "unparsed", table === "records"];
    return registerLogs(cursor, { from, readsUnparsed, readsAll, reference, qualifiers });
  };
  if (cursor.isSymbol("(")) {
    const query = parseSubquery(cursor);
    const alias = parseTableAlias(cursor);
    const columnNames = alias === null ? null : parseColumnNames(cursor);
    return { kind: "query", query, columnNames, qualifiers: alias === null ? [] : [alias], start: token.start };
  }
  if (cursor.isSymbol("(", 1)) {
    const table = ["unparsed", "records"].find((name) => cursor.isKeyword(name));
    if (table !== undefined) return logs(parseTableFunction(cursor), table);
    if (READERS.test(token.text) && cursor.peek(2).kind === "string" && cursor.isSymbol(")", 3)) {
      return logs(parseTableFunction(cursor));
    }
    if (cursor.isKeyword("values"))
      throw cursor.failure("syntax", "VALUES needs parentheses here: FROM (VALUES (1, 'a')) AS t(id, name)");
    if (cursor.isKeyword("lateral"))
      throw cursor.failure("not-supported", "LATERAL subqueries are not supported; write a JOIN, or ASOF JOIN");
    const help = "write the files in single quotes: FROM 'logs/*.log'";
    throw cursor.failure("not-supported", `FROM ${token.text}(…) is not supported; ${help}`);
  }
  if (token.kind === "string") return logs(quotedFiles(cursor));
  if ((token.kind !== "word" && token.kind !== "name") || RESERVED_WORDS.has(token.text.toLowerCase())) {
    throw cursor.unexpected("expected FROM logs or FROM 'files' in single quotes");
  }
  const named = cursor.queries.named(token.text);
  if (named !== undefined) {
    cursor.next();
    const alias = parseTableAlias(cursor);
    const columnNames = (alias === null ? null : parseColumnNames(cursor)) ?? named.columnNames;
    return { kind: "query", query: named.query, columnNames, qualifiers: [alias ?? token.text], start: token.start };
  }
  if (token.text.toLowerCase() !== "logs") {
    throw cursor.failure("unknown-table", `unknown table "${token.text}"${tableHint(cursor, token)}`);
  }
  cursor.next();
  return logs(null);
}

function tableHint({ sql, queries }: TokenCursor, { text, start }: Token): string {
  const [path = text] = /^[^\s,;()]+/.exec(sql.slice(start)) ?? [];
  const hint = path === text ? suggestion(text, ["logs", ...queries.names()]) : "";
  if (hint !== "") return hint;
  return `; file names go in single quotes: FROM '${path}'. Without FROM, a query reads the files on the command line`;
}

const listed = (alias: string | null): readonly string[] => (alias === null ? [] : [alias]);

function registerLogs(cursor: TokenCursor, logs: Omit<SyntaxLogs, "kind" | "start">): SyntaxLogs {
  const source: SyntaxLogs = { kind: "logs", ...logs, start: cursor.lastEnd };
  cursor.queries.noteLogs(source);
  return source;
}

/** Parses `unparsed` or `records` with `('files')`, `(logs)` or `()`. Returns null for the files on the command line. */
function parseTableFunction(cursor: TokenCursor): string | null {
  cursor.next();
  cursor.next();
  const from = cursor.peek().kind === "string" ? quotedFiles(cursor) : null;
  if (from === null) cursor.takeKeywords("logs");
  cursor.expectSymbol(")");
  return from;
}

function quotedFiles(cursor: TokenCursor): string {
  const { text } = cursor.peek();
  if (text === "") throw cursor.failure("unknown-table", "FROM names no files; write FROM 'dir/*.log'");
  return cursor.next().text;
}
