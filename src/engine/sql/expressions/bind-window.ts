/**
 * Binds `f(…) OVER (…)`: its arguments, partition, order and frame. The call is replaced by a reference to a generated
 * column.
 */

import { NAMED_QUANTILES } from "../../functions/aggregate-catalog.js";
import { DISPERSIONS } from "../../functions/aggregates/double-sums.js";
import {
  FRAMED_QUANTILES,
  MAX_RUN_OFFSET,
  WINDOW_ONLY,
  type WindowFunction,
  windowFunction,
} from "../../functions/windows/windows.js";
import {
  type Expression,
  type FrameBound,
  innerName,
  type SortKey,
  type ValueType,
  type WindowFrame,
} from "../../plan.js";
import { nullUnless } from "../canonical.js";
import { converted, type Operand, quoteOperand, refuseAmbiguous } from "../coerce.js";
import { isLiteral, isNull, literalOf, TYPE_NAMES } from "../literals.js";
import { nodeText } from "../node-text.js";
import type { CallNode, SyntaxFrameBound, SyntaxWindow } from "../parsing/syntax.js";
import type { BoundWindow, Scope } from "../scope.js";
import { holdsOf, orderedValuesOf, sortedBy, valuesOf } from "../text-values.js";
import { average, fractionOf } from "./bind-aggregate.js";
import type { Binder } from "./binder.js";

const WINDOW_PREFIX = innerName("window ");

export const isWindowValue = (expression: Expression): boolean =>
  expression.kind === "field" && expression.name.startsWith(WINDOW_PREFIX);

/** Aggregates that are equivalent to a window function over a frame. */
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

/** The sort key types that a RANGE frame with an offset supports. */
const ORDERED_TYPES: readonly ValueType[] = ["i64", "f64", "timestamp", "interval"];

/** `name` is the function's canonical name. */
export function bindWindow(binder: Binder, node: CallNode, name: string, scope: Scope): Expression {
  const { over } = node.call;
  if (over === null) {
    const problem = `${name}() is a window function; write ${name}(…) OVER (PARTITION BY … ORDER BY …)`;
    throw binder.failure("grouping", node.start, problem);
  }
  if (!scope.windows) {
    const advice = ["WHERE", "HAVING"].includes(scope.clause) ? "; use QUALIFY, or move it into a subquery" : "";
    const problem = `the window function ${name}() is not allowed in ${scope.clause}${advice}`;
    throw binder.failure("grouping", node.start, problem);
  }
  if (node.call.orderBy !== undefined && WINDOW_ONLY.has(SAME_AS.get(name) ?? name)) {
    throw binder.failure(
      "not-supported",
      node.start,
      `ORDER BY inside ${name}() is not supported; move it into OVER (…)`,
    );
  }
  const inside: Scope = { ...scope, clause: `the window of ${name}()`, windows: false };
  const written = binder.context.windowNamed(over);
  const order = written.orderBy.flatMap(({ expression: key, ...direction }): readonly SortKey[] => {
    if (key === "all") throw binder.failure("syntax", node.start, "ORDER BY ALL is not allowed in a window");
    const operand = binder.operand(key, inside);
    refuseAmbiguous(binder.context.sql, operand);
    return sortedBy(operand.expression).map((expression) => ({ ...direction, expression }));
  });
  const window = {
    partition: written.partitionBy.map((key) => binder.bind(key, inside)),
    order,
    frame: frameOf(binder, written, order, inside),
  };
  const target = { name: SAME_AS.get(name) ?? name, operands: operandsOf(binder, node, name, inside) };
  if (target.name === "avg") return average((name) => reference(binder, node, { ...target, name }, window));
  const fraction = NAMED_QUANTILES.get(name);
  return reference(binder, node, fraction === undefined ? target : asQuantile(binder, node, target, fraction), window);
}

/** Rewrites `p99(x)` as `quantile(x, 0.99)`. */
function asQuantile(binder: Binder, { start, end }: CallNode, { name, operands }: Target, fraction: number): Target {
  if (operands.length !== 1)
    throw binder.failure("type-mismatch", start, `${name}() takes 1 argument, not ${operands.length}`);
  return { name: "quantile", operands: [...operands, { expression: literalOf("f64", fraction), start, end }] };
}

