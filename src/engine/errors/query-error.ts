/** An error in a query, with its position and, where possible, a correction. */

import type { QueryErrorCode, QueryErrorDetails } from "../../job/query-error-details.js";

export type { QueryErrorCode };

/** What an error knows beyond its code and position. */
export type QueryErrorFacts = Omit<QueryErrorDetails, "code" | "position">;

export class QueryError extends Error {
  readonly code: QueryErrorCode;
  /** The query or search that has the mistake. */
  readonly source: string;
  /** Offset into the query, in UTF-16 code units. */
  readonly position: number;
  /** The message without the quoted line. */
  readonly problem: string;
  /** The unknown name, for `unknown-column`. */
  readonly column: string | undefined;
  /** Read it with `queryErrorOf`, which also accepts the errors of a cluster. */
  readonly queryError: QueryErrorDetails;

  /** `sql` is the whole query. The message quotes the line around `position` and points at it. */
  constructor(code: QueryErrorCode, sql: string, position: number, problem: string, facts: QueryErrorFacts = {}) {
    super(`${problem}\n${pointAt(maskUrls(sql), position)}`);
    this.name = "QueryError";
    this.code = code;
    this.source = sql;
    this.position = position;
    this.problem = problem;
    this.column = facts.column;
    this.queryError = { code, position, ...facts };
  }
}

/** Masks the user, password and query of each URL that a query reads. The length stays the same. */
const maskUrls = (sql: string): string =>
  sql.replace(
    /\b((?:from|join)\s*['"](?:s3|https?):\/\/)([^'"]*)/gi,
    (_, start: string, rest: string) =>
      start + rest.replace(/^[^?]*(?=@)|(?<=\?).*/g, ({ length }) => "*".repeat(length)),
  );

const SHOWN_BEFORE = 60;
const SHOWN_AFTER = 40;

/** Returns the line around `position`, cut to a terminal's width, with a caret below. */
function pointAt(sql: string, position: number): string {
  const lineStart = sql.lastIndexOf("\n", position - 1) + 1;
  const nextLine = sql.indexOf("\n", position);
  const lineEnd = nextLine < 0 ? sql.length : nextLine;
  const from = Math.max(lineStart, position - SHOWN_BEFORE);
  const to = Math.min(lineEnd, position + SHOWN_AFTER);
  const head = from > lineStart ? "…" : "";
  const tail = to < lineEnd ? "…" : "";
  const quoted = printable(sql.slice(from, to));
  return `  ${head}${quoted}${tail}\n  ${" ".repeat(head.length + position - from)}^`;
}

/**
 * Keeps one printable character per code unit, so that the caret stays aligned. Cutting may have split surrogate pairs.
 */
const printable = (text: string): string => text.replace(/[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]/gu, " ");
