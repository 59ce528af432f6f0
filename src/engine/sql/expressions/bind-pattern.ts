/** Binds `~` and validates patterns, with errors that point into the pattern. */

import type { Expression } from "../../plan.js";
import { casesBeyondAscii, withBothCases } from "../../regex/case-folding.js";
import { type CompiledPattern, compilePattern } from "../../regex/compiled-pattern.js";
import { PatternError } from "../../regex/pattern.js";
import { converted, type Operand } from "../coerce.js";
import { isLiteral, literalOf } from "../literals.js";
import type { SyntaxNode } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import type { Binder } from "./binder.js";

/** Binds a test for a match anywhere in a string. */
export function bindMatch(binder: Binder, node: SyntaxNode<"matches">, scope: Scope): Expression {
  const { sql } = binder.context;
  const text = converted(sql, binder.operand(node.operand, scope), "string");
  const written = binder.operand(node.pattern, scope);
  const pattern = { ...written, expression: converted(sql, written, "string") };
  return binder.invoke("regexp_matches", "bool", [text, bindPattern(binder, pattern, "~")], node);
}

/** Validates a regular expression, and adds the other cases of its letters where it ignores case. Throws a QueryError. */
export function bindPattern(binder: Binder, pattern: Operand, name: string): Expression {
  const { expression } = pattern;
  compiledPattern(binder, pattern, name);
  if (!isLiteral(expression) || typeof expression.value !== "string") return expression;
  const source = withBothCases(expression.value, false, casesBeyondAscii);
  if (source === expression.value) return expression;
  const folded = literalOf("string", source);
  compiledPattern(binder, { ...pattern, expression: folded }, name);
  return folded;
}

/** Compiles a constant pattern. Returns undefined for NULL, and throws a QueryError at the position of a mistake. */
export function compiledPattern(binder: Binder, operand: Operand, name: string): CompiledPattern | undefined {
  const { expression } = operand;
  if (!isLiteral(expression)) {
    throw binder.failure("not-supported", operand.start, `the pattern of ${name} must be a constant`);
  }
  if (typeof expression.value !== "string") return undefined;
  try {
    return compilePattern(expression.value);
  } catch (error) {
    if (!(error instanceof PatternError)) throw error;
    throw binder.failure("bad-literal", offsetInQuery(binder.context.sql, operand, error.position), error.message);
  }
}

/** Maps an offset in a string literal to an offset in the query. For any other expression, returns its start. */
function offsetInQuery(sql: string, operand: Operand, position: number): number {
  if (sql[operand.start] !== "'") return operand.start;
  let at = operand.start + 1;
  for (let passed = 0; passed < position; passed += 1) at += sql.startsWith("''", at) ? 2 : 1;
  return at;
}
