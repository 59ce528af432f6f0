/** Binds `f(…) OVER (…)`: its arguments, partitions, order and frame. Where it stands, a column of its own name does. */

import { canonicalJson } from "../../../base/canonical-json.js";
import { MAX_KEPT_ROWS } from "../../functions/windows/neighbours.js";
import type { WindowFunction } from "../../functions/windows/window-function.js";
import { WINDOW_ONLY, windowFunction } from "../../functions/windows/windows.js";
import {
  type Expression,
  type FrameBound,
  innerName,
  type SortKey,
  type ValueType,
  type WindowFrame,
} from "../../plan.js";
import { call } from "../canonical.js";
import { converted, type Operand, quoteOperand, refuseAmbiguous } from "../coerce.js";
import { isLiteral, isNull, literalOf, TYPE_NAMES } from "../literals.js";
import type { SyntaxFrameBound, SyntaxNode, SyntaxWindow } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import { sortedBy, valuesOf } from "../text-values.js";
import type { ExpressionBinder } from "./bind-expression.js";

/** A window function that is bound: its value is the column `name`. */
export interface BoundWindow {
  readonly name: string;
  readonly type: ValueType;
  readonly function: string;
  readonly operands: readonly Expression[];
  readonly partition: readonly Expression[];
  readonly order: readonly SortKey[];
  readonly frame: WindowFrame;
  readonly takesRuns: boolean;
}

const WINDOW_PREFIX = innerName("window ");

export const isWindowValue = (expression: Expression): boolean =>
  expression.kind === "field" && expression.name.startsWith(WINDOW_PREFIX);

/** Aggregates whose values over a frame are those of window functions. */
const SAME_AS: ReadonlyMap<string, string> = new Map([
  ["first", "first_value"],
  ["last", "last_value"],
]);

const WHOLE: WindowFrame = {
  unit: "rows",
  start: { kind: "unbounded-preceding" },
  end: { kind: "unbounded-following" },
};
const UP_TO_PEERS: WindowFrame = {
  unit: "range",
  start: { kind: "unbounded-preceding" },
  end: { kind: "current-row" },
};

/** Frames that go by the values of the order. */
const ORDERED_TYPES: readonly ValueType[] = ["i64", "f64", "timestamp", "interval"];

type CallNode = SyntaxNode<"call">;

/** `name`: that of the function, in its one spelling. */
export function bindWindow(binder: ExpressionBinder, node: CallNode, name: string, scope: Scope): Expression {
  const { over } = node.call;
  if (over === null) {
    const problem = `${name}() is a window function; write ${name}(…) OVER (PARTITION BY … ORDER BY …)`;
    throw binder.failure("grouping", node.start, problem);
  }
  if (!scope.windows) {
    const advice = ["WHERE", "HAVING"].includes(scope.clause) ? "; use QUALIFY, or put it into a subquery" : "";
    const problem = `the window function ${name}() cannot stand in ${scope.clause}${advice}`;
    throw binder.failure("grouping", node.start, problem);
  }
  const inside: Scope = { ...scope, clause: `the window of ${name}()`, windows: false };
  const written = binder.context.windowNamed(over);
  const order = written.orderBy.flatMap(({ expression: key, ...direction }): readonly SortKey[] => {
    if (key === "all") throw binder.failure("syntax", node.start, "ORDER BY ALL has no meaning in a window");
    const operand = binder.operand(key, inside);
    refuseAmbiguous(binder.context.sql, operand);
    return sortedBy(operand.expression).map((expression) => ({ ...direction, expression }));
  });
  const window = {
    partition: written.partitionBy.map((key) => binder.bind(key, inside)),
    order,
    frame: frameOf(binder, node, written, order, inside),
  };
  const target = { name: SAME_AS.get(name) ?? name, operands: operandsOf(binder, node, name, inside) };
  if (target.name === "avg") return average(binder, node, target.operands, window);
  return reference(binder, node, target, window);
}

