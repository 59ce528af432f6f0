/** Access to result rows by column name. */

import type { ResultTable, Value } from "../job/result.js";

export function rowsOf({ columns, rows }: ResultTable): readonly AnswerRow[] {
  const indexes = new Map(columns.map(({ name }, index) => [name, index]));
  return rows.map((row) => new AnswerRow(row, indexes));
}

/** Sums a numeric column. */
export const totalOf = (rows: readonly AnswerRow[], column: string): number =>
  rows.reduce((total, row) => total + row.number(column), 0);

/** A class avoids allocating closures for each of up to 100,000 rows. */
export class AnswerRow {
  readonly #row: readonly Value[];
  readonly #indexes: ReadonlyMap<string, number>;

  constructor(row: readonly Value[], indexes: ReadonlyMap<string, number>) {
    this.#row = row;
    this.#indexes = indexes;
  }

  /** Tests whether the result has this column. */
  has(name: string): boolean {
    return this.#indexes.has(name);
  }

  /** Returns the value as a string, or null for NULL. */
  text(name: string): string | null {
    const found = this.#value(name);
    return found === null ? null : String(found);
  }

  integer(name: string): bigint | null {
    const found = this.#value(name);
    // The sum of numeric strings is a double.
    if (typeof found === "number" && Number.isFinite(found)) return BigInt(Math.round(found));
    return typeof found === "bigint" ? found : null;
  }

  /** Returns microseconds since 1970: in UTC for an instant, and as wall-clock time for a local time. */
  time(name: string): bigint | null {
    const found = this.#value(name);
    // Local times are strings such as 2026-03-02T10:00:00.
    if (typeof found === "string") return BigInt(Date.parse(`${found}Z`)) * 1000n;
    return typeof found === "bigint" ? found : null;
  }

  /** Returns 0 for NULL. */
  number(name: string): number {
    return Number(this.#value(name) ?? 0);
  }

  isTrue(name: string): boolean {
    return this.#value(name) === true;
  }

  #value(name: string): Value {
    const position = this.#indexes.get(name);
    if (position === undefined) throw new Error(`Assertion failed: the result has a column ${name}`);
    return this.#row[position] ?? null;
  }
}
