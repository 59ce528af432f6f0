/**
 * Binds expressions. Names resolve to fields, operators become catalog functions with operands of matching types,
 * constants are folded, and aggregates are collected. The result is in canonical form.
 */

import { definedOnly } from "../../../base/defined-only.js";
import { nearestName } from "../../errors/nearest-name.js";
import { QueryError, type QueryErrorCode } from "../../errors/query-error.js";
import { ScalarError } from "../../errors/scalar-error.js";
import { COMMON_FIELDS } from "../../formats/model/format.js";
import { scalarFunction } from "../../functions/catalog.js";
import { literalValue } from "../../functions/literal-value.js";
import type { Expression, ValueType } from "../../plan.js";
import { call, connected, negated, orderOperands } from "../canonical.js";
import { converted, convertedLiteral, type Operand, OUT_OF_RANGE, unify } from "../coerce.js";
import { type ColumnHint, columnHint, LISTED_HIDDEN_COLUMNS, suggestColumn } from "../column-hints.js";
import { ELEMENT } from "../json-values.js";
import { isLiteral, isNull, literalOf, NON_STRICT, numberLiteral } from "../literals.js";
import { dueSearch, underlyingLogs } from "../own-logs.js";
import type { SyntaxExpression, SyntaxNode, TextRange } from "../parsing/syntax.js";
import { type BindingContext, type ColumnVariant, definitionOf, type FieldName, type Scope } from "../scope.js";
import { formOf, withForm } from "../time-forms.js";
import { bindBinary, bindNegation } from "./bind-arithmetic.js";
import { bindCall } from "./bind-call.js";
import { bindCast } from "./bind-cast.js";
import { asListLike } from "./bind-lists.js";
import { bindMatch } from "./bind-pattern.js";
import { bindComparison, bindIn, bindInQuery, bindIsBoolean, bindIsDistinct, bindLike } from "./bind-predicates.js";
import { callInZone, typedTime } from "./bind-zone.js";
import type { Binder } from "./binder.js";
import { bindNestedName } from "./nested-names.js";
import { PerElement } from "./per-element.js";
import { PerLog } from "./per-log.js";
import { anyIsTrue, SeveralValues } from "./several-values.js";

/** Limit on a string that constant folding produces. It becomes part of the plan. */
const MAX_CONSTANT_LENGTH = 4 * 2 ** 20;

export class ExpressionBinder implements Binder {
  readonly context: BindingContext;
  /** The source position of each field and call, for errors about expressions that are already bound. */
  readonly #positions = new WeakMap<Expression, number>();
  readonly #several = new SeveralValues(this);
  readonly #perElement = new PerElement(this);
  readonly #perLog = new PerLog(this);

  constructor(context: BindingContext) {
    this.context = context;
  }

  get variants(): readonly ColumnVariant[] {
    return this.#perLog.variants;
  }

  failure(code: QueryErrorCode, position: number, problem: string): QueryError {
    return new QueryError(code, this.context.sql, position, problem);
  }

  positionOf(expression: Expression): number {
    return this.#positions.get(expression) ?? 0;
  }

