/** Reassembles tables from the messages of `GetResult`. */

import type { GetResultResponse, ResultHeader, ResultRest } from "../../generated/logmr/v1/jobs.js";
import type { ResultTable, Value } from "../../job/result.js";
import type { JobStatus } from "../../job/status.js";
import { columnTypeFromWire, countersFromWire, statusFromWire, valueFromWire } from "../../wire/wire-jobs.js";

const VALUE_BYTES = 8;

const sizeOf = (row: readonly Value[]): number =>
  row.reduce<number>((sum, value) => sum + VALUE_BYTES + (typeof value === "string" ? value.length : 0), 0);

export class ResultCollector {
  #status: JobStatus | undefined;
  readonly #tables: (Omit<ResultTable, "rows"> & { readonly rows: Value[][] })[] = [];
  readonly #onReceived: ((bytes: number) => void) | undefined;

  /** See `Caller.onReceived`. */
  constructor(onReceived?: (bytes: number) => void) {
    this.#onReceived = onReceived;
  }

  push({ part }: GetResultResponse): void {
    switch (part?.$case) {
      case "header":
        this.#begin(part.value);
        break;
      case "page": {
        const rows = part.value.rows.map(({ values }) => values.map(valueFromWire));
        for (const row of rows) this.#tables.at(-1)?.rows.push(row);
        this.#onReceived?.(rows.reduce((sum, row) => sum + sizeOf(row), 0));
        break;
      }
      case "rest":
        this.#continue(part.value);
        this.#onReceived?.(part.value.text.length);
        break;
      case undefined:
        break;
    }
  }

  #begin({ status, columns, counters, groups }: ResultHeader): void {
    if (status !== undefined) this.#status = statusFromWire(status);
    this.#tables.push({
      columns: columns.map(({ name, type }) => ({ name, type: columnTypeFromWire(type) })),
      rows: [],
      counters: countersFromWire(counters),
      ...(groups === undefined ? {} : { groups: Number(groups) }),
    });
  }

  #continue({ text, values }: ResultRest): void {
    const row = this.#tables.at(-1)?.rows.at(-1) ?? [];
    const last = row.length - 1;
    const prefix = row[last];
    if (typeof prefix === "string") row[last] = prefix + text;
    row.push(...values.map(valueFromWire));
  }

  get result(): { readonly status: JobStatus; readonly table: ResultTable } | undefined {
    const [table, ...also] = this.#tables;
    if (this.#status === undefined || table === undefined) return undefined;
    return { status: this.#status, table: also.length === 0 ? table : { ...table, also } };
  }
}
