/**
 * Binds a JOIN with a small table as a function of the row's join keys. Rows can then be filtered and grouped where they are
 * read, and are never materialized.
 */

import type { Value } from "../../../job/result.js";
import { exactReader } from "../../finish/evaluate.js";
import { keyOfLookup, lookupTable } from "../../functions/scalar/lookup.js";
import { type Expression, withFields } from "../../plan.js";
import { call, connected, negated, TRUE } from "../canonical.js";
import { literalOf } from "../literals.js";
import type { SyntaxJoin } from "../parsing/syntax.js";
import type { FieldName } from "../scope.js";
import { constantOf } from "../selects/constant-of.js";
import { filtered, type Relation } from "../selects/relation.js";
import { columnsOf, tablesOf } from "./join-columns.js";
import { type JoinCondition, rightIndexOf, sideOf } from "./join-condition.js";

type Row = readonly Value[];

/** The rows of a small table that can match, indexed by their join keys. */
export class Lookup {
  /** One row for each distinct key. */
  readonly #rows: Row[] = [];
  /** The number of the row that has the keys of a left row, or NULL. */
  readonly #found: Expression;
  /** The conditions that the index does not cover. */
  readonly #others: readonly Expression[];
  readonly #hasKeys: boolean;
  /** The table of the keys, by the index of their column, if they are just that column. */
  readonly #tables = new Map<number | undefined, Expression>();
  #hasDuplicates = false;

  constructor({ keys, others }: JoinCondition, rows: readonly Row[]) {
    const pairs = keys.length > 0 ? keys : [{ left: TRUE, right: TRUE }];
    const own = others.filter((condition) => sideOf(condition) === "right");
    const passes = readerOf(connected("and", own), rows);
    const readers = pairs.map(({ right }) => readerOf(right, rows));
    const seen = new Set<Value>();
    const values: Value[] = [];
    const key: Value[] = [];
    rows.forEach((row, index) => {
      if (passes(index) !== true) return;
      for (let column = 0; column < readers.length; column += 1) key[column] = readers[column]?.(index) ?? null;
      if (key.includes(null)) return;
      if (seen.add(keyOfLookup(key)).size === this.#rows.length) this.#hasDuplicates = true;
      else {
        this.#rows.push(row);
        for (const value of key) values.push(value);
      }
    });
    const table = lookupTable(values, pairs.length);
    const [only] = pairs.length === 1 ? pairs : [];
    if (only?.right.kind === "field") this.#tables.set(rightIndexOf(only.right), table);
    this.#found = call("lookup", "i64", table, ...pairs.map(({ left }) => left));
    this.#others = others.filter((condition) => !own.includes(condition));
    this.#hasKeys = keys.length > 0;
  }

  /** Whether a left row matches at most one row. */
  get isUnique(): boolean {
    return !this.#hasDuplicates;
  }

  /** Whether the table has a row with the keys of a left row. */
  get isFound(): Expression {
    return this.#hasKeys ? negated(call("is_null", "bool", this.#found)) : literalOf("bool", this.#rows.length > 0);
  }

  /** Returns the result of an inner or left join, if the keys are unique. `columns` describe the table. */
  joined(join: SyntaxJoin, left: Relation, columns: readonly FieldName[]): Relation {
    // Without keys, the only row is a constant, which a query may use outside its aggregates.
    const values = columns.map((column, index): Expression => {
      if (!this.#hasKeys) return constantOf(column, this.#rows[0]?.[index] ?? null);
      const table = this.#tables.get(index) ?? lookupTable(this.#rows.map((row) => row[index] ?? null));
      return call("lookup_value", column.type, table, this.#found);
    });
    const holds = connected(
      "and",
      this.#others.map((condition) => withFields(condition, (field) => values[rightIndexOf(field) ?? -1] ?? field)),
    );
    const isInner = join.keeps === "matches";
    const added = columns.map((column, index): FieldName => {
      const value = values[index] ?? literalOf(column.type, null);
      const { type } = value;
      const isAlways = isInner || this.#others.length === 0;
      const definition = isAlways ? value : call("case", type, holds, value, literalOf(type, null));
      const content = definition.kind === "call" ? column.holds : undefined;
      return { ...column, type, definition: { ...definition, ...(content && { holds: content }) } };
    });
    const rows = isInner ? filtered(left, [this.isFound, holds]) : left;
    return { ...rows, columns: columnsOf(join, left, added), tables: tablesOf(join, left, added) };
  }
}

/** Compiles an expression over the right side into a function of a row's index. */
function readerOf(expression: Expression, rows: readonly Row[]): (row: number) => Value {
  const overKeys = withFields(expression, (field) => ({
    kind: "key",
    type: field.type,
    index: rightIndexOf(field) ?? 0,
  }));
  return exactReader(overKeys, { keyValue: (row, key) => rows[row]?.[key] ?? null, aggregateValue: () => null });
}
