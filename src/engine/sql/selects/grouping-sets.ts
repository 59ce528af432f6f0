/**
 * Rewrites ROLLUP, CUBE and GROUPING SETS as a SELECT over a UNION ALL. Each arm computes the keys and aggregates of one set,
 * with NULL for the other keys. The enclosing SELECT applies the expressions over them, HAVING, windows and ORDER BY.
 */

import { QueryError } from "../../errors/query-error.js";
import { MAX_GROUPING_SETS } from "../parsing/parse-group-by.js";
import { NO_TAIL, plainSelect } from "../parsing/parse-select.js";
import { callNode, type SyntaxExpression, type SyntaxSelect, type SyntaxUnion, tableNode } from "../parsing/syntax.js";
import type { FieldNames } from "../scope.js";
import { functionOf, isAggregate, isAggregated, namesIn, normalized } from "../tree/expression-facts.js";
import { derivedId, itemOf, nameNode, numberNode, rewritten, rewrittenItems } from "../tree/rewrite.js";
import { selectableTables } from "../tree/table-names.js";
import { groupKeysOf } from "../tree/walk.js";

const keyName = (index: number): string => `group key ${index + 1}`;
const valueName = (index: number): string => `group value ${index + 1}`;

const isGroupingCall = (node: SyntaxExpression): boolean => ["grouping", "grouping_id"].includes(functionOf(node));

/** `fields` are the columns of the source. Throws a QueryError. */
export const withoutGroupingSets = (sql: string, select: SyntaxSelect, fields: FieldNames): SyntaxSelect =>
  new GroupingSets(sql, select, fields).rewrite();

class GroupingSets {
  readonly #sql: string;
  readonly #select: SyntaxSelect;
  readonly #fields: FieldNames;
  /** The distinct keys, without positions and aliases. */
  readonly #keys: SyntaxExpression[] = [];
  /** The aggregates and the calls of `grouping`. */
  readonly #values: SyntaxExpression[] = [];

  constructor(sql: string, select: SyntaxSelect, fields: FieldNames) {
    this.#sql = sql;
    this.#select = select;
    this.#fields = fields;
  }

  rewrite(): SyntaxSelect {
    const select = this.#select;
    const { id, start, stars, groupingSets = [] } = select;
    if (stars.length > 0) throw this.#failure(start, "* cannot be combined with grouping sets; name the columns");
    const indexes = new Map(groupKeysOf(select).map((key) => [key, this.#addKey(key)]));
    const overGroups = (node: SyntaxExpression) => this.#overGroups(node);
    const byAlias = (node: SyntaxExpression) =>
      this.#aliased(node) === undefined ? rewritten(node, overGroups) : node;
    const range = { start, end: start };
    const orderBy = select.orderBy.map((key) =>
      key.expression === "all" ? key : { ...key, expression: byAlias(key.expression) },
    );
    const byKeys = this.#keys.map((_, index) => ({
      expression: nameNode(keyName(index), range),
      descending: false,
      nullsFirst: false,
    }));
    const clauses = {
      items: rewrittenItems(this.#sql, select.items, overGroups),
      where: rewritten(select.having, overGroups),
      qualify: rewritten(select.qualify, overGroups),
      windows: new Map(rewritten([...select.windows], overGroups)),
      orderBy: orderBy.length > 0 || select.distinct ? orderBy : byKeys,
    };
    // Only the last arm is not materialized, so it gets the first set, which is the largest of ROLLUP and CUBE.
    const arms = groupingSets
      .map((keys, index) => this.#arm(new Set(keys.flatMap((key) => indexes.get(key) ?? [])), index))
      .toReversed();
    const query: SyntaxUnion = {
      kind: "union",
      id: derivedId(id, MAX_GROUPING_SETS),
      isAll: true,
      arms,
      start,
      ...NO_TAIL,
    };
    const { distinct, limit, offset } = select;
    const groups = plainSelect(tableNode(query, start));
    return { ...groups, id, distinct, limit, offset, ...clauses };
  }

  /** `set` has the indexes of its keys. */
  #arm(set: ReadonlySet<number>, number: number): SyntaxSelect {
    const { id, source, where, start } = this.#select;
    const range = { start, end: start };
    const keys = this.#keys.map((key, index) =>
      itemOf(set.has(index) ? key : { kind: "null", ...range }, keyName(index)),
    );
    const values = this.#values.map((value, index) =>
      itemOf(isGroupingCall(value) ? numberNode(this.#groupingBits(value, set), value) : value, valueName(index)),
    );
    // Without any aggregate, the empty set would return every row.
    const count = itemOf(callNode("count", [], range), "group size");
    return {
      ...plainSelect(source),
      id: derivedId(id, number),
      start,
      items: [...keys, ...values, count],
      where: this.#withoutAliases(where),
      groupBy: [...set].map((index) => numberNode(index + 1, range)),
    };
  }

  /** `grouping(a, b)` has a bit for each argument, which is 1 if the set lacks that key. */
  #groupingBits(node: SyntaxExpression, set: ReadonlySet<number>): number {
    const operands = node.kind === "call" ? node.call.arguments : [];
    const indexes = operands.map((operand) => this.#indexOf(operand));
    if (indexes.length === 0 || indexes.includes(-1))
      throw this.#failure(node.start, "grouping() takes keys of GROUP BY");
    return indexes.reduce((bits, index) => bits * 2 + Number(!set.has(index)), 0);
  }

  #addKey(written: SyntaxExpression): number {
    const selected = written.kind === "number" ? this.#select.items[Number(written.text) - 1]?.expression : written;
    if (selected === undefined) throw this.#failure(written.start, "this position in GROUP BY is out of range");
    const key = this.#withoutAliases(selected);
    if (["number", "string", "boolean"].includes(key.kind))
      throw this.#failure(written.start, "a constant cannot be a key of grouping sets; remove it from GROUP BY");
    const index = this.#indexOf(key);
    return index < 0 ? this.#keys.push(key) - 1 : index;
  }

