/** Parses a statement: WITH, set operations, and ORDER BY and LIMIT. Subqueries use the same code. */

import { refuseOtherLanguage } from "./other-dialects.js";
import { CLAUSES } from "./parse-alias.js";
import { parseExpression } from "./parse-expression.js";
import { parseColumnNames } from "./parse-from.js";
import { isQueryAhead, isValuesAhead, parseSubquery } from "./parse-primary.js";
import { CLAUSE_ORDER, NO_TAIL, parseSelect, parseTail, parseValues, refuseRest } from "./parse-select.js";
import type { NamedQuery, SyntaxIntersectOrExcept, SyntaxLogs, SyntaxQuery, SyntaxSource } from "./syntax.js";
import { type QueryReader, TokenCursor } from "./token-cursor.js";

export interface SyntaxStatement {
  readonly query: SyntaxQuery;
  /** The offset after the last token of the query, before any semicolon. */
  readonly end: number;
  /** Every reference to logs, in source order. */
  readonly logs: readonly SyntaxLogs[];
  /** The files on the right of a JOIN. If they are small tables, they are read first and sent with the query. */
  readonly lookups: readonly string[];
  /** Every reference to logs or to a file, including the joined ones. */
  readonly references: readonly SyntaxLogs[];
  /** The lookups that the query does not also read as logs. Their format is always detected. */
  readonly tables: readonly string[];
  /** Column names and aliases that expressions refer to, as they are spelled. */
  readonly columnNames: readonly string[];
  /** The lookup files that a subquery reads. In a local query, they may be logs of any size. */
  readonly queried: readonly string[];
  /** How often each CTE is referenced, by query number. */
  readonly uses: ReadonlyMap<number, number>;
  /** Whether a `*` selects all columns of the logs. */
  readonly hasStars: boolean;
  /** Whether the query may run in several stages: it has a subquery, a CTE, a JOIN, a set operation or a window function. */
  readonly hasStages: boolean;
}

/** A command asks for several properties of its queries before it compiles them, and a scan can have a hundred. */
const parsed = new Map<string, SyntaxStatement>();
const MAX_CACHED_CHARACTERS = 64 * 1024;
let cachedCharacters = 0;

/** Parses one statement. Throws a QueryError. */
export function parseStatement(sql: string): SyntaxStatement {
  const cached = parsed.get(sql);
  if (cached !== undefined) return cached;
  const statement = readStatement(sql);
  cachedCharacters += sql.length;
  if (cachedCharacters > MAX_CACHED_CHARACTERS) {
    parsed.clear();
    cachedCharacters = sql.length;
  }
  parsed.set(sql, statement);
  return statement;
}

function readStatement(sql: string): SyntaxStatement {
  const reader = new StatementReader();
  const cursor = new TokenCursor(sql, reader);
  refuseOthers(cursor);
  const query = reader.read(cursor);
  const end = cursor.lastEnd;
  cursor.takeSymbol(";");
  refuseRest(cursor);
  if (cursor.peek().kind === "end") {
    reader.resolveDottedNames();
    reader.joinFilesOfOperands();
    const { uses, hasStars, hasStages } = reader;
    const [main] = [...reader.logs, ...reader.joined];
    // A log that is joined with a summary of itself is not a lookup table.
    const lookups = new Set(reader.joined.flatMap(({ from }) => (from === null || from === main?.from ? [] : [from])));
    const logs = [...reader.logs, ...reader.joined.filter(({ from }) => from === null || !lookups.has(from))];
    const queried = reader.queried.filter((from) => lookups.has(from));
    const columnNames = [...reader.columnNames];
    const scanned = [...logs.map(({ from }) => from), ...(logs.some(({ from }) => from === null) ? [] : queried)];
    const tables = [...lookups].filter((from) => !scanned.includes(from));
    return {
      query,
      end,
      logs,
      references: [...reader.logs, ...reader.joined],
      lookups: [...lookups],
      tables,
      columnNames,
      queried,
      uses,
      hasStars,
      hasStages,
    };
  }
  if (cursor.isKeyword("select")) throw cursor.failure("not-supported", "only one statement at a time is supported");
  if (CLAUSES.some((clause) => cursor.isKeyword(clause.toLowerCase()))) {
    const word = cursor.peek().text.toUpperCase();
    throw cursor.failure("syntax", `${word} is out of place; the order is ${CLAUSE_ORDER}, each once`);
  }
  throw cursor.unexpected("expected the end of the query or one of its clauses", CLAUSES);
}

function refuseOthers(cursor: TokenCursor): void {
  if (isQueryAhead(cursor, 0) || cursor.isSymbol("(")) return;
  refuseOtherLanguage(cursor);
  throw cursor.unexpected("expected SELECT", ["SELECT"]);
}

