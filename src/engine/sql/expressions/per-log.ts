/**
 * Binds an operation on a column whose meaning differs between the logs of a query. It is bound once for each meaning, as it
 * would be for those logs alone, and a CASE on the log's own type selects the result. A scan keeps only its own branch.
 */

import { QueryError } from "../../errors/query-error.js";
import { WINDOW_ONLY } from "../../functions/windows/windows.js";
import { countsMalformed } from "../../operators/conditions.js";
import { convertedValue } from "../../operators/plan-for-format.js";
import type { Expression, TextContent, ValueType } from "../../plan.js";
import { call, connected } from "../canonical.js";
import { isNull, literalOf } from "../literals.js";
import { nodeText } from "../node-text.js";
import type { SyntaxExpression, SyntaxNode } from "../parsing/syntax.js";
import { partsOf, type SyntaxPart } from "../parsing/syntax-parts.js";
import type { ColumnVariant, FieldName, Scope } from "../scope.js";
import { holding, holdsOf, valuesOf } from "../text-values.js";
import { isAggregateName } from "./bind-call.js";
import type { Binder } from "./binder.js";
import { dividedNames } from "./divided-names.js";
import { isCondition } from "./several-values.js";

/** The branches of several columns multiply. Beyond this many, a column has the type that it has in the result. */
const MAX_COLUMNS = 3;

/** Whether a part has one value for many rows, which may come from different logs. */
export function spansRows(part: SyntaxPart): boolean {
  if (part.kind !== "call") return part.kind === "subquery" || part.kind === "exists" || part.kind === "in-query";
  const { name } = part.call;
  return isAggregateName(name) || WINDOW_ONLY.has(name) || /^(?:unnest|bool_and|bool_or)$/.test(name);
}

const CONNECTIVES: readonly SyntaxPart["kind"][] = ["and", "or", "not", "is-boolean"];

const isOrdering = (part: SyntaxPart): boolean =>
  part.kind === "between" || (part.kind === "binary" && /^[<>]=?$/.test(part.operator));

const isMismatch = (error: unknown): error is QueryError =>
  error instanceof QueryError && (error.code === "type-mismatch" || error.code === "bad-literal");

const yieldsToAlias = ({ lacksColumn, isSynonym }: ColumnVariant): boolean => lacksColumn || isSynonym;

interface Branch {
  readonly variant: ColumnVariant;
  readonly result: Expression | QueryError;
}

export class PerLog {
  readonly #binder: Binder;
  /** What each column stands for in the branch that is being bound. Null if it has the type of the result. */
  readonly #chosen = new Map<FieldName, ColumnVariant | null>();

  constructor(binder: Binder) {
    this.#binder = binder;
  }

  /** Returns what a column stands for in the branch that is being bound, or undefined if it has the type of the result. */
  valueOf(field: FieldName, scope: Scope): Expression | undefined {
    const value = this.#chosen.get(field)?.value;
    if (value === undefined && field.variants !== undefined) this.#binder.context.perLog?.onResult(field, scope);
    return value;
  }

