/** Chooses the field that holds how long a request took, and its unit, for each log. */

import { groupBy, groupsOf } from "../../base/group-by.js";
import { fileCondition, sqlName, sqlString } from "../../base/sql-text.js";
import { embeddedValuesOf } from "../../engine/front/formats.js";
import { EMBEDDED_PREFIX, fieldTerm } from "../../engine/front/search.js";
import type { ResultTable } from "../../job/result.js";
import type { RunQuery } from "../run-query.js";
import { type Duration, durationOf, durationsOf, type Field } from "./fields.js";
import { totalCount } from "./statistics.js";
import { textOf } from "./timeline.js";

/** These bound the length of a query. */
const MAX_FIELDS = 12;
const MAX_LISTED_FILES = 50;
const MAX_FILES = 50_000;
const MIN_SAMPLED = 10;
/** Up to 401 records. That is a prime, so that lines of equal length fall into different groups. */
export const TEXT_SAMPLE_SQL = `SELECT min_by(left(_raw, 2000), _offset % 997), min_by(left(coalesce(_message, _raw), 2000), _offset % 997)
  FROM records() GROUP BY _offset % 401`;
const MILLISECONDS = String.raw`\b(\d+(?:\.\d+)?) ?ms\b`;

/** SQL for the first number of milliseconds in a record's message. */
export const IN_MESSAGE = `CAST(nullif(regexp_extract(_message, ${sqlString(MILLISECONDS)}, 1), '') AS DOUBLE)`;

/** Rack and other application servers end a line of the Common Log Format with seconds, as in `"GET / HTTP/1.1" 200 14 0.0006`. */
const SECONDS_AFTER_BYTES = String.raw`" \d{3} (?:\d+|-) (\d{1,5}\.\d+)$`;
/** SQL for that time in milliseconds. */
export const AFTER_BYTES = `1000 * CAST(nullif(regexp_extract(_message, ${sqlString(SECONDS_AFTER_BYTES)}, 1), '') AS DOUBLE)`;

/** Which durations are read from the text of the records that have none of the fields. */
export interface TextDurations {
  readonly inMessage?: boolean;
  readonly afterBytes?: boolean;
}

export interface Timing {
  /** SQL for the duration in milliseconds, or NULL for a record that is not a timed request. */
  readonly sql: string;
  /** The only values of `_file` that have durations. Undefined if any file may have one in its text. */
  readonly files: readonly string[] | undefined;
  /** Returns text such as `duration_ms ≥ 512`. */
  describe(thresholdMs: number): string;
  /** Returns the search for the requests that took at least that long, or null if no search can select them. */
  search(thresholdMs: number): string | null;
}

/** A field, and the size of its numbers in each file that has any. */
export interface TimedField {
  readonly field: Field;
  readonly files: readonly FileMagnitude[];
}

interface FileMagnitude {
  readonly file: string;
  readonly node: string | null;
  readonly count: number;
  /** The geometric mean. It is 1 for text. */
  readonly typical: number;
}

/** Returns the fields that may hold a duration, the most likely first. `named` overrides them. `run` reads a part of the logs. */
export async function durationFieldsOf(run: RunQuery, columns: readonly Field[], named?: string): Promise<Field[]> {
  if (named !== undefined) return [columns.find(({ name }) => name === named) ?? { name: named, type: "f64" }];
  const among = (fields: readonly Field[]): Field[] =>
    durationsOf(fields).flatMap(({ name }) => fields.find((field) => field.name === name) ?? []);
  return [...among(columns), ...among(await numbersInText(run, columns))].slice(0, MAX_FIELDS);
}

/** Takes the result of {@link TEXT_SAMPLE_SQL}. Returns each field inside the text with its values. */
export function valuesInText({ rows }: ResultTable): readonly (readonly [name: string, values: readonly string[]])[] {
  const pairs = rows.flatMap(([raw, message]) => [...embeddedValuesOf({ raw: String(raw), message: String(message) })]);
  return [...groupBy(pairs, ([name]) => name)].map(([name, own]) => [name, own.map(([, value]) => value)]);
}

/** Returns the frequent fields inside the text that have numbers, as in `{"duration_ms":12}` or `took=1.2s`. */
async function numbersInText(run: RunQuery, columns: readonly Field[]): Promise<readonly Field[]> {
  const { table } = await run({ sql: TEXT_SAMPLE_SQL });
  return valuesInText(table).flatMap(([name, values]): Field | [] => {
    const isColumn = columns.some((column) => column.name.toLowerCase() === name.toLowerCase());
    if (isColumn || values.length < MIN_SAMPLED || !values.every((value) => /^[\d.]+ ?(?:[nu\u00b5m]?s)?$/.test(value)))
      return [];
    return values.some((value) => value.endsWith("s"))
      ? { name: EMBEDDED_PREFIX + name, type: "string", values }
      : { name, type: "f64" };
  });
}

