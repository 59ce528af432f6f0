/** The rows of a query or a job, read block by block from the child process that runs it. */

import { EXIT } from "../exit-codes.js";
import { LogmrError } from "./logmr-error.js";
import type { Statement } from "./messages.js";
import { QueryProcess } from "./query-process.js";
import { objectsOfBatch, objectsOfRows } from "./row-objects.js";
import type { Answer, Column, QueryOptions, Row, Summary } from "./types.js";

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
      const columns = await this.columns;
      for (let rows = await this.#nextRows(columns); rows !== undefined; rows = await this.#nextRows(columns)) {
        for (const row of rows) {
          this.#options.signal?.throwIfAborted();
          yield row;
        }
      }
    } finally {
      await this.#process?.end();
    }
  }

  async #start(): Promise<readonly Column[]> {
    const { signal, ...options } = this.#options;
    this.#process = new QueryProcess(signal);
    const reply = await this.#process.send({ ...this.#statement, options });
    return reply.kind === "columns" ? reply.columns : [];
  }

  async #nextRows(columns: readonly Column[]): Promise<readonly Row[] | undefined> {
    const reply = await this.#process?.send("more");
    if (reply?.kind === "end") this.summary = reply.summary;
    if (reply?.kind === "batch") return objectsOfBatch(columns, reply.batch);
    return reply?.kind === "rows" ? objectsOfRows(columns, reply.rows) : undefined;
  }
}
