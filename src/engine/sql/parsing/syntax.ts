/** The shape of a query as it was written, before names and types mean anything. */

/** Half-open interval of the query's text. */
export interface Place {
  readonly start: number;
  readonly end: number;
}

export type BinaryOperator = "+" | "-" | "*" | "/" | "//" | "%" | "||" | "=" | "<>" | "<" | "<=" | ">" | ">=";

export type SyntaxExpression = Place &
  (
    | { readonly kind: "number"; readonly text: string }
    | { readonly kind: "string"; readonly value: string }
    | { readonly kind: "boolean"; readonly value: boolean }
    | { readonly kind: "null" }
    /** `'…'` behind TIMESTAMP, DATE or INTERVAL. */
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
    /** Flat, so that a long chain is no deep tree. */
    | { readonly kind: "and" | "or"; readonly operands: readonly SyntaxExpression[] }
    | {
        readonly kind: "between";
        readonly operand: SyntaxExpression;
        readonly low: SyntaxExpression;
        readonly high: SyntaxExpression;
      }
    | { readonly kind: "in"; readonly operand: SyntaxExpression; readonly candidates: readonly SyntaxExpression[] }
    | { readonly kind: "in-query"; readonly operand: SyntaxExpression; readonly query: SyntaxQuery }
    /** The one value of a query, or whether it has any row. */
    | { readonly kind: "subquery" | "exists"; readonly query: SyntaxQuery }
    | { readonly kind: "matches"; readonly operand: SyntaxExpression; readonly pattern: SyntaxExpression }
    | {
        readonly kind: "like" | "ilike";
        readonly operand: SyntaxExpression;
        readonly pattern: SyntaxExpression;
      }
    | { readonly kind: "is-null"; readonly operand: SyntaxExpression }
    | { readonly kind: "is-distinct"; readonly left: SyntaxExpression; readonly right: SyntaxExpression }
    | { readonly kind: "is-boolean"; readonly operand: SyntaxExpression; readonly value: boolean }
    | {
        readonly kind: "cast";
        readonly operand: SyntaxExpression;
        readonly typeName: string;
        readonly typeStart: number;
        /** TRY_CAST: a constant that does not convert is NULL, as a column's value is in any case. */
        readonly isTried?: boolean;
      }
    | {
        readonly kind: "case";
        readonly branches: readonly { readonly when: SyntaxExpression; readonly value: SyntaxExpression }[];
        readonly otherwise: SyntaxExpression | null;
      }
  );

/** The expressions of one kind. */
export type SyntaxNode<Kind extends SyntaxExpression["kind"]> = Extract<SyntaxExpression, { readonly kind: Kind }>;

export interface SyntaxCall {
  /** In lower case. */
  readonly name: string;
  readonly arguments: readonly SyntaxExpression[];
  /** `f(*)`. */
  readonly star: boolean;
  readonly distinct: boolean;
  readonly filter: SyntaxExpression | null;
  /** ORDER BY within the parentheses of an aggregate. */
  readonly orderBy?: readonly SyntaxSortKey[];
  /** OVER, which makes a window function of it. */
  readonly over: SyntaxWindow | null;
}

/** `(PARTITION BY … ORDER BY … ROWS …)`, or the name of one. */
export interface SyntaxWindow {
  /** The window of the WINDOW clause that it names or goes on with. */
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
  /** Where its text begins and ends in the query: an expression does not know the parentheses around it. */
  readonly start: number;
  readonly end: number;
}

/** A `*` of the select list. */
export interface SyntaxStar extends Place {
  /** How many items stand before it. */
  readonly before: number;
  /** The table that it is of; null for all. */
  readonly qualifier: string | null;
  /** `EXCLUDE (…)`: names of columns that are left out. */
  readonly excluded: readonly string[];
}

export interface SyntaxSortKey {
  /** `all`: every selected expression, from left to right. */
  readonly expression: SyntaxExpression | "all";
  readonly descending: boolean;
  readonly nullsFirst: boolean;
}

/** What FROM names. */
export type SyntaxSource = SyntaxLogs | SyntaxTable | SyntaxJoin;

export interface SyntaxLogs {
  readonly kind: "logs";
  /** The quoted text; null for `logs` and for none. */
  readonly from: string | null;
  /** `FROM unparsed(…)`: the lines that are no rows. */
  readonly isOfUnparsed: boolean;
  /** Names that may qualify a column. */
  readonly qualifiers: readonly string[];
  /** Offsets of the table reference in the SQL text, without its alias. Empty if the SELECT has no FROM clause. */
  readonly reference: readonly [start: number, end: number];
  readonly start: number;
}

/** A subquery, or a query that WITH has named. */
export interface SyntaxTable {
  readonly kind: "query";
  readonly query: SyntaxQuery;
  /** What its columns are called here; null for their own names. */
  readonly columnNames: readonly string[] | null;
  readonly qualifiers: readonly string[];
  readonly start: number;
}

export type JoinKeeps = "matches" | "left" | "right" | "both";

export interface SyntaxJoin {
  readonly kind: "join";
  readonly left: SyntaxSource;
  readonly right: SyntaxLogs | SyntaxTable;
  /** LEFT, RIGHT and FULL JOIN keep rows of one table or both that match none of the other. */
  readonly keeps: JoinKeeps;
  /** Null for CROSS JOIN, and beside USING. */
  readonly on: SyntaxExpression | null;
  /** Columns of one name that must be equal. */
  readonly using: readonly string[];
  readonly qualifiers: readonly string[];
  readonly start: number;
}

/** A query of WITH. */
export type NamedQuery = Pick<SyntaxTable, "query" | "columnNames">;

export type SyntaxQuery = SyntaxSelect | SyntaxUnion | SyntaxComparison;

/** Tells a query from the others of its statement, whenever that is parsed. */
type QueryNumber = number;

/** What orders and cuts the rows of a query. */
export interface SyntaxTail {
  readonly orderBy: readonly SyntaxSortKey[];
  readonly limit: number | null;
  readonly offset: number;
}

export interface SyntaxUnion extends SyntaxTail {
  readonly kind: "union";
  readonly id: QueryNumber;
  /** Whether equal rows stay. */
  readonly isAll: boolean;
  readonly arms: readonly SyntaxQuery[];
  readonly start: number;
}

/** INTERSECT: the rows that both queries have. EXCEPT: those of the first that the second has not. */
export interface SyntaxComparison extends SyntaxTail {
  readonly kind: "intersect" | "except";
  readonly id: QueryNumber;
  /** Whether equal rows count one by one. */
  readonly isAll: boolean;
  readonly arms: readonly [SyntaxQuery, SyntaxQuery];
  readonly start: number;
}

export interface SyntaxSelect extends SyntaxTail {
  readonly kind: "select";
  readonly id: QueryNumber;
  readonly distinct: boolean;
  readonly items: readonly SyntaxItem[];
  readonly stars: readonly SyntaxStar[];
  readonly source: SyntaxSource;
  readonly where: SyntaxExpression | null;
  /** `all`: every selected expression without an aggregate. */
  readonly groupBy: readonly SyntaxExpression[] | "all";
  readonly having: SyntaxExpression | null;
  readonly qualify: SyntaxExpression | null;
  /** Those of the WINDOW clause, by name in lower case. */
  readonly windows: ReadonlyMap<string, SyntaxWindow>;
  readonly start: number;
}