type WindowSpec = Pick<BoundWindow, "partition" | "order" | "frame">;

interface Target {
  readonly name: string;
  readonly operands: readonly Operand[];
}

/** Returns the arguments, which are NULL where FILTER is not true. `count(*)` counts the constant 1. */
function operandsOf(binder: Binder, node: CallNode, name: string, scope: Scope): readonly Operand[] {
  const { star, filter, arguments: written } = node.call;
  const isCount = name === "count" && (star || written.length === 0);
  if (star && !isCount) throw binder.failure("type-mismatch", node.start, `${name}(*) is not valid; name a column`);
  const operands: readonly Operand[] = isCount
    ? [{ expression: literalOf("i64", 1n), start: node.start, end: node.end }]
    : written.map((argument) => binder.operand(argument, scope));
  const several = operands.find(({ expression }) => holdsOf(expression) === "several");
  const combinesValues = !WINDOW_ONLY.has(SAME_AS.get(name) ?? name);
  if (several !== undefined && combinesValues) {
    const problem = `the argument of ${name}() OVER has several values in some records`;
    throw binder.failure(
      "type-mismatch",
      several.start,
      `${problem}; reduce them with list_sum() or array_length(), or unnest() them`,
    );
  }
  if (filter === null) return operands;
  if (WINDOW_ONLY.has(SAME_AS.get(name) ?? name)) {
    throw binder.failure("not-supported", node.start, `${name}() does not accept FILTER; filter in a subquery`);
  }
  const condition = binder.predicate(filter, scope);
  return operands.map((operand, index) => {
    if (index > 0 || isNull(operand.expression)) return operand;
    return { ...operand, expression: nullUnless(condition, operand.expression) };
  });
}

function reference(binder: Binder, node: CallNode, { name, operands }: Target, spec: WindowSpec): Expression {
  const typed = operands.map((operand, index) => typedOperand(binder, node, { name, operands }, operand, index));
  const [first] = typed;
  const isDistinct = node.call.distinct && name === "count";
  const called = isDistinct ? "count_distinct" : name === "sum" && first?.type === "f64" ? "sum_doubles" : name;
  const definition = windowFunction(called);
  if (definition === undefined || (node.call.distinct && !isDistinct && name !== "min" && name !== "max")) {
    const written = node.call.distinct ? `${name}(DISTINCT …)` : `${name}()`;
    const isApproximate = name === "approx_quantile";
    const help = isApproximate ? "write quantile(x, fraction) OVER" : "compute it in a subquery with GROUP BY";
    const problem = `${written} OVER is not supported; ${help}`;
    throw binder.failure("not-supported", node.start, problem);
  }
  if (FRAMED_QUANTILES.includes(definition)) {
    if (first?.type === "interval" && name !== "quantile")
      throw binder.failure("not-supported", node.start, `${name}() OVER takes no intervals; convert them with epoch()`);
  }
  const { minArguments: min, maxArguments: max } = definition;
  if (typed.length < min || typed.length > max) {
    const wanted = min === max ? String(min) : `${min} to ${max}`;
    const noun = max === 1 ? "argument" : "arguments";
    throw binder.failure("type-mismatch", node.start, `${name}() takes ${wanted} ${noun}, not ${typed.length}`);
  }
  const type = definition.resultType(first?.type ?? "i64");
  const takesRuns = definition.takesRuns && isWithinRuns(definition, typed, spec);
  const bound = { type, function: called, operands: typed, takesRuns, ...spec };
  const { windows } = binder.context;
  const text = nodeText(bound);
  const known = windows.find(({ name: _, ...window }) => nodeText(window) === text);
  const window = known ?? { name: `${WINDOW_PREFIX}${windows.length}`, ...bound };
  if (known === undefined) windows.push(window);
  return { kind: "field", type, name: window.name };
}

