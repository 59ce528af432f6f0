/**
 * Binds expressions: names become fields, operators become functions of the catalogue with operands of equal types,
 * constants are computed, aggregates are gathered and referred to. The result is in canonical form.
 */

import { COMMON_FIELDS } from "../../formats/format.js";
import { scalarFunction } from "../../functions/catalogue.js";
import { literalValue } from "../../functions/literal-value.js";
import { ScalarError } from "../../functions/scalar-error.js";
import type { Expression, ValueType } from "../../plan.js";
import { call, connected, negated, orderOperands } from "../canonical.js";
import {
  BEYOND_NUMBERS,
  converted,
  convertedLiteral,
  EPOCH_HELP,
  type Operand,
  refuseAmbiguous,
  unify,
} from "../coerce.js";
import { columnHint } from "../column-hints.js";
import { isLiteral, isNull, literalOf, numberLiteral, TYPE_NAMES } from "../literals.js";
import { nearestName } from "../nearest-name.js";
import type { Place, SyntaxExpression, SyntaxNode } from "../parsing/syntax.js";
import { QueryError, type QueryErrorCode } from "../query-error.js";
import type { BindingContext, Scope } from "../scope.js";
import { textAs } from "../text-values.js";
import { formOf, withForm } from "../time-forms.js";
import { bindBinary, bindNegation } from "./bind-arithmetic.js";
import { bindCall } from "./bind-call.js";
import { bindMatch } from "./bind-pattern.js";
import { bindComparison, bindIn, bindInQuery, bindIsBoolean, bindIsDistinct, bindLike } from "./bind-predicates.js";
import { callInZone, typedTime } from "./bind-zone.js";

const TYPES: ReadonlyMap<string, ValueType> = new Map([
  ["bigint", "i64"],
  ["int", "i64"],
  ["int8", "i64"],
  ["integer", "i64"],
  ["long", "i64"],
  ["double", "f64"],
  ["float", "f64"],
  ["float8", "f64"],
  ["real", "f64"],
  ["bool", "bool"],
  ["boolean", "bool"],
  ["string", "string"],
  ["text", "string"],
  ["varchar", "string"],
  ["timestamp", "timestamp"],
  ["timestamptz", "timestamp"],
  ["interval", "interval"],
]);

/** Limit on a string that constant folding produces. It becomes part of the plan. */
const MAX_CONSTANT_LENGTH = 4 * 2 ** 20;

/** Functions that may have a value where an argument is NULL. */
const KEEPS_NULL: ReadonlySet<string> = new Set([
  "is_null",
  "coalesce",
  "case",
  "in",
  "greatest",
  "least",
  "concat",
  "concat_ws",
  "is_distinct",
]);

export class ExpressionBinder {
  readonly context: BindingContext;
  /** Where a field or call stands; for messages about expressions that are bound already. */
  readonly #positions = new WeakMap<Expression, number>();

  constructor(context: BindingContext) {
    this.context = context;
  }

  failure(code: QueryErrorCode, position: number, problem: string): QueryError {
    return new QueryError(code, this.context.sql, position, problem);
  }

  positionOf(expression: Expression): number {
    return this.#positions.get(expression) ?? 0;
  }

  bind(node: SyntaxExpression, scope: Scope): Expression {
    const { budget } = this.context;
    const expression = budget.nested(node.start, () => this.#bindNode(node, scope));
    return budget.spend(node.start, expression);
  }

  #bindNode(node: SyntaxExpression, scope: Scope): Expression {
    switch (node.kind) {
      case "number":
        return this.#number(node);
      case "string":
        return literalOf("string", node.value);
      case "boolean":
        return literalOf("bool", node.value);
      case "null":
        return literalOf("string", null);
      case "timestamp":
      case "interval":
        return this.#typedLiteral(node);
      case "name":
        return this.#name(node, scope);
      case "row": {
        const problem = "several values in parentheses stand in count(DISTINCT (a, b)) alone";
        throw this.failure("not-supported", node.start, `${problem}; compare them one by one: a = 1 AND b = 2`);
      }
      case "call":
        return bindCall(this, node, scope);
      case "negate":
        return bindNegation(this, node, scope);
      case "not":
        return negated(this.predicate(node.operand, scope));
      case "binary":
        return bindBinary(this, node, scope);
      case "and":
      case "or":
        return connected(
          node.kind,
          node.operands.map((operand) => this.predicate(operand, scope)),
        );
      case "between":
        return connected("and", [
          bindComparison(this, "ge", node.operand, node.low, scope),
          bindComparison(this, "le", node.operand, node.high, scope),
        ]);
      case "in":
        return bindIn(this, node, scope);
      case "in-query":
        return bindInQuery(this, node, scope);
      case "subquery":
        return this.context.subqueries.value(node.query, this.context);
      case "exists":
        return this.context.subqueries.exists(node.query, this.context);
      case "like":
      case "ilike":
        return bindLike(this, node, scope);
      case "matches":
        return bindMatch(this, node, scope);
      case "is-null":
        return this.invoke("is_null", "bool", [this.bind(node.operand, scope)], node);
      case "is-distinct":
        return bindIsDistinct(this, node, scope);
      case "is-boolean":
        return bindIsBoolean(this, node, scope);
      case "cast":
        return node.isTried === true ? this.#tryCast(node, scope) : this.#cast(node, scope);
      case "case":
        return this.#case(node, scope);
    }
  }

