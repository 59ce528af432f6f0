/** Parses FROM: logs, unparsed lines, subqueries, CTEs and joins. */

import type { PreservedSides } from "../../plan.js";
import { suggestion } from "../nearest-name.js";
import { takeAlias } from "./parse-alias.js";
import { parseExpression } from "./parse-expression.js";
import { parseSubquery, RESERVED_WORDS } from "./parse-primary.js";
import type { SyntaxLogs, SyntaxSource, SyntaxTable } from "./syntax.js";
import type { TokenCursor } from "./token-cursor.js";
import type { Token } from "./tokens.js";

export function parseFrom(cursor: TokenCursor): SyntaxSource {
  if (!cursor.takeKeywords("from")) {
    const reference = [cursor.lastEnd, cursor.lastEnd] as const;
    return registerLogs(cursor, { from: null, readsUnparsed: false, reference, qualifiers: ["logs"] });
  }
  let source: SyntaxSource = parseTable(cursor);
  while (isJoinAhead(cursor)) source = parseJoin(cursor, source);
  if (cursor.isSymbol(",")) throw cursor.failure("not-supported", "several tables in FROM need JOIN … ON a = b");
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
]);

const isJoinAhead = (cursor: TokenCursor): boolean => [...JOINS.keys()].some((word) => cursor.isKeyword(word));

function parseJoin(cursor: TokenCursor, left: SyntaxSource): SyntaxSource {
  const { start, text } = cursor.peek();
  const keeps = JOINS.get(text.toLowerCase()) ?? "matches";
  const isCross = cursor.isKeyword("cross");
  if (!cursor.isKeyword("join")) cursor.next();
  if (keeps !== "matches") cursor.takeKeywords("outer");
  cursor.expectKeyword("join");
  const right = cursor.queries.readJoined(() => parseTable(cursor));
  const qualifiers = [...left.qualifiers, ...right.qualifiers];
  const join = { kind: "join", left, right, keeps, qualifiers, start } as const;
  if (isCross) return { ...join, on: null, using: [] };
  if (cursor.takeKeywords("using")) {
    const using = parseColumnNames(cursor) ?? [];
    for (const name of using) cursor.queries.columnNames.add(name);
    return { ...join, on: null, using };
  }
  cursor.expectKeyword("on");
  return { ...join, on: parseExpression(cursor), using: [] };
}

/** Parses a column list such as `(a, b)`. Returns null if there is none. */
export function parseColumnNames(cursor: TokenCursor): readonly string[] | null {
  if (!cursor.takeSymbol("(")) return null;
  const names: string[] = [];
  do {
    const token = cursor.peek();
    if (token.kind !== "word" && token.kind !== "name") throw cursor.unexpected("expected the name of a column");
    names.push(cursor.next().text);
  } while (cursor.takeSymbol(","));
  cursor.expectSymbol(")");
  return names;
}

function parseTable(cursor: TokenCursor): SyntaxLogs | SyntaxTable {
  const token = cursor.peek();
  const aliasOf = (): string | null => (cursor.takeKeywords("as") ? cursor.next().text : takeAlias(cursor));
  const logs = (from: string | null, table = "logs"): SyntaxLogs => {
    const reference = [token.start, cursor.lastEnd] as const;
    const qualifiers = [...new Set([table, "logs"]), ...listed(aliasOf())];
    const [readsUnparsed, readsAll] = [table === "unparsed", table === "records"];
    return registerLogs(cursor, { from, readsUnparsed, readsAll, reference, qualifiers });
  };
  if (cursor.isSymbol("(")) {
    const query = parseSubquery(cursor);
    const alias = aliasOf();
    const columnNames = alias === null ? null : parseColumnNames(cursor);
    return { kind: "query", query, columnNames, qualifiers: alias === null ? [] : [alias], start: token.start };
  }
  if (cursor.isSymbol("(", 1)) {
    const table = ["unparsed", "records"].find((name) => cursor.isKeyword(name));
    if (table !== undefined) return logs(parseTableFunction(cursor), table);
    const help = "write the files in single quotes: FROM 'logs/*.log'";
    throw cursor.failure("not-supported", `FROM ${token.text}(…) is not supported; ${help}`);
  }
  if (token.kind === "string") {
    const from = quotedFiles(cursor);
    cursor.next();
    return logs(from);
  }
  if ((token.kind !== "word" && token.kind !== "name") || RESERVED_WORDS.has(token.text.toLowerCase())) {
    throw cursor.unexpected("expected FROM logs or FROM 'files' in single quotes");
  }
  const named = cursor.queries.named(token.text);
  if (named !== undefined) {
    cursor.next();
    const alias = aliasOf();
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
  let from: string | null = null;
  if (cursor.peek().kind === "string") {
    from = quotedFiles(cursor);
    cursor.next();
  } else {
    cursor.takeKeywords("logs");
  }
  cursor.expectSymbol(")");
  return from;
}

function quotedFiles(cursor: TokenCursor): string {
  const { text } = cursor.peek();
  if (text === "") throw cursor.failure("unknown-table", "FROM names no files; write FROM 'dir/*.log'");
  return text;
}
