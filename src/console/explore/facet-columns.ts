/** Chooses the columns whose values are worth counting, from a sample of the newest records. */

import { dimensionsOf } from "../../analysis/why/fields.js";
import { sqlName } from "../../base/sql-text.js";
import type { Snapshot } from "../../client/query-client.js";
import { fieldNamesOf, type Search } from "../../engine/front/search.js";
import { parsePodPath } from "../../job/pods.js";
import type { ResultTable } from "../../job/result.js";

const SAMPLE_BYTES = 256 * 1024;
const MAX_SAMPLED = 100;
const MAX_FIELDS = 12;
/** A field with more values in the sample is an ID or a measurement. */
const MAX_DISTINCT = 50;
/** These come first, in this order, however many values they have. */
const PREFERRED = [/version$/i, /status(?:_?code)?$/i, /^(?:service|app|container|logger)$/i, /^(?:route|path)$/i];

/** With an underscore, they never have the values of a log's own keys. */
const POD_COLUMNS = ["_namespace", "_workload", "_pod", "_container"];

/** In a search, `level:` always means the canonical column. */
export const isSearchable = (name: string): boolean => !/^level$|\p{Cc}/u.test(name);

const preferredOf = (columns: ResultTable["columns"]): readonly string[] =>
  columns.flatMap(({ name }) => (PREFERRED.some((known) => known.test(name)) ? name : []));

/** Returns the origin and the level, then the fields that the search tests, then those with few values. */
export async function facetColumns(
  snapshot: Snapshot,
  columns: ResultTable["columns"],
  search: Search,
): Promise<readonly string[]> {
  const searched = fieldNamesOf(search).filter((name) => columns.some((column) => column.name === name));
  const names = [...new Set([...preferredOf(columns), ...dimensionsOf(columns)])]
    .filter(isSearchable)
    .slice(0, MAX_SAMPLED);
  const counts = ["count(*)", ...names.map((name) => `count(DISTINCT ${sqlName(name)})`)];
  const criFile = snapshot.traits.hasContainerText
    ? "max(_file) FILTER (WHERE _raw ~ '^[^ ]+ std(?:out|err) [FP]')"
    : "''";
  const sql = `SELECT ${criFile}, ${counts.join(", ")} FROM records()`;
  const [[file, sampled, ...distinct] = []] = (await snapshot.query({ sql, seek: { newestBytes: SAMPLE_BYTES } })).table
    .rows;
  const ranked = names
    .map((name, index) => {
      const [preferred, values] = [PREFERRED.findIndex((known) => known.test(name)), Number(distinct[index])];
      // Only archives leave the sample empty.
      const isUseful = sampled === 0n || (values > 1 && values <= Math.min(MAX_DISTINCT, Number(sampled) / 2));
      return { name, rank: preferred >= 0 ? preferred : isUseful ? PREFERRED.length + values : undefined };
    })
    .flatMap(({ name, rank }) => (rank === undefined ? [] : { name, rank }))
    .sort((left, right) => left.rank - right.rank);
  const chosen = ranked.slice(0, MAX_FIELDS).map(({ name }) => name);
  const origin = snapshot.traits.hasNodes ? ["_node", "_file"] : ["_file"];
  // Nodes of release 0.2 lack `_workload`, as they do `decode_escapes`.
  const supported = POD_COLUMNS.filter((name) => name !== "_workload" || snapshot.traits.decodesEscapes);
  const pods = parsePodPath(String(file)) === undefined ? [] : supported;
  return [...new Set([...pods, ...origin, "_level", ...chosen, ...searched.slice(0, MAX_FIELDS)])];
}
