/** Aligns the arms of UNION BY NAME. A column that an arm lacks is NULL in its rows. */

import type { Value } from "../../../job/result.js";
import { plainSelect } from "../parsing/parse-select.js";
import type { SyntaxSelect, SyntaxUnion } from "../parsing/syntax.js";
import { tableNode } from "../parsing/syntax.js";
import { type FieldName, FieldNames } from "../scope.js";
import { itemOf, nameNode } from "../tree/rewrite.js";

/** The result of a query. `rows` is undefined until it has run. */
export interface SubqueryResult {
  readonly columns: readonly FieldName[];
  readonly rows: readonly (readonly Value[])[] | undefined;
}

/** Returns the first arm with the further columns of the second, and a SELECT over the second with the same columns. */
export function alignedByName(
  query: SyntaxUnion,
  first: SubqueryResult,
  second: readonly FieldName[],
): { readonly first: SubqueryResult; readonly second: SyntaxSelect } {
  const { id, start } = query;
  const range = { start, end: start };
  const [inFirst, inSecond] = [new FieldNames(first.columns), new FieldNames(second)];
  const added = second
    .filter(({ name }) => inFirst.get(name) === undefined)
    .map(({ name }): FieldName => ({ name, type: "string", holds: "nothing" }));
  const columns = [...first.columns, ...added];
  const items = columns.map(({ name }) =>
    itemOf(inSecond.get(name) === undefined ? { kind: "null", ...range } : nameNode(name, range), name),
  );
  return {
    first: { columns, rows: first.rows?.map((row) => [...row, ...added.map(() => null)]) },
    second: { ...plainSelect(tableNode(query, start)), id, items },
  };
}
