/** Access to result rows by column name. */

import type { ResultTable, Value } from "../job/result.js";

export interface AnswerRow {
  /** Tests whether the result has this column. */
  has(name: string): boolean;
  /** Returns the value as a string, or null for NULL. */
  text(name: string): string | null;
  integer(name: string): bigint | null;
  /** Returns microseconds since 1970: in UTC for an instant, and as wall-clock time for a local time. */
  time(name: string): bigint | null;
  /** Returns 0 for NULL. */
  number(name: string): number;
  isTrue(name: string): boolean;
}

export function rowsOf({ columns, rows }: ResultTable): readonly AnswerRow[] {
  const indexes = new Map(columns.map(({ name }, index) => [name, index]));
  return rows.map((row) => new NamedRow(row, indexes));
}

/** See {@link AnswerRow.time}. */
function timeOf(value: Value): bigint | null {
  // Local times are strings such as 2026-03-02T10:00:00.
  if (typeof value === "string") return BigInt(Date.parse(`${value}Z`)) * 1000n;
  return typeof value === "bigint" ? value : null;
}

/** A class avoids allocating closures for each of up to 100,000 rows. */
class NamedRow implements AnswerRow {
  readonly #row: readonly Value[];
  readonly #indexes: ReadonlyMap<string, number>;

  constructor(row: readonly Value[], indexes: ReadonlyMap<string, number>) {
    this.#row = row;
    this.#indexes = indexes;
  }

  has(name: string): boolean {
    return this.#indexes.has(name);
  }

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

  time(name: string): bigint | null {
    return timeOf(this.#value(name));
  }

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
