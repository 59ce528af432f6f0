/** Chooses and measures the columns of the table, from its first lines. */

import { groupBy } from "../../../base/group-by.js";
import { parsePodPath } from "../../../job/pods.js";
import type { Line } from "../../explore/model.js";

/** The file, or the pod that it belongs to. */
export const FILE = "_file";
export const NEWEST_FIRST = "-_time";

const MAX_SUGGESTED = 6;
/** In characters: the suggested columns together, and any one column. */
const MAX_SUGGESTED_WIDTH = 70;
const MAX_WIDTH = 36;
/** A pod has three names, and gets the full width. */
const MAX_FILE_WIDTH = 20;
/** A field is suggested only if this share of the lines have it, and its values are short. */
const MIN_SHARE = 0.25;
const MAX_SUGGESTED_LENGTH = 28;
/** A value that this share of the lines have tells nothing, and two fields that agree this often are the same. */
const NEARLY_ALL = 0.95;
const NUMBER = /^-?\d+(?:\.\d+)?$/;
export const ROUTE_FIELD = /(?:^|[._])(?:route|path|url|uri|endpoint|operation)$/i;
const STATUS = /status(?:_?code)?$/i;

export interface Column {
  readonly name: string;
  /** The fraction of the lines that have it. */
  readonly share: number;
  /** In characters. */
  readonly width: number;
  readonly isNumeric: boolean;
  /** Set for a duration, whose cells have a bar. */
  readonly longest?: number | undefined;
  /** Whether its values tell lines apart, without being IDs or repeating the message. */
  readonly isTelling: boolean;
  /** Its value in each of the lines that have one. */
  readonly values: ReadonlyMap<Line, string>;
}

export const labelOf = (name: string): string => name.replace(/^_(?=(?:time|level|node|file|message)$)/, "");

export const valueIn = ({ fields }: Line, name: string): string | undefined =>
  fields?.find(([key]) => key === name)?.[1];

/** Returns the fields of the lines, the most frequent first. `fileOf` returns the text of the file column. */
export function columnsOf(
  lines: readonly Line[],
  durations: readonly string[],
  fileOf: (line: Line) => string,
): readonly Column[] {
  const cells = new Map<string, { readonly value: string; readonly line: Line }[]>();
  for (const line of lines) {
    for (const [name, value] of [[FILE, fileOf(line)] as const, ...(line.fields ?? [])]) {
      if (cells.get(name)?.push({ value, line }) === undefined) cells.set(name, [{ value, line }]);
    }
  }
  const columns = [...cells].map(([name, own]): Column => {
    const values = own.map(({ value }) => value);
    const [distinct, length] = [new Set(values).size, Math.max(...values.map((value) => value.length))];
    const [isNumeric, isDuration] = [values.every((value) => NUMBER.test(value)), durations.includes(name)];
    const isInMessage = 2 * own.filter(({ value, line }) => line.message.includes(value)).length > own.length;
    // A syslog host is often the node, which has a column of its own.
    const isNode = own.filter(({ value, line }) => value === line.node).length >= NEARLY_ALL * own.length;
    const isVaried =
      Math.max(...[...groupBy(values, (value) => value).values()].map(({ length }) => length)) <
      NEARLY_ALL * own.length;
    const isLabel = isVaried && 2 * distinct <= own.length && (name === FILE || length <= MAX_SUGGESTED_LENGTH);
    const maxWidth =
      name === FILE && (lines[0]?.container ?? parsePodPath(lines[0]?.file ?? "")) === undefined
        ? MAX_FILE_WIDTH
        : MAX_WIDTH;
    return {
      name,
      share: own.length / lines.length,
      // The header also has room for its arrow.
      width: Math.min(maxWidth, Math.max(labelOf(name).length + 2, length + Number(isDuration))),
      isNumeric,
      longest: isDuration && isNumeric ? Math.max(...values.map(Number)) : undefined,
      isTelling: isDuration || STATUS.test(name) || (isLabel && !isInMessage && !isNode),
      values: new Map(own.map(({ line, value }) => [line, isNumeric ? String(Number(value)) : value])),
    };
  });
  return columns.sort((left, right) => right.share - left.share);
}

