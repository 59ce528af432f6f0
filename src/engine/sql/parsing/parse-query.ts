/**
 * A whole statement: WITH, SELECTs that UNION, INTERSECT and EXCEPT put together, and their order. Subqueries are read by the same code, wherever
 * they stand.
 */

import { refuseOtherLanguage } from "./other-dialects.js";
import { parseExpression } from "./parse-expression.js";
import { parseColumnNames } from "./parse-from.js";
import { parseSubquery } from "./parse-primary.js";
import { CLAUSE_ORDER, CLAUSES, NO_TAIL, parseSelect, parseTail, refuseRest } from "./parse-select.js";
import type { NamedQuery, SyntaxComparison, SyntaxLogs, SyntaxQuery, SyntaxSource } from "./syntax.js";
import { type QueryReader, TokenCursor } from "./token-cursor.js";

export interface SyntaxStatement {
  readonly query: SyntaxQuery;
  /** Each place where logs are named, in the order of the text. */
  readonly logs: readonly SyntaxLogs[];
  /** Files that are small tables: they are read first, and travel with the query. */
  readonly lookups: readonly string[];
  /** Those of them that a subquery reads: in one process they may be logs of any size. */
  readonly queried: readonly string[];
  /** How often each query of WITH is read, by its number. */
  readonly uses: ReadonlyMap<number, number>;
  /** Whether a `*` means all columns of the logs. */
  readonly hasStars: boolean;
  /** Whether the query may run in several stages: it has a subquery, a CTE, a set operation or a window function. */
  readonly hasStages: boolean;
}

/** Parses one statement; throws a QueryError. */
export function parseStatement(sql: string): SyntaxStatement {
  const reader = new StatementReader();
  const cursor = new TokenCursor(sql, reader);
  refuseOthers(cursor);
  const query = reader.read(cursor);
  cursor.takeSymbol(";");
  refuseRest(cursor);
  if (cursor.peek().kind === "end") {
    const { uses, hasStars, hasStages } = reader;
    const [main] = reader.logs;
    // A log that is joined with what is known of itself is read as one.
    const lookups = new Set(reader.joined.flatMap(({ from }) => (from === null || from === main?.from ? [] : [from])));
    const logs = [...reader.logs, ...reader.joined.filter(({ from }) => from === null || !lookups.has(from))];
    const queried = reader.queried.filter((from) => lookups.has(from));
    return { query, logs, lookups: [...lookups], queried, uses, hasStars, hasStages };
  }
  if (cursor.isKeyword("select")) throw cursor.failure("not-supported", "only one statement at a time is supported");
  if (CLAUSES.some((clause) => cursor.isKeyword(clause.toLowerCase()))) {
    const word = cursor.peek().text.toUpperCase();
    throw cursor.failure("syntax", `${word} does not go here; the order is ${CLAUSE_ORDER}, each once`);
  }
  throw cursor.unexpected("expected the end of the query or one of its clauses", CLAUSES);
}

function refuseOthers(cursor: TokenCursor): void {
  if (["select", "with", "from"].some((word) => cursor.isKeyword(word)) || cursor.isSymbol("(")) return;
  refuseOtherLanguage(cursor);
  throw cursor.unexpected("expected SELECT", ["SELECT"]);
}

/** Whether ALL stands behind UNION, INTERSECT or EXCEPT. */
function takeAll(cursor: TokenCursor): boolean {
  const isAll = cursor.takeKeywords("all");
  if (!isAll) cursor.takeKeywords("distinct");
  if (cursor.isKeyword("by")) {
    throw cursor.failure("not-supported", "UNION BY NAME is not supported; select the columns in one order");
  }
  return isAll;
}

/** A UNION of a CTE with itself doubles the rows. This many arms may come from reuse, beyond those that the query spells out. */
const MAX_REPEATED_ARMS = 256;

class StatementReader implements QueryReader {
  readonly logs: SyntaxLogs[] = [];
  /** Those on the right of a JOIN. */
  readonly joined: SyntaxLogs[] = [];
  /** What subqueries among them read. */
  readonly queried: string[] = [];
  #isJoined = false;
  #isQueried = false;
  readonly uses = new Map<number, number>();
  hasStars = false;
  hasStages = false;
  #selectCount = 0;
  /** By query number: the UNION arms that feed it, counting each use of a CTE. */
  readonly #arms = new Map<number, number>();
  /** Queries of WITH that can be named here, in lower case. */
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

  noteWindow(): void {
    this.hasStages = true;
  }

  readJoined<Result>(read: () => Result): Result {
    const before = this.#isJoined;
    this.#isJoined = true;
    const result = read();
    this.#isJoined = before;
    return result;
  }