  operand(node: SyntaxExpression, scope: Scope): Operand {
    return { expression: this.bind(node, scope), start: node.start, end: node.end };
  }

  predicate(node: SyntaxExpression, scope: Scope): Expression {
    return converted(this.context.sql, this.operand(node, scope), "bool");
  }

  /** The operand as a timestamp. */
  time(node: SyntaxExpression, scope: Scope): Expression {
    return converted(this.context.sql, this.operand(node, scope), "timestamp");
  }

  /** A call with operands of the right types, in the time zone of the query. */
  invoke(name: string, type: ValueType, operands: readonly Expression[], place: Place): Expression {
    return callInZone(this, name, type, operands, place) ?? this.compute(name, type, operands, place);
  }

  /** A call as it is: computed now if the operands are constant, in canonical form otherwise. */
  compute(name: string, type: ValueType, operands: readonly Expression[], place: Place): Expression {
    const definition = scalarFunction(name);
    if (definition !== undefined && operands.every(isLiteral)) {
      try {
        const types = { arguments: operands.map((operand) => operand.type), result: type };
        const value = definition.evaluate(operands.filter(isLiteral).map(literalValue), types);
        if (typeof value === "string" && value.length > MAX_CONSTANT_LENGTH) {
          throw this.failure(
            "too-long",
            place.start,
            `this constant is longer than ${MAX_CONSTANT_LENGTH / 2 ** 20} MiB`,
          );
        }
        if (typeof value !== "number" || Number.isFinite(value)) {
          return withForm(literalOf(type, value), formOf(call(name, type, ...operands), []));
        }
      } catch (error) {
        if (error instanceof ScalarError) throw this.failure("out-of-range", place.start, error.message);
        throw error;
      }
    }
    if (!KEEPS_NULL.has(name) && operands.some(isNull)) return literalOf(type, null);
    return this.#placed(orderOperands(call(name, type, ...operands)), place);
  }

  /** The operand as text, as `||` and concat() take it. */
  asText({ expression, ...place }: Operand): Expression {
    if (expression.type === "string") return expression;
    if (expression.type === "interval") {
      throw this.failure("not-supported", place.start, "an interval has no text yet; divide or compare it");
    }
    const isDate = formOf(expression, this.context.aggregates) === "date";
    return this.invoke(isDate ? "date_text" : "cast", "string", [expression], place);
  }

