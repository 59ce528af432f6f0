/** Messages between the caller's process and the child process. Each request has one reply. */

import type { Column, QueryOptions, Summary, Value } from "./types.js";

export type QueryMessage = { readonly sql: string; readonly options: Omit<QueryOptions, "signal"> };

/** The query comes first, followed by `more` for each block of rows. */
export type Request = QueryMessage | "more";

export type Reply =
  | { readonly kind: "columns"; readonly columns: readonly Column[] }
  | { readonly kind: "rows"; readonly rows: readonly (readonly Value[])[] }
  | { readonly kind: "end"; readonly summary: Summary }
  | { readonly kind: "failed"; readonly code: string; readonly exitCode: number; readonly message: string };
