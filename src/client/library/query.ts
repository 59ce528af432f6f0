/** `import { query } from "logmr"`: the questions of `logmr query`, asked by a program. */

import { EXIT } from "../exit-codes.js";
import { AnsweringProcess } from "./answering-process.js";
import { LogmrError } from "./logmr-error.js";
import type { Answer, Column, QueryOptions, Row, Summary, Value } from "./types.js";

export { LogmrError } from "./logmr-error.js";
export type { Answer, Column, QueryOptions, Row, Summary, Value } from "./types.js";

/** Asks a question of log files, or of a cluster. Its answer throws a {@link LogmrError} if there is none. */
export function query(sql: string, options: QueryOptions = {}): Answer {
  return new AnswerOfProcess(sql, options);
}

class AnswerOfProcess implements Answer {
  readonly #sql: string;
  readonly #options: QueryOptions;
  #process: AnsweringProcess | undefined;
  #columns: Promise<readonly Column[]> | undefined;
  #isRead = false;
  summary: Summary | undefined;

  constructor(sql: string, options: QueryOptions) {
    this.#sql = sql;
    this.#options = options;
  }

  get columns(): Promise<readonly Column[]> {
    this.#columns ??= this.#begin();
    return this.#columns;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Row, void, undefined> {
    if (this.#isRead) throw new LogmrError("usage", EXIT.usage, "the rows of an answer can be read once: ask again");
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

  async #begin(): Promise<readonly Column[]> {
    const { signal, ...options } = this.#options;
    signal?.throwIfAborted();
    this.#process = new AnsweringProcess(signal);
    const reply = await this.#process.ask({ sql: this.#sql, options });
    return reply.kind === "columns" ? reply.columns : [];
  }

  async #nextRows(): Promise<readonly (readonly Value[])[] | undefined> {
    const reply = await this.#process?.ask("more");
    if (reply?.kind === "end") this.summary = reply.summary;
    return reply?.kind === "rows" ? reply.rows : undefined;
  }
}
