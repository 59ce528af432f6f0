/** Chooses the fields inside text whose values are worth counting, from the newest records. */

import { isDimension } from "../../analysis/series/fields.js";
import { TEXT_SAMPLE_SQL, valuesInText } from "../../analysis/series/timing.js";
import type { Snapshot } from "../../client/query-client.js";
import { EMBEDDED_PREFIX } from "../../engine/front/formats.js";
import { embeddedSearchName, fieldNamesOf, type Search } from "../../engine/front/search.js";
import type { ResultTable } from "../../job/result.js";

const MAX_FIELDS = 6;
/** A field with more values in the sample is an ID or a measurement. */
const MAX_DISTINCT = 50;

/** Returns the name of a facet's column in a search. */
export const facetName = (column: string): string =>
  column.startsWith(EMBEDDED_PREFIX) ? embeddedSearchName(column.slice(EMBEDDED_PREFIX.length)) : column;

/** Returns the query for a sample, or undefined if the logs have no such fields. It is an aggregate, so that it can share a scan. */
export const embeddedSampleSql = ({ fields, traits }: Snapshot): string | undefined =>
  traits.hasAccessLog && !fields.has("_message") ? undefined : TEXT_SAMPLE_SQL;

/** Returns columns with {@link EMBEDDED_PREFIX}: the fields that the search tests, and then the most frequent ones with few values. */
export function embeddedFacets({ fields }: Snapshot, search: Search, sample: ResultTable): readonly string[] {
  const columns = new Set([...fields].map((name) => name.toLowerCase()));
  const searched = new Set(fieldNamesOf(search));
  const isSearched = (name: string): boolean => searched.has(embeddedSearchName(name));
  return valuesInText(sample)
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
