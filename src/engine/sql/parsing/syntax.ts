/** The syntax tree of a query, before names and types are resolved. */

import type { JoinFilter, PreservedSides } from "../../plan.js";

/** A half-open range of the query text. */
export interface TextRange {
  readonly start: number;
  readonly end: number;
}

export type BinaryOperator = "+" | "-" | "*" | "/" | "//" | "%" | "||" | "=" | "<>" | "<" | "<=" | ">" | ">=";

export type SyntaxExpression = TextRange &
  (
    | { readonly kind: "number"; readonly text: string }
    | { readonly kind: "string"; readonly value: string }
    | { readonly kind: "boolean"; readonly value: boolean }
    | { readonly kind: "null" }
    /** A string after TIMESTAMP, DATE or INTERVAL. */
    | { readonly kind: "timestamp" | "interval"; readonly text: string }
    | { readonly kind: "name"; readonly qualifier: string | null; readonly name: string }
    | { readonly kind: "call"; readonly call: SyntaxCall }
    /** `(a, b)` */
    | { readonly kind: "row"; readonly values: readonly SyntaxExpression[] }
    | { readonly kind: "negate" | "not"; readonly operand: SyntaxExpression }
    | {
        readonly kind: "binary";
        readonly operator: BinaryOperator;
        readonly left: SyntaxExpression;
        readonly right: SyntaxExpression;
      }
    /** Flat, so that a long chain does not become a deep tree. */
    | {
        readonly kind: "and" | "or";
        readonly operands: readonly SyntaxExpression[];
        /** Set on the argument of `bool_and` and `bool_or`: the elements of an array that must pass. */
        readonly holdsFor?: "all" | "any";
      }
    | {
        readonly kind: "between";
        readonly operand: SyntaxExpression;
        readonly low: SyntaxExpression;
        readonly high: SyntaxExpression;
      }
    | { readonly kind: "in"; readonly operand: SyntaxExpression; readonly candidates: readonly SyntaxExpression[] }
    | { readonly kind: "in-query"; readonly operand: SyntaxExpression; readonly query: SyntaxQuery }
    /** A scalar subquery, or EXISTS. */
    | { readonly kind: "subquery" | "exists"; readonly query: SyntaxQuery }
    | { readonly kind: "matches"; readonly operand: SyntaxExpression; readonly pattern: SyntaxExpression }
    | {
        readonly kind: "like" | "ilike";
        readonly operand: SyntaxExpression;
        readonly pattern: SyntaxExpression;
        /** Set by `COLLATE "C"`, with which only ASCII letters have cases. */
        readonly isAscii?: boolean;
      }
    | { readonly kind: "is-null"; readonly operand: SyntaxExpression }
    | { readonly kind: "is-distinct"; readonly left: SyntaxExpression; readonly right: SyntaxExpression }
    | { readonly kind: "is-boolean"; readonly operand: SyntaxExpression; readonly value: boolean }
    | {
        readonly kind: "cast";
        readonly operand: SyntaxExpression;
        readonly typeName: string;
        /** The precision and scale of DECIMAL. */
        readonly typeParameters?: readonly number[];
        readonly typeStart: number;
        /** Set for TRY_CAST, under which a constant that does not convert is NULL. A column value always is. */
        readonly isTryCast?: boolean;
      }
    | {
        readonly kind: "case";
        readonly branches: readonly { readonly when: SyntaxExpression; readonly value: SyntaxExpression }[];
        readonly otherwise: SyntaxExpression | null;
      }
  );

/** The expressions of one kind. */
export type SyntaxNode<Kind extends SyntaxExpression["kind"]> = Extract<SyntaxExpression, { readonly kind: Kind }>;

export type CallNode = SyntaxNode<"call">;

export interface SyntaxCall {
  /** In lowercase. */
  readonly name: string;
  readonly arguments: readonly SyntaxExpression[];
  /** Set for `->` and `->>`, whose result can be compared with a number. */
  readonly isOperator?: boolean;
  /** `f(*)`. */
  readonly star: boolean;
  readonly distinct: boolean;
  readonly filter: SyntaxExpression | null;
  /** ORDER BY inside the parentheses of an aggregate. */
  readonly orderBy?: readonly SyntaxSortKey[];
  /** The OVER clause of a window function. */
  readonly over: SyntaxWindow | null;
}