type Place = Pick<BoundWindow, "partition" | "order" | "frame">;

interface Target {
  readonly name: string;
  readonly operands: readonly Operand[];
}

/** The arguments, NULL where FILTER is not true. `count(*)` counts ones. */
function operandsOf(binder: ExpressionBinder, node: CallNode, name: string, scope: Scope): readonly Operand[] {
  const { star, filter, arguments: written } = node.call;
  const isCount = name === "count" && (star || written.length === 0);
  if (star && !isCount) throw binder.failure("type-mismatch", node.start, `${name}(*) has no meaning; name a column`);
  const operands: readonly Operand[] = isCount
    ? [{ expression: literalOf("i64", 1n), start: node.start, end: node.end }]
    : written.map((argument) => binder.operand(argument, scope));
  if (filter === null) return operands;
  if (WINDOW_ONLY.has(SAME_AS.get(name) ?? name)) {
    throw binder.failure("not-supported", node.start, `${name}() takes no FILTER; filter in a subquery`);
  }
  const condition = binder.predicate(filter, scope);
  return operands.map((operand) => {
    const { type } = operand.expression;
    return { ...operand, expression: call("case", type, condition, operand.expression, literalOf(type, null)) };
  });
}

/** As that of groups: the exact sum by the count. */
function average(binder: ExpressionBinder, node: CallNode, operands: readonly Operand[], place: Place): Expression {
  const parts = ["sum", "count"].map((name) => reference(binder, node, { name, operands }, place));
  return call("div", "f64", ...parts.map((part) => (part.type === "f64" ? part : call("cast", "f64", part))));
}

function reference(binder: ExpressionBinder, node: CallNode, { name, operands }: Target, place: Place): Expression {
  const typed = operands.map((operand, index) => typedOperand(binder, node, name, operand, index, operands));
  const [first] = typed;
  const isDistinct = node.call.distinct && name === "count";
  const called = isDistinct ? "count_distinct" : name === "sum" && first?.type === "f64" ? "sum_doubles" : name;
  const definition = windowFunction(called);
  if (definition === undefined || (node.call.distinct && !isDistinct && name !== "min" && name !== "max")) {
    const written = node.call.distinct ? `${name}(DISTINCT …)` : `${name}()`;
    const problem = `${written} OVER is not supported; compute it in a subquery with GROUP BY`;
    throw binder.failure("not-supported", node.start, problem);
  }
  const { least, most } = definition;
  if (typed.length < least || typed.length > most) {
    const wanted = least === most ? String(least) : `${least} to ${most}`;
    const noun = most === 1 ? "argument" : "arguments";
    throw binder.failure("type-mismatch", node.start, `${name}() takes ${wanted} ${noun}, not ${typed.length}`);
  }
  const type = definition.resultType(first?.type ?? "i64");
  const takesRuns = definition.takesRuns && isWithinRuns(definition, typed, place);
  const bound = { type, function: called, operands: typed, takesRuns, ...place };
  const { windows } = binder.context;
  const text = canonicalJson(bound);
  const known = windows.find(({ name: _, ...window }) => canonicalJson(window) === text);
  const window = known ?? { name: `${WINDOW_PREFIX}${windows.length}`, ...bound };
  if (known === undefined) windows.push(window);
  return { kind: "field", type, name: window.name };
}

/** Whether it needs no row that a run before or behind has. */
function isWithinRuns({ isFramed }: WindowFunction, operands: readonly Expression[], { frame, order }: Place): boolean {
  if (isFramed) {
    return order.length > 0 && frame.start.kind === "unbounded-preceding" && frame.end.kind === "current-row";
  }
  const [, offset] = operands;
  return offset === undefined || (isLiteral(offset) && Math.abs(Number(offset.value)) <= MAX_KEPT_ROWS);
}

const OF_NUMBERS: ReadonlySet<string> = new Set(["sum", "stddev"]);

