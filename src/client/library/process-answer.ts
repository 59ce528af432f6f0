/** The rows of a query or a job, read block by block from the child process that runs it. */

import { EXIT } from "../exit-codes.js";
import { LogmrError } from "./logmr-error.js";
import type { Statement } from "./messages.js";
import { QueryProcess } from "./query-process.js";
import type { Answer, Column, QueryOptions, Row, Summary, Value } from "./types.js";

export class ProcessAnswer implements Answer {
  readonly #statement: Statement;
  readonly #options: QueryOptions;
  #process: QueryProcess | undefined;
  #columns: Promise<readonly Column[]> | undefined;
  #isRead = false;
  summary: Summary | undefined;

  constructor(statement: Statement, options: QueryOptions) {
    this.#statement = statement;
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
    const reply = await this.#process.send({ ...this.#statement, options });
    return reply.kind === "columns" ? reply.columns : [];
  }

  async #nextRows(): Promise<readonly (readonly Value[])[] | undefined> {
    const reply = await this.#process?.send("more");
    if (reply?.kind === "end") this.summary = reply.summary;
    return reply?.kind === "rows" ? reply.rows : undefined;
  }
}
