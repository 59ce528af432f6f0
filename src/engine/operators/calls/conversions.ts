/** Compiles CAST, `quantity` and `pack`. A value that does not convert becomes NULL and counts as a malformed field. */

import type { Column } from "../../batches/batch.js";
import { ScratchBuffer } from "../../batches/scratch-buffer.js";
import { checkStringLength } from "../../errors/scalar-error.js";
import { hasKernel } from "../../functions/catalog.js";
import { BATCH_ROWS, OUTPUT_TYPE } from "../../kernels/layout.js";
import type { CallExpression, Expression } from "../../plan.js";
import { addColumn, argumentOf, type CallCompiler, type Compilation, callOf } from "./call-compiler.js";
import { compileMemoized, compileWithRest } from "./memoized.js";
import { END, joinColumns, repaired, sliceColumn } from "./text-columns.js";
import { clockOf, dayOf } from "./time.js";

const isInteger = (type: string): boolean => type === "i64" || type === "timestamp" || type === "interval";

/** Length of the smallest i64, including its sign. */
const MAX_INTEGER_BYTES = 20;

function writeIntegers(compiler: Compilation, integers: Column): Column {
  const buffer = new ScratchBuffer(compiler.batch);
  return addColumn(compiler, "string", (out, rows) => {
    const target = buffer.take(BATCH_ROWS * MAX_INTEGER_BYTES);
    compiler.batch.kernels.call.writeIntegers(integers.vector, target, out, rows);
  });
}

/** Lengths of the time and date parts of a formatted timestamp. */
const CLOCK_LENGTH = "00:00:00".length;
const DATE_LENGTH = "1970-01-01 ".length;

/**
 * Formats `2024-01-31 12:30:59`. The date and the time of day are memoized separately, because each has few distinct
 * values.
 */
function writeTimes(compiler: Compilation, call: CallExpression, time: Expression): Column {
  const textOf = (moment: Expression): Column => compileMemoized(compiler, { ...call, arguments: [moment] });
  const date = sliceColumn(compiler, textOf(dayOf(time)), 0, -CLOCK_LENGTH);
  const clock = sliceColumn(compiler, textOf(clockOf("microsecond", time)), DATE_LENGTH, END);
  return joinColumns(compiler, date, clock);
}

/** Compiles a cast from a string to a double, or `quantity`, which also accepts durations. */
function compileNumber(compiler: Compilation, call: CallExpression): Column {
  const { live, kernels } = compiler.batch;
  const text = compiler.compile(argumentOf(call, 0));
  const hasUnits = call.function === "quantity" ? 1 : 0;
  return compileWithRest(compiler, call, (out, rest, rows) =>
    kernels.call.stringsToDoubles(text.vector, hasUnits, live, out, rest, rows),
  );
}

/** A number with its quotes and its separator. */
const MAX_CELL_BYTES = MAX_INTEGER_BYTES + 3;
/** A control character becomes `\u0001`. */
const MAX_ESCAPE_BYTES = 6;

function compilePack(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const { stringBytes, packColumns } = batch.kernels.call;
  const columns = call.arguments
    .map((argument) => compiler.compile(argument))
    .map((column) => (column.type === "string" ? repaired(compiler, column) : column));
  const texts = columns.filter(({ type }) => type === "string");
  const stored = batch.storeWords(columns.flatMap(({ vector, type }) => [vector, OUTPUT_TYPE[type]]));
  const buffer = new ScratchBuffer(batch);
  return addColumn(compiler, "string", (out, rows) => {
    const textBytes = texts.reduce((sum, { vector }) => sum + Number(stringBytes(vector, rows)), 0);
    checkStringLength("pack", textBytes, rows);
    const target = buffer.take(rows * (columns.length * MAX_CELL_BYTES + 1) + MAX_ESCAPE_BYTES * textBytes);
    packColumns(stored, columns.length, batch.live, target, out, rows);
  });
}

function compileCast(compiler: Compilation, call: CallExpression): Column {
  const { batch } = compiler;
  const kernels = batch.kernels.call;
  const argument = argumentOf(call, 0);
  if (call.type === "string" && argument.type === "timestamp") return writeTimes(compiler, call, argument);
  if (call.type === "string" && argument.type === "i64") return writeIntegers(compiler, compiler.compile(argument));
  if (call.type === "f64" && argument.type === "string") return compileNumber(compiler, call);
  if (!hasKernel(call)) return compileMemoized(compiler, call);
  const from = compiler.compile(argument);
  if (from.type === call.type) return from;
  if (isInteger(from.type) && isInteger(call.type)) return { type: call.type, vector: from.vector };
  if (from.type === "bool" && call.type === "f64")
    return compiler.compile(callOf("cast", "f64", callOf("cast", "i64", argument)));
  if (from.type === "bool" || call.type === "f64") {
    const widen = from.type === "bool" ? kernels.boolsToIntegers : kernels.integersToDoubles;
    return addColumn(compiler, call.type, (out, rows) => widen(from.vector, out, rows));
  }
  // The other casts with a kernel are those of doubles and strings to integers.
  const convert = from.type === "f64" ? kernels.doublesToIntegers : kernels.stringsToIntegers;
  const out = batch.newColumn(call.type);
  compiler.addStep((rows, failures) => {
    failures.malformedFields += convert(from.vector, batch.live, out.vector, rows);
  });
  return out;
}

export const CONVERSIONS: Readonly<Record<string, CallCompiler>> = {
  cast: compileCast,
  quantity: compileNumber,
  pack: compilePack,
};