/** `(PARTITION BY … ORDER BY … ROWS …)`, or a window name. */
export interface SyntaxWindow {
  /** The named window that this one refers to or extends. */
  readonly base: string | null;
  readonly partitionBy: readonly SyntaxExpression[];
  readonly orderBy: readonly SyntaxSortKey[];
  readonly frame: SyntaxFrame | null;
  readonly start: number;
}

export interface SyntaxFrame {
  readonly unit: "rows" | "range" | "groups";
  readonly start: SyntaxFrameBound;
  readonly end: SyntaxFrameBound;
}

export type SyntaxFrameBound = { readonly start: number } & (
  | { readonly kind: "unbounded-preceding" | "current-row" | "unbounded-following" }
  | { readonly kind: "preceding" | "following"; readonly offset: SyntaxExpression }
);

export interface SyntaxItem {
  readonly expression: SyntaxExpression;
  readonly alias: string | null;
  /** The item's range in the query. The expression's own range excludes enclosing parentheses. */
  readonly start: number;
  readonly end: number;
}

/** A `*` in the select list. */
export interface SyntaxStar extends TextRange {
  /** The number of items that precede it. */
  readonly before: number;
  /** Its table, or null for all tables. */
  readonly qualifier: string | null;
  /** The names in `EXCLUDE (…)`. */
  readonly excluded: readonly string[];
  /** The items in `REPLACE (…)`. Each alias names the column that it replaces. */
  readonly replaced?: readonly SyntaxItem[];
}

export interface SyntaxSortKey {
  /** `all`: every selected expression, from left to right. */
  readonly expression: SyntaxExpression | "all";
  readonly descending: boolean;
  readonly nullsFirst: boolean;
}

/** The contents of FROM. */
export type SyntaxSource = SyntaxLogs | SyntaxTable | SyntaxFunction | SyntaxJoin;

/** A function that returns rows. `unnest` may read the columns of the tables before it. The arguments of `values` are rows. */
export interface SyntaxFunction extends Pick<SyntaxTable, "columnNames" | "qualifiers" | "start"> {
  readonly kind: "function";
  readonly name: "unnest" | "generate_series" | "range" | "values";
  readonly arguments: readonly SyntaxExpression[];
  readonly hasOrdinality: boolean;
}

export interface SyntaxLogs {
  readonly kind: "logs";
  /** The quoted string, or null for `logs` or an omitted FROM. */
  readonly from: string | null;
  /** Set for `FROM unparsed(…)`. */
  readonly readsUnparsed: boolean;
  /** Set for `FROM records(…)`. */
  readonly readsAll?: boolean;
  /** Names that may qualify a column. */
  readonly qualifiers: readonly string[];
  /** Offsets of the table reference in the SQL text, without its alias. Empty if the SELECT has no FROM clause. */
  readonly reference: readonly [start: number, end: number];
  readonly start: number;
}

/** A subquery or a reference to a CTE. */
export interface SyntaxTable {
  readonly kind: "query";
  readonly query: SyntaxQuery;
  /** Column aliases, or null to keep the query's names. */
  readonly columnNames: readonly string[] | null;
  readonly qualifiers: readonly string[];
  readonly start: number;
}

export interface SyntaxJoin {
  readonly kind: "join";
  readonly left: SyntaxSource;
  readonly right: Exclude<SyntaxSource, SyntaxJoin>;
  readonly keeps: PreservedSides;
  /** An ANTI JOIN keeps the unmatched rows of the left side, and a SEMI JOIN keeps none. */
  readonly filter?: JoinFilter;
  /** Set for SEMI or ANTI without the optional LEFT. */
  readonly omitsLeft?: boolean;
  /** Set if ON comes from a subquery, in which the names of the right side hide those of the left. */
  readonly isCorrelated?: boolean;
  readonly isAsOf?: boolean;
  /** Set if the statement refers to the right side by its {@link numberedName}. */
  readonly isRightNumbered?: boolean;
  /** For a comma, the equalities of WHERE. Those that compare the two sides become join keys. */
  readonly equalities?: readonly SyntaxNode<"binary">[];
  /** Null for CROSS JOIN and USING. */
  readonly on: SyntaxExpression | null;
  /** The columns of USING. */
  readonly using: readonly string[];
  readonly qualifiers: readonly string[];
  readonly start: number;
}

