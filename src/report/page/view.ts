/** Display state of the page, as opposed to its filters. */

import type { FigureName } from "./panels.js";

export type Metric = "hits" | "people" | "bots" | "serverErrors" | "clientErrors" | "bytes" | "p95";

export interface Sorting {
  readonly by: FigureName | "name";
  readonly isDescending: boolean;
}

/** Maps are keyed by panel ID and hold only nondefault values. */
export interface View {
  /** The metric shown in the timeline. */
  metric: Metric;
  /** Compare with the preceding period instead of the previous week. */
  isNear: boolean;
  readonly shown: Map<string, number>;
  readonly sorting: Map<string, Sorting>;
  readonly tabs: Map<string, number>;
  /** Panels whose command is expanded. */
  readonly commands: Set<string>;
  /** The expanded member of each panel. */
  readonly open: Map<string, number>;
}

export const newView = (): View => ({
  metric: "hits",
  isNear: false,
  shown: new Map(),
  sorting: new Map(),
  tabs: new Map(),
  commands: new Set(),
  open: new Map(),
});
