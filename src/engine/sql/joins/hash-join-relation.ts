/**
 * Binds a JOIN as a stage that joins the rows of two queries. The enclosing query sees placeholders for the columns. Once it
 * is bound, each side is planned with only the columns that the query reads, and with the conditions that concern it alone.
 */

import { assert } from "../../../base/assert.js";
import { expressionText } from "../../operators/expression-text.js";
import { fieldsOfMap } from "../../operators/expressions.js";
import { TIME } from "../../operators/plan-steps.js";
import {
  type Expression,
  type FieldExpression,
  innerName,
  lastStageOf,
  type QueryPlan,
  type RowStage,
  withFields,
} from "../../plan.js";
import { asFilter, call, connected, flattened, negated, TRUE } from "../canonical.js";
import { jsonOf } from "../json-values.js";
import type { SyntaxJoin } from "../parsing/syntax.js";
import type { FieldName } from "../scope.js";
import { definitionOf } from "../scope.js";
import { POSITION } from "../selects/bind-rows.js";
import { packKeys } from "../selects/pack-keys.js";
import { filtered, type Halves, type Relation, withMapFields } from "../selects/relation.js";
import { passedContentOf } from "../text-values.js";
import { columnsOf, tablesOf } from "./join-columns.js";
import { type JoinCondition, type JoinSide, sideOf, withRightColumns } from "./join-condition.js";
import { inJoinOrder } from "./join-order.js";

const SIDES = ["left", "right"] as const;

/** A value that one side computes for each of its rows. */
interface CarriedValue {
  readonly side: JoinSide;
  readonly expression: Expression;
  readonly placeholder: FieldExpression;
}

export function hashJoinRelation(
  join: SyntaxJoin,
  sides: Readonly<Record<JoinSide, Relation>>,
  condition: JoinCondition,
): Relation {
  return new HashJoinBinder(join, sides, condition).relation();
}

