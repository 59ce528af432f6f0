/** The window functions by name. */

import { FRAMED_AGGREGATES } from "./framed-aggregates.js";
import { FRAMED_QUANTILES } from "./framed-quantiles.js";
import { NAVIGATION } from "./navigation.js";
import { RANKING } from "./ranking.js";
import type { WindowFunction } from "./window-function.js";

const byName: ReadonlyMap<string, WindowFunction> = new Map(
  [...RANKING, ...NAVIGATION, ...FRAMED_AGGREGATES, ...FRAMED_QUANTILES].map((entry) => [entry.name, entry]),
);

export const windowFunction = (name: string): WindowFunction | undefined => byName.get(name);

/** The functions that require OVER. */
export const WINDOW_ONLY: ReadonlySet<string> = new Set([...RANKING, ...NAVIGATION].map(({ name }) => name));