  bind(node: SyntaxExpression, scope: Scope): Expression {
    const { budget, elementTypes, impliedKeys } = this.context;
    if (scope.aggregates && impliedKeys?.includes(node))
      return this.bind(node, { ...scope, clause: "GROUP BY", aggregates: false, windows: false, aliases: "last" });
    const bindNode = (): Expression => this.#bindNode(node, scope);
    const bindTyped = (): Expression => {
      const expression = this.#perElement.resolved(node, bindNode);
      return elementTypes?.typed(expression) ?? expression;
    };
    const bindSeveral = (): Expression => this.#several.bind(node, scope, bindTyped);
    const bindElements = (): Expression => this.#perElement.bind(node, scope, bindSeveral);
    return budget.spend(
      node.start,
      budget.nested(node.start, () => this.#perLog.bind(node, scope, bindElements)),
    );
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
        const problem = "a list of values in parentheses is only allowed in count(DISTINCT (a, b))";
        throw this.failure("not-supported", node.start, `${problem}; compare them one by one: a = 1 AND b = 2`);
      }
      case "call":
        return bindCall(this, node, scope);
      case "negate":
        return bindNegation(this, node, scope);
      case "not":
        return negated(this.predicate(node.operand, scope));
      case "binary": {
        const result = bindBinary(this, node, scope);
        this.#perLog.checkDivision(node, result);
        return result;
      }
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
        return bindCast(this, node, scope);
      case "case":
        return this.#case(node, scope);
    }
  }

  operand(node: SyntaxExpression, scope: Scope): Operand {
    return { expression: this.bind(node, scope), start: node.start, end: node.end };
  }

  predicate(node: SyntaxExpression, scope: Scope): Expression {
    const convert = (expression: Expression): Expression =>
      converted(this.context.sql, { ...node, expression }, "bool");
    return anyIsTrue(this.bind(node, scope), convert);
  }

  /** Binds an operand as a timestamp. */
  time(node: SyntaxExpression, scope: Scope): Expression {
    return converted(this.context.sql, this.operand(node, scope), "timestamp");
  }

  /** Builds a call in the query's time zone. The operands must already have the right types. */
  invoke(name: string, type: ValueType, operands: readonly Expression[], range: TextRange): Expression {
    return callInZone(this, name, type, operands, range) ?? this.compute(name, type, operands, range);
  }

  /**
   * Builds a call regardless of time zone. It is folded if all operands are constant, and put in canonical form
   * otherwise.
   */
  compute(name: string, type: ValueType, operands: readonly Expression[], range: TextRange): Expression {
    const definition = scalarFunction(name);
    if (definition !== undefined && operands.every(isLiteral)) {
      try {
        const types = { arguments: operands.map((operand) => operand.type), result: type };
        const value = definition.evaluate(operands.filter(isLiteral).map(literalValue), types);
        if (typeof value === "string" && value.length > MAX_CONSTANT_LENGTH) {
          throw this.failure(
            "too-long",
            range.start,
            `this constant is longer than ${MAX_CONSTANT_LENGTH / 2 ** 20} MiB`,
          );
        }
        if (typeof value !== "number" || Number.isFinite(value)) {
          return withForm(literalOf(type, value), formOf(call(name, type, ...operands), []));
        }
      } catch (error) {
        if (error instanceof ScalarError) throw this.failure("out-of-range", range.start, error.message);
        throw error;
      }
    }
    if (!NON_STRICT.has(name) && operands.some(isNull)) return literalOf(type, null);
    return this.#withPosition(orderOperands(call(name, type, ...operands)), range);
  }

  /** Converts an operand to a string, as `||` and concat() do. */
  asText({ expression, ...range }: Operand): Expression {
    if (expression.type === "string") return expression;
    if (expression.type === "interval") {
      return this.compute("interval_text", "string", [expression], range);
    }
    const isDate = formOf(expression, this.context.aggregates) === "date";
    return this.invoke(isDate ? "date_text" : "cast", "string", [expression], range);
  }

  #withPosition<Bound extends Expression>(expression: Bound, range: TextRange): Bound {
    this.#positions.set(expression, range.start);
    return expression;
  }

  #number(node: SyntaxNode<"number">): Expression {
    const literal = numberLiteral(node.text);
    if (literal !== undefined) return literal;
    throw this.failure("bad-literal", node.start, OUT_OF_RANGE);
  }

  #typedLiteral(node: SyntaxNode<"timestamp" | "interval">): Expression {
    const operand = { ...node, expression: literalOf("string", node.text) };
    if (node.kind === "interval" && /\b(?:mon|months?|quarters?|years?)\b/i.test(node.text)) {
      throw this.failure(
        "not-supported",
        node.start,
        "intervals of months and years have no fixed length; add one to a timestamp, or use days",
      );
    }
    const constant = convertedLiteral(this.context.sql, operand, node.kind);
    return node.kind === "timestamp" ? typedTime(this, node.text, constant) : constant;
  }

  #name(node: SyntaxNode<"name">, scope: Scope): Expression {
    const { qualifiers, aliases } = this.context;
    if (scope.element?.name.toLowerCase() === node.name.toLowerCase() && scope.element.qualifier === node.qualifier)
      return ELEMENT;
    const isQualified = node.qualifier !== null;
    const fields = node.qualifier === null ? this.context.fields : this.context.fields.ofTable(node.qualifier);
    this.#refuseAmbiguousName(node);
    const isKnownQualifier = node.qualifier === null || qualifiers.has(node.qualifier.toLowerCase());
    const named = isKnownQualifier ? fields.get(node.name) : undefined;
    const item = isQualified ? undefined : aliases.get(node.name.toLowerCase());
    // With open columns, a name may be both an unknown field and the alias of an aggregate, which is not allowed here.
    const readsRows = !scope.aggregates && scope.clause !== "GROUP BY";
    const isOpenField = fields.areOpen && readsRows;
    const isAlias = item !== undefined && !isOpenField && !scope.within.includes(item);
    // In GROUP BY, an alias wins over a computed column such as `pod`, which is not part of the log.
    const yields = scope.clause === "GROUP BY" && named?.isHidden === true && named.definition !== undefined;
    if (
      isAlias &&
      (scope.aliases === "first" || named === undefined || yields || this.#perLog.prefersAlias(named, scope))
    ) {
      if (readsRows && this.context.mayBeColumn?.(node.name)) throw this.#unknownColumn(node);
      // A field inside text takes precedence only before the alias is defined.
      const { select } = this.context;
      const search =
        select && node.start < item.start ? dueSearch(this.context, underlyingLogs(select.source), node) : undefined;
      if (select && search && (readsRows || select.isUngrouped)) throw search;
      const aliased = this.#bindAlias(node, item.expression, {
        ...scope,
        aliases: "last",
        within: [...scope.within, item],
      });
      if (scope.aliases === "last") this.context.onAlias?.({ name: node.name, type: aliased.type }, search);
      return aliased;
    }
    const field = named ?? (isKnownQualifier ? fields.synonym(node.name) : undefined);
    const spellings = field === undefined ? [] : fields.escapedSpellings(node.name).filter((other) => other !== field);
    if (field !== undefined && spellings.length > 0) return this.#firstOf([field, ...spellings], node);
    if (field !== undefined) {
      if (field.problem !== undefined) throw field.problem;
      const value = this.#perLog.valueOf(field, scope) ?? definitionOf(field);
      return this.#withPosition(withForm({ ...value }, field.form), node);
    }
    const member = bindNestedName(this, node, scope);
    if (member !== undefined) return member;
    if (isKnownQualifier && fields.areOpen) return this.#withPosition(literalOf("string", null), node);
    throw this.#unknownColumn(node);
  }

  /** Combines the columns of one key that different records spell differently. */
  #firstOf(spellings: readonly FieldName[], range: TextRange): Expression {
    const operands = spellings.map((field) => ({ ...range, expression: definitionOf(field) }));
    const values = unify(this.context.sql, operands);
    return this.invoke("coalesce", values[0]?.type ?? "string", values, range);
  }

  /** If an alias is an aggregate where none is allowed, the name may mean a field inside the text of the records. */
  #bindAlias(node: SyntaxNode<"name">, aliased: SyntaxExpression, scope: Scope): Expression {
    try {
      return this.bind(aliased, scope);
    } catch (error) {
      const isMisplaced = error instanceof QueryError && error.code === "grouping" && !scope.aggregates;
      throw isMisplaced && this.context.mayBeColumn?.(node.name, true) ? this.#unknownColumn(node) : error;
    }
  }

  #refuseAmbiguousName({ name, qualifier, start }: SyntaxNode<"name">): void {
    const tables = qualifier === null ? this.context.fields.tablesWith(name) : [];
    if (tables.length === 0) return;
    const written = tables.map((table) => `${table}.${name}`).join(" or ");
    throw this.failure("unknown-column", start, `several tables have a column "${name}"; write ${written}`);
  }

  #unknownColumn(node: SyntaxNode<"name">): QueryError {
    const written = node.qualifier === null ? node.name : `${node.qualifier}.${node.name}`;
    const { hint, suggestion } = this.#columnHint(node, written);
    const problem = `unknown column "${written}"${hint}`;
    const column = this.context.qualifiers.has(node.qualifier?.toLowerCase() ?? "") ? node.name : written;
    return new QueryError("unknown-column", this.context.sql, node.start, problem, {
      column,
      ...definedOnly({ suggestion }),
    });
  }

  #columnHint(node: SyntaxNode<"name">, written: string): ColumnHint {
    const { fields, aliases, qualifiers, sql } = this.context;
    if (fields.get(written) !== undefined) return { hint: `; a name with dots needs quotes: "${written}"` };
    const isAdded = node.name.startsWith("_") && fields.get(node.name)?.isHidden === true;
    if (isAdded && qualifiers.has(node.qualifier?.toLowerCase() ?? ""))
      return { hint: `; a table, a CSV file or a subquery has no ${node.name}, so name one of its own columns` };
    const shown = fields.names();
    const known = [...shown, ...LISTED_HIDDEN_COLUMNS.filter((name) => fields.get(name)?.isHidden === true)];
    const others = [...aliases.keys()].filter((name) => name !== node.name.toLowerCase());
    const isQuoted = sql[node.start] === '"';
    const hint = isQuoted || aliases.has(node.name.toLowerCase()) ? undefined : columnHint(node.name, known);
    if (hint !== undefined) return hint;
    const near = nearestName(node.name, [...known, ...others]);
    if (near !== undefined) return suggestColumn(near);
    // The operand before a comparison, and the argument of an aggregate, are hardly meant as constants.
    const isColumnPlace =
      /^\s*(?:[<>=]|!=|between\b|is\b)/i.test(sql.slice(node.end)) ||
      /\b(?:min|max|sum|avg|p\d+)\(\s*$/i.test(sql.slice(0, node.start));
    if (isQuoted && !isColumnPlace) return { hint: `; strings go in single quotes: '${node.name}'` };
    const isPlain = shown.length === COMMON_FIELDS.length && !qualifiers.has("unparsed");
    const remedy = isPlain
      ? ": the lines have no known format; specify one with --format"
      : shown.includes("message")
        ? "; logmr detect also lists the fields inside the message, and regexp_extract(message, …) takes any part of it"
        : "";
    return { hint: `; the columns are ${known.join(", ")}${remedy}` };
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
    // As a constant, NULL fits any type. A key that no element has is bound to it.
    if (values.every(isNull)) return last;
    return asListLike(values, this.invoke("case", last.type, [...operands, last], node));
  }
}