function typedOperand(
  binder: ExpressionBinder,
  node: CallNode,
  name: string,
  operand: Operand,
  index: number,
  all: readonly Operand[],
): Expression {
  const { sql } = binder.context;
  if (windowFunction(name)?.counts?.includes(index) === true) return converted(sql, operand, "i64");
  const [first] = all;
  // What stands in for a missing neighbour is of the neighbour's type.
  if (index > 0 && first !== undefined) return converted(sql, operand, first.expression.type);
  const isOfNumbers = OF_NUMBERS.has(name);
  if (!isOfNumbers && name !== "min" && name !== "max") return operand.expression;
  refuseAmbiguous(sql, operand);
  const expression = valuesOf(operand.expression);
  if (!isOfNumbers) return expression;
  if (isNull(expression)) return literalOf("i64", null);
  if (expression.type === "bool") return binder.invoke("cast", "i64", [expression], node);
  const isNumber = expression.type === "i64" || expression.type === "f64" || expression.type === "interval";
  if (isNumber) return name === "stddev" ? converted(sql, { ...operand, expression }, "f64") : expression;
  const problem = `${name}() takes numbers, but ${quoteOperand(sql, operand)} is ${TYPE_NAMES[expression.type]}`;
  throw binder.failure("type-mismatch", operand.start, problem);
}

function frameOf(
  binder: ExpressionBinder,
  node: CallNode,
  { frame }: SyntaxWindow,
  order: readonly SortKey[],
  scope: Scope,
): WindowFrame {
  if (frame === null) return order.length === 0 ? WHOLE : UP_TO_PEERS;
  const bounds = [frame.start, frame.end].map((bound) => boundOf(binder, bound, frame.unit, order, scope));
  const [start, end] = bounds;
  if (start === undefined || end === undefined) throw binder.failure("syntax", node.start, "a frame has two ends");
  const isNowhere = start.kind === "unbounded-following" || end.kind === "unbounded-preceding";
  if (isNowhere || RANKS[start.kind] > RANKS[end.kind]) {
    throw binder.failure("syntax", frame.start.start, "the frame ends before it begins");
  }
  return { unit: frame.unit, start, end };
}

const RANKS: Readonly<Record<FrameBound["kind"], number>> = {
  "unbounded-preceding": 0,
  preceding: 1,
  "current-row": 2,
  following: 3,
  "unbounded-following": 4,
};

function boundOf(
  binder: ExpressionBinder,
  bound: SyntaxFrameBound,
  unit: WindowFrame["unit"],
  order: readonly SortKey[],
  scope: Scope,
): FrameBound {
  if (bound.kind !== "preceding" && bound.kind !== "following") return { kind: bound.kind };
  const operand = binder.operand(bound.offset, scope);
  const { sql } = binder.context;
  const refuse = (problem: string) => binder.failure("type-mismatch", operand.start, problem);
  if (unit !== "range") {
    const offset = converted(sql, operand, "i64");
    if (!isLiteral(offset) || offset.value === null || BigInt(offset.value) < 0n) {
      throw refuse(`a frame of ${unit.toUpperCase()} takes a constant whole number of them, 0 or more`);
    }
    return { kind: bound.kind, offset: String(offset.value) };
  }
  const [key] = order;
  // Text that has numbers or times is sorted by these first, and then by itself.
  const type = key?.expression.type;
  if (key === undefined || type === undefined || order.length > 1 || !ORDERED_TYPES.includes(type)) {
    throw refuse("a frame of RANGE with a distance needs ORDER BY one number or time; ROWS counts rows");
  }
  const offset = converted(sql, operand, type === "timestamp" ? "interval" : type);
  if (!isLiteral(offset) || offset.value === null || Number(offset.value) < 0) {
    throw refuse("the distance of a frame is a constant, 0 or more, such as INTERVAL '1 hour'");
  }
  return { kind: bound.kind, offset: typeof offset.value === "number" ? offset.value : String(offset.value) };
}
