/** Chooses the one type that a column has in a result, if the logs of a query give it several. */

import { type OwnColumn, valueTypeOf, widerType } from "../../engine/front/formats.js";
import { type GuessedType, isWrittenTimes, type TextContent } from "../../engine/plan.js";

export interface CommonType {
  readonly type: GuessedType;
  /** Replaces the content that `type` implies. */
  readonly holds?: TextContent;
  /** Whether it is the type that a format declares. */
  readonly isDeclared: boolean;
  /** Whether a log's values of this column are likely to be NULL in this type. */
  loses(own: OwnColumn): boolean;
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

/**
 * The type that a format declares prevails, so that the `status` of an access log stays an integer. A restricted node could hide
 * values that way, so a type that only such nodes declare prevails only if the other logs fit it. Otherwise the type is widened.
 */
export function commonTypeOf(
  name: string,
  columns: readonly (OwnColumn & { readonly isTrusted: boolean; readonly hasUnits: boolean })[],
): CommonType {
  const widest = (some: readonly OwnColumn[]): GuessedType =>
    [...new Set(some.map(({ type }) => type))].sort().reduce((left, right) => widerType(left, right));
  const declarers = columns.filter((own) => own.origin === "declared" && own.name === name);
  const trusted = declarers.filter(({ isTrusted }) => isTrusted);
  if (declarers.length > 0) {
    const prevailing = trusted.length > 0 ? trusted : declarers;
    const type = widest(prevailing);
    const withUnits = columns.flatMap((own) => (own.hasUnits ? own.type : []));
    const fitting = (FITTING[type] ?? []).filter((one) => !withUnits.includes(one));
    const loses = (own: OwnColumn): boolean =>
      valueTypeOf(type) !== "string" &&
      ![type, "nothing"].includes(own.type) &&
      !(fitting.includes(own.type) && (own.sampled === undefined || valueTypeOf(own.type) !== "string"));
    if (prevailing.every((own) => own.type === type) && (trusted.length > 0 || !columns.some(loses))) {
      // The numbers of other logs can still be added up.
      const hasValues = type === "string" && columns.some((own) => NUMERIC.includes(own.type));
      return {
        type,
        ...(hasValues && { holds: "codes" }),
        isDeclared: true,
        loses,
      };
    }
  }
  // The content determines the order, and so `min` and `max`.
  const isTime = /^_?time$/.test(name) && columns.some(({ type }) => type === "timestamp");
  const type = widest(columns);
  const hasNumbers = type === "ids" && columns.some((own) => NUMERIC.includes(own.type));
  const holds = isTime && valueTypeOf(type) === "string" ? "times" : hasNumbers ? "codes" : undefined;
  return { type, ...(holds && { holds }), isDeclared: false, loses: () => false };
}