  #placed<Bound extends Expression>(expression: Bound, place: Place): Bound {
    this.#positions.set(expression, place.start);
    return expression;
  }

  #number(node: SyntaxNode<"number">): Expression {
    const literal = numberLiteral(node.text);
    if (literal !== undefined) return literal;
    throw this.failure("bad-literal", node.start, BEYOND_NUMBERS);
  }

  #typedLiteral(node: SyntaxNode<"timestamp" | "interval">): Expression {
    const operand = { ...node, expression: literalOf("string", node.text) };
    if (node.kind === "interval" && /\b(?:mon|months?|quarters?|years?)\b/i.test(node.text)) {
      throw this.failure("not-supported", node.start, "intervals of months and years have no fixed length; write days");
    }
    const constant = convertedLiteral(this.context.sql, operand, node.kind);
    return node.kind === "timestamp" ? typedTime(this, node.text, constant) : constant;
  }

  #name(node: SyntaxNode<"name">, scope: Scope): Expression {
    const { qualifiers, aliases } = this.context;
    const isQualified = node.qualifier !== null;
    const fields = node.qualifier === null ? this.context.fields : this.context.fields.ofTable(node.qualifier);
    this.#refuseAmbiguousName(node);
    const isKnownQualifier = node.qualifier === null || qualifiers.has(node.qualifier.toLowerCase());
    const named = isKnownQualifier ? fields.get(node.name) : undefined;
    const item = isQualified ? undefined : aliases.get(node.name.toLowerCase());
    // An unknown field may have the name of an aggregate over it, which cannot be meant here.
    const isOpenField = fields.areOpen && !scope.aggregates && scope.clause !== "GROUP BY";
    const isAlias = item !== undefined && !isOpenField && !scope.within.includes(item);
    if (isAlias && (scope.aliases === "first" || named === undefined)) {
      return this.bind(item.expression, { ...scope, aliases: "last", within: [...scope.within, item] });
    }
    const field = named ?? (isKnownQualifier ? fields.synonym(node.name) : undefined);
    if (field !== undefined) {
      const { name, type, holds, stands, form } = field;
      if (stands !== undefined) return this.#placed(withForm({ ...stands }, form), node);
      const column = { kind: "field", type, name, ...(holds === undefined ? {} : { holds }) } as const;
      return this.#placed(withForm(column, form), node);
    }
    if (isKnownQualifier && fields.areOpen) return this.#placed(literalOf("string", null), node);
    throw this.#unknownColumn(node);
  }

  #refuseAmbiguousName({ name, qualifier, start }: SyntaxNode<"name">): void {
    const tables = qualifier === null ? this.context.fields.tablesWith(name) : [];
    if (tables.length === 0) return;
    const written = tables.map((table) => `${table}.${name}`).join(" or ");
    throw this.failure("unknown-column", start, `several tables have a column "${name}"; write ${written}`);
  }

  #unknownColumn(node: SyntaxNode<"name">): QueryError {
    const written = node.qualifier === null ? node.name : `${node.qualifier}.${node.name}`;
    const problem = `unknown column "${written}"${this.#helpWithColumn(node, written)}`;
    return new QueryError("unknown-column", this.context.sql, node.start, problem, written);
  }

  #helpWithColumn(node: SyntaxNode<"name">, written: string): string {
    const { fields, aliases, qualifiers, sql } = this.context;
    if (fields.get(written) !== undefined) return `; a name with dots needs quotes: "${written}"`;
    const known = fields.names();
    const others = [...aliases.keys()].filter((name) => name !== node.name.toLowerCase());
    const isQuoted = sql[node.start] === '"';
    const hint = isQuoted || aliases.has(node.name.toLowerCase()) ? undefined : columnHint(node.name, known);
    if (hint !== undefined) return hint;
    const near = nearestName(node.name, [...known, ...others]);
    if (near !== undefined) return `; did you mean "${near}"?`;
    if (isQuoted) return `; text stands in single quotes: '${node.name}'`;
    const isPlain = known.length === COMMON_FIELDS.length && !qualifiers.has("unparsed");
    const why = isPlain ? ": the lines have no known format; say with --format how to read them" : "";
    return `; the columns are ${known.join(", ")}${why}`;
  }

  /** Constants that do not convert are NULL, as values of columns are. */
  #tryCast(node: SyntaxNode<"cast">, scope: Scope): Expression {
    try {
      return this.#cast(node, scope);
    } catch (error) {
      if (error instanceof QueryError && error.code === "bad-literal")
        return literalOf(TYPES.get(node.typeName) ?? "timestamp", null);
      throw error;
    }
  }

  #cast(node: SyntaxNode<"cast">, scope: Scope): Expression {
    const operand = this.operand(node.operand, scope);
    if (node.typeName === "date") {
      const time = this.#castTo(node, operand, "timestamp");
      return this.invoke("date", "timestamp", [time], node);
    }
    const type = TYPES.get(node.typeName);
    if (type !== undefined) return this.#castTo(node, operand, type);
    const near = nearestName(node.typeName, [...TYPES.keys()]);
    const isClock = node.typeName === "time";
    const help = isClock ? "; write strftime(time, '%T')" : near === undefined ? "" : `; did you mean "${near}"?`;
    throw this.failure("not-supported", node.typeStart, `the type "${node.typeName}" is not supported${help}`);
  }

  #castTo(node: SyntaxNode<"cast">, operand: Operand, type: ValueType): Expression {
    const from = operand.expression.type;
    if (type === "string" && from === "timestamp") return this.asText(operand);
    if (from === type) return operand.expression;
    const values = type === "i64" ? undefined : textAs(operand.expression, type);
    if (values !== undefined) return this.#placed(values, node);
    refuseAmbiguous(this.context.sql, operand);
    const isConstant = isLiteral(operand.expression);
    if (isConstant && (from === "string" || (type === "string" && from !== "interval")))
      return convertedLiteral(this.context.sql, operand, type);
    const isTime = (entry: ValueType): boolean => entry === "timestamp" || entry === "interval";
    if (
      type === "interval" ||
      from === "interval" ||
      (isTime(from) && type !== "string") ||
      (isTime(type) && from !== "string")
    ) {
      const help = type === "timestamp" && from !== "interval" ? `; ${EPOCH_HELP}` : "";
      const problem = `${TYPE_NAMES[from]} cannot be converted to ${TYPE_NAMES[type]}${help}`;
      throw this.failure("type-mismatch", node.start, problem);
    }
    if (isConstant) return convertedLiteral(this.context.sql, operand, type);
    return this.#placed(call("cast", type, operand.expression), node);
  }

  #case(node: SyntaxNode<"case">, scope: Scope): Expression {
    const otherwise: Operand =
      node.otherwise === null
        ? { ...node, expression: literalOf("string", null) }
        : this.operand(node.otherwise, scope);
    const values = unify(this.context.sql, [
      ...node.branches.map(({ value }) => this.operand(value, scope)),
      otherwise,
    ]);
    const operands = node.branches.flatMap(({ when }, index) => {
      const value = values[index];
      return value === undefined ? [] : [this.predicate(when, scope), value];
    });
    const last = values.at(-1) ?? otherwise.expression;
    return this.invoke("case", last.type, [...operands, last], node);
  }
}
