/** Parses a SELECT. Unsupported SQL features are rejected by name, rather than with a generic syntax error. */

import { refuseTop } from "./other-dialects.js";
import { takeAlias } from "./parse-alias.js";
import { parseExpression, parseList } from "./parse-expression.js";
import { parseColumnNames, parseFrom } from "./parse-from.js";
import { parseGroupBy } from "./parse-group-by.js";
import { isQueryAhead } from "./parse-primary.js";
import { parseOrderBy, parseWindow } from "./parse-window.js";
import type {
  SyntaxExpression,
  SyntaxItem,
  SyntaxSelect,
  SyntaxSource,
  SyntaxStar,
  SyntaxTail,
  SyntaxWindow,
  TextRange,
} from "./syntax.js";
import type { TokenCursor } from "./token-cursor.js";

export const CLAUSE_ORDER = "SELECT, FROM, WHERE, GROUP BY, HAVING, ORDER BY, LIMIT";

/** Unsupported keywords that can follow FROM or end a query, with their names in messages. */
const REFUSED_WORDS: ReadonlyMap<string, string> = new Map([
  ["natural", "NATURAL JOIN is"],
  ["using", "USING SAMPLE is"],
  ["percent", "LIMIT … PERCENT is"],
]);

/** Parses a SELECT through HAVING, WINDOW and QUALIFY. Throws a QueryError. */
export function parseSelect(cursor: TokenCursor): Omit<SyntaxSelect, "id"> {
  const { start } = cursor.peek();
  // Accepts `FROM logs SELECT status`, and `FROM logs` alone for all columns.
  const readFrom = (): Placed<SyntaxSource> => placed(cursor, 1, () => parseFrom(cursor));
  const named = cursor.isKeyword("from") ? readFrom() : undefined;
  if (named !== undefined && !cursor.isKeyword("select")) {
    const all = placed(cursor, 0, () => ALL_COLUMNS);
    return parseClauses(cursor, start, named, false, all);
  }
  cursor.expectKeyword("select");
  const distinct = cursor.takeKeywords("distinct");
  const distinctOn = distinct && cursor.takeKeywords("on") ? parseList(cursor) : undefined;
  if (distinctOn !== undefined) {
    cursor.queries.noteWindow();
  }
  if (!distinct) cursor.takeKeywords("all");
  refuseTop(cursor);
  const list = placed(cursor, 0, () => parseItems(cursor));
  return { ...parseClauses(cursor, start, named ?? readFrom(), distinct, list), ...(distinctOn && { distinctOn }) };
}

type SelectList = Pick<SyntaxSelect, "items" | "stars">;

const ALL_COLUMNS: SelectList = { items: [], stars: [{ start: 0, end: 0, before: 0, qualifier: null, excluded: [] }] };

/** Parses `VALUES (1, 'a'), (2, 'b')` as a SELECT of all columns of those rows. */
export function parseValues(cursor: TokenCursor): Omit<SyntaxSelect, "id"> {
  const { start } = cursor.next();
  cursor.queries.noteWindow();
  const rows = cursor.list(
    (): SyntaxExpression => ({
      kind: "row",
      start: cursor.peek().start,
      values: parseList(cursor),
      end: cursor.lastEnd,
    }),
  );
  const table = { columnNames: null, qualifiers: [], start };
  return {
    ...plainSelect({ kind: "function", name: "values", arguments: rows, hasOrdinality: false, ...table }),
    ...ALL_COLUMNS,
  };
}

/** Returns a SELECT with no clause but FROM, and an empty select list. */
export const plainSelect = (source: SyntaxSource): Omit<SyntaxSelect, "id"> => ({
  kind: "select",
  distinct: false,
  items: [],
  stars: [],
  source,
  where: null,
  groupBy: [],
  having: null,
  qualify: null,
  windows: new Map(),
  start: source.start,
  ...NO_TAIL,
});

