/**
 * Applies the query's time zone (`--tz`), and binds `AT TIME ZONE`. Calendar functions use the zone, and strings or
 * local times compared with an instant are interpreted in it. Without a zone, everything is UTC and nothing is
 * converted.
 */

import { QueryError } from "../../errors/query-error.js";
import type { Expression, ValueType } from "../../plan.js";
import { MICROS_PER_DAY } from "../../time/calendar.js";
import { hasOffset, offsetsOf, parseInZone, type TimeZone, timeZoneNamed } from "../../time/time-zone.js";
import type { Operand } from "../coerce.js";
import { isLiteral, literalOf } from "../literals.js";
import type { SyntaxNode, TextRange } from "../parsing/syntax.js";
import type { Scope } from "../scope.js";
import { formOf, withForm, zoneArguments } from "../time-forms.js";
import type { Binder } from "./binder.js";

/** Functions that depend on the calendar or the time of day. */
const CALENDAR_FUNCTIONS: ReadonlySet<string> = new Set(
  "add_months cast date date_diff date_part date_sub date_trunc dayname last_day monthname strftime time_bucket".split(
    " ",
  ),
);
/** Functions that build a local time from numbers or strings. */
const CONSTRUCTORS: ReadonlySet<string> = new Set(["make_timestamp", "strptime"]);
/** Offsets are whole minutes, so these units truncate identically in every zone. */
const SHORT_UNITS: ReadonlySet<unknown> = new Set(["microsecond", "millisecond", "second", "minute"]);

/**
 * Binds `time AT TIME ZONE 'Europe/Berlin'`, which converts an instant to local time, or a local time to an instant.
 */
export function bindTimeZone(binder: Binder, node: SyntaxNode<"call">, scope: Scope): Expression {
  const [written, time] = node.call.arguments;
  if (written === undefined || time === undefined || node.call.arguments.length > 2) {
    throw binder.failure("type-mismatch", node.start, "timezone() takes 2 arguments, a zone and a timestamp");
  }
  const zone = written.kind === "string" ? timeZoneNamed(written.value) : undefined;
  if (zone === undefined) {
    const problem =
      written.kind === "string" ? `unknown time zone '${written.value}'` : "a time zone must be a constant";
    throw binder.failure("bad-literal", written.start, `${problem}; write one such as 'Europe/Berlin' or '+02:00'`);
  }
  const operand = binder.time(time, scope);
  const isMoment = formOf(operand, binder.context.aggregates) === "moment";
  return binder.invoke(isMoment ? "local_time" : "moment_of", "timestamp", [operand, ...zoneArguments(zone)], node);
}

/** Rewrites a call on instants to work on local times. Returns undefined if the zone makes no difference. */
export function callInZone(
  binder: Binder,
  name: string,
  type: ValueType,
  operands: readonly Expression[],
  range: TextRange,
): Expression | undefined {
  const { zone, aggregates } = binder.context;
  if (zone === undefined) return undefined;
  if (CONSTRUCTORS.has(name))
    return momentOf(binder, withForm(binder.compute(name, type, operands, range), "local"), zone, range);
  const isMoment = (operand: Expression): boolean =>
    operand.type === "timestamp" && formOf(operand, aggregates) === "moment";
  if (!CALENDAR_FUNCTIONS.has(name) || (name === "cast" && type !== "string") || !operands.some(isMoment))
    return undefined;
  const local = operands.map((operand) => (isMoment(operand) ? localTimeOf(binder, operand, zone, range) : operand));
  const result = binder.compute(name, type, local, range);
  if (name === "add_months") return momentOf(binder, result, zone, range);
  if (name !== "date_trunc" && name !== "time_bucket") return result;
  const [unit] = operands;
  const width = unit !== undefined && isLiteral(unit) ? unit.value : null;
  if (SHORT_UNITS.has(width)) return undefined;
  const isWholeDays = name === "date_trunc" ? width !== "hour" : BigInt(width ?? 0) % MICROS_PER_DAY === 0n;
  if (isWholeDays) return momentOf(binder, result, zone, range);
  // An hour that repeats at the end of daylight saving time must stay two buckets, so subtract the elapsed part from
  // the instant.
  const [, moment = result] = operands;
  const [, localTime = result] = local;
  const elapsed = binder.compute("sub", "interval", [localTime, result], range);
  const start = binder.compute("sub", "timestamp", [moment, elapsed], range);
  const micros = name === "date_trunc" ? MICROS_PER_HOUR : BigInt(width ?? 0);
  if (!mayChangeWithin(zone, micros)) return start;
  // If the offset has changed since the bucket began, the clock shows another time at `start`.
  const hasSameOffset = binder.compute("eq", "bool", [localTimeOf(binder, start, zone, range), result], range);
  const first = firstMomentOf(binder, result, zone, micros, range);
  return binder.compute("case", "timestamp", [hasSameOffset, start, first], range);
}

