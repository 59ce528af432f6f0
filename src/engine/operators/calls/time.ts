/** Compiles date and time functions, and `status_class`. */

import type { Column } from "../../batches/batch.js";
import { PlanError } from "../../errors/plan-error.js";
import { storeZone } from "../../formats/steps/stored-zone.js";
import { FIXED_UNITS, TRUNCATION_UNITS } from "../../functions/scalar/time.js";
import { MONTHS_OF_UNITS } from "../../functions/scalar/time-differences.js";
import { finerUnit, timeFormatPieces } from "../../functions/scalar/time-format.js";
import { BUCKET_ORIGIN_MICROS } from "../../functions/scalar/time-parts.js";
import type { CallExpression, Expression } from "../../plan.js";
import { MICROS_PER_DAY } from "../../time/calendar.js";
import { literalText } from "../literals.js";
import {
  addColumn,
  argumentOf,
  type CallCompiler,
  type Compilation,
  callOf,
  integerOf,
  unaryKernel,
  unsupportedTypes,
} from "./call-compiler.js";
import { compileMemoized } from "./memoized.js";
import { joinColumns } from "./text-columns.js";

/** Weeks start on Monday, and 1970-01-05 was a Monday. */
const FIRST_MONDAY_MICROS = 4n * MICROS_PER_DAY;

/** Compiles `date_trunc(unit literal, time)`. */
function compileTruncation(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const unit = literalText(argumentOf(call, 0), "date_trunc");
  const time = compiler.compile(argumentOf(call, 1));
  const fixedMicros = unit === "week" ? 7n * MICROS_PER_DAY : (FIXED_UNITS.get(unit) ?? 0n);
  const originMicros = unit === "week" ? FIRST_MONDAY_MICROS : 0n;
  const months = MONTHS_OF_UNITS.get(unit) ?? 0;
  if (fixedMicros === 0n && months === 0) {
    const units = TRUNCATION_UNITS.join(", ");
    throw new PlanError("unsupported-function", `date_trunc does not support the unit "${unit}"; use one of: ${units}`);
  }
  return addColumn(compiler, "timestamp", (out, rows) =>
    batch.kernels.call.truncateTime(time.vector, fixedMicros, originMicros, months, out, rows),
  );
}

const truncated = (unit: string, time: Expression): CallExpression =>
  callOf("date_trunc", "timestamp", { kind: "literal", type: "string", value: unit }, time);

/** Returns the time of day, truncated to `unit`, as a timestamp on 1970-01-01. */
export const clockOf = (unit: string, time: Expression): Expression =>
  callOf("cast", "timestamp", callOf("sub", "interval", truncated(unit, time), truncated("day", time)));

export const dayOf = (time: Expression): Expression => truncated("day", time);

/** Compiles `date(time)`, which is the same as `time::date`. */
const compileDate: CallCompiler = (compiler, call) =>
  compileTruncation(compiler, truncated("day", argumentOf(call, 0)));

/** Compiles `time_bucket(width literal, time)`. */
function compileBucket(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const width = argumentOf(call, 0);
  if (width.kind !== "literal" || width.value === null) throw unsupportedTypes(call);
  const widthMicros = BigInt(width.value);
  const time = compiler.compile(argumentOf(call, 1));
  return addColumn(compiler, "timestamp", (out, rows) =>
    batch.kernels.call.truncateTime(time.vector, widthMicros, BUCKET_ORIGIN_MICROS, 0, out, rows),
  );
}

interface CountedPart {
  readonly unitMicros: bigint;
  readonly originMicros: bigint;
  readonly modulus: bigint;
}

/** Date parts that are a count of fixed units modulo a constant. */
const COUNTED_PARTS: ReadonlyMap<string, CountedPart> = new Map([
  ["hour", { unitMicros: 3_600_000_000n, originMicros: 0n, modulus: 24n }],
  ["minute", { unitMicros: 60_000_000n, originMicros: 0n, modulus: 60n }],
  ["second", { unitMicros: 1_000_000n, originMicros: 0n, modulus: 60n }],
  ["millisecond", { unitMicros: 1000n, originMicros: 0n, modulus: 60_000n }],
  ["microsecond", { unitMicros: 1n, originMicros: 0n, modulus: 60_000_000n }],
  // 1970-01-04 was a Sunday.
  ["dow", { unitMicros: MICROS_PER_DAY, originMicros: 3n * MICROS_PER_DAY, modulus: 7n }],
]);

/** Compiles `date_part(part literal, time)`. Calendar parts are memoized by day, because a log covers few days. */
function compilePart(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const part = literalText(argumentOf(call, 0), "date_part");
  const time = argumentOf(call, 1);
  const counted = COUNTED_PARTS.get(part);
  if (counted === undefined) {
    return compileMemoized(compiler, { ...call, arguments: [argumentOf(call, 0), dayOf(time)] });
  }
  const { unitMicros, originMicros, modulus } = counted;
  const { vector } = compiler.compile(time);
  return addColumn(compiler, "i64", (out, rows) =>
    batch.kernels.call.countTimeUnits(vector, unitMicros, originMicros, modulus, out, rows),
  );
}

