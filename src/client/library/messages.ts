/** What the process of the caller and the one that answers say to each other. Each request has one reply. */

import type { Column, QueryOptions, Summary, Value } from "./types.js";

export type Question = { readonly sql: string; readonly options: Omit<QueryOptions, "signal"> };

/** The question first, then `more` for each block of rows. */
export type Request = Question | "more";

export type Reply =
  | { readonly kind: "columns"; readonly columns: readonly Column[] }
  | { readonly kind: "rows"; readonly rows: readonly (readonly Value[])[] }
  | { readonly kind: "end"; readonly summary: Summary }
  | { readonly kind: "failed"; readonly code: string; readonly exitCode: number; readonly message: string };
