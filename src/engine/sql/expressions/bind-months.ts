import type { Expression } from "../../plan.js";
import { literalOf, parseInterval } from "../literals.js";
import type { SyntaxExpression, SyntaxNode } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import type { Binder } from "./binder.js";

const MONTHS = /([+-]?\d{1,6})\s*(mon(?:th)?|quarter|year)s?\b/gi;

/** Returns the parts of an interval constant that has months or years, or undefined for any other expression. */
export function monthsOf(
  node: SyntaxExpression | undefined,
): { readonly months: number; readonly micros: bigint } | undefined {
  const text = node?.kind === "interval" ? node.text : "";
  const counts = Array.from(
    text.matchAll(MONTHS),
    ([, count, unit = ""]) => Number(count) * (/^y/i.test(unit) ? 12 : /^q/i.test(unit) ? 3 : 1),
  );
  const micros = counts.length === 0 ? undefined : parseInterval(text.replace(MONTHS, " 0s "));
  return micros === undefined ? undefined : { months: counts.reduce((sum, count) => sum + count), micros };
}

/** Binds `time ± INTERVAL 1 MONTH`. Returns undefined for anything else. */
export function bindMonthShift(binder: Binder, node: SyntaxNode<"binary">, scope: Scope): Expression | undefined {
  const { operator, left, right } = node;
  const [time, other] = operator === "+" && left.kind === "interval" ? [right, left] : [left, right];
  const interval = monthsOf(other);
  if (interval === undefined || (operator !== "+" && operator !== "-")) return undefined;
  const sign = operator === "+" ? 1n : -1n;
  const shifted = binder.invoke(
    "add_months",
    "timestamp",
    [binder.time(time, scope), literalOf("i64", sign * BigInt(interval.months))],
    node,
  );
  return interval.micros === 0n
    ? shifted
    : binder.invoke("add", "timestamp", [shifted, literalOf("interval", sign * interval.micros)], node);
}

const UNITS: ReadonlyMap<number, string> = new Map([
  [1, "month"],
  [3, "quarter"],
  [12, "year"],
]);

/** `time_bucket(INTERVAL 1 MONTH, time)` is `date_trunc('month', time)`. Returns any other call unchanged. */
export function withoutMonthBucket(node: SyntaxNode<"call">): SyntaxNode<"call"> {
  const [width, ...others] = node.call.arguments;
  const interval = node.call.name === "time_bucket" ? monthsOf(width) : undefined;
  const value = interval?.micros === 0n ? UNITS.get(interval.months) : undefined;
  if (value === undefined) return node;
  const { start, end } = node;
  return {
    ...node,
    call: { ...node.call, name: "date_trunc", arguments: [{ kind: "string", value, start, end }, ...others] },
  };
}