/**
 * Compiles `strftime(time, format)`. It is memoized by minute, or by day and time of day, which have far fewer distinct
 * values than there are rows.
 */
function compileStrftime(compiler: Compilation, call: CallExpression): Column {
  const [time, format] = [argumentOf(call, 0), argumentOf(call, 1)];
  if (format.kind !== "literal" || format.value === null) return compileMemoized(compiler, call);
  const pieces = timeFormatPieces(String(format.value));
  const textOf = (pattern: string, moment: Expression): Column =>
    compileMemoized(compiler, { ...call, arguments: [moment, { ...format, value: pattern }] });
  const unit = pieces.map((piece) => piece.unit).reduce(finerUnit, "day");
  if (pieces.length < 2 || unit === "day" || unit === "hour" || unit === "minute") {
    return textOf(String(format.value), truncated(unit, time));
  }
  return pieces
    .map((piece) => textOf(piece.format, (piece.isClock ? clockOf : truncated)(piece.unit, time)))
    .reduce((left, right) => joinColumns(compiler, left, right));
}

/** Compiles a function that depends only on the date, memoized by day. */
const byDay: CallCompiler = (compiler, call) =>
  compileMemoized(compiler, { ...call, arguments: [dayOf(argumentOf(call, 0))] });

/** Compiles `local_time(time, zone, rules)` and its inverse, `moment_of`. */
const shifting =
  (kernel: "localTimes" | "utcTimes"): CallCompiler =>
  (compiler, call) => {
    const { batch } = compiler;
    const { address, count } = storeZone(batch, literalText(argumentOf(call, 2), call.function));
    const time = compiler.compile(argumentOf(call, 0));
    return addColumn(compiler, "timestamp", (out, rows) =>
      batch.kernels.call[kernel](time.vector, address, count, out, rows),
    );
  };

const microsOf = (time: Expression): Expression => callOf("epoch_us", "i64", time);

/** Counts the whole units in an integer number of microseconds. */
const unitsIn = (micros: Expression, unitMicros: bigint): Expression =>
  callOf("int_div", "i64", micros, integerOf(unitMicros));

const compileEpoch: CallCompiler = (compiler, call) => {
  const micros = callOf("cast", "f64", microsOf(argumentOf(call, 0)));
  return compiler.compile(callOf("div", "f64", micros, { kind: "literal", type: "f64", value: 1e6 }));
};

/** Compiles `date_diff` and `date_sub` for units up to a day. */
function compileDifference(compiler: Compilation, call: CallExpression): Column {
  const [unit, start, end] = [argumentOf(call, 0), argumentOf(call, 1), argumentOf(call, 2)];
  const name = unit.kind === "literal" ? String(unit.value) : "";
  const unitMicros = FIXED_UNITS.get(name);
  if (unitMicros === undefined) return compileMemoized(compiler, call);
  if (call.function === "date_sub") {
    return compiler.compile(unitsIn(callOf("sub", "i64", microsOf(end), microsOf(start)), unitMicros));
  }
  const boundaries = (time: Expression): Expression => unitsIn(microsOf(truncated(name, time)), unitMicros);
  return compiler.compile(callOf("sub", "i64", boundaries(end), boundaries(start)));
}

const STATUS_CLASSES = ["1xx", "2xx", "3xx", "4xx", "5xx"];

function compileStatusClass(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const status = compiler.compile(argumentOf(call, 0));
  const names = batch.storeSpans(STATUS_CLASSES.map((name) => new TextEncoder().encode(name)));
  const out = { ...batch.newColumn("string"), isInterned: true };
  compiler.addStep((rows) => batch.kernels.call.classifyStatus(status.vector, names, out.vector, rows));
  return out;
}

export const TIME: Readonly<Record<string, CallCompiler>> = {
  date: compileDate,
  date_trunc: compileTruncation,
  date_part: compilePart,
  date_diff: compileDifference,
  date_sub: compileDifference,
  date_text: byDay,
  dayname: byDay,
  epoch: compileEpoch,
  epoch_ms: (compiler, call) => compiler.compile(unitsIn(microsOf(argumentOf(call, 0)), 1000n)),
  epoch_us: (compiler, call) => ({ ...compiler.compile(argumentOf(call, 0)), type: "i64" }),
  monthname: byDay,
  last_day: byDay,
  strftime: compileStrftime,
  local_time: shifting("localTimes"),
  moment_of: shifting("utcTimes"),
  time_bucket: compileBucket,
  to_timestamp: unaryKernel("secondsToTimes"),
  status_class: compileStatusClass,
};
