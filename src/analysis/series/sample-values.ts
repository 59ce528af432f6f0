/**
 * Finds the values worth counting. A value can only matter if many matches have it, so a sample names the candidates.
 * Memory does not depend on how many values a field has.
 */

import { groupsOf } from "../../base/group-by.js";
import { sqlString } from "../../base/sql-text.js";
import { embeddedValuesOf } from "../../engine/front/formats.js";
import type { ResultColumn, Value } from "../../job/result.js";
import { filesSql, limitsOf, scopeOfAll } from "../run-named.js";
import type { RunQuery } from "../run-query.js";
import { whereClause } from "./buckets.js";
import { columnDimensions, type Dimension, type FieldValue, type LogFile, textValuesOf } from "./dimensions.js";
import { IDENTITY_DIMENSIONS, isIdentity } from "./identity.js";
import { sum } from "./statistics.js";
import { windowSql } from "./time-windows.js";
import { textOf } from "./timeline.js";
import type { TimeWindow, WhyRequest } from "./why-model.js";

/** A value that 5% of the matches have is a candidate with a probability above 99.9%. */
export const SAMPLE_SIZE = 600;
const MIN_SAMPLE_SHARE = 0.02;
const MIN_SAMPLE_COUNT = 3;
const MAX_VALUES = 8;
const MAX_VALUE_LENGTH = 300;
/** A job has at most 100 additional queries. */
const MAX_DIMENSIONS = 60;
/** Each of these costs a regular expression per record. */
const MAX_TEXT_DIMENSIONS = 10;
/** The characters of a record in which values are looked for. The search is quadratic in the worst case. */
const MAX_TEXT = 2000;
/** A sample of less than this share is drawn before any field is parsed. */
const SELECTIVE = 0.25;
/** A pseudorandom number for each record of a file, from 0 up to `SHUFFLE_RANGE`. */
const SHUFFLE_RANGE = 1_000_003;
const SHUFFLED = `((_offset + 1) % ${SHUFFLE_RANGE} * 618041 % ${SHUFFLE_RANGE})`;

/** Returns a condition for about one record in `stride`. Scans parse the other fields only of those that pass it. */
export const sampledSql = (stride: number): string => `${SHUFFLED} < ${Math.ceil(SHUFFLE_RANGE / stride)}`;

/** The logs of an analysis. */
export interface Logs extends Pick<WhyRequest, "skipFields"> {
  /** Reads only the time range of the request. */
  readonly run: RunQuery;
  readonly columns: readonly ResultColumn[];
  readonly files: readonly LogFile[];
}

/** Records that get a sample of their own. */
export interface Stratum {
  readonly condition: string;
  readonly window: TimeWindow;
  /** An estimate of their number. A lower one makes the scan slower, and a higher one the sample smaller. */
  readonly records: number;
  readonly size: number;
  /** Whether to return rare values too: those of columns that three records of the sample have. */
  readonly isExhaustive?: boolean;
  /** The only values of `_file` that can have such records. The default is all files. */
  readonly files?: readonly string[] | undefined;
}

export interface Candidates {
  readonly dimension: Dimension;
  readonly values: readonly string[];
}

/** Returns the frequent values of each stratum. Scans once. */
export async function sampleValues(
  logs: Logs,
  strata: readonly Stratum[],
): Promise<readonly (readonly Candidates[])[]> {
  if (strata.length === 0) return [];
  const { run, columns, files, skipFields = [] } = logs;
  const dimensions = [...IDENTITY_DIMENSIONS, ...columnDimensions(columns, files)].filter(
    (one) => isIdentity(one) || !skipFields.includes(one.field),
  );
  const members = strata.map(({ condition, window }) => `(${windowSql(window)} AND ${condition})`);
  const cutoffs = strata.map(({ records, size }) => Math.ceil(SHUFFLE_RANGE * Math.min(1, size / records)));
  const chosen = members.map((member, index) => `(${SHUFFLED} < ${cutoffs[index]} AND ${member})`);
  // If an estimate is too low, the limit must not starve the other strata.
  const ranks = chosen.map((test, index) => `WHEN ${test} THEN ${SHUFFLED} * ${SHUFFLE_RANGE} / ${cutoffs[index]}`);
  const select = [
    ...chosen,
    `left(_raw, ${MAX_TEXT})`,
    `left(_message, ${MAX_TEXT})`,
    ...dimensions.map(({ sql, ofPath }) => (ofPath === undefined ? sql : "_file")),
  ];
  // The scan evaluates this first. Where the offset alone rejects most records, it needs no field.
  const coarse = chosen.map((test, index) =>
    (cutoffs[index] ?? 0) < SELECTIVE * SHUFFLE_RANGE ? `${SHUFFLED} < ${cutoffs[index]}` : test,
  );
  const scope = scopeOfAll(strata.map(({ window, files }) => ({ ...window, files })));
  const clauses = `FROM records() ${whereClause(filesSql(scope), coarse.join(" OR "), chosen.join(" OR "))}
    ORDER BY CASE ${ranks.join(" ")} END LIMIT ${sum(strata.map(({ size }) => size))}`;
  const { rows } = (await run({ sql: `SELECT ${select.join(", ")} ${clauses}`, ...limitsOf(scope) })).table;
  const names = new Set(columns.flatMap(({ name }) => [name, name.slice(name.lastIndexOf(".") + 1)]));
  const embedded = rows.map((row) =>
    embeddedValuesOf({ raw: String(row[strata.length]), message: String(row[strata.length + 1]) }),
  );
  const hasFields = embedded.some((fields) => [...fields.keys()].some((name) => !names.has(name)));
  const usable = hasFields ? embedded : [];
  const records = rows.map((row, index) => ({
    row,
    ...valuesOf(row.slice(strata.length), dimensions, names, usable[index]),
  }));
  return strata.map(({ isExhaustive }, index) => {
    const sample = records.filter(({ row }) => row[index] === true);
    return candidatesIn(sample, dimensions, isExhaustive === true);
  });
}

