/** Makes the lines behind a chart agree with it. SQL excludes lines without a timestamp from a range, but a search places them. */

import { useLayoutEffect } from "preact/hooks";
import { params, setParams } from "../location.js";
import type { SearchResult } from "./use-search.js";
import { narrowed } from "./view.js";

/** Replaces the parameter `dated` of a link with the term `_time:*`, or drops it if all matches have a timestamp. */
export function useDatedLines({ isCounted, counts }: SearchResult): void {
  const isDue = isCounted && params.value.has("dated");
  useLayoutEffect(() => {
    if (!isDue) return;
    setParams({ dated: undefined, ...(counts?.counts.hasUndated && { q: narrowed("_time:*") }) }, { replace: true });
  }, [isDue]);
}
