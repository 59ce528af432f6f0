/** Chooses the fields inside text whose values are worth counting, from the newest records. */

import { isDimension } from "../../analysis/series/fields.js";
import type { Snapshot } from "../../client/query-client.js";
import { EMBEDDED_NAMES, EMBEDDED_PREFIX } from "../../engine/front/formats.js";
import { embeddedSearchName, embeddedValuesOf, fieldNamesOf, type Search } from "../../engine/front/search.js";
import { queryErrorOf } from "../../job/query-error-details.js";

const SAMPLE_BYTES = 256 * 1024;
const SAMPLED_RECORDS = 400;
const MAX_CHARACTERS = 2000;
const MAX_FIELDS = 6;
/** A field with more values in the sample is an ID or a measurement. */
const MAX_DISTINCT = 50;

/** Returns the name of a facet's column in a search. */
export const facetName = (column: string): string =>
  column.startsWith(EMBEDDED_PREFIX) ? embeddedSearchName(column.slice(EMBEDDED_PREFIX.length)) : column;

/** Returns columns with {@link EMBEDDED_PREFIX}: the fields that the search tests, and then the most frequent ones with few values. */
export async function embeddedFacets(snapshot: Snapshot, search: Search): Promise<readonly string[]> {
  const { fields, traits } = snapshot;
  if (!traits.decodesEscapes || (traits.hasAccessLog && !fields.has("_message"))) return [];
  const columns = new Set([...fields].map((name) => name.toLowerCase()));
  const values = new Map<string, string[]>();
  for (const record of await sampleRecords(snapshot)) {
    for (const [name, value] of embeddedValuesOf(record)) {
      if (!values.has(name)) values.set(name, []);
      values.get(name)?.push(value);
    }
  }
  const searched = new Set(fieldNamesOf(search));
  const isSearched = (name: string): boolean => searched.has(embeddedSearchName(name));
  return [...values]
    .filter(([name, all]) => {
      if (columns.has(name.toLowerCase()) || !/^[\w.@-]+$/.test(name)) return false;
      const distinct = new Set(all).size;
      const isCategory = /^status(?:_?code)?$/i.test(name) || isDimension(name, !Number.isNaN(Number(all[0])));
      return isSearched(name) || (isCategory && distinct > 1 && distinct <= Math.min(MAX_DISTINCT, all.length / 2));
    })
    .sort(
      ([left, ofLeft], [right, ofRight]) => +isSearched(right) - +isSearched(left) || ofRight.length - ofLeft.length,
    )
    .slice(0, MAX_FIELDS)
    .map(([name]) => EMBEDDED_PREFIX + name);
}

/** Returns no records if some member of the cluster does not support fields inside text. */
async function sampleRecords(
  snapshot: Snapshot,
): Promise<readonly { readonly raw: string; readonly message: string }[]> {
  const select = `left(_raw, ${MAX_CHARACTERS}), left(_message, ${MAX_CHARACTERS}), "${EMBEDDED_NAMES}"`;
  const sql = `SELECT ${select} FROM records() ORDER BY _offset % 997 LIMIT ${SAMPLED_RECORDS}`;
  try {
    const { table } = await snapshot.query({ sql, seek: { newestBytes: SAMPLE_BYTES } });
    return table.rows.map(([raw, message]) => ({ raw: String(raw), message: String(message ?? raw) }));
  } catch (error) {
    if (queryErrorOf(error)?.column === EMBEDDED_NAMES) return [];
    throw error;
  }
}