/** Returns a query for {@link timedFieldsOf}. */
export function magnitudesSql(fields: readonly Field[]): string | undefined {
  const aggregates = fields.flatMap(({ name, type }) => {
    const column = sqlName(name);
    return [`count(${column})`, type === "string" ? "min(0)" : `avg(log2(abs(${column}) + 1e-3))`];
  });
  return fields.length === 0
    ? undefined
    : `SELECT _file, _node, ${aggregates.join(", ")} FROM records() GROUP BY 1, 2 ORDER BY 1, 2 LIMIT ${MAX_FILES}`;
}

/** Omits a field that only accompanies a more likely one, as `upstream_time` does with `request_time`. */
export function timedFieldsOf(fields: readonly Field[], { rows }: Pick<ResultTable, "rows">): readonly TimedField[] {
  const countsOf = (row: ResultTable["rows"][number]): number[] => fields.map((_, at) => Number(row[2 + 2 * at]));
  return fields.flatMap((field, index) => {
    const own = rows.filter((row) => Number(row[2 + 2 * index]) > 0);
    const isCovered = (counts: readonly number[]): boolean =>
      counts.slice(0, index).some((count) => count >= (counts[index] ?? 0));
    if (own.length > 0 && own.map(countsOf).every(isCovered)) return [];
    const files = own.map((row) => {
      const [count, logarithm] = row.slice(2 + 2 * index);
      return { file: String(row[0]), node: textOf(row[1]), count: Number(count), typical: 2 ** Number(logarithm) };
    });
    return { field, files };
  });
}

/** A field in one unit. `files` is undefined for the unit that most of its records have. */
interface Unit extends Duration {
  readonly files?: readonly FileMagnitude[];
}

/** The unit of most records comes last. */
function unitsOf({ field, files }: TimedField): readonly Unit[] {
  const [usual, ...others] = groupsOf(files, ({ typical }) => durationOf(field, typical).msPerUnit).toSorted(
    (left, right) => totalCount(right) - totalCount(left),
  );
  const rare = others.map((own) => ({ ...durationOf(field, own[0].typical), files: own.slice(0, MAX_LISTED_FILES) }));
  return [...rare, durationOf(field, usual?.[0].typical)];
}

function unitsSql(units: readonly Unit[]): string {
  const branches = units.map(({ files, sql }) =>
    files === undefined
      ? `ELSE ${sql}`
      : `WHEN ${files.map((one) => `(${fileCondition(one)})`).join(" OR ")} THEN ${sql}`,
  );
  return units.length > 1 ? `CASE ${branches.join(" ")} END` : (units[0]?.sql ?? "NULL");
}

/**
 * A record's duration is the first of the fields that it has, or else a number in its text. Without another source, that is the
 * milliseconds in its message. `condition` selects the requests.
 */
export function timingOf(fields: readonly TimedField[], condition?: string, inText: TextDurations = {}): Timing {
  const [units, { afterBytes = false }] = [fields.map(unitsOf), inText];
  const inMessages = inText.inMessage === true || (units.length === 0 && !afterBytes);
  const sources = [...units.map(unitsSql), ...(afterBytes ? [AFTER_BYTES] : []), ...(inMessages ? [IN_MESSAGE] : [])];
  const duration = sources.length > 1 ? `coalesce(${sources.join(", ")})` : sources.join();
  const hasValues = fields.some(({ files }) => files.length > 0);
  const shown = units.filter((_, index) => !hasValues || fields[index]?.files.length).flat();
  const paths = new Set(fields.flatMap(({ files }) => files.map(({ file }) => file)));
  const inUnit = (ms: number, { msPerUnit }: Duration): number => Number((ms / msPerUnit).toPrecision(3));
  return {
    sql: condition === undefined ? `(${duration})` : `CASE WHEN ${condition} THEN ${duration} END`,
    files: inMessages || afterBytes || paths.size === 0 || paths.size > MAX_LISTED_FILES ? undefined : [...paths],
    describe: (ms) =>
      [
        ...shown.map(
          (one) => `${one.name.replace(EMBEDDED_PREFIX, "")} ≥ ${one.isText ? `${ms} ms` : inUnit(ms, one)}`,
        ),
        ...(afterBytes ? [`seconds ≥ ${Number((ms / 1000).toPrecision(3))}`] : []),
        ...(inMessages ? [`milliseconds ≥ ${ms}`] : []),
      ].join(" or "),
    search(ms) {
      if (inMessages || afterBytes || shown.some(({ isText, files }) => isText || files)) return null;
      const terms = shown.map((one) => `${fieldTerm(one.name, "x").slice(0, -1)}>=${inUnit(ms, one)}`);
      return terms.length === 1 ? terms.join() : `(${terms.join(" OR ")})`;
    },
  };
}
