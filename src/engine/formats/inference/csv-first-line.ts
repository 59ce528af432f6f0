/** Decides whether the first line of a table has names or values, by comparing each of its cells with the column below. */

import type { RecordToken } from "../lines/tokens.js";

const EXAMINED_ROWS = 200;
/** Numbers, dates, addresses and most IDs. */
const VALUE = /[\d@]/;
/** A spreadsheet may have a column for each year. */
const YEAR = /^(?:19|20)\d\d$/;

/** A name such as `address2` or `Q1` has the shape of a value such as `user7`. */
const NUMBERED_NAME = /^([A-Za-z_ ]+)\d+$/;
const MISSING = /^(?:n\/?a|null|none|nan|-+|\?)$/i;
const PATH = /^(?:\/|[a-z]+:\/\/)/;
/** The last label tells a host from a nested name, such as `url.domain`. */
const DOMAIN = /^(?:[\w*-]+\.)+([a-z]{2,})$/;
/** Common names of columns. They decide only where the values do not. */
const LABEL =
  /(?:^|[ _.-])(?:(?:user|host|file)?name|id|user|account|role|group|team|host|server|service|region|country|ip|address|email|status|type|date|time|path|url|key)$/i;

/** `192.0.2.7` becomes `9.9.9.9`, `-3.5` becomes `9`, and `ada.k@example.com` becomes `@`. */
function shapeOf(text: string): string {
  if (/^[-+]?\d+(?:[.,]\d+)?$/.test(text)) return "9";
  if (/\S@\S/.test(text)) return "@";
  if (/^(?=.*\d)[\da-f:-]{8,}$/i.test(text)) return "hex";
  return text.replace(/[A-Za-z\x80-\xff]+/g, "a").replace(/\d+/g, "9");
}

/** `repeated` and `label` are weak evidence of a value and of a name: a column `user` may have the value `user`. */
type Verdict = "name" | "value" | "repeated" | "label" | "unknown";

function isHostAmong(first: string, values: readonly string[]): boolean {
  const last = DOMAIN.exec(first)?.[1];
  if (last === undefined || !values.some((value) => DOMAIN.test(value))) return false;
  return ["com", "org", "net"].includes(last) || values.some((value) => value.endsWith(`.${last}`));
}

function verdictOn(first: string, values: readonly string[]): Verdict {
  if (first === "" || MISSING.test(first) || values.length === 0) return "unknown";
  if (isHostAmong(first, values) || (PATH.test(first) && values.some((value) => PATH.test(value)))) return "value";
  const shape = shapeOf(first);
  if (VALUE.test(first) && values.some((value) => shapeOf(value) === shape)) {
    const stem = shape === "hex" ? undefined : NUMBERED_NAME.exec(first)?.[1];
    return stem === undefined || values.some((value) => value.startsWith(stem)) ? "value" : "unknown";
  }
  if (values.every((value) => VALUE.test(value))) return /^[-+]?\d/.test(first) ? "unknown" : "name";
  if (values.includes(first)) return "repeated";
  return LABEL.test(first) ? "label" : "unknown";
}

/** Whether the numbers in a line name the columns of a pivot table, as in `region,2025,2026` and `host,200,404,500`. */
function arePivotNames(numbers: readonly string[], hasLabel: boolean): boolean {
  const areYears = numbers.every((text) => YEAR.test(text));
  const ascend = numbers.every((text, at) => at === 0 || Number(text) > Number(numbers[at - 1]));
  return numbers.length > 1
    ? (areYears && new Set(numbers).size === numbers.length) || (hasLabel && ascend)
    : areYears && hasLabel;
}

/** Counts the columns in which the first line looks like a name, and like one of the values. All texts are Latin-1. */
export function judgeFirstLine(
  first: readonly RecordToken[],
  rows: readonly (readonly RecordToken[])[],
): { readonly names: number; readonly values: number } {
  const examined = rows.slice(0, EXAMINED_ROWS);
  const texts = first.map(({ text }) => text.trim());
  const columns = texts.map((_, at) => examined.map((row) => row[at]?.text.trim() ?? "").filter(Boolean));
  const verdicts = texts.map((text, at) => verdictOn(text, columns[at] ?? []));
  const count = (wanted: Verdict): number => verdicts.filter((verdict) => verdict === wanted).length;
  const numbers = texts.filter(
    (text, at) => verdicts[at] === "value" && /^\d+$/.test(text) && !columns[at]?.every((value) => YEAR.test(value)),
  );
  const pivots = arePivotNames(numbers, verdicts[0] === "label") ? numbers.length : 0;
  return { names: count("name"), values: count("value") - pivots + Math.max(0, count("repeated") - count("label")) };
}
