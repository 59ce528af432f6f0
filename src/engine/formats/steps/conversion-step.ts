/** A column of tokens to convert to typed values. */

import { unreachable } from "../../../base/assert.js";
import type { Column } from "../../batches/batch.js";
import { quantityOf } from "../../functions/scalar/quantity.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { VECTOR } from "../../kernels/layout.js";
import { layoutArguments } from "../../time/time-layouts.js";
import type { Conversion } from "../model/format.js";
import type { FieldContext } from "./field-context.js";

export interface Tokens {
  readonly tokens: Column;
  /** Token kinds, one byte per row, or 0 for plain text tokens. */
  readonly kinds: Address;
  /** Whether escapes follow CSV rather than JSON rules. */
  readonly isCsv: boolean;
}

/**
 * Fills a column, and returns the number of live rows whose token did not convert. Pass 0 for `live` to skip counting.
 */
export type ConversionStep = (rows: number, live: Address) => number;

export function conversionStep(
  context: FieldContext,
  { tokens, kinds, isCsv }: Tokens,
  conversion: Conversion,
  out: Column,
): ConversionStep {
  const { call } = context.batch.kernels;
  switch (conversion.type) {
    case "string": {
      const buffer = context.newBuffer();
      const arrays = conversion.hasByteArrays === true ? context.newBuffer() : undefined;
      return (rows) => {
        const target = buffer.take(Number(call.escapedBytes(tokens.vector, kinds, rows)));
        call.convertStrings(tokens.vector, kinds, isCsv ? 1 : 0, target, out.vector, rows);
        if (arrays !== undefined)
          call.decodeByteArrays(out.vector, kinds, arrays.take(Number(call.stringBytes(out.vector, rows))), rows);
        return 0;
      };
    }
    case "i64":
      return (rows, live) => call.convertIntegers(tokens.vector, kinds, live, out.vector, rows);
    case "bool":
      return (rows, live) => call.convertBools(tokens.vector, kinds, live, out.vector, rows);
    case "timestamp": {
      const { code, parameter } = layoutArguments(context.batch, conversion.layout);
      return (rows, live) => call.convertTimes(tokens.vector, kinds, code, parameter, live, out.vector, rows);
    }
    case "f64": {
      if (conversion.hasUnits === true) return durationStep(context, tokens, out);
      const convert = doubleStep(context, tokens, kinds, conversion.divisor ?? 1, out);
      const { wholeDivisor } = conversion;
      if (wholeDivisor === undefined) return convert;
      return (rows, live) => {
        const failures = convert(rows, live);
        call.divideIntegerTokens(tokens.vector, wholeDivisor, out.vector, rows);
        return failures;
      };
    }
    default:
      return unreachable(conversion);
  }
}

/** The kernel reads a number with one unit of up to a second. Rarer forms, such as `1m30s`, fall back to JavaScript. */
function durationStep({ batch }: FieldContext, tokens: Column, out: Column): ConversionStep {
  const { kernels } = batch;
  const rest = batch.newColumn("string");
  return (rows, live) => {
    if (kernels.call.stringsToDoubles(tokens.vector, 1, batch.live, out.vector, rest.vector, rows) === 0) return 0;
    const { view, bytes, texts } = kernels.memory;
    const addressOf = ({ vector }: Column, part: number): Address => view.getUint32(vector + part, true);
    const [spans, done] = [addressOf(rest, VECTOR.values), addressOf(rest, VECTOR.nulls)];
    let failures = 0;
    for (let row = 0; row < rows; row += 1) {
      if (bytes[done + row] !== 0) continue;
      const start = view.getUint32(spans + row * 8, true);
      const seconds = quantityOf(texts.toString("utf8", start, start + view.getUint32(spans + row * 8 + 4, true)));
      view.setFloat64(addressOf(out, VECTOR.values) + row * 8, seconds ?? 0, true);
      bytes[addressOf(out, VECTOR.nulls) + row] = Number(seconds === null);
      if (seconds === null && live !== 0) failures += 1;
    }
    return failures;
  };
}

const SLOW_SHIFT = 16;

/**
 * Numbers that the kernel cannot convert with a single rounding fall back to JavaScript, which always rounds correctly.
 */
function doubleStep(
  context: FieldContext,
  tokens: Column,
  kinds: Address,
  divisor: number,
  out: Column,
): ConversionStep {
  const { kernels } = context.batch;
  const slow = kernels.memory.allocate(context.batch.capacity * 4).address;
  return (rows, live) => {
    const outcome = kernels.call.convertDoubles(tokens.vector, kinds, divisor, live, out.vector, slow, rows);
    let failures = outcome % 2 ** SLOW_SHIFT;
    const slowCount = outcome >>> SLOW_SHIFT;
    const { view, bytes } = kernels.memory;
    const spans = view.getUint32(tokens.vector + VECTOR.values, true);
    const values = view.getUint32(out.vector + VECTOR.values, true);
    const nulls = view.getUint32(out.vector + VECTOR.nulls, true);
    for (let index = 0; index < slowCount; index += 1) {
      const row = view.getUint32(slow + index * 4, true);
      const start = view.getUint32(spans + row * 8, true);
      const end = start + view.getUint32(spans + row * 8 + 4, true);
      const value = Number(Buffer.from(bytes.subarray(start, end)).toString("latin1")) / divisor;
      const isValid = Number.isFinite(value);
      view.setFloat64(values + row * 8, isValid ? value : 0, true);
      bytes[nulls + row] = isValid ? 0 : 1;
      if (!isValid && live !== 0 && bytes[live + row] === 1) failures += 1;
    }
    return failures;
  };
}