  /** The variants of the branch that is being bound. */
  get variants(): readonly ColumnVariant[] {
    return [...this.#chosen.values()].filter((variant) => variant !== null);
  }

  /**
   * Whether a name means its alias, although some logs have such a column. The other logs use the alias. Over groups, which
   * combine logs, all of them do.
   */
  prefersAlias(field: FieldName, scope: Scope): boolean {
    const parts = this.#rivalAlias(field);
    if (parts === undefined) return false;
    const { groupKeys = [] } = this.#binder.context;
    const isKey = groupKeys.some((key) => key.kind === "name" && this.#fieldOf(key) === field);
    if (parts.some(spansRows)) return scope.aggregates && !isKey;
    const isOverGroups = scope.clause === "GROUP BY" || (scope.aggregates && groupKeys.length > 0);
    const chosen = this.#chosen.get(field) ?? undefined;
    return isOverGroups || (chosen !== undefined && yieldsToAlias(chosen));
  }

  /** Binds a node with `bind`, once for each variant of the columns that it operates on. Throws if it fits no log. */
  bind(node: SyntaxExpression, scope: Scope, bind: () => Expression): Expression {
    const { context } = this.#binder;
    if (!context.fields.hasVariants || CONNECTIVES.includes(node.kind)) return bind();
    const field = this.#variedIn(node, scope);
    if (field === undefined) return bind();
    const within = (variant: ColumnVariant | null): Expression => {
      this.#chosen.set(field, variant);
      try {
        return this.bind(node, scope, bind);
      } finally {
        this.#chosen.delete(field);
      }
    };
    const attempt = (variant: ColumnVariant): Branch => {
      try {
        return { variant, result: within(variant) };
      } catch (error) {
        if (!isMismatch(error)) throw error;
        return { variant, result: error };
      }
    };
    const branches = this.#branchesOf(field, node, attempt);
    const fitting = branches.filter(({ result }) => !(result instanceof QueryError));
    const fitsSample = fitting.some(({ variant }) => !variant.lacksColumn);
    // Logs whose samples do not show the column may have values that fit.
    if (!fitsSample && !branches.some(({ variant }) => variant.lacksColumn || variant.isShared)) return within(null);
    const results = branches.map((branch) =>
      withWidenedValues(this.#resultOf(node, branch, attempt, fitsSample), branch, attempt),
    );
    const own = fitting.flatMap(({ result }) => (result instanceof QueryError ? [] : result));
    return byVariant(branches, results, own) ?? within(null);
  }

  /** Reports a `//` that keeps the fraction, in case it reads a column in the type that another log has widened. */
  checkDivision(node: SyntaxNode<"binary">, result: Expression): void {
    const { perLog, sql } = this.#binder.context;
    if (perLog === undefined || node.operator !== "//" || result.type !== "f64") return;
    const hasOwnType = (name: SyntaxNode<"name">): boolean => {
      const field = this.#fieldOf(name);
      return field !== undefined && (this.#chosen.get(field) ?? undefined) !== undefined;
    };
    perLog.onFraction(dividedNames(sql, node, hasOwnType));
  }

  #fieldOf({ name, qualifier }: SyntaxNode<"name">): FieldName | undefined {
    const { fields, qualifiers } = this.#binder.context;
    const isOwn = qualifier === null || qualifiers.has(qualifier.toLowerCase());
    return isOwn ? (fields.get(name) ?? fields.synonym(name)) : fields.get(`${qualifier}.${name}`);
  }

  /** Over rows, an alias of a column has the variants of that column. */
  #operandOf(node: SyntaxNode<"name">, scope: Scope): FieldName | undefined {
    const field = this.#fieldOf(node);
    if (field !== undefined || scope.aggregates || node.qualifier !== null) return field;
    const aliased = this.#binder.context.aliases.get(node.name.toLowerCase())?.expression;
    return aliased?.kind === "name" ? this.#fieldOf(aliased) : undefined;
  }

  /** Returns the parts of the alias that a name means in the logs that lack such a column, unless it reads that column. */
  #rivalAlias(field: FieldName): readonly SyntaxPart[] | undefined {
    const item = this.#binder.context.aliases.get(field.name.toLowerCase());
    if (item === undefined || field.variants?.some(yieldsToAlias) !== true) return undefined;
    const parts = partsOf([item.expression]);
    return parts.some((part) => part.kind === "name" && this.#fieldOf(part) === field) ? undefined : parts;
  }

  #hasAlias(field: FieldName): boolean {
    return this.#rivalAlias(field)?.some(spansRows) === false;
  }

  /** Returns the first column with variants that `node` itself operates on. A condition inside it has branches of its own. */
  #variedIn(node: SyntaxExpression, scope: Scope): FieldName | undefined {
    const { sql, groupKeys = [], groupsByNames } = this.#binder.context;
    if (this.#chosen.size >= MAX_COLUMNS || (groupsByNames && (scope.aggregates || scope.clause === "GROUP BY")))
      return undefined;
    const textOf = ({ start, end }: SyntaxExpression): string => sql.slice(start, end).toLowerCase().replace(/\s/g, "");
    const keys = scope.aggregates ? groupKeys.map(textOf) : [];
    const isOverGroups = scope.clause === "GROUP BY" || keys.length > 0;
    const isSeparate = (part: SyntaxPart): boolean => {
      const inner = part as SyntaxExpression;
      if (part === node) return false;
      const isTest = CONNECTIVES.includes(part.kind) || part.kind === "is-null" || isCondition(inner);
      return isTest || (keys.length > 0 && keys.includes(textOf(inner)));
    };
    const parts = partsOf([node], (part) => spansRows(part) || isSeparate(part));
    for (const part of parts) {
      const field = part.kind === "name" && !isSeparate(part) ? this.#operandOf(part, scope) : undefined;
      if (field?.variants === undefined || scope.element?.name === field.name || this.#chosen.has(field)) continue;
      // A name alone has the type of the result, unless it is an alias in some logs. Over groups, it is one in all logs.
      if (this.#hasAlias(field) ? isOverGroups : part === node) continue;
      return partsOf([node], spansRows).some(spansRows) ? undefined : field;
    }
    return undefined;
  }

  /** Logs that lack the column share the branch of the others, unless it may read their values in the wrong way. */
  #branchesOf(
    field: FieldName,
    node: SyntaxExpression,
    attempt: (variant: ColumnVariant) => Branch,
  ): readonly Branch[] {
    const branches: Branch[] = [];
    for (const variant of field.variants ?? []) {
      const twin = branches.find((branch) => branch.variant.id === variant.follows)?.result;
      const isPlainText = variant.value.type === "string" && holdsOf(variant.value) === "codes";
      const mayDiffer = this.#hasAlias(field) || (isPlainText && partsOf([node]).some(isOrdering));
      const isSame = twin !== undefined && !(twin instanceof QueryError) && !mayDiffer;
      branches.push(isSame ? { variant, result: twin } : attempt(variant));
    }
    return branches;
  }

  /** Where an operation does not fit a log, it applies to the values that convert, or else is NULL. */
  #resultOf(
    node: SyntaxExpression,
    { variant, result }: Branch,
    attempt: (variant: ColumnVariant) => Branch,
    fitsOthers: boolean,
  ): Expression {
    if (!(result instanceof QueryError)) return result;
    const { perLog, elementTypes } = this.#binder.context;
    const isSearch = perLog?.isSearch === true;
    const isOpen = variant.isShared || variant.lacksColumn;
    const converts = isOpen || (!variant.isAmbiguous && (variant.value.type === "string" || !isSearch));
    const lenient = converts ? attempt({ ...variant, value: variant.asText }).result : result;
    const value = lenient instanceof QueryError ? literalOf("string", null) : lenient;
    if (variant.lacksColumn || elementTypes?.isPending === true) return value;
    const dropsSome = countsMalformed(value);
    // As text, 5 would follow '2026-01-01'.
    if (isOrdering(node) && !isOpen && !dropsSome && !isNull(value) && ["i64", "f64"].includes(variant.value.type)) {
      perLog?.onMisfit({ variant, problem: "operation" });
      return literalOf("bool", null);
    }
    if (isSearch && !isOpen && !isNull(value)) {
      perLog?.onMisfit({ variant, problem: "operation", converts: true });
      return value;
    }
    const isFatal = variant.isAmbiguous || isNull(value) || (!fitsOthers && !isOpen);
    // In a search, a comparison is false rather than NULL for a value that does not convert.
    const evidence = dropsSome && !isSearch && (fitsOthers || isOpen) ? call("is_null", "bool", value) : undefined;
    if (isFatal || dropsSome || (isSearch && !isOpen))
      perLog?.onMisfit({ variant, problem: "operation", ...(isFatal && { error: result }), evidence });
    return value;
  }
}

/**
 * Logs that were widened together keep their sampled type in operations, and logs without the column assume that of others. Each
 * value of another kind is read as in the log that has it.
 */
function withWidenedValues(
  result: Expression,
  { variant }: Branch,
  attempt: (variant: ColumnVariant) => Branch,
): Expression {
  if (variant.widened === undefined || result.type !== "bool") return result;
  const other = attempt({ ...variant, value: variant.widened }).result;
  if (other instanceof QueryError || other.type !== "bool") return result;
  if (withoutContents(other) === withoutContents(result)) return result;
  return call("case", "bool", call("is_null", "bool", valuesOf(variant.value)), other, result);
}

const withoutContents = (expression: Expression): string => nodeText(expression).replace(/"holds":"[a-z-]+",/g, "");

/**
 * Combines the result of each branch. The `own` results, which needed no conversion, determine the type. Returns undefined if they
 * have no common one.
 */
function byVariant(
  branches: readonly Branch[],
  results: readonly Expression[],
  own: readonly Expression[],
): Expression | undefined {
  const [first] = results;
  const typed = [own, results].map((some) => some.filter((result) => !isNull(result))).find(({ length }) => length);
  if (first === undefined || typed === undefined) return own[0];
  const texts = results.map((result) => (result === first ? "" : withoutContents(result)));
  const firstText = texts.some(Boolean) ? withoutContents(first) : "";
  if (texts.every((text) => text === "" || text === firstText)) return first;
  const common = commonTypeOf(typed);
  if (common === undefined) return undefined;
  const { type, holds } = common;
  const conditions = new Map<Expression, Expression[]>();
  for (const [index, { variant }] of branches.entries()) {
    const result = results[index];
    if (result === undefined || isNull(result)) continue;
    conditions.set(result, [...(conditions.get(result) ?? []), variant.condition]);
  }
  const operands = [...conditions].flatMap(([result, some]) => [connected("or", some), convertedValue(result, type)]);
  const chosen = call("case", type, ...operands, literalOf(type, null));
  return holds === undefined ? chosen : holding(chosen, holds);
}

const CONTENTS: Readonly<Partial<Record<ValueType, TextContent>>> = {
  i64: "numbers",
  f64: "numbers",
  timestamp: "times",
  bool: "truths",
};

function commonTypeOf(
  values: readonly Expression[],
): { readonly type: ValueType; readonly holds?: TextContent | undefined } | undefined {
  const types = new Set(values.map(({ type }) => type));
  const [type = "string"] = types;
  if (types.size === 1 && type !== "string") return { type };
  if (types.has("interval")) return undefined;
  if ([...types].every((one) => one === "i64" || one === "f64")) return { type: "f64" };
  const contents = new Set(values.map((value) => CONTENTS[value.type] ?? holdsOf(value)));
  return { type: "string", holds: contents.size === 1 ? [...contents][0] : "codes" };
}
