import { addMonths } from "../../functions/scalar/durations.js";
import type { Expression, ValueType } from "../../plan.js";
import { MICROS_PER_DAY } from "../../time/calendar.js";
import { converted, type Operand } from "../coerce.js";
import { monthsOf } from "../expressions/bind-months.js";
import { unifyTimeForms } from "../expressions/bind-zone.js";
import type { Binder } from "../expressions/binder.js";
import { isLiteral, literalOf } from "../literals.js";
import type { SyntaxFunction } from "../parsing/syntax.js";
import { scopeOf } from "../scope.js";
import { zoneArguments } from "../time-forms.js";

/** Every thread and node holds a copy. A year has 527,040 minutes at most. */
const MAX_SERIES_ROWS = 600_000;

export interface Series {
  readonly type: ValueType;
  readonly values: readonly bigint[];
}

/** `binder` has no columns. There are no rows if an argument is NULL, or is a subquery that has not run. Throws a QueryError. */
export function bindSeries(binder: Binder, { name, arguments: written, start }: SyntaxFunction): Series {
  const { sql, zone } = binder.context;
  const range = { start, end: start };
  const calendar = monthsOf(written[2]);
  const constant = (type: ValueType, value: bigint): Operand => ({ expression: literalOf(type, value), ...range });
  const operands = written.map((node, index) =>
    calendar && index === 2 ? constant("interval", calendar.micros) : binder.operand(node, scopeOf(`${name}()`)),
  );
  const isTime = operands.some(({ expression: { type } }) => type === "timestamp" || type === "interval");
  if (operands.length > 3 || (isTime && operands.length < 3)) {
    throw binder.failure(
      "type-mismatch",
      start,
      `${name}() takes a start, a stop and a step, such as 1 or INTERVAL '1 minute'`,
    );
  }
  const type = isTime ? "timestamp" : "i64";
  const integerOf = (expression: Expression): bigint | undefined =>
    isLiteral(expression) && expression.value !== null ? BigInt(expression.value) : undefined;
  // The leading instant makes the bounds instants too. It is also the default start of integers.
  const bounds = unifyTimeForms(binder, [constant(type, 0n), ...operands.slice(0, 2)]).slice(-2);
  const [first, last] = bounds.map((bound) => integerOf(converted(sql, bound, type)));
  const step = integerOf(converted(sql, operands[2] ?? constant("i64", 1n), isTime ? "interval" : "i64"));
  if (first === undefined || last === undefined || step === undefined) return { type, values: [] };
  const months = calendar?.months ?? 0;
  const direction = BigInt(Math.sign(Math.sign(months) + Math.sign(Number(step))));
  if (direction === 0n)
    throw binder.failure(
      "bad-literal",
      written[2]?.start ?? start,
      `the step of ${name}() must be either positive or negative`,
    );
  // Whole days follow the calendar of the time zone, as in date_trunc.
  const inZone = (conversion: string, value: bigint): bigint =>
    zone === undefined || !isTime || step % MICROS_PER_DAY !== 0n
      ? value
      : (integerOf(binder.compute(conversion, type, [literalOf(type, value), ...zoneArguments(zone)], range)) ?? value);
  const stop = inZone("local_time", last) + (name === "range" ? 0n : direction);
  const values: bigint[] = [];
  for (
    let value = inZone("local_time", first);
    (stop - value) * direction > 0n;
    value = (months === 0 ? value : addMonths(value, months)) + step
  ) {
    if (values.push(value) > MAX_SERIES_ROWS)
      throw binder.failure("too-long", start, `this series has more than ${MAX_SERIES_ROWS} rows; use a larger step`);
  }
  return { type, values: values.map((value) => inZone("moment_of", value)) };
}
