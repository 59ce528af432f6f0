import type { FieldName } from "../scope.js";

const isNothing = ({ holds }: FieldName): boolean => holds === "nothing";

/** Returns a column that can hold the values of both, or undefined if they have no common type. */
export function commonColumn(left: FieldName, right: FieldName): FieldName | undefined {
  if (isNothing(left)) return right;
  if (isNothing(right)) return left;
  if (left.type !== right.type) {
    const areNumbers = [left, right].every(({ type }) => type === "i64" || type === "f64");
    return areNumbers ? { name: left.name, type: "f64" } : undefined;
  }
  return left.holds === right.holds ? left : { name: left.name, type: left.type };
}