  /** Returns the index of the key that equals an expression, or -1. A qualifier is optional where a name is unambiguous. */
  #indexOf(node: SyntaxExpression): number {
    const textOf = (expression: SyntaxExpression): string =>
      normalized(
        rewritten(expression, (part) => {
          if (part.kind !== "name") return undefined;
          const isOwn = part.qualifier === null || this.#fields.tablesWith(part.name).length === 0;
          return isOwn && !this.#isSharedName(part.name) ? nameNode(part.name, part) : part;
        }),
      );
    const text = textOf(node);
    return this.#keys.findIndex((key) => textOf(key) === text);
  }

  /** Whether several tables of a JOIN have this column, although one of them takes precedence. */
  #isSharedName(name: string): boolean {
    const tables = selectableTables(this.#select.source).flatMap(({ qualifiers }) => qualifiers.slice(-1));
    const owners = tables.filter((table) => this.#fields.ofTable(table).get(name) !== undefined);
    return owners.length > 1;
  }

  #aliased(node: SyntaxExpression): SyntaxSelect["items"][number] | undefined {
    if (node.kind !== "name" || node.qualifier !== null) return undefined;
    return this.#select.items.find(({ alias }) => alias?.toLowerCase() === node.name.toLowerCase());
  }

  /** Expands the aliases that no column hides. An alias can use those of the items before it. */
  #withoutAliases<Part>(part: Part, before = this.#select.items.length): Part {
    return rewritten(part, (node) => {
      const item = this.#aliased(node);
      if (item === undefined || node.kind !== "name" || isAggregated(item)) return undefined;
      const index = this.#select.items.indexOf(item);
      const isColumn =
        this.#fields.get(node.name) !== undefined || namesIn([item.expression]).includes(node.name.toLowerCase());
      return isColumn || index >= before ? undefined : this.#withoutAliases(item.expression, index);
    });
  }

  /** Replaces a key or an aggregate with its column in the UNION. */
  #overGroups(node: SyntaxExpression): SyntaxExpression | undefined {
    if (["number", "string", "boolean", "null"].includes(node.kind)) return undefined;
    const plain = this.#withoutAliases(node);
    const key = this.#indexOf(plain);
    if (key >= 0) return nameNode(keyName(key), node);
    if (isGroupingCall(plain) || isAggregate(plain)) {
      const known = this.#values.findIndex((value) => normalized(value) === normalized(plain));
      return nameNode(valueName(known < 0 ? this.#values.push(plain) - 1 : known), node);
    }
    if (node.kind !== "name" || this.#aliased(node) !== undefined) return undefined;
    throw this.#failure(node.start, `the column "${node.name}" must be in GROUP BY or inside an aggregate`);
  }

  #failure(position: number, problem: string): QueryError {
    return new QueryError("grouping", this.#sql, position, problem);
  }
}