class HashJoinBinder {
  readonly #join: SyntaxJoin;
  readonly #sides: Readonly<Record<JoinSide, Relation>>;
  readonly #condition: JoinCondition;
  /** By the name of the placeholder. `first` and `last` order the joined rows by the time of the left side. */
  readonly #carried = new Map<string, CarriedValue>([
    [TIME.name, { side: "left", expression: TIME, placeholder: TIME }],
  ]);
  /** By side and expression. */
  readonly #placeholders = new Map<string, FieldExpression>();

  constructor(join: SyntaxJoin, sides: Readonly<Record<JoinSide, Relation>>, condition: JoinCondition) {
    this.#join = join;
    this.#sides = sides;
    this.#condition = condition;
  }

  relation(): Relation {
    const join = this.#join;
    const { left, right } = this.#sides;
    // A column is one object under all names of its table, which is how ambiguous names are told apart.
    const known = new Map<FieldName, FieldName>();
    const carried = (side: JoinSide, columns: readonly FieldName[]): readonly FieldName[] =>
      columns.map((column) => {
        const found = (side === "left" && known.get(column)) || {
          ...column,
          definition: this.#carryColumn(side, column),
          variants: undefined,
        };
        if (side === "left") known.set(column, found);
        return found;
      });
    const columns = carried("left", left.columns);
    const tables = left.tables && new Map([...left.tables].map(([name, own]) => [name, carried("left", own)]));
    const added = carried("right", right.columns);
    const shown = SIDES.slice(0, join.filter === undefined ? 2 : 1);
    const order = shown.flatMap((side) => (this.#sides[side].order ?? [POSITION]).map((key) => this.#carry(side, key)));
    const rows: Pick<Relation, "filter" | "order" | "time" | "plan"> = {
      time: left.time && this.#carryTime(left.time),
      filter: null,
      order,
      plan: (halves) => this.#plan(...inJoinOrder(halves, order)),
    };
    if (join.filter !== undefined) return { ...left, columns, ...(tables && { tables }), ...rows };
    return {
      columns: columnsOf(join, { columns: this.#withCoalesced(columns, added) }, added),
      tables: tablesOf(join, { columns, ...(tables && { tables }) }, added),
      areColumnsOpen: left.areColumnsOpen || right.areColumnsOpen,
      ...rows,
    };
  }

  /** A USING column comes from the left side, unless unmatched rows of the right side are kept. */
  #withCoalesced(left: readonly FieldName[], right: readonly FieldName[]): readonly FieldName[] {
    if (!this.#isPreserved("right")) return left;
    let columns = left;
    for (const [index, written] of this.#join.using.entries()) {
      const key = this.#condition.keys[index];
      assert(key !== undefined, "each USING column is a join key");
      const isNamed = ({ name }: FieldName): boolean => name.toLowerCase() === written.toLowerCase();
      const { name = written, form } = [...columns, ...right].find(isNamed) ?? {};
      const values = SIDES.map((side) => this.#carry(side, this.#own(key[side])));
      const definition = call("coalesce", key.left.type, ...values);
      const coalesced = { name, type: definition.type, definition, isShared: true, ...(form && { form }) };
      // The left side lacks the column if it is an empty log, or has only a synonym.
      if (columns.some(isNamed)) columns = columns.map((column) => (isNamed(column) ? coalesced : column));
      else columns = [...columns, coalesced];
    }
    return columns;
  }

  #isPreserved(side: JoinSide): boolean {
    return this.#join.keeps === side || this.#join.keeps === "both";
  }

  #carryTime(expression: Expression): Expression {
    const placeholder = { ...TIME, name: innerName("time of the left side") };
    this.#carried.set(placeholder.name, { side: "left", expression, placeholder });
    return placeholder;
  }

  /** An element travels as JSON, from which the enclosing query infers its type. */
  #carryColumn(side: JoinSide, column: FieldName): Expression {
    const definition = definitionOf(column);
    const json = jsonOf(definition);
    const carried = this.#carry(side, json ?? definition, column);
    return json !== undefined && definition.kind === "call" ? { ...definition, arguments: [carried] } : carried;
  }

  /** The placeholder is named after `column`, because it may appear in messages. */
  #carry(side: JoinSide, expression: Expression, column?: FieldName): FieldExpression {
    const text = `${side} ${expressionText(expression)}`;
    const holds = passedContentOf(expression);
    const table = column?.table ?? this.#join[side].qualifiers.at(-1) ?? side;
    let name = `${table}.${column?.name ?? this.#placeholders.size}`;
    while (this.#carried.has(name)) name += "_";
    const placeholder = this.#placeholders.get(text) ?? {
      kind: "field",
      type: expression.type,
      name,
      ...(holds && { holds }),
    };
    this.#placeholders.set(text, placeholder);
    this.#carried.set(placeholder.name, { side, expression, placeholder });
    return placeholder;
  }

  #own(expression: Expression): Expression {
    return withRightColumns(expression, this.#sides.right);
  }

  /**
   * Divides ON and WHERE among the sides, the join and the stage after it. A side cannot apply ON if its unmatched rows are
   * kept, or WHERE if those of the other side are.
   */
  #divide(filter: Expression | null) {
    const pushed: Record<JoinSide, Expression[]> = { left: [], right: [] };
    const on: Expression[] = [];
    const where: Expression[] = [];
    for (const condition of this.#condition.others) {
      const side = sideOf(condition);
      if (side !== undefined && !this.#isPreserved(side)) pushed[side].push(this.#own(condition));
      else on.push(withFields(condition, (field) => this.#carry(sideOf(field) ?? "left", this.#own(field))));
    }
    for (const condition of flattened("and", filter ?? TRUE)) {
      const names = [...fieldsOfMap({ filter: condition, keys: [], aggregates: [] })];
      const [side, ...others] = new Set(names.map((name) => this.#carried.get(name)?.side));
      // Without the closest row, another would match.
      const changesMatch = side === "right" && this.#condition.closest !== undefined;
      if (
        side === undefined ||
        others.length > 0 ||
        changesMatch ||
        this.#isPreserved(side === "left" ? "right" : "left")
      )
        where.push(condition);
      else pushed[side].push(withFields(condition, (field) => this.#carried.get(field.name)?.expression ?? field));
    }
    return { pushed, on: connected("and", on), where: asFilter(connected("and", where)) };
  }

  /** Plans the join, with `first` over its rows, and then `others`. */
  #plan(first: Halves, ...others: readonly RowStage[]): QueryPlan {
    const { pushed, on, where } = this.#divide(first.map.filter);
    const map = { ...first.map, filter: where };
    const read = [...fieldsOfMap({ ...map, keys: [...map.keys, on] })].flatMap((name) => this.#carried.get(name) ?? []);
    const definitions = new Map<string, Expression>();
    const { closest } = this.#condition;
    const ties = closest === undefined ? [] : (this.#sides.right.order ?? [POSITION]);
    const planOf = (side: JoinSide): QueryPlan => {
      const values = read.filter((value) => value.side === side);
      const keys = this.#condition.keys.map((key) => this.#own(key[side]));
      const canMatch = this.#isPreserved(side) ? [] : keys.map((key) => negated(call("is_null", "bool", key)));
      const relation = filtered(this.#sides[side], [...pushed[side], ...canMatch]);
      const expressions = values.map(({ expression }) => expression);
      const leading = side === "right" ? [...keys, ...ties] : keys;
      const { halves, readers } = sideHalves(`join ${this.#join.start} ${side}`, relation.filter, leading, expressions);
      for (const [index, { placeholder }] of values.entries())
        definitions.set(placeholder.name, readers[index] ?? placeholder);
      return relation.plan(halves);
    };
    const [left, right] = [planOf("left"), planOf("right")];
    const define = (field: FieldExpression): Expression => definitions.get(field.name) ?? field;
    const output = [left, right].flatMap((plan) => lastStageOf(plan).finish.columns);
    const stage: RowStage = {
      columns: output.map(({ name, expression: { type } }) => ({ name, type })),
      join: {
        keeps: this.#join.keeps,
        ...(this.#join.filter && { filter: this.#join.filter }),
        keyCount: this.#condition.keys.length - Number(closest !== undefined),
        ...(closest && { closest: { ...closest, tieCount: ties.length } }),
        condition: withFields(on, define),
        right,
      },
      map: withMapFields(map, define),
      finish: first.finish,
    };
    return { ...left, steps: [...(left.steps ?? []), stage, ...others] };
  }
}

/**
 * Plans the row query of one side. It outputs the join keys, and then the columns from which `readers` compute `values`.
 * Those differ from the values if there are so many that they are packed.
 */
function sideHalves(
  prefix: string,
  filter: Expression | null,
  joinKeys: readonly Expression[],
  values: readonly Expression[],
): { readonly halves: Halves; readonly readers: readonly Expression[] } {
  const distinct = new Map([POSITION, ...joinKeys, ...values].map((value) => [expressionText(value), value]));
  const texts = [...distinct.keys()];
  const wholeCount = new Set([POSITION, ...joinKeys].map(expressionText)).size;
  const packed = packKeys([...distinct.values()], (index) => index < wholeCount);
  const overKeys = (value: Expression): Expression =>
    packed.rewrite({ kind: "key", type: value.type, index: texts.indexOf(expressionText(value)) });
  const columns = joinKeys.map((key, index) => ({
    name: innerName(`${prefix} key ${index}`),
    expression: overKeys(key),
  }));
  const overColumns = (expression: Expression): Expression => {
    if (expression.kind === "call") return { ...expression, arguments: expression.arguments.map(overColumns) };
    if (expression.kind !== "key") return expression;
    const name = innerName(`${prefix} column ${expression.index}`);
    if (!columns.some((column) => column.name === name)) columns.push({ name, expression });
    return { kind: "field", type: expression.type, name };
  };
  const readers = values.map((value) => overColumns(overKeys(value)));
  const map = { filter, keys: packed.keys, aggregates: [], rows: { limit: null, orderBy: [] } };
  return { halves: { map, finish: { columns, having: null, orderBy: [], limit: null, offset: 0 } }, readers };
}
