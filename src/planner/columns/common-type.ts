/** Chooses the one type that a column has in a result, if the logs of a query give it several. */

import { type OwnColumn, valueTypeOf, widerType } from "../../engine/front/formats.js";
import { type GuessedType, isWrittenTimes, type TextContent } from "../../engine/plan.js";

export interface CommonType {
  readonly type: GuessedType;
  /** Replaces the content that `type` implies. */
  readonly holds?: TextContent;
  /** Whether it is the type that a format declares. */
  readonly isDeclared: boolean;
}

const NUMERIC: readonly GuessedType[] = ["i64", "f64", "numbers", "decimals"];

/** Whether values such as `1,500` and `03/04/2026` prevent a conversion. */
export const isAmbiguous = (type: GuessedType): boolean => type === "commas" || type === "dates";

/** Returns the order in which values of a type are sorted, or undefined if it has no values. */
export function orderOf(type: GuessedType | TextContent): "number" | "time" | "text" | undefined {
  if (type === "nothing") return undefined;
  if (NUMERIC.some((one) => one === type)) return "number";
  return type === "timestamp" || type === "times" || isWrittenTimes(type) ? "time" : "text";
}

/** Returns a type that fits the values of all logs. An access log's `status` becomes text beside a log that has `"status":"ok"`. */
export function commonTypeOf(name: string, columns: readonly OwnColumn[]): CommonType {
  const widest = (some: readonly OwnColumn[]): GuessedType =>
    [...new Set(some.map(({ type }) => type))].sort().reduce((left, right) => widerType(left, right));
  const declarers = columns.filter((own) => own.origin === "declared" && own.name === name);
  const declared = declarers[0]?.type;
  if (declared !== undefined && declarers.every(({ type }) => type === declared)) {
    const isText = valueTypeOf(declared) === "string";
    // The numbers of other logs can still be added up.
    const hasValues = declared === "string" && columns.some((own) => NUMERIC.includes(own.type));
    if (isText || widest(columns) === declared)
      return { type: declared, ...(hasValues && { holds: "codes" }), isDeclared: true };
  }
  // The content determines the order, and so `min` and `max`.
  const isTime = /^_?time$/.test(name) && columns.some(({ type }) => type === "timestamp");
  const type = widest(columns);
  const hasNumbers = type === "ids" && columns.some((own) => NUMERIC.includes(own.type));
  const holds = isTime && valueTypeOf(type) === "string" ? "times" : hasNumbers ? "codes" : undefined;
  return { type, ...(holds && { holds }), isDeclared: false };
}