interface SampledRecord {
  readonly inColumns: readonly FieldValue[];
  readonly inText: readonly FieldValue[];
}

const valuesOf = (
  [raw, message, ...cells]: readonly Value[],
  dimensions: readonly Dimension[],
  names: ReadonlySet<string>,
  embedded: ReadonlyMap<string, string> = new Map(),
): SampledRecord => ({
  inColumns: dimensions.flatMap((dimension, index) => {
    const value = textOf(cells[index]);
    return value === null ? [] : { dimension, value: dimension.ofPath?.(value) ?? value };
  }),
  inText: textValuesOf(String(raw), String(message), names, embedded),
});

function candidatesIn(
  sample: readonly SampledRecord[],
  dimensions: readonly Dimension[],
  isExhaustive: boolean,
): readonly Candidates[] {
  const minCount = Math.max(MIN_SAMPLE_COUNT, MIN_SAMPLE_SHARE * sample.length);
  const inColumns = sample.flatMap((record) => record.inColumns);
  const inText = sample.flatMap((record) => record.inText);
  const found = isExhaustive ? categoriesIn(inColumns, minCount) : frequent(inColumns, minCount);
  const keys = frequent(
    inText.filter(({ dimension }) => dimension.field !== "text"),
    minCount,
  );
  const known = new Set([...found, ...keys].flatMap(({ values }) => values));
  const words = frequent(
    inText.filter(({ dimension, value }) => dimension.field === "text" && !known.has(value)),
    Math.max(minCount, sample.length / 5),
  );
  const ordered = found
    .slice(0, MAX_DIMENSIONS)
    .sort((left, right) => dimensions.indexOf(left.dimension) - dimensions.indexOf(right.dimension));
  return [...ordered, ...[...keys, ...words].slice(0, MAX_TEXT_DIMENSIONS)];
}

/** Returns the dimensions that have several values, one of which is frequent, with their rare values too. */
function categoriesIn(occurrences: readonly FieldValue[], minCount: number): readonly Candidates[] {
  const dimensions = new Set(frequent(occurrences, minCount).map(({ dimension }) => dimension));
  return frequent(occurrences, MIN_SAMPLE_COUNT, 4 * MAX_VALUES).filter(
    ({ dimension, values }) => dimensions.has(dimension) && values.length > 1,
  );
}

/** Returns the dimensions that have frequent values, with the most frequent first. */
function frequent(occurrences: readonly FieldValue[], minCount: number, maxValues = MAX_VALUES): readonly Candidates[] {
  const usable = occurrences.filter(({ value }) => value.trim() !== "" && value.length <= MAX_VALUE_LENGTH);
  // SQL text cannot express invalid UTF-8, which a sample shows as U+FFFD.
  const kept = groupsOf(usable, ({ dimension }) => dimension.sql)
    .flatMap((own) => groupsOf(own, ({ value }) => value))
    .filter((own) => own.length >= minCount && !/[\n\0\uFFFD]/.test(own[0].value))
    .sort((left, right) => right.length - left.length);
  return united(kept.map(([{ dimension, value }]) => ({ dimension, values: [value] }))).map(({ dimension, values }) => {
    return { dimension, values: values.slice(0, maxValues) };
  });
}

/** Returns each dimension once, with all of its values, in the order of first occurrence. */
function united(lists: readonly Candidates[]): readonly Candidates[] {
  const groups = groupsOf(lists, ({ dimension }) => dimension.sql);
  return groups.map((own) => ({ ...own[0], values: [...new Set(own.flatMap(({ values }) => values))] }));
}

/** Unites the candidates of several samples, within the limits of one scan. Earlier samples take precedence. */
export const unionOf = (samples: readonly (readonly Candidates[])[]): readonly Candidates[] =>
  united(samples.flat()).slice(0, MAX_DIMENSIONS + MAX_TEXT_DIMENSIONS);

/** SQL for a record's value if that is a candidate, and NULL otherwise. */
export const candidateSql = ({ dimension: { sql }, values }: Candidates): string =>
  `CASE WHEN ${sql} IN (${values.map(sqlString).join(", ")}) THEN ${sql} END`;