/** Parses the clauses after FROM. */
function parseClauses(
  cursor: TokenCursor,
  start: number,
  [source, from]: Placed<SyntaxSource>,
  distinct: boolean,
  [{ items, stars }, list]: Placed<SelectList>,
): Omit<SyntaxSelect, "id"> {
  refuseRest(cursor);
  const [where, wherePlace] = parseCondition(cursor, "where");
  const [grouping, groupPlace] = placed(cursor, 2, () =>
    cursor.takeWithBy("group") ? parseGroupBy(cursor) : { groupBy: [] },
  );
  const [having, havingPlace] = parseCondition(cursor, "having");
  const windows = new Map<string, SyntaxWindow>();
  if (cursor.takeKeywords("window")) {
    do {
      const name = cursor.next().text.toLowerCase();
      if (windows.has(name)) throw cursor.failure("syntax", `the window "${name}" is defined twice; rename one`);
      cursor.expectKeyword("as");
      windows.set(name, parseWindow(cursor, parseExpression));
    } while (cursor.takeSymbol(","));
  }
  const qualify = cursor.takeKeywords("qualify") ? parseExpression(cursor) : null;
  refuseRest(cursor);
  const clauses = { distinct, items, stars, source, where, ...grouping, having, qualify, windows };
  const rest = { start: havingPlace.end, end: cursor.lastEnd };
  const places = { list, from, where: wherePlace, groupBy: groupPlace, having: havingPlace, rest };
  return { kind: "select", ...clauses, ...NO_TAIL, start, places };
}

const parseCondition = (cursor: TokenCursor, keyword: string): Placed<SyntaxExpression | null> =>
  placed(cursor, 1, () => (cursor.takeKeywords(keyword) ? parseExpression(cursor) : null));

type Placed<Clause> = readonly [Clause, TextRange];

/** Parses an optional clause that starts with this many keywords, and returns the range of the text after them too. */
function placed<Clause>(cursor: TokenCursor, keywords: number, parse: () => Clause): Placed<Clause> {
  const { start } = cursor.peek(keywords);
  return [parse(), { start: Math.min(start, cursor.lastEnd), end: cursor.lastEnd }];
}

export const NO_TAIL: SyntaxTail = { orderBy: [], limit: null, offset: 0 };

/** Parses ORDER BY, LIMIT and OFFSET. */
export function parseTail(cursor: TokenCursor): SyntaxTail {
  const start = cursor.lastEnd;
  const orderBy = cursor.takeWithBy("order") ? parseOrderBy(cursor, parseExpression) : [];
  const end = cursor.lastEnd;
  const counts = parseLimit(cursor);
  return { orderBy, ...counts, tailPlaces: { orderBy: { start, end }, limit: { start: end, end: cursor.lastEnd } } };
}

function parseItems(cursor: TokenCursor): SelectList {
  const items: SyntaxItem[] = [];
  const stars: SyntaxSelect["stars"][number][] = [];
  do {
    const { start, end } = cursor.peek();
    const before = items.length;
    if (cursor.takeSymbol("*")) stars.push({ start, end, before, qualifier: null, ...parseModifiers(cursor) });
    else if (cursor.isSymbol(".", 1) && cursor.isSymbol("*", 2)) {
      const qualifier = cursor.next().text;
      cursor.next();
      const last = cursor.next().end;
      stars.push({ start, end: last, before, qualifier, ...parseModifiers(cursor) });
    } else items.push(parseItem(cursor));
  } while (cursor.takeSymbol(","));
  return { items, stars };
}

/** Parses `EXCLUDE (a) REPLACE (lower(b) AS b)` after a `*`. Both are optional. */
function parseModifiers(cursor: TokenCursor): Pick<SyntaxStar, "excluded" | "replaced"> {
  const excluded = parseExcluded(cursor);
  if (!cursor.isKeyword("replace")) return { excluded };
  cursor.next();
  const isList = cursor.takeSymbol("(");
  const replaced: SyntaxItem[] = [];
  do {
    const item = parseItem(cursor);
    if (item.alias === null) throw cursor.unexpected("expected AS and the name of the column to replace");
    const name = item.alias.toLowerCase();
    if ([...excluded, ...replaced.map(({ alias }) => alias)].some((other) => other?.toLowerCase() === name))
      throw cursor.failure("syntax", `"${item.alias}" is already excluded or replaced; name it once`, item.start);
    cursor.queries.columnNames.add(item.alias);
    replaced.push(item);
  } while (isList && cursor.takeSymbol(","));
  if (isList) cursor.expectSymbol(")");
  return { excluded, replaced };
}