/** Returns whether the frame or the offset of a call keeps it from reading rows after the current row's peers. */
function isWithinRuns(
  { isFramed }: WindowFunction,
  operands: readonly Expression[],
  { frame, order }: WindowSpec,
): boolean {
  if (isFramed) {
    return order.length > 0 && frame.start.kind === "unbounded-preceding" && frame.end.kind === "current-row";
  }
  const [, offset] = operands;
  if (offset === undefined) return true;
  // With a negative offset, `lag` reads later rows.
  return isLiteral(offset) && Number(offset.value) >= 0 && Number(offset.value) <= MAX_RUN_OFFSET;
}

const NUMERIC_FUNCTIONS: ReadonlySet<string> = new Set([
  "sum",
  "median",
  "quantile",
  "quantile_cont",
  ...DISPERSIONS.keys(),
]);
const TAKES_FRACTION: ReadonlySet<string> = new Set(["quantile", "quantile_cont"]);

function typedOperand(
  binder: Binder,
  node: CallNode,
  { name, operands }: Target,
  operand: Operand,
  index: number,
): Expression {
  const { sql } = binder.context;
  if (windowFunction(name)?.integerArguments?.includes(index) === true) return converted(sql, operand, "i64");
  if (index === 1 && TAKES_FRACTION.has(name)) return literalOf("f64", fractionOf(binder, name, operand));
  if (name === "quantile" && operand.expression.type === "timestamp") return operand.expression;
  const [first] = operands;
  // The default value of `lag` and `lead` takes the type of the first argument.
  if (index > 0 && first !== undefined) return converted(sql, operand, first.expression.type);
  const isNumeric = NUMERIC_FUNCTIONS.has(name);
  if (!isNumeric && name !== "min" && name !== "max") return operand.expression;
  refuseAmbiguous(sql, operand);
  if (!isNumeric) return orderedValuesOf(operand.expression);
  const expression = valuesOf(operand.expression);
  if (isNull(expression)) return literalOf("i64", null);
  if (expression.type === "bool") return binder.invoke("cast", "i64", [expression], node);
  const isNumber = expression.type === "i64" || expression.type === "f64" || expression.type === "interval";
  if (isNumber) return DISPERSIONS.has(name) ? converted(sql, { ...operand, expression }, "f64") : expression;
  const problem = `${name}() takes numbers, but ${quoteOperand(sql, operand)} is ${TYPE_NAMES[expression.type]}`;
  throw binder.failure("type-mismatch", operand.start, problem);
}

function frameOf(binder: Binder, { frame }: SyntaxWindow, order: readonly SortKey[], scope: Scope): WindowFrame {
  if (frame === null) return order.length === 0 ? WHOLE : UP_TO_PEERS;
  const start = boundOf(binder, frame.start, frame.unit, order, scope);
  const end = boundOf(binder, frame.end, frame.unit, order, scope);
  const isInvalid = start.kind === "unbounded-following" || end.kind === "unbounded-preceding";
  if (isInvalid || RANKS[start.kind] > RANKS[end.kind]) {
    throw binder.failure("syntax", frame.start.start, "the frame ends before it starts");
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
  binder: Binder,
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
      throw refuse(`the offset of a ${unit.toUpperCase()} frame must be a nonnegative integer constant`);
    }
    return { kind: bound.kind, offset: String(offset.value) };
  }
  const [key] = order;
  // A text column of numbers or timestamps yields two sort keys: its value, then its text.
  const type = key?.expression.type;
  if (key === undefined || type === undefined || order.length > 1 || !ORDERED_TYPES.includes(type)) {
    throw refuse("a RANGE frame with an offset needs ORDER BY on one number or timestamp; use ROWS to count rows");
  }
  const offset = converted(sql, operand, type === "timestamp" ? "interval" : type);
  if (!isLiteral(offset) || offset.value === null || Number(offset.value) < 0) {
    throw refuse("the offset of a frame must be a nonnegative constant, such as INTERVAL '1 hour'");
  }
  return { kind: bound.kind, offset: typeof offset.value === "number" ? offset.value : String(offset.value) };
}
