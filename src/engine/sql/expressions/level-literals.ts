/** Rejects comparisons of `_level` with text that would silently select the wrong rows. */

import { LEVELS, levelOfText } from "../../formats/model/levels.js";
import type { Operand } from "../coerce.js";
import { isLiteral } from "../literals.js";
import { computedFieldOf } from "../scope.js";
import type { Binder } from "./binder.js";

/**
 * Throws a QueryError if `operands` are the canonical `_level` and another spelling of a level, such as `'ERROR'`, or any
 * level if the comparison `isOrdered`. In alphabetical order, `error` is less than `warn`.
 */
export function refuseLevelLiterals(binder: Binder, operands: readonly Operand[], isOrdered: boolean): void {
  const hasLevel = operands.some(
    ({ expression }) =>
      (expression.kind === "field" ? expression : computedFieldOf(binder.context.fields, expression))?.name ===
      "_level",
  );
  if (!hasLevel || binder.context.fields.get("_level")?.isHidden !== true) return;
  for (const { expression, start } of operands) {
    const text = isLiteral(expression) ? String(expression.value) : "";
    const level = levelOfText(text, "names");
    if (level === null) continue;
    const severe = LEVELS.slice(LEVELS.indexOf(level)).join("', '");
    const problem = isOrdered
      ? `_level is compared alphabetically, not by severity; list the levels, as in _level IN ('${severe}')`
      : `_level is never '${text}'; write '${level}'`;
    if (isOrdered || level !== text) throw binder.failure("bad-literal", start, problem);
  }
}
