/** Checks the arguments of a function call. Each function throws a QueryError that points at the argument. */

import type { Expression, ValueType } from "../../plan.js";
import { compilePattern, highestGroup } from "../../regex/compiled-pattern.js";
import { type Operand, quoteOperand } from "../coerce.js";
import { isLiteral, isNull, TYPE_NAMES } from "../literals.js";
import type { CallNode } from "../parsing/syntax.js";
import type { Binder } from "./binder.js";

/** Checks that the pattern has the requested group. */
export function checkGroup(binder: Binder, node: CallNode, pattern: Expression, group: Expression | undefined): void {
  if (group === undefined || !isLiteral(pattern) || typeof pattern.value !== "string") return;
  const at = node.call.arguments[2]?.start ?? node.start;
  if (!isLiteral(group)) throw binder.failure("not-supported", at, "the group of regexp_extract must be a constant");
  const { groups } = compilePattern(pattern.value);
  if (isNull(group) || (Number(group.value) >= 0 && Number(group.value) <= groups)) return;
  throw binder.failure("bad-literal", at, `the pattern has ${groups} groups; group 0 is the whole match`);
}

export function checkReplacement(
  binder: Binder,
  node: CallNode,
  pattern: Expression,
  replacement: Expression | undefined,
): void {
  if (replacement === undefined || !isLiteral(replacement) || !isLiteral(pattern) || isNull(pattern)) return;
  const { groups } = compilePattern(String(pattern.value));
  const highest = highestGroup(String(replacement.value));
  if (highest <= groups) return;
  const at = node.call.arguments[2]?.start ?? node.start;
  throw binder.failure(
    "bad-literal",
    at,
    `the replacement refers to group \\${highest}, but the pattern has ${groups}`,
  );
}

export function checkOperandTypes(
  binder: Binder,
  name: string,
  operands: readonly Operand[],
  unified: readonly Expression[],
  allowed: readonly ValueType[] | undefined,
): void {
  const index = unified.findIndex((expression) => allowed !== undefined && !allowed.includes(expression.type));
  const operand = operands[index];
  if (operand === undefined || isNull(operand.expression)) return;
  const quoted = quoteOperand(binder.context.sql, operand);
  const wanted = (allowed ?? []).map((type) => TYPE_NAMES[type]).join(" or ");
  const problem = `${name}() takes ${wanted}, but ${quoted} is ${TYPE_NAMES[operand.expression.type]}`;
  throw binder.failure("type-mismatch", operand.start, problem);
}

export function expectCount(binder: Binder, node: CallNode, name: string, min: number, max: number): void {
  const count = node.call.arguments.length;
  if (count >= min && count <= max) return;
  const wanted = min === max ? `${min}` : Number.isFinite(max) ? `${min} to ${max}` : `at least ${min}`;
  const noun = min === 1 && (max === 1 || !Number.isFinite(max)) ? "argument" : "arguments";
  const help = name === "date_sub" ? "; to subtract from a timestamp, write now() - INTERVAL '7 days'" : "";
  throw binder.failure("type-mismatch", node.start, `${name}() takes ${wanted} ${noun}, not ${count}${help}`);
}