  #readWith(cursor: TokenCursor): void {
    if (!cursor.takeKeywords("with")) return;
    if (cursor.isKeyword("recursive") && !cursor.isKeyword("as", 1)) {
      throw cursor.failure("not-supported", "WITH RECURSIVE is not supported: a query of WITH cannot read itself");
    }
    do {
      const token = cursor.peek();
      if (token.kind !== "word" && token.kind !== "name") throw cursor.unexpected("expected a name for the query");
      const name = cursor.next().text;
      const columnNames = parseColumnNames(cursor);
      cursor.expectKeyword("as");
      cursor.takeKeywords("not");
      cursor.takeKeywords("materialized");
      const query = parseSubquery(cursor);
      this.#named = new Map([...this.#named, [name.toLowerCase(), { query, columnNames }]]);
    } while (cursor.takeSymbol(","));
  }

  /** Sets group to the left; ORDER BY and LIMIT behind the last SELECT are those of all of them. */
  #readSets(cursor: TokenCursor): SyntaxQuery {
    const { start } = cursor.peek();
    let query = this.#readIntersections(cursor);
    let isOpen = false;
    while (cursor.isKeyword("union") || cursor.isKeyword("except")) {
      const isUnion = cursor.next().text.toLowerCase() === "union";
      const isAll = takeAll(cursor);
      const right = this.#readIntersections(cursor);
      if (!isUnion) {
        query = this.#compared("except", isAll, [query, right], start);
        isOpen = false;
        continue;
      }
      const isSame = isOpen && query.kind === "union" && query.isAll === isAll;
      const arms: readonly SyntaxQuery[] = isSame && query.kind === "union" ? [...query.arms, right] : [query, right];
      const armCount = this.#armsOf(query) + this.#armsOf(right);
      if (armCount > this.#selectCount + MAX_REPEATED_ARMS) {
        const problem = `this UNION reuses CTEs so often that it expands to ${armCount} SELECTs`;
        throw cursor.failure("too-deep", `${problem}; simplify the query`, start);
      }
      query = { kind: "union", id: this.#nextNumber(armCount), isAll, arms, start, ...NO_TAIL };
      isOpen = true;
    }
    const tail = parseTail(cursor);
    const hasTail = tail.orderBy.length > 0 || tail.limit !== null || tail.offset > 0;
    if (!hasTail) return query;
    const isFree = query.orderBy.length === 0 && query.limit === null && query.offset === 0;
    return isFree
      ? { ...query, ...tail }
      : { kind: "union", id: this.#nextNumber(this.#armsOf(query)), isAll: true, arms: [query], start, ...tail };
  }

  /** They bind more tightly than UNION and EXCEPT. */
  #readIntersections(cursor: TokenCursor): SyntaxQuery {
    const { start } = cursor.peek();
    let query = this.#readTerm(cursor);
    while (cursor.takeKeywords("intersect")) {
      const isAll = takeAll(cursor);
      query = this.#compared("intersect", isAll, [query, this.#readTerm(cursor)], start);
    }
    return query;
  }

  #compared(
    kind: SyntaxComparison["kind"],
    isAll: boolean,
    [left, right]: SyntaxComparison["arms"],
    start: number,
  ): SyntaxQuery {
    // Once each is enough, and that is grouped where the rows are read.
    const once = (arm: SyntaxQuery): SyntaxQuery =>
      isAll ? arm : { kind: "union", id: this.#nextNumber(), isAll: false, arms: [arm], start, ...NO_TAIL };
    return {
      kind,
      id: this.#nextNumber(this.#armsOf(left)),
      isAll,
      arms: [once(left), once(right)],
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
    if (node.kind === "logs") return 1;
    if (node.kind === "join") return this.#armsOf(node.left);
    return this.#arms.get(node.kind === "query" ? node.query.id : node.id) ?? 1;
  }

  #readTerm(cursor: TokenCursor): SyntaxQuery {
    if (cursor.isSymbol("(")) return parseSubquery(cursor);
    const select = parseSelect(cursor);
    this.hasStars ||= select.stars.length > 0 && select.source.kind === "logs";
    this.#selectCount += 1;
    return { ...select, id: this.#nextNumber(this.#armsOf(select.source)) };
  }
}

/** Reads a condition that many queries share: all of them are answered by one scan. */
class ConditionReader extends StatementReader {
  override read(cursor: TokenCursor): SyntaxQuery {
    throw cursor.failure(
      "not-supported",
      "a condition for all panels has no subquery; write the values: url IN ('/a', '/b')",
    );
  }
}

/** Throws a QueryError for what is not one whole condition of a report, as it stands behind WHERE. */
export function checkCondition(text: string): void {
  const cursor = new TokenCursor(text, new ConditionReader());
  parseExpression(cursor);
  if (cursor.peek().kind !== "end") throw cursor.unexpected("expected the end of the condition");
}
