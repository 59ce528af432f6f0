/** Formats values as text and JSON, consistently across output formats. */

import type { ResultColumn, Value } from "../../job/result.js";
import { isoTimestamp } from "../time/calendar.js";

/** Formats a value as plain text. NULL becomes the empty string. */
export function plainText(value: Value, type: ResultColumn["type"]): string {
  if (value === null) return "";
  if (typeof value === "bigint" && type === "timestamp") return isoTimestamp(value);
  return String(value);
}

/**
 * Formats a value as JSON. Integers keep all their digits, timestamps use ISO 8601, and non-finite doubles become
 * strings.
 */
export function jsonText(value: Value, type: ResultColumn["type"]): string {
  if (typeof value === "bigint") return type === "timestamp" ? `"${isoTimestamp(value)}"` : value.toString();
  if (typeof value === "number" && !Number.isFinite(value)) return `"${value}"`;
  return JSON.stringify(value);
}

export const isNumeric = (type: ResultColumn["type"]): boolean => type === "i64" || type === "f64";