/** Parses `EXCLUDE (a, b)` or `EXCEPT (a, b)` after a `*`. */
function parseExcluded(cursor: TokenCursor): readonly string[] {
  const isExcept = cursor.isKeyword("except") && cursor.isSymbol("(", 1) && !isQueryAhead(cursor, 2);
  if (!isExcept && !cursor.isKeyword("exclude")) return [];
  cursor.next();
  return parseColumnNames(cursor) ?? [cursor.expectName("expected the name of a column")];
}

function parseItem(cursor: TokenCursor): SyntaxItem {
  const { start } = cursor.peek();
  const expression = parseExpression(cursor);
  const range = { start, end: cursor.lastEnd };
  if (cursor.takeKeywords("as")) {
    const form = cursor.peek().kind === "string" ? ", either bare or in double quotes" : "";
    return { expression, alias: cursor.expectName(`expected a name after AS${form}`), ...range };
  }
  return { expression, alias: takeAlias(cursor), ...range };
}

function parseLimit(cursor: TokenCursor): { limit: number | null; offset: number } {
  let limit: number | null = null;
  let offset = 0;
  let sawLimit = false;
  let sawOffset = false;
  while (true) {
    if (!sawLimit && cursor.takeKeywords("limit")) {
      sawLimit = true;
      limit = cursor.takeKeywords("all") ? null : parseCount(cursor, "LIMIT");
      if (cursor.isSymbol(",")) {
        const count = cursor.peek(1).text || "count";
        throw cursor.failure("not-supported", `LIMIT takes one number; write LIMIT ${count} OFFSET ${limit}`);
      }
    } else if (!sawLimit && cursor.isKeyword("fetch")) {
      sawLimit = true;
      limit = parseFetch(cursor);
    } else if (!sawOffset && cursor.takeKeywords("offset")) {
      sawOffset = true;
      offset = parseCount(cursor, "OFFSET");
      if (!cursor.takeKeywords("rows")) cursor.takeKeywords("row");
    } else {
      return { limit, offset };
    }
  }
}

/** Parses `FETCH FIRST 10 ROWS ONLY`, and returns the count. */
function parseFetch(cursor: TokenCursor): number {
  cursor.next();
  if (!cursor.takeKeywords("next")) cursor.expectKeyword("first");
  const count = cursor.isKeyword("row") || cursor.isKeyword("rows") ? 1 : parseCount(cursor, "FETCH FIRST");
  refuseRest(cursor);
  if (!cursor.takeKeywords("row")) cursor.expectKeyword("rows");
  if (cursor.isKeyword("with"))
    throw cursor.failure(
      "not-supported",
      `WITH TIES is not supported; write QUALIFY rank() OVER (ORDER BY …) <= ${count}`,
    );
  cursor.expectKeyword("only");
  return count;
}

function parseCount(cursor: TokenCursor, clause: string): number {
  const token = cursor.peek();
  const count = Number(token.text);
  if (token.kind !== "number" || !/^\d+$/.test(token.text) || !Number.isSafeInteger(count)) {
    throw cursor.unexpected(`${clause} takes a whole number`);
  }
  cursor.next();
  return count;
}

export function refuseRest(cursor: TokenCursor): void {
  const token = cursor.peek();
  const name = token.kind === "word" ? REFUSED_WORDS.get(token.text.toLowerCase()) : undefined;
  if (name !== undefined) {
    const sample = "WHERE hash(_raw) % 10 = 0 for a tenth of the rows";
    const instead = name.includes("JOIN") ? "JOIN … USING (column)" : name.includes("SAMPLE") ? sample : "LIMIT 10";
    throw cursor.failure("not-supported", `${name} not supported; write ${instead}`);
  }
}
