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

/** The inferred types whose values usually convert to each declared one. */
const FITTING: Readonly<Partial<Record<GuessedType, readonly GuessedType[]>>> = {
  i64: ["i64", "numbers"],
  f64: NUMERIC,
  timestamp: ["timestamp", "times"],
  bool: ["bool", "truths"],
};

interface LogColumn extends OwnColumn {
  /** Whether strings such as `"200"` may be read in a declared type. Then a scan must report each value that does not convert. */
  readonly mayConvert: boolean;
}

/** A column that a scan has widened has `sampled`, so some of its strings are known not to convert. */
function fits(own: LogColumn, declared: GuessedType): boolean {
  if (valueTypeOf(declared) === "string" || own.type === declared || own.type === "nothing") return true;
  const converts = valueTypeOf(own.type) !== "string" || (own.mayConvert && own.sampled === undefined);
  return converts && FITTING[declared]?.includes(own.type) === true;
}

/**
 * Returns a type that fits the values of all logs. The `status` of an access log stays an integer beside `"status":"200"`, and
 * becomes text beside `"status":"ok"`.
 */
export function commonTypeOf(name: string, columns: readonly LogColumn[]): CommonType {
  const widest = (some: readonly OwnColumn[]): GuessedType =>
    [...new Set(some.map(({ type }) => type))].sort().reduce((left, right) => widerType(left, right));
  const declarers = columns.filter((own) => own.origin === "declared" && own.name === name);
  const declared = declarers[0]?.type;
  if (declared !== undefined && declarers.every(({ type }) => type === declared)) {
    // The numbers of other logs can still be added up.
    const hasValues = declared === "string" && columns.some((own) => NUMERIC.includes(own.type));
    if (columns.every((own) => fits(own, declared)))
      return { type: declared, ...(hasValues && { holds: "codes" }), isDeclared: true };
  }
  // The content determines the order, and so `min` and `max`.
  const isTime = /^_?time$/.test(name) && columns.some(({ type }) => type === "timestamp");
  const type = widest(columns);
  const hasNumbers = type === "ids" && columns.some((own) => NUMERIC.includes(own.type));
  const holds = isTime && valueTypeOf(type) === "string" ? "times" : hasNumbers ? "codes" : undefined;
  return { type, ...(holds && { holds }), isDeclared: false };
}
