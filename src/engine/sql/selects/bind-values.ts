/** Evaluates the rows of VALUES. */

import type { Value } from "../../../job/result.js";
import { exactReader } from "../../finish/evaluate.js";
import { withFields } from "../../plan.js";
import { unify } from "../coerce.js";
import type { Binder } from "../expressions/binder.js";
import { isNull, literalOf } from "../literals.js";
import type { SyntaxFunction } from "../parsing/syntax.js";
import type { FieldName } from "../scope.js";
import { scopeOf } from "../scope.js";
import { passedContentOf } from "../text-values.js";
import { formOf } from "../time-forms.js";

export interface ValuesTable {
  /** Named `col0`, `col1` and so on, as in DuckDB. */
  readonly columns: readonly FieldName[];
  readonly rows: readonly (readonly Value[])[];
}

const NO_ROW = { keyValue: () => null, aggregateValue: () => null };

/** `binder` has no columns. A subquery that has not run is NULL. Throws a QueryError. */
export function bindValues(binder: Binder, source: SyntaxFunction): ValuesTable {
  const written = source.arguments.filter((row) => row.kind === "row");
  const first = written[0]?.values ?? [];
  const odd = written.find(({ values }) => values.length !== first.length);
  if (odd !== undefined) {
    const problem = `this row of VALUES has ${odd.values.length} columns, but the first has ${first.length}`;
    throw binder.failure("grouping", odd.start, problem);
  }
  const operands = written.map(({ values }) => values.map((value) => binder.operand(value, scopeOf("VALUES"))));
  const cells = first.map((_, index) =>
    unify(
      binder.context.sql,
      operands.flatMap((row) => row[index] ?? []),
    ),
  );
  const columns = cells.map((values, index): FieldName => {
    const name = `col${index}`;
    const sample = values.find((value) => !isNull(value));
    const type = values[0]?.type ?? "string";
    if (sample === undefined) return type === "string" ? { name, type, holds: "nothing" } : { name, type };
    const [holds, form] = [passedContentOf(sample), formOf(sample, [])];
    const hasForm = form !== "moment" && values.every((value) => isNull(value) || formOf(value, []) === form);
    return { name, type, ...(holds && { holds }), ...(hasForm && { form }) };
  });
  const evaluated = cells.map((values) =>
    values.map((value) => {
      const constant = withFields(value, ({ type }) => literalOf(type, null));
      return exactReader(constant, NO_ROW)(0);
    }),
  );
  return { columns, rows: written.map((_, row) => evaluated.map((values) => values[row] ?? null)) };
}