const repeats = ({ values }: Column, other: Column): boolean =>
  [...values].filter(([line, value]) => other.values.get(line) === value).length >= NEARLY_ALL * values.size;

/** Whether many lines are in files that lack a column. Its empty cells would take the room of their messages. */
function isAbsentFromSomeFile({ values }: Column, files: Column): boolean {
  const having = new Set([...values.keys()].map((line) => files.values.get(line)));
  return [...files.values.values()].filter((file) => having.has(file)).length < NEARLY_ALL * files.values.size;
}

/** Returns the `leading` fields, such as those of an incident, and then frequent ones. `facets` break ties. */
export function suggestedColumns(
  all: readonly Column[],
  leading: readonly string[],
  facets: readonly string[],
  durations: readonly string[],
): readonly string[] {
  const [duration] = durations.flatMap((name) => all.filter((one) => one.name === name && one.share >= MIN_SHARE));
  const rankOf = (column: Column): number => {
    const { name } = column;
    if (leading.includes(name)) return leading.indexOf(name) - leading.length;
    if (name === FILE) return 0;
    if (column === duration || STATUS.test(name) || ROUTE_FIELD.test(name)) return 1;
    return 2 + (facets.includes(name) ? facets.indexOf(name) : facets.length);
  };
  const files = all.find(({ name }) => name === FILE);
  const candidates = all
    .filter((column) => column.share >= MIN_SHARE && (column.isTelling || leading.includes(column.name)))
    .filter((column) => rankOf(column) < 2 || files === undefined || !isAbsentFromSomeFile(column, files))
    .filter((column) => !durations.includes(column.name) || column === duration)
    .sort((left, right) => rankOf(left) - rankOf(right));
  const chosen: Column[] = [];
  for (const next of candidates) {
    const width = chosen.reduce((sum, one) => sum + one.width, next.width);
    const fits = chosen.length < MAX_SUGGESTED && width <= MAX_SUGGESTED_WIDTH;
    if (fits && !chosen.some((one) => repeats(next, one))) chosen.push(next);
  }
  const place = ({ name, isNumeric }: Column): number =>
    name === FILE ? 0 : name === duration?.name ? 3 : isNumeric ? 2 : 1;
  return chosen.sort((left, right) => place(left) - place(right)).map(({ name }) => name);
}

/** Returns the message of a line. That of a request ends with its status, unless the status has a column. */
export function messageIn(line: Line, columns: readonly Column[] | undefined): string {
  const { message, details, hasKeys } = line;
  const suffix = ` ${valueIn(line, "status")}`;
  const isRepeated = hasKeys === false && details !== "" && columns?.some(({ name }) => name === "status") === true;
  return isRepeated && message.endsWith(suffix) ? message.slice(0, -suffix.length) : message;
}

/** A quoted text, a pair such as `rt=0.25`, or a word. */
const DETAIL = /"(?:[^"\\]|\\.)*"|\S+/g;

/** Returns the details of a line without the values that have a column. */
export function detailsOf(line: Line, columns: readonly Column[] | undefined): string {
  const { details, fields, hasKeys } = line;
  if (columns === undefined || fields === undefined) return details;
  if (hasKeys)
    return fields
      .flatMap(([name, value]) => (columns.some((one) => one.name === name) ? [] : `${name}=${value}`))
      .join(" ");
  // A bare number is the size of a response, which equals another column only by chance.
  const isShown = (detail: string): boolean =>
    columns.some(({ name, isNumeric }) => {
      const value = valueIn(line, name);
      if (value === undefined) return false;
      return isNumeric ? Number(detail.split("=")[1]) === Number(value) : detail.replace(/^"|"$/g, "") === value;
    });
  return (details.match(DETAIL) ?? []).filter((detail) => !isShown(detail)).join(" ");
}

/** Describes a chosen field that none of the first lines has. */
export const absentColumn = (name: string): Column => ({
  name,
  share: 0,
  width: Math.min(MAX_WIDTH, Math.max(12, name.length + 2)),
  isNumeric: false,
  isTelling: false,
  values: new Map(),
});
