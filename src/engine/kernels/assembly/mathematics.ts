/** Functions of doubles. Their results are bit for bit those of functions/scalar, and are never -0. */

import { parsedDouble, isExact, parseDouble } from "./numbers";
import { copyNulls, f64At, i64At, isNull, setF64, setI64, setNull, spanAddress, spanLength, Vector } from "./vector";

/** The operators of `mapDoubles`. @sharedGroup DOUBLE_FUNCTION */
const ABS: u32 = 0;
const FLOOR: u32 = 1;
const CEIL: u32 = 2;
const TRUNC: u32 = 3;

export function mapDoubles(operator: u32, column: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const x = f64At(column, row);
    const value = operator == ABS ? abs(x) : operator == FLOOR ? floor(x) : operator == CEIL ? ceil(x) : trunc(x);
    setF64(out, row, value + 0.0);
  }
  copyNulls(column, out, rows);
}

@inline
function roundHalfUp(value: f64): f64 {
  const whole = floor(value);
  return whole + f64(value - whole >= 0.5);
}

/** Rounds half away from zero to a multiple of `divisor / factor`. One of the two is 1, and the other a power of ten. */
export function roundDoubles(column: Vector, factor: f64, divisor: f64, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const value = f64At(column, row);
    const scaled = (value * factor) / divisor;
    const rounded = copysign(roundHalfUp(abs(scaled)), scaled);
    setF64(out, row, isFinite(scaled) ? (rounded * divisor) / factor + 0.0 : value);
  }
  copyNulls(column, out, rows);
}

const MAX_SECONDS: f64 = 9223372036855;

/** Converts seconds since 1970 to timestamps, which are NULL beyond 64 bits of microseconds. */
export function secondsToTimes(column: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const seconds = f64At(column, row);
    const whole = floor(seconds);
    const isNear = abs(whole) <= MAX_SECONDS;
    const micros = isNear ? i64(whole) * 1_000_000 + i64(roundHalfUp((seconds - whole) * 1e6)) : 0;
    const hasWrapped = f64(micros) * whole < 0;
    setI64(out, row, micros);
    setNull(out, row, isNull(column, row) | u32(!isNear || hasWrapped));
  }
}

/**
 * Converts numbers that {@link parseDouble} reads exactly. With `hasUnits`, they may end in `s`, `ms`, `us`, `µs` or
 * `ns`, and are converted to seconds. The other live strings go to `rest`. Returns their count.
 */
export function stringsToDoubles(text: Vector, hasUnits: u32, live: usize, out: Vector, rest: Vector, rows: u32): u32 {
  let left: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const isWanted = isNull(text, row) == 0 && load<u8>(live + row) != 0;
    const span = isWanted ? u64(i64At(text, row)) : 0;
    const start = spanAddress(span);
    let end = start + spanLength(span);
    let perSecond: f64 = 1;
    if (hasUnits != 0 && end > start + 1 && load<u8>(end - 1) == 0x73) {
      const prefix = load<u8>(end - 2);
      const isMicroSign = end > start + 2 && load<u16>(end - 3) == 0xb5c2;
      perSecond = prefix == 0x6d ? 1e3 : prefix == 0x75 || isMicroSign ? 1e6 : prefix == 0x6e ? 1e9 : 1;
      end -= isMicroSign ? 3 : perSecond == 1 ? 1 : 2;
      // A duration has no exponent.
      for (let at = start; at < end; at++) if ((load<u8>(at) | 0x20) == 0x65) end = start;
    }
    const isDone = parseDouble(start, end) && isExact;
    setF64(out, row, parsedDouble / perSecond + 0.0);
    setNull(out, row, u32(!isDone));
    setI64(rest, row, span);
    setNull(rest, row, u32(!isWanted || isDone));
    left += u32(isWanted && !isDone);
  }
  return left;
}