const tableCount = (source: SyntaxSource): number => (source.kind === "join" ? tableCount(source.left) + 1 : 1);

/** The name of the last table of a source, if that has no other: `table2`. */
export const numberedName = (source: SyntaxSource): string => `table${tableCount(source)}`;

/** A CTE. */
export type NamedQuery = Pick<SyntaxTable, "query" | "columnNames">;

export type SyntaxQuery = SyntaxSelect | SyntaxUnion | SyntaxIntersectOrExcept;

/** Identifies a query within its statement. Parsing the same text again gives the same numbers. */
type QueryNumber = number;

/** ORDER BY, LIMIT and OFFSET. */
export interface SyntaxTail {
  readonly orderBy: readonly SyntaxSortKey[];
  readonly limit: number | null;
  readonly offset: number;
  /** The text of ORDER BY, and that of LIMIT and OFFSET, each from the end of the previous token. Empty for an absent clause. */
  readonly tailPlaces?: Readonly<Record<"orderBy" | "limit", TextRange>>;
}

export interface SyntaxUnion extends SyntaxTail {
  readonly kind: "union";
  readonly id: QueryNumber;
  /** Whether duplicates are kept. */
  readonly isAll: boolean;
  /** Whether columns are matched by name instead of position. */
  readonly isByName?: boolean;
  readonly arms: readonly SyntaxQuery[];
  readonly start: number;
}

/** INTERSECT or EXCEPT. */
export interface SyntaxIntersectOrExcept extends SyntaxTail {
  readonly kind: "intersect" | "except";
  readonly id: QueryNumber;
  /** Whether duplicates are matched one to one. */
  readonly isAll: boolean;
  readonly arms: readonly [SyntaxQuery, SyntaxQuery];
  readonly start: number;
}

export interface SyntaxSelect extends SyntaxTail {
  readonly kind: "select";
  readonly id: QueryNumber;
  readonly distinct: boolean;
  readonly distinctOn?: readonly SyntaxExpression[];
  readonly items: readonly SyntaxItem[];
  readonly stars: readonly SyntaxStar[];
  readonly source: SyntaxSource;
  readonly where: SyntaxExpression | null;
  /** `all`: every selected expression without an aggregate. */
  readonly groupBy: readonly SyntaxExpression[] | "all";
  /** For ROLLUP, CUBE and GROUPING SETS, the keys of each set. `groupBy` then has the keys of all sets. */
  readonly groupingSets?: readonly (readonly SyntaxExpression[])[];
  readonly having: SyntaxExpression | null;
  readonly qualify: SyntaxExpression | null;
  /**
   * The text of each clause after its keywords. `rest` is all of WINDOW and QUALIFY. For an absent clause, the range is empty
   * and marks where the clause would go. A SELECT that the compiler builds has no text.
   */
  readonly places?: Readonly<Record<"list" | "from" | "where" | "groupBy" | "having" | "rest", TextRange>>;
  /** The WINDOW clause, by lowercase name. */
  readonly windows: ReadonlyMap<string, SyntaxWindow>;
  readonly start: number;
}

/** Builds a call without modifiers, for an operator or a rewrite. */
export const callNode = (
  name: string,
  operands: readonly SyntaxExpression[],
  { start, end }: TextRange,
): SyntaxNode<"call"> => ({
  kind: "call",
  call: { name, arguments: operands, star: false, distinct: false, filter: null, over: null },
  start,
  end,
});

export const binaryNode = (
  left: SyntaxExpression,
  operator: BinaryOperator,
  right: SyntaxExpression,
  { start, end }: TextRange,
): SyntaxExpression => ({ kind: "binary", operator, left, right, start, end });

/** Builds a subquery in FROM that has no alias. */
export const tableNode = (query: SyntaxQuery, start: number): SyntaxTable => ({
  kind: "query",
  query,
  columnNames: null,
  qualifiers: [],
  start,
});

/** Builds a LEFT JOIN that the query does not spell out. */
export const leftJoinNode = (
  left: SyntaxSource,
  right: SyntaxJoin["right"],
  on: SyntaxExpression | null,
  start: number,
): SyntaxJoin => ({ kind: "join", left, right, keeps: "left", on, using: [], qualifiers: [], start });
