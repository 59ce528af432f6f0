import { QueryError } from "../../errors/query-error.js";
import { TYPE_NAMES } from "../literals.js";
import type { SyntaxQuery } from "../parsing/syntax.js";
import type { FieldName } from "../scope.js";

const isNothing = ({ holds }: FieldName): boolean => holds === "nothing";

/** Returns a column that can hold the values of both, or undefined if they have no common type. */
function commonColumn(left: FieldName, right: FieldName): FieldName | undefined {
  if (isNothing(left)) return right;
  if (isNothing(right)) return left;
  if (left.type !== right.type) {
    const areNumbers = [left, right].every(({ type }) => type === "i64" || type === "f64");
    return areNumbers ? { name: left.name, type: "f64" } : undefined;
  }
  return left.holds === right.holds ? left : { name: left.name, type: left.type };
}

/** Returns columns with the names of the first SELECT and types that fit all arms. */
export function commonColumns(
  sql: string,
  arms: readonly SyntaxQuery[],
  tables: readonly (readonly FieldName[])[],
): readonly FieldName[] {
  const [first = []] = tables;
  const odd = tables.findIndex((columns) => columns.length !== first.length);
  if (odd >= 0) {
    const problem = `${tables[odd]?.length} columns, but the first SELECT has ${first.length}`;
    throw new QueryError("grouping", sql, arms[odd]?.start ?? 0, `this SELECT has ${problem}`);
  }
  return first.map((column, index) =>
    tables.reduce((common, columns, arm) => {
      const next = columns[index] ?? common;
      const joined = commonColumn(common, next);
      if (joined !== undefined) return { ...joined, name: column.name };
      const problem = `column ${index + 1} is ${TYPE_NAMES[next.type]} here and ${TYPE_NAMES[common.type]} before`;
      throw new QueryError("type-mismatch", sql, arms[arm]?.start ?? 0, `${problem}; convert one with CAST(… AS …)`);
    }, column),
  );
}
