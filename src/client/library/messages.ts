/** Messages between the caller's process and the child process. Each request has one reply. */

import type { ColumnBatch } from "../../job/result.js";
import type {
  Column,
  LogRecord,
  PatternOptions,
  PatternResult,
  QueryOptions,
  SearchOptions,
  SearchSummary,
  Summary,
  TailGap,
  TailOptions,
  Value,
  WhyAnswer,
  WhyOptions,
} from "./types.js";

/** A query, or the path of a job file. */
export type Statement =
  | { readonly kind: "query"; readonly sql: string }
  | { readonly kind: "run"; readonly path: string };

export type QueryMessage = Statement & { readonly options: Omit<QueryOptions, "signal"> };

/** A command with a search text. */
type TextMessage<Kind, Options> = { readonly kind: Kind; readonly text: string; readonly options: Options };

export type SearchMessage = TextMessage<"search", Omit<SearchOptions, "signal">>;
export type TailMessage = TextMessage<"tail", Omit<TailOptions, "signal" | "onStart">>;
export type PatternsMessage = { readonly kind: "patterns"; readonly options: Omit<PatternOptions, "signal"> };
export type WhyMessage = { readonly kind: "why"; readonly options: Omit<WhyOptions, "signal"> };

/** The command comes first, followed by `more` for each block of rows. */
export type Request = QueryMessage | SearchMessage | TailMessage | PatternsMessage | WhyMessage | "more";

export type Reply =
  | { readonly kind: "columns"; readonly columns: readonly Column[] }
  | { readonly kind: "rows"; readonly rows: readonly (readonly Value[])[] }
  /** Rows or records in the layout of the kernels, which is much cheaper to send than values. */
  | { readonly kind: "batch"; readonly columns: readonly Column[]; readonly batch: ColumnBatch }
  | { readonly kind: "end"; readonly summary: Summary }
  | { readonly kind: "records"; readonly records: readonly LogRecord[] }
  | { readonly kind: "search-end"; readonly summary: SearchSummary }
  | { readonly kind: "why-end"; readonly answer: WhyAnswer<null> }
  | { readonly kind: "patterns"; readonly result: PatternResult }
  | { readonly kind: "tail-start" }
  | { readonly kind: "gap"; readonly gap: TailGap }
  | { readonly kind: "failed"; readonly code: string; readonly exitCode: number; readonly message: string };
