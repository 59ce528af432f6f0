/** What is wrong with a query, in a form that passes between nodes and clients. */

export const QUERY_ERROR_CODES = [
  "too-long",
  "too-deep",
  "syntax",
  "not-supported",
  "unknown-column",
  "unknown-function",
  "unknown-table",
  "type-mismatch",
  "bad-literal",
  "out-of-range",
  "grouping",
] as const;

export type QueryErrorCode = (typeof QUERY_ERROR_CODES)[number];

export interface QueryErrorDetails {
  readonly code: QueryErrorCode;
  /** Offset into the query, in UTF-16 code units. */
  readonly position?: number;
  /** For `unknown-column`: the unknown name. */
  readonly column?: string;
  /** For `unknown-column`: a known name that is similar. */
  readonly suggestion?: string;
  /** For `unknown-column`: set if the query has a time range, but the logs have no timestamps. */
  readonly lacksTime?: true;
  /** For `type-mismatch` and `bad-literal`: the column name, or the value of the string, that does not fit. */
  readonly operand?: string;
}

/**
 * Returns the details of an error in a query, whether it was compiled in this process or on a node. Returns undefined for
 * any other error.
 */
export const queryErrorOf = (error: unknown): QueryErrorDetails | undefined =>
  error instanceof Error ? (error as { readonly queryError?: QueryErrorDetails }).queryError : undefined;
