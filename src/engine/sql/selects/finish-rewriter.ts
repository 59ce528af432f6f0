/** Rewrites bound expressions for the finish phase, which has keys and aggregates but no fields. */

import { isPodField, POD_FIELD_PREFIX } from "../../../job/pods.js";
import { type AggregateCall, type CallExpression, type Expression, isInnerName, withFields } from "../../plan.js";
import { call, connected, flattened, negated } from "../canonical.js";
import type { ExpressionBinder } from "../expressions/bind-expression.js";
import { nodeText } from "../node-text.js";
import { computedFieldOf } from "../scope.js";

/**
 * A key or negated key that is an AND or OR: the canonical JSON of its operands, and the reference that replaces it.
 */
interface BooleanKey {
  readonly function: string;
  readonly operands: readonly string[];
  readonly reference: Expression;
}

/** Returns whether this is the placeholder for a window function or a subquery. */
const isPlaceholder = (expression: Expression): boolean => expression.kind === "field" && isInnerName(expression.name);

const FILE_KEY = nodeText({ kind: "field", type: "string", name: "_file" });

/** Returns a reference to the aggregate that carries a pod field to the finish phase. */
function valuePerFile({ context: { aggregates } }: ExpressionBinder, argument: Expression): Expression {
  const aggregate: AggregateCall = { function: "max", argument, filter: null };
  const known = aggregates.findIndex((other) => nodeText(other) === nodeText(aggregate));
  return { kind: "aggregate", type: "string", index: known < 0 ? aggregates.push(aggregate) - 1 : known };
}

/** A file has one pod, so a query that groups by `_file` can use the pod fields. Call this before its aggregates are ordered. */
export function collectPodFields(binder: ExpressionBinder, keys: readonly Expression[]): void {
  if (!keys.some((key) => nodeText(key) === FILE_KEY)) return;
  for (const { definition } of binder.context.fields.all())
    if (definition) withFields(definition, (field) => (isPodField(field.name) ? valuePerFile(binder, field) : field));
}

export class FinishRewriter {
  readonly #binder: ExpressionBinder;
  readonly #keys: ReadonlyMap<string, number>;
  readonly #keyFields: ReadonlySet<string>;
  readonly #aggregateIndex: readonly number[];
  readonly #booleanKeys: readonly BooleanKey[];

  /** `aggregateIndex` maps each collected aggregate to its index in the map plan. */
  constructor(binder: ExpressionBinder, keys: readonly Expression[], aggregateIndex: readonly number[]) {
    this.#binder = binder;
    this.#keys = new Map(keys.map((key, index) => [nodeText(key), index]));
    this.#keyFields = new Set(keys.flatMap((key) => (key.kind === "field" ? key.name : [])));
    this.#aggregateIndex = aggregateIndex;
    this.#booleanKeys = keys.flatMap(booleanKeys);
  }

  /** Replaces the largest subexpressions that equal a key with references. Throws a QueryError if a field remains. */
  rewrite(expression: Expression, clause: string): Expression {
    if (expression.kind === "literal" || isPlaceholder(expression)) return expression;
    if (expression.kind === "aggregate") {
      return { ...expression, index: this.#aggregateIndex[expression.index] ?? expression.index };
    }
    const key = this.#keys.get(nodeText(expression));
    if (key !== undefined) return { kind: "key", type: expression.type, index: key };
    if (expression.kind === "call") {
      const opposite = this.#keys.get(nodeText(negated(expression)));
      if (opposite !== undefined && expression.type === "bool") {
        return call("not", "bool", { kind: "key", type: "bool", index: opposite });
      }
      if (expression.function === "and" || expression.function === "or") {
        const connective = this.#connective(expression.function, expression, clause);
        if (connective !== undefined) return connective;
      }
      return this.#overArguments(expression, clause);
    }
    const name = expression.kind === "field" ? expression.name : expression.kind;
    if (isPodField(name) && this.#keys.has(FILE_KEY))
      return this.rewrite(valuePerFile(this.#binder, expression), clause);
    throw this.#ungrouped(expression, name.replace(POD_FIELD_PREFIX, ""), clause);
  }

  /** An error names a computed field, and not a column inside its definition. */
  #overArguments(expression: CallExpression, clause: string): Expression {
    try {
      return { ...expression, arguments: expression.arguments.map((argument) => this.rewrite(argument, clause)) };
    } catch (error) {
      const computed = computedFieldOf(this.#binder.context.fields, expression);
      throw computed === undefined ? error : this.#ungrouped(expression, computed.name, clause);
    }
  }

  #ungrouped(expression: Expression, name: string, clause: string): Error {
    const problem = `the column "${name}" in ${clause} must be in GROUP BY or inside an aggregate`;
    return this.#binder.failure("grouping", this.#binder.positionOf(expression), problem + this.#aliasHint());
  }

  /** Explains a key that was probably meant as an alias. The column may belong to only one of many logs. */
  #aliasHint(): string {
    const { aliases, fields } = this.#binder.context;
    const shadowing = [...aliases]
      .flatMap(([alias, { expression }]) => (expression.kind === "name" ? [] : (fields.get(alias) ?? [])))
      .find(({ name }) => this.#keyFields.has(name));
    if (shadowing === undefined) return "";
    return `; "${shadowing.name}" in GROUP BY is a column of the logs and not the alias, so group by position or rename the alias`;
  }

  /**
   * Canonical AND and OR lose their original grouping, so a key matches if all its operands are present. Two keys may
   * share operands.
   */
  #connective(name: "and" | "or", expression: CallExpression, clause: string): Expression | undefined {
    if (!this.#booleanKeys.some((key) => key.function === name)) return undefined;
    const operands = new Map(flattened(name, expression).map((operand) => [nodeText(operand), operand]));
    const parts = this.#booleanKeys.filter(
      (key) => key.function === name && key.operands.every((text) => operands.has(text)),
    );
    if (parts.length === 0) return undefined;
    for (const text of parts.flatMap((key) => key.operands)) operands.delete(text);
    const rest = [...operands.values()].map((operand) => this.rewrite(operand, clause));
    return connected(name, [...parts.map(({ reference }) => reference), ...rest]);
  }
}

function booleanKeys(key: Expression, index: number): readonly BooleanKey[] {
  if (key.kind !== "call" || (key.function !== "and" && key.function !== "or")) return [];
  const keyReference: Expression = { kind: "key", type: "bool", index };
  return [[key, keyReference] as const, [negated(key), call("not", "bool", keyReference)] as const].flatMap(
    ([form, reference]) => {
      if (form.kind !== "call") return [];
      return [{ function: form.function, operands: flattened(form.function, form).map(nodeText), reference }];
    },
  );
}
