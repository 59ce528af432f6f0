/** Chooses the columns whose values are worth counting, from a sample of the newest records. */

import { dimensionsOf } from "../../analysis/series/fields.js";
import { sqlName } from "../../base/sql-text.js";
import type { Snapshot } from "../../client/query-client.js";
import { fieldNamesOf, type Search } from "../../engine/front/search.js";
import { CONTAINER_NAME } from "../../job/containers.js";
import { EXCEPTION_COLUMNS } from "../../job/exception-columns.js";
import { parsePodPath } from "../../job/pods.js";
import type { ResultTable, Value } from "../../job/result.js";
import { embeddedFacets, embeddedSampleSql } from "./embedded-facets.js";

const SAMPLE_BYTES = 256 * 1024;
const MAX_SAMPLED = 100;
const MAX_FIELDS = 16;
/** This many fields precede the file and the level. */
const LEADING_FIELDS = 2;
/** A field with more values in the sample is an ID or a measurement. */
const MAX_DISTINCT = 50;
const VERSION = /version$/i;
/** These come first, in this order, unless they have one value. */
const PREFERRED = [
  /(?:^|\.)(?:tenant|customer|org|organization|workspace)(?:[._]?(?:id|name))?$/i,
  /^(?:route|path)$/i,
  VERSION,
  /status(?:_?code)?$/i,
  /^(?:service|app|container|logger)$/i,
];

/** With an underscore, they never have the values of a log's own keys. */
const POD_COLUMNS = ["_namespace", "_workload", "_pod", "_container"];

/** In a search, `level:` always means the canonical column. */
export const isSearchable = (name: string): boolean => !/^level$|\p{Cc}/u.test(name);

const preferredOf = (columns: ResultTable["columns"]): readonly string[] =>
  columns.flatMap(({ name }) => (PREFERRED.some((known) => known.test(name)) ? name : []));

export interface FacetColumn {
  readonly name: string;
  /** Whether it holds arrays, whose elements are counted. */
  readonly isList?: boolean;
}

/** Returns the origin, the level, the fields with few values, and those that the search tests. */
export async function facetColumns(
  snapshot: Snapshot,
  columns: ResultTable["columns"],
  search: Search,
): Promise<readonly FacetColumn[]> {
  const searched = fieldNamesOf(search).filter((name) => columns.some((column) => column.name === name));
  const names = [...new Set([...preferredOf(columns), ...dimensionsOf(columns)])]
    .filter(isSearchable)
    .slice(0, MAX_SAMPLED);
  const counts = ["count(*)", ...names.map((name) => `count(DISTINCT ${sqlName(name)})`)];
  const { hasStructuredLog } = snapshot.traits;
  const texts = columns.filter(
    ({ name, type }) => hasStructuredLog && type === "string" && [...names, ...searched].includes(name),
  );
  for (const column of texts.map(({ name }) => sqlName(name))) {
    counts.push(`count_if(json_array_length(${column}) > 0 AND NOT contains(${column}, '{'))`);
  }
  const criFile = snapshot.traits.hasContainerText
    ? "max(_file) FILTER (WHERE _raw ~ '^[^ ]+ std(?:out|err) [FP]')"
    : "''";
  // Access logs and structured logs have columns of their own for these.
  const isText = !hasStructuredLog && !snapshot.traits.hasAccessLog;
  const actors = ["_client", "_user"].filter(
    (name) =>
      snapshot.fields.has(name) && (isText || snapshot.traits.hasJournal || fieldNamesOf(search).includes(name)),
  );
  const exceptions = snapshot.fields.has(EXCEPTION_COLUMNS.signature) ? [EXCEPTION_COLUMNS.type] : [];
  const derived = [...actors, ...exceptions];
  counts.push(...derived.map((name) => `count(${name})`));
  const { row, embedded } = await sampleEnds(snapshot, [criFile, ...counts], search);
  const [file, sampled, ...distinct] = row;
  const lists = texts.filter((_, index) => Number(distinct[names.length + index]) > 0).map(({ name }) => name);
  const ranked = names
    .map((name, index) => {
      const [preferred, values] = [PREFERRED.findIndex((known) => known.test(name)), Number(distinct[index])];
      // Only archives leave the sample empty.
      const isUseful =
        sampled === 0n || lists.includes(name) || (values > 1 && values <= Math.min(MAX_DISTINCT, Number(sampled) / 2));
      // The sample has only the newest version.
      const isPreferred = preferred >= 0 && (values !== 1 || VERSION.test(name));
      // A field with one value in the sample may have more in the range. The page hides it if it does not.
      const rank = isUseful
        ? PREFERRED.length + values
        : preferred >= 0
          ? PREFERRED.length + MAX_DISTINCT + 1
          : undefined;
      return { name, rank: isPreferred ? preferred : rank };
    })
    .flatMap(({ name, rank }) => (rank === undefined ? [] : { name, rank }))
    .sort((left, right) => left.rank - right.rank);
  const chosen = ranked.slice(0, MAX_FIELDS).map(({ name }) => name);
  const hasValues = (name: string): boolean =>
    Number(distinct[names.length + texts.length + derived.indexOf(name)]) > 0;
  const node = snapshot.traits.hasNodes ? ["_node"] : [];
  const containers = snapshot.fields.has(CONTAINER_NAME) ? POD_COLUMNS.filter((name) => name !== "_pod") : [];
  const pods = parsePodPath(String(file)) === undefined ? containers : POD_COLUMNS;
  return [
    ...new Set([
      ...pods,
      ...node,
      ...chosen.slice(0, LEADING_FIELDS),
      "_file",
      "_level",
      ...exceptions.filter((name) => hasValues(name) || fieldNamesOf(search).includes(name)),
      ...chosen,
      ...searched.slice(0, MAX_FIELDS),
      ...actors.filter(hasValues),
      ...embedded,
    ]),
  ].map((name) => ({ name, isList: lists.includes(name) }));
}

/** Computes the aggregates over the newest records, and chooses the fields inside text in the same scan. */
async function sampleEnds(
  snapshot: Snapshot,
  aggregates: readonly string[],
  search: Search,
): Promise<{ readonly row: readonly Value[]; readonly embedded: readonly string[] }> {
  const sampleSql = embeddedSampleSql(snapshot);
  const result = await snapshot.query({
    sql: `SELECT ${aggregates.join(", ")} FROM records()`,
    also: sampleSql === undefined ? [] : [sampleSql],
    seek: { newestBytes: SAMPLE_BYTES },
  });
  const [sample] = result.also;
  const embedded = sample ? embeddedFacets(snapshot, search, sample.table) : [];
  return { row: result.table.rows[0] ?? [], embedded };
}
