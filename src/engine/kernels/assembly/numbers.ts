/** Scalar parsers for numbers of any length. */

import { POWERS } from "./decimals";

/** Result of the last {@link parseInteger} call. */
export let parsedInteger: i64 = 0;

/** Parses digits with an optional minus sign. Returns false if they are invalid or do not fit in an i64. */
export function parseInteger(start: usize, end: usize): bool {
  const isNegative = start < end && load<u8>(start) == 0x2d;
  let at = start + usize(isNegative);
  if (at >= end) return false;
  let value: u64 = 0;
  while (at < end) {
    const digit = u32(load<u8>(at)) - 0x30;
    if (digit > 9 || value > 922337203685477580) return false;
    value = value * 10 + digit;
    at++;
  }
  parsedInteger = isNegative ? 0 - i64(value) : i64(value);
  return value <= <u64>i64.MAX_VALUE + u64(isNegative);
}

/** Result of the last {@link parseDouble} call. Valid only if {@link isExact} is set. */
export let parsedDouble: f64 = 0;
/** Whether the number could be converted with a single rounding. */
export let isExact: bool = false;
/** Whether the number had neither a decimal point nor an exponent. */
export let isIntegerSyntax: bool = false;

/** Parses a number such as `-123.45e-6`. Returns false if it is invalid. */
export function parseDouble(start: usize, end: usize): bool {
  const isNegative = start < end && load<u8>(start) == 0x2d;
  let at = start + usize(isNegative);
  let mantissa: u64 = 0;
  let scale: i32 = 0;
  isExact = true;
  const firstDigit = at;
  while (at < end && u32(load<u8>(at)) - 0x30 < 10) {
    if (mantissa > 900719925474098) isExact = false;
    mantissa = mantissa * 10 + (load<u8>(at) - 0x30);
    at++;
  }
  if (at == firstDigit) return false;
  isIntegerSyntax = at == end;
  if (at < end && load<u8>(at) == 0x2e) {
    const point = at;
    at++;
    while (at < end && u32(load<u8>(at)) - 0x30 < 10) {
      if (mantissa > 900719925474098) isExact = false;
      mantissa = mantissa * 10 + (load<u8>(at) - 0x30);
      at++;
    }
    if (at == point + 1) return false;
    scale = i32(point + 1) - i32(at);
  }
  if (at < end && (load<u8>(at) | 0x20) == 0x65) {
    at++;
    const isNegativeExponent = at < end && load<u8>(at) == 0x2d;
    if (at < end && (isNegativeExponent || load<u8>(at) == 0x2b)) at++;
    if (at >= end) return false;
    let exponent: i32 = 0;
    while (at < end && u32(load<u8>(at)) - 0x30 < 10) {
      if (exponent < 100000) exponent = exponent * 10 + i32(load<u8>(at) - 0x30);
      at++;
    }
    scale += isNegativeExponent ? 0 - exponent : exponent;
  }
  if (at != end) return false;
  if (scale < -22 || scale > 22) isExact = false;
  if (isExact) {
    const value = f64(mantissa);
    const power = load<f64>(POWERS + (usize(scale < 0 ? 0 - scale : scale) << 3));
    const magnitude = scale < 0 ? value / power : value * power;
    parsedDouble = isNegative ? -magnitude : magnitude;
  }
  return true;
}
