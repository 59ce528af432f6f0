/** Writes the scalar values of Parquet as JSON. The types are those of `LogicalTypes.md` in apache/parquet-format. */

import { isUtf8 } from "node:buffer";
import type { ParquetParsers } from "hyparquet";
import { succeeds } from "../../base/or-else.js";

const DAY_MS = 86_400_000;
/** A double preserves every decimal number with this many significant digits. */
const DOUBLE_DIGITS = 15;

const bufferOf = ({ buffer, byteOffset, length }: Uint8Array): Buffer => Buffer.from(buffer, byteOffset, length);

/** Omits the fraction and the zone. Returns undefined beyond the range of a Date, where DuckDB stores infinity. */
const isoSecond = (ms: number): string | undefined =>
  Math.abs(ms) > 1e8 * DAY_MS ? undefined : new Date(ms).toISOString().slice(0, -5);

const infinity = (sign: number | bigint): string => (sign < 0 ? "-infinity" : "infinity");

/** Returns a function that formats Unix times in units of 10^-digits seconds as ISO 8601. */
export function timestampFormatter(digits: number): (ticks: bigint) => string {
  const perSecond = 10n ** BigInt(digits);
  let lastSecond: bigint | undefined;
  let prefix: string | undefined;
  return (ticks) => {
    const fraction = ((ticks % perSecond) + perSecond) % perSecond;
    const second = (ticks - fraction) / perSecond;
    if (second !== lastSecond) prefix = isoSecond(Number(second) * 1000);
    lastSecond = second;
    return prefix === undefined ? infinity(ticks) : `${prefix}.${String(fraction).padStart(digits, "0")}Z`;
  };
}

/** The library's defaults return Dates, which have only milliseconds. */
export const TIME_PARSERS: Partial<ParquetParsers> = {
  timestampFromMilliseconds: timestampFormatter(3),
  timestampFromMicroseconds: timestampFormatter(6),
  timestampFromNanoseconds: timestampFormatter(9),
  dateFromDays: (days) => isoSecond(days * DAY_MS)?.slice(0, -9) ?? infinity(days),
};

/** Whole numbers get a fraction, so that they are not read as integers. JSON has neither NaN nor infinity. */
export function doubleJson(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? "null" : `"${value}"`;
  return Number.isInteger(value) ? value.toFixed(1) : String(value);
}

/** Uses the fewest digits that identify a 32-bit float: 0.1 rather than 0.10000000149011612. */
export function floatJson(value: number): string {
  for (let digits = 6; digits <= 9 && !Number.isInteger(value); digits += 1) {
    const rounded = Number(value.toPrecision(digits));
    if (Math.fround(rounded) === value) return doubleJson(rounded);
  }
  return doubleJson(value);
}

/** Bytes are big-endian two's complement. A fraction that a double would round becomes a string. */
export function decimalJson(stored: number | bigint | Uint8Array, scale: number): string {
  const unscaled =
    stored instanceof Uint8Array
      ? BigInt.asIntN(8 * stored.length, BigInt(`0x0${bufferOf(stored).toString("hex")}`))
      : BigInt(stored);
  if (scale === 0) return String(unscaled);
  const digits = String(unscaled < 0n ? -unscaled : unscaled);
  const padded = digits.padStart(scale + 1, "0");
  const text = `${unscaled < 0n ? "-" : ""}${padded.slice(0, -scale)}.${padded.slice(-scale)}`;
  return /[1-9]/.test(digits.slice(DOUBLE_DIGITS)) ? `"${text}"` : text;
}

/** Writes an ISO 8601 duration, such as `P1M2DT3.5S`. */
export function intervalJson(bytes: Uint8Array): string {
  const stored = bufferOf(bytes);
  return `"P${stored.readUInt32LE(0)}M${stored.readUInt32LE(4)}DT${stored.readUInt32LE(8) / 1000}S"`;
}

/** Embeds a JSON document on one line, with its numbers as written. Invalid JSON becomes a string. */
export function documentJson(bytes: Uint8Array): string {
  const text = bufferOf(bytes).toString();
  return succeeds(() => JSON.parse(text)) ? text.replace(/[\r\n]/g, " ") : valueJson(bytes);
}

/** Writes a value by its JavaScript type. Older writers store text as binary, so only other bytes become hexadecimal. */
export function valueJson(value: unknown): string {
  if (typeof value === "bigint") return String(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value ?? null);
  if (value instanceof Uint8Array) {
    return JSON.stringify(isUtf8(value) ? bufferOf(value).toString() : `0x${bufferOf(value).toString("hex")}`);
  }
  if (Array.isArray(value)) return `[${value.map(valueJson).join(",")}]`;
  const members = Object.entries(value).map(([key, member]) => `${JSON.stringify(key)}:${valueJson(member)}`);
  return `{${members.join(",")}}`;
}
