/**
 * Finds the values worth counting. A value can only matter if many matches have it, so a sample names the candidates.
 * Memory does not depend on how many values a field has.
 */

import { groupBy, groupsOf } from "../../base/group-by.js";
import { sqlString } from "../../base/sql-text.js";
import { embeddedValuesOf } from "../../engine/front/formats.js";
import type { ResultColumn, Value } from "../../job/result.js";
import type { RunQuery } from "../run-query.js";
import { columnDimensions, type Dimension, type FieldValue, type LogFile, textValuesOf } from "./dimensions.js";
import { drawSamples, type Stratum } from "./draw-samples.js";
import { IDENTITY_DIMENSIONS, isIdentity } from "./identity.js";
import type { Part } from "./origins-query.js";
import { textOf } from "./timeline.js";
import type { WhyRequest } from "./why-model.js";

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

/** The logs of an analysis. */
export interface Logs extends Pick<WhyRequest, "skipFields"> {
  /** Reads only the time range of the request. */
  readonly run: RunQuery;
  readonly columns: readonly ResultColumn[];
  readonly files: readonly (LogFile & Part)[];
}

export interface ValueStratum extends Stratum {
  /** `rare` adds the values of columns that three records of the sample have. The default is `frequent`. */
  readonly wanted?: "none" | "frequent" | "rare";
}

export interface Candidates {
  readonly dimension: Dimension;
  readonly values: readonly string[];
  /** Set if a sample of the other records has shown that none of the values can be a finding. */
  readonly isAlike?: boolean;
}

export interface Sample {
  readonly candidates: readonly Candidates[];
  /** The values in the columns of its records, by the SQL of their dimension. */
  readonly columns: ReadonlyMap<string, readonly FieldValue[]>;
}

/** Returns the values of each stratum. */
export async function sampleValues(logs: Logs, strata: readonly ValueStratum[]): Promise<readonly Sample[]> {
  const { run, columns, files, skipFields = [] } = logs;
  const dimensions = [...IDENTITY_DIMENSIONS, ...columnDimensions(columns, files)].filter(
    (one) => isIdentity(one) || !skipFields.includes(one.field),
  );
  const samples = await drawSamples(run, files, strata, [
    `left(_raw, ${MAX_TEXT})`,
    `left(_message, ${MAX_TEXT})`,
    ...dimensions.map(({ sql, ofPath }) => (ofPath === undefined ? sql : "_file")),
  ]);
  const names = new Set(columns.flatMap(({ name }) => [name, name.slice(name.lastIndexOf(".") + 1)]));
  const inText = textValuesByRow([...new Set(samples.filter((_, at) => strata[at]?.wanted !== "none").flat())], names);
  return samples.map((rows, index) => {
    const records = rows.map((row) => ({ inColumns: columnValuesOf(row, dimensions), inText: inText.get(row) ?? [] }));
    const wanted = strata[index]?.wanted;
    return {
      candidates: wanted === "none" ? [] : candidatesIn(records, dimensions, wanted === "rare"),
      columns: groupBy(
        records.flatMap(({ inColumns }) => inColumns),
        ({ dimension }) => dimension.sql,
      ),
    };
  });
}

/** The record, its message, and a value for each dimension. */
type Row = readonly Value[];

function textValuesByRow(rows: readonly Row[], names: ReadonlySet<string>): ReadonlyMap<Row, readonly FieldValue[]> {
  const embedded = rows.map(([raw, message]) => embeddedValuesOf({ raw: String(raw), message: String(message) }));
  const hasFields = embedded.some((fields) => [...fields.keys()].some((name) => !names.has(name)));
  const usable = hasFields ? embedded : [];
  return new Map(
    rows.map((row, index) => [row, textValuesOf(String(row[0]), String(row[1]), names, usable[index] ?? new Map())]),
  );
}

const columnValuesOf = (row: Row, dimensions: readonly Dimension[]): readonly FieldValue[] =>
  dimensions.flatMap((dimension, index) => {
    const value = textOf(row[2 + index]);
    return value === null ? [] : { dimension, value: dimension.ofPath?.(value) ?? value };
  });

interface SampledRecord {
  readonly inColumns: readonly FieldValue[];
  readonly inText: readonly FieldValue[];
}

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
