/** `import { query } from "logmr"`: the library equivalent of `logmr query`. */

import { EXIT } from "../exit-codes.js";
import { LogmrError } from "./logmr-error.js";
import { QueryProcess } from "./query-process.js";
import type { Answer, Column, QueryOptions, Row, Summary, Value } from "./types.js";

export { LogmrError } from "./logmr-error.js";
export { search } from "./search.js";
export { tail } from "./tail.js";
export type {
  Answer,
  Column,
  LogRecord,
  QueryOptions,
  Row,
  SearchOptions,
  SearchResult,
  SearchSummary,
  Summary,
  TailGap,
  TailOptions,
  Value,
  WhyAnswer,
  WhyOptions,
} from "./types.js";
export { why } from "./why.js";

/** Queries log files or a cluster. If the query fails, reading the result throws a {@link LogmrError}. */
export function query(sql: string, options: QueryOptions = {}): Answer {
  return new ProcessAnswer(sql, options);
}

class ProcessAnswer implements Answer {
  readonly #sql: string;
  readonly #options: QueryOptions;
  #process: QueryProcess | undefined;
  #columns: Promise<readonly Column[]> | undefined;
  #isRead = false;
  summary: Summary | undefined;

  constructor(sql: string, options: QueryOptions) {
    this.#sql = sql;
    this.#options = options;
  }

  get columns(): Promise<readonly Column[]> {
    this.#columns ??= this.#start();
    return this.#columns;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Row, void, undefined> {
    if (this.#isRead) throw new LogmrError("usage", EXIT.usage, "the rows can be read only once; run the query again");
    this.#isRead = true;
    try {
      const names = (await this.columns).map(({ name }) => name);
      for (let rows = await this.#nextRows(); rows !== undefined; rows = await this.#nextRows()) {
        for (const row of rows) {
          this.#options.signal?.throwIfAborted();
          yield Object.fromEntries(names.map((name, index) => [name, row[index] ?? null]));
        }
      }
    } finally {
      await this.#process?.end();
    }
  }

  async #start(): Promise<readonly Column[]> {
    const { signal, ...options } = this.#options;
    signal?.throwIfAborted();
    this.#process = new QueryProcess(signal);
    const reply = await this.#process.send({ kind: "query", sql: this.#sql, options });
    return reply.kind === "columns" ? reply.columns : [];
  }

  async #nextRows(): Promise<readonly (readonly Value[])[] | undefined> {
    const reply = await this.#process?.send("more");
    if (reply?.kind === "end") this.summary = reply.summary;
    return reply?.kind === "rows" ? reply.rows : undefined;
  }
}