const MICROS_PER_HOUR = MICROS_PER_DAY / 24n;

/** Whether a change of the zone's offset can fall inside a bucket of this width. Clocks change at a full hour. */
function mayChangeWithin({ rules }: TimeZone, width: bigint): boolean {
  const { offsets } = offsetsOf(rules);
  const divides = (micros: bigint): boolean => micros % width === 0n;
  const shifts = offsets.slice(1).map((offset, index) => offset - (offsets[index] ?? 0n));
  return shifts.length > 0 && ![MICROS_PER_HOUR, ...shifts].every(divides);
}

/** Returns the first instant of the bucket that starts at a local time. If the clocks skip that time, it is the instant at which they do. */
function firstMomentOf(binder: Binder, local: Expression, zone: TimeZone, width: bigint, range: TextRange): Expression {
  const moment = momentOf(binder, local, zone, range);
  if (width % MICROS_PER_HOUR === 0n) return moment;
  const exists = binder.compute("eq", "bool", [localTimeOf(binder, moment, zone, range), local], range);
  const hour = binder.compute("date_trunc", "timestamp", [literalOf("string", "hour"), local], range);
  return binder.compute("case", "timestamp", [exists, moment, momentOf(binder, hour, zone, range)], range);
}

const localTimeOf = (binder: Binder, moment: Expression, zone: TimeZone, range: TextRange): Expression =>
  binder.compute("local_time", "timestamp", [moment, ...zoneArguments(zone)], range);

const momentOf = (binder: Binder, local: Expression, zone: TimeZone, range: TextRange): Expression =>
  binder.compute("moment_of", "timestamp", [local, ...zoneArguments(zone)], range);

/** If a comparison has an instant among its operands, converts local times and strings to instants in the zone. */
export function unifyTimeForms(binder: Binder, operands: readonly Operand[]): readonly Operand[] {
  const { zone, aggregates } = binder.context;
  const times = operands.filter(({ expression }) => expression.type === "timestamp");
  if (zone === undefined || !times.some(({ expression }) => formOf(expression, aggregates) === "moment"))
    return operands;
  return operands.map((operand) => {
    const { expression } = operand;
    if (expression.type === "timestamp") {
      const isMoment = formOf(expression, aggregates) === "moment";
      return isMoment ? operand : { ...operand, expression: momentOf(binder, expression, zone, operand) };
    }
    if (!isLiteral(expression) || typeof expression.value !== "string") return operand;
    const moment = parseInZone(expression.value, zone);
    return moment === undefined ? operand : { ...operand, expression: literalOf("timestamp", moment) };
  });
}

/** Marks `TIMESTAMP '…'` as a local time if the query has a zone and the literal has no offset. */
export const typedTime = (binder: Binder, text: string, constant: Expression): Expression =>
  binder.context.zone === undefined || hasOffset(text) ? constant : withForm(constant, "local");

/** Returns whether a zone always has the offset 0, so that nothing needs converting. */
const isUtc = ({ rules }: TimeZone): boolean => offsetsOf(rules).offsets.every((offset) => offset === 0n);

/** Returns undefined for UTC. Throws a QueryError for an unknown zone. */
export function zoneOf(sql: string, timeZone: string | undefined): TimeZone | undefined {
  if (timeZone === undefined) return undefined;
  const zone = timeZoneNamed(timeZone);
  if (zone !== undefined) return isUtc(zone) ? undefined : zone;
  throw new QueryError(
    "bad-literal",
    sql,
    0,
    `unknown time zone "${timeZone}"; pass one such as Europe/Berlin or +02:00`,
  );
}
