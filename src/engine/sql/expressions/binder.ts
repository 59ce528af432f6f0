/** What the modules that bind one kind of expression need from the binder, which in turn calls them. */

import type { QueryError, QueryErrorCode } from "../../errors/query-error.js";
import type { Expression, ValueType } from "../../plan.js";
import type { Operand } from "../coerce.js";
import type { SyntaxExpression, TextRange } from "../parsing/syntax.js";
import type { BindingContext, ColumnVariant, Scope } from "../scope.js";

export interface Binder {
  readonly context: BindingContext;
  /** The variants of columns for which the current expression is being bound. It applies only to their logs. */
  readonly variants: readonly ColumnVariant[];
  failure(code: QueryErrorCode, position: number, problem: string): QueryError;
  bind(node: SyntaxExpression, scope: Scope): Expression;
  operand(node: SyntaxExpression, scope: Scope): Operand;
  predicate(node: SyntaxExpression, scope: Scope): Expression;
  time(node: SyntaxExpression, scope: Scope): Expression;
  invoke(name: string, type: ValueType, operands: readonly Expression[], range: TextRange): Expression;
  compute(name: string, type: ValueType, operands: readonly Expression[], range: TextRange): Expression;
  asText(operand: Operand): Expression;
}
