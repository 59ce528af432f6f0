/**
 * Compiles expressions to sequences of kernel calls, evaluating common subexpressions once. Every expression is
 * evaluated for all rows of a batch, unless it is the same in all of them. Values in rows that are not live are ignored, and never raise an error.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import type { Batch, Column } from "../batches/batch.js";
import type { Step } from "../batches/step.js";
import type { Format } from "../formats/model/format.js";
import type { KeyWatcher } from "../formats/steps/field-context.js";
import type { CallExpression, Expression, MapPlan, ValueType } from "../plan.js";
import type { Compilation } from "./calls/call-compiler.js";
import { callCompiler } from "./calls/call-compilers.js";
import { compileMemoized } from "./calls/memoized.js";
import { countsMalformed } from "./conditions.js";
import { expressionText } from "./expression-text.js";
import { literalValue } from "./literals.js";
import { expressionForFormat } from "./plan-for-format.js";
import { uniformColumn } from "./uniform-column.js";

/** Provides a batch's columns by field name. */
export interface FieldSource {
  /** Set if the rows are records, and the scan looks for keys that their format does not list. */
  readonly unlistedKeys?: KeyWatcher | undefined;
  /** Returns an all-NULL column if the field is missing or has another type. */
  column(name: string, type: ValueType): Column;
  /** Returns the type of a hidden field. Another file's field of that name may give the query a wider type. */
  typeOf?(name: string): ValueType | undefined;
  /** Whether a field has the same value in all rows of a batch. */
  isUniform?(name: string): boolean;
  /** The format of the lines, for which expressions are specialized. */
  readonly format?: Format;
}

export class ExpressionCompiler implements Compilation {
  readonly batch: Batch;
  readonly memoized: CallExpression[] = [];
  readonly #fields: FieldSource;
  readonly #compiled = new Map<string, Column>();
  #steps: Step[] = [];

  constructor(batch: Batch, fields: FieldSource) {
    this.batch = batch;
    this.#fields = fields;
  }

  /** Binds an expression to a column that is filled elsewhere. */
  define(expression: Expression, column: Column): void {
    this.#compiled.set(expressionText(expression), column);
  }

  nested(): ExpressionCompiler {
    return new ExpressionCompiler(this.batch, this.#fields);
  }

  /** Returns and clears the steps added since the last call. */
  takeSteps(): readonly Step[] {
    const steps = this.#steps;
    this.#steps = [];
    return steps;
  }

  addStep(step: Step): void {
    this.#steps.push(step);
  }

  /**
   * Returns the column that will hold the expression's values. Throws a `PlanError` if the expression is unsupported.
   */
  compile(given: Expression): Column {
    const { format } = this.#fields;
    const expression = format === undefined ? given : expressionForFormat(given, format);
    const text = expressionText(expression);
    return getOrCreate(this.#compiled, text, () => this.#compileNew(expression));
  }

  #compileNew(expression: Expression): Column {
    switch (expression.kind) {
      case "field": {
        const { name, type } = expression;
        const own = this.#fields.typeOf?.(name) ?? type;
        const isWidened = own !== type && (type === "string" || (type === "f64" && own === "i64"));
        if (!isWidened) return this.#fields.column(name, type);
        return this.compile({ kind: "call", type, function: "cast", arguments: [{ kind: "field", type: own, name }] });
      }
      case "literal":
        return this.batch.constant(expression.type, literalValue(expression));
      case "call":
        return this.#isUniform(expression) ? this.#compileUniform(expression) : this.#compileCall(expression);
      default:
        throw new Error(`Assertion failed: a ${expression.kind} reference cannot appear in a map plan`);
    }
  }

  /** Whether an expression has the same value in all rows of a batch, and counts no row as malformed. */
  #isUniform(expression: Expression): boolean {
    if (expression.kind === "literal") return true;
    if (expression.kind === "field") return this.#fields.isUniform?.(expression.name) === true;
    if (expression.kind !== "call") return false;
    return expression.arguments.every((argument) => this.#isUniform(argument)) && !countsMalformed(expression);
  }

  #compileUniform(call: CallExpression): Column {
    const earlier = this.#steps.length;
    const computed = this.#compileCall(call);
    const [column, step] = uniformColumn(this.batch, computed, this.#steps.splice(earlier));
    this.addStep(step);
    return column;
  }

  #compileCall(call: CallExpression): Column {
    // A lookup of the path is faster than matching it for each batch, and needs no automaton.
    const [text] = call.arguments;
    const extractsPath = call.function === "regexp_extract" && text?.kind === "field" && text.name === "_file";
    const compile = extractsPath ? undefined : callCompiler(call.function);
    return compile === undefined ? compileMemoized(this, call) : compile(this, call);
  }
}

/** Returns the fields that a map plan reads. */
export function fieldsOfMap(map: MapPlan): ReadonlySet<string> {
  const roots =
    map.code === undefined
      ? [...map.keys, ...map.aggregates.flatMap(({ argument, order = null, filter }) => [argument, order, filter])]
      : map.code.columns.map(({ expression }) => expression);
  const names = new Set<string>();
  for (const root of [map.filter, ...roots]) collectFields(root, names);
  for (const { list, element, ordinal } of map.unnests?.toReversed() ?? []) {
    names.delete(element.name);
    names.delete(ordinal.name);
    collectFields(list, names);
  }
  for (const other of map.also ?? []) for (const name of fieldsOfMap(other)) names.add(name);
  return names;
}

function collectFields(expression: Expression | null, into: Set<string>): void {
  if (expression === null) return;
  if (expression.kind === "field") into.add(expression.name);
  if (expression.kind === "call") for (const argument of expression.arguments) collectFields(argument, into);
}