/** Consumes ALL or DISTINCT after a set operator, and returns whether it was ALL. */
function takeAll(cursor: TokenCursor): boolean {
  const isAll = cursor.takeKeywords("all");
  if (!isAll) cursor.takeKeywords("distinct");
  return isAll;
}

/** Consumes BY NAME after a set operator. */
function takeByName(cursor: TokenCursor, isUnion: boolean): boolean {
  const { start } = cursor.peek();
  if (!cursor.takeKeywords("by", "name")) return false;
  if (!isUnion)
    throw cursor.failure("not-supported", "only UNION supports BY NAME; select the columns in the same order", start);
  return true;
}

/** Whether FROM names logs outside of its subqueries. */
export const readsLogs = (source: SyntaxSource): boolean =>
  source.kind === "join" ? readsLogs(source.left) || readsLogs(source.right) : source.kind === "logs";

/** A UNION of a CTE with itself doubles the rows. This many arms may come from reuse, beyond those that the query spells out. */
const MAX_REPEATED_ARMS = 256;

class StatementReader implements QueryReader {
  readonly columnNames = new Set<string>();
  readonly tableNames = new Set(["logs"]);
  readonly dottedNames: QueryReader["dottedNames"] = [];
  readonly logs: SyntaxLogs[] = [];
  /** The references on the right of a JOIN. */
  readonly joined: SyntaxLogs[] = [];
  /** The files that subqueries on the right of a JOIN read. */
  readonly queried: string[] = [];
  readonly #inOperands = new Set<SyntaxLogs>();
  #isJoined = false;
  #isQueried = false;
  readonly uses = new Map<number, number>();
  hasStars = false;
  hasStages = false;
  #selectCount = 0;
  /** By query number: the UNION arms that feed it, counting each use of a CTE. */
  readonly #arms = new Map<number, number>();
  /** The CTEs in scope, by lowercase name. */
  #named: ReadonlyMap<string, NamedQuery> = new Map();

  read(cursor: TokenCursor): SyntaxQuery {
    const outside = this.#named;
    const isQueried = this.#isQueried;
    this.#isQueried = this.#isJoined;
    const query = cursor.nested(() => {
      this.#readWith(cursor);
      return this.#readSets(cursor);
    });
    this.#named = outside;
    this.#isQueried = isQueried;
    return query;
  }

  named(name: string): NamedQuery | undefined {
    const named = this.#named.get(name.toLowerCase());
    if (named !== undefined) this.uses.set(named.query.id, (this.uses.get(named.query.id) ?? 0) + 1);
    return named;
  }

