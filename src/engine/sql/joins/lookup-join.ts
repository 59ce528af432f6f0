/**
 * Binds a JOIN with a small table as a function of the row's join keys. Rows can then be filtered and grouped where they are
 * read, and are never materialized.
 */

import type { Value } from "../../../job/result.js";
import { type ConstantColumn, type ConstantTable, columnOfValues, valueAt } from "../../constant-table.js";
import { exactReader } from "../../finish/evaluate.js";
import { lookupTable } from "../../functions/scalar/lookup.js";
import { type Expression, withFields } from "../../plan.js";
import { call, connected, negated, nullUnless, TRUE } from "../canonical.js";
import { literalOf } from "../literals.js";
import type { SyntaxJoin } from "../parsing/syntax.js";
import type { FieldName } from "../scope.js";
import { constantOf } from "../selects/constant-of.js";
import { filtered, type Relation } from "../selects/relation.js";
import { skipRepeatedKeys } from "./distinct-keys.js";
import { columnsOf, tablesOf } from "./join-columns.js";
import { type JoinCondition, rightIndexOf, sideOf } from "./join-condition.js";

/** The rows of a small table that can match, indexed by their join keys. */
export class Lookup {
  /** Whether a left row matches at most one row. */
  readonly isUnique: boolean;
  readonly #table: ConstantTable;
  /** The first row that can match, or -1. */
  readonly #firstRow: number;
  /** The number of the row that has the keys of a left row, or NULL. */
  readonly #found: Expression;
  /** The conditions that the index does not cover. */
  readonly #others: readonly Expression[];
  readonly #hasKeys: boolean;
  /** The constant of the keys, by their column, if they are just that column. */
  readonly #constants = new Map<ConstantColumn | undefined, Expression>();

  constructor({ keys, others }: JoinCondition, rows: ConstantTable) {
    const pairs = keys.length > 0 ? keys : [{ left: TRUE, right: TRUE }];
    const own = others.filter((condition) => sideOf(condition) === "right");
    const skipped = new Uint8Array(rows.length);
    if (own.length > 0) skipped.set(valuesOf(connected("and", own), rows).map((passes) => Number(passes !== true)));
    const columns = pairs.map(({ right }) => {
      const stored = right.kind === "field" ? rows.columns[rightIndexOf(right) ?? -1] : undefined;
      return stored?.type === right.type ? stored : columnOfValues(right.type, valuesOf(right, rows, skipped));
    });
    this.isUnique = !skipRepeatedKeys(columns, skipped);
    this.#table = rows;
    this.#firstRow = skipped.indexOf(0);
    const table = lookupTable(columns, skipped);
    if (columns.length === 1) this.#constants.set(columns[0], table);
    this.#found = call("lookup", "i64", table, ...pairs.map(({ left }) => left));
    this.#others = others.filter((condition) => !own.includes(condition));
    this.#hasKeys = keys.length > 0;
  }

  /** Whether the table has a row with the keys of a left row. */
  get isFound(): Expression {
    return this.#hasKeys ? negated(call("is_null", "bool", this.#found)) : literalOf("bool", this.#firstRow >= 0);
  }

  /** Returns the result of a join that keeps no unmatched right row, and needs one match per key. `columns` describe the table. */
  joined(join: SyntaxJoin, left: Relation, columns: readonly FieldName[]): Relation {
    // Without keys, the only row is a constant, which a query may use outside its aggregates.
    const values = columns.map((column, index): Expression => {
      // The table lacks the columns that the statement does not name.
      const stored = this.#table.columns[index];
      if (!this.#hasKeys) return constantOf(column, stored === undefined ? null : valueAt(stored, this.#firstRow));
      const table = this.#constants.get(stored) ?? lookupTable(stored === undefined ? [] : [stored]);
      return call("lookup_value", column.type, table, this.#found);
    });
    const holds = connected(
      "and",
      this.#others.map((condition) => withFields(condition, (field) => values[rightIndexOf(field) ?? -1] ?? field)),
    );
    if (join.filter !== undefined) {
      const matches = connected("and", [this.isFound, call("coalesce", "bool", holds, literalOf("bool", false))]);
      return filtered(left, [join.filter === "semi" ? matches : negated(matches)]);
    }
    const isInner = join.keeps === "matches";
    const added = columns.map((column, index): FieldName => {
      const value = values[index] ?? literalOf(column.type, null);
      const { type } = value;
      const isAlways = isInner || this.#others.length === 0;
      const definition = isAlways ? value : nullUnless(holds, value);
      const content = definition.kind === "call" ? column.holds : undefined;
      return { ...column, type, definition: { ...definition, ...(content && { holds: content }) } };
    });
    const rows = isInner ? filtered(left, [this.isFound, holds]) : left;
    return { ...rows, columns: columnsOf(join, left, added), tables: tablesOf(join, left, added) };
  }
}

/** Evaluates an expression over the right side for each row. The value is NULL for the rows that are `skipped`. */
function valuesOf(expression: Expression, { columns, length }: ConstantTable, skipped?: Uint8Array): readonly Value[] {
  const overKeys = withFields(expression, (field) => ({
    kind: "key",
    type: field.type,
    index: rightIndexOf(field) ?? 0,
  }));
  const keyValue = (row: number, key: number): Value =>
    columns[key] === undefined ? null : valueAt(columns[key], row);
  const read = exactReader(overKeys, { keyValue, aggregateValue: () => null });
  return Array.from({ length }, (_, row) => (skipped?.[row] === 1 ? null : read(row)));
}