  names(): readonly string[] {
    return [...this.#named.keys()];
  }

  noteLogs(logs: SyntaxLogs): void {
    (this.#isJoined ? this.joined : this.logs).push(logs);
    if (this.#isQueried && logs.from !== null) this.queried.push(logs.from);
  }

  readOperand(read: () => SyntaxQuery): SyntaxQuery {
    const before = this.logs.length;
    const query = read();
    for (const logs of this.logs.slice(before)) this.#inOperands.add(logs);
    return query;
  }

  /** In a query of the logs on the command line, the file in `IN (SELECT ip FROM 'blocked.csv')` is read like a joined one. */
  joinFilesOfOperands(): void {
    if (!this.logs.some(({ from }) => from === null)) return;
    for (const logs of this.#inOperands) {
      if (logs.from === null) continue;
      this.joined.push(...this.logs.splice(this.logs.indexOf(logs), 1));
      this.queried.push(logs.from);
    }
  }

  noteWindow(): void {
    this.hasStages = true;
  }

  resolveDottedNames(): void {
    for (const node of this.dottedNames) {
      const table = node.qualifier?.toLowerCase() ?? "";
      // A joined file without an alias is named after its number.
      if (!this.tableNames.has(table) && !(this.joined.length > 0 && /^table\d+$/.test(table))) {
        node.name = `${node.qualifier}.${node.name}`;
        node.qualifier = null;
      }
      this.columnNames.add(node.name);
    }
  }

  readJoined<Result>(read: () => Result): Result {
    const before = this.#isJoined;
    this.#isJoined = true;
    this.hasStages = true;
    const result = read();
    this.#isJoined = before;
    return result;
  }

  #readWith(cursor: TokenCursor): void {
    if (!cursor.takeKeywords("with")) return;
    if (cursor.isKeyword("recursive") && !cursor.isKeyword("as", 1)) {
      throw cursor.failure("not-supported", "WITH RECURSIVE is not supported: a CTE cannot refer to itself");
    }
    do {
      const name = cursor.expectName("expected a name for the query");
      const columnNames = parseColumnNames(cursor);
      cursor.expectKeyword("as");
      if (!cursor.takeKeywords("not", "materialized")) cursor.takeKeywords("materialized");
      const query = parseSubquery(cursor);
      this.#named = new Map([...this.#named, [name.toLowerCase(), { query, columnNames }]]);
    } while (cursor.takeSymbol(","));
  }

  /** Set operations are left-associative. ORDER BY and LIMIT after the last SELECT apply to the whole result. */
  #readSets(cursor: TokenCursor): SyntaxQuery {
    const { start } = cursor.peek();
    let query = this.#readIntersections(cursor);
    let isOpen = false;
    while (cursor.isKeyword("union") || cursor.isKeyword("except")) {
      const isUnion = cursor.next().text.toLowerCase() === "union";
      const isAll = takeAll(cursor);
      const isByName = takeByName(cursor, isUnion);
      const right = this.#readIntersections(cursor);
      if (!isUnion) {
        query = this.#compared("except", isAll, [query, right], start);
        isOpen = false;
        continue;
      }
      const isSame = isOpen && query.kind === "union" && query.isAll === isAll && !isByName;
      const arms: readonly SyntaxQuery[] = isSame && query.kind === "union" ? [...query.arms, right] : [query, right];
      const armCount = this.#armsOf(query) + this.#armsOf(right);
      if (armCount > this.#selectCount + MAX_REPEATED_ARMS) {
        const problem = `this UNION reuses CTEs so often that it expands to ${armCount} SELECTs`;
        throw cursor.failure("too-deep", `${problem}; simplify the query`, start);
      }
      query = { kind: "union", id: this.#nextNumber(armCount), isAll, arms, start, ...NO_TAIL };
      if (isByName) query = { ...query, isByName };
      isOpen = !isByName;
    }
    const tail = parseTail(cursor);
    const hasTail = tail.orderBy.length > 0 || tail.limit !== null || tail.offset > 0;
    if (!hasTail) return { ...tail, ...query };
    const isFree = query.orderBy.length === 0 && query.limit === null && query.offset === 0;
    return isFree
      ? { ...query, ...tail }
      : { kind: "union", id: this.#nextNumber(this.#armsOf(query)), isAll: true, arms: [query], start, ...tail };
  }

  /** INTERSECT binds more tightly than UNION and EXCEPT. */
  #readIntersections(cursor: TokenCursor): SyntaxQuery {
    const { start } = cursor.peek();
    let query = this.#readTerm(cursor);
    while (cursor.takeKeywords("intersect")) {
      const isAll = takeAll(cursor);
      takeByName(cursor, false);
      query = this.#compared("intersect", isAll, [query, this.#readTerm(cursor)], start);
    }
    return query;
  }

  #compared(
    kind: SyntaxIntersectOrExcept["kind"],
    isAll: boolean,
    [left, right]: SyntaxIntersectOrExcept["arms"],
    start: number,
  ): SyntaxQuery {
    // Without ALL, each arm is deduplicated during its scan.
    const distinct = (arm: SyntaxQuery): SyntaxQuery =>
      isAll ? arm : { kind: "union", id: this.#nextNumber(), isAll: false, arms: [arm], start, ...NO_TAIL };
    return {
      kind,
      id: this.#nextNumber(this.#armsOf(left)),
      isAll,
      arms: [distinct(left), distinct(right)],
      start,
      ...NO_TAIL,
    };
  }

  #nextNumber(arms = 1): number {
    const id = this.#arms.size + 1;
    this.#arms.set(id, arms);
    this.hasStages ||= id > 1;
    return id;
  }

  #armsOf(node: SyntaxQuery | SyntaxSource): number {
    if (node.kind === "logs" || node.kind === "function") return 1;
    if (node.kind === "join") return this.#armsOf(node.left);
    return this.#arms.get(node.kind === "query" ? node.query.id : node.id) ?? 1;
  }

  #readTerm(cursor: TokenCursor): SyntaxQuery {
    if (cursor.isSymbol("(")) return parseSubquery(cursor);
    const select = isValuesAhead(cursor, 0) ? parseValues(cursor) : parseSelect(cursor);
    this.hasStars ||= select.stars.length > 0 && readsLogs(select.source);
    this.#selectCount += 1;
    return { ...select, id: this.#nextNumber(this.#armsOf(select.source)) };
  }
}

/** Parses a condition that many queries share. They run in one scan, so it cannot have subqueries. */
class ConditionReader extends StatementReader {
  override read(cursor: TokenCursor): SyntaxQuery {
    throw cursor.failure(
      "not-supported",
      "a report's condition cannot contain a subquery; list the values: url IN ('/a', '/b')",
    );
  }
}

/** Throws a QueryError unless the text is one complete WHERE condition, as a report requires. */
export function checkCondition(text: string): void {
  const cursor = new TokenCursor(text, new ConditionReader());
  parseExpression(cursor);
  if (cursor.peek().kind !== "end") throw cursor.unexpected("expected the end of the condition");
}
