/**
 * The requests and responses of the routes for dashboards and saved views. Times are milliseconds since 1970 UTC.
 *
 * | route | body | response |
 * |---|---|---|
 * | `dashboards` | none | {@link SavedList} |
 * | `dashboards/save`, `views/save` | {@link SaveRequest} | {@link SaveResponse} |
 * | `dashboards/edit` | {@link EditRequest} | {@link EditResponse} |
 * | `dashboards/delete`, `views/delete` | `{ name, version }` | `{ notes }` |
 * | `dashboards/automatic` | `{ source }` | {@link AutomaticDashboard} |
 * | `dashboards/panels` | {@link PanelsRequest} | one {@link PanelsEvent} per line |
 *
 * A change fails with 409 and the code `conflict` if the stored version differs, and with 400 if the definition has a
 * mistake. For YAML, the message begins with the line.
 */

import type { Conflict, Side } from "../../base/three-way-merge.js";
import type { ChartShape, ChartTable } from "../../charts/chart-model.js";
import type { Dashboard, Definitions, Saved, SavedKind } from "../../job/dashboard.js";
import type { Coverage, Interval } from "../explore/model.js";

export interface SavedItem<Kind extends SavedKind = SavedKind> extends Saved<Kind> {
  /** A whole file that `logmr dashboards apply` accepts. */
  readonly yaml: string;
  /** For a view of local files, its sources as this console spells them. */
  readonly inputs?: readonly string[];
}

/** What the user may see, sorted by name. */
export interface SavedList {
  readonly dashboards: readonly SavedItem<"dashboard">[];
  readonly views: readonly SavedItem<"view">[];
  /** The sources, or the local inputs. Each has an automatic dashboard. */
  readonly automatic: readonly string[];
  /** The local file that holds the items. Null on a cluster. */
  readonly file: string | null;
  /** Why the stored items are unavailable, such as a mistake in the file. The automatic dashboards still work. */
  readonly problem: string | null;
}

/** @public Has either `definition` or `yaml`. */
export interface SaveRequest<Kind extends SavedKind> {
  readonly definition?: Definitions[Kind];
  /** A file with exactly one item. */
  readonly yaml?: string;
  /** The version that was edited. Without it, the name must be new. */
  readonly version?: string;
}

export interface SaveResponse<Kind extends SavedKind = SavedKind> extends SavedItem<Kind> {
  /** Warnings, such as a node that does not have the change yet. */
  readonly notes: readonly string[];
}

/** The side that wins the conflicts with one stored version. */
export interface Choice {
  readonly side: Side;
  readonly version: string;
}

/** Has either `definition` or `yaml`, which is `base` as the user has changed it. */
export interface EditRequest extends Omit<SaveRequest<"dashboard">, "version">, Partial<Choice> {
  readonly base: Dashboard;
}

/** Nothing was saved, because someone else has changed the same things. */
export interface EditConflict {
  readonly kind: "conflict";
  readonly conflicts: readonly Conflict[];
  /** That of the stored dashboard, or empty if it was deleted. */
  readonly version: string;
  readonly changedBy?: string | undefined;
}

export type EditResponse =
  /** `item` is null if the user has accepted a deletion. */
  | { readonly kind: "saved"; readonly item: SavedItem<"dashboard"> | null; readonly notes: readonly string[] }
  | EditConflict;

export interface AutomaticDashboard {
  readonly definition: Dashboard;
  readonly yaml: string;
}

/** @public Request all visible panels at once, because they share a scan. To refresh, repeat the request. */
export interface PanelsRequest {
  /** Stored, automatic or a draft. */
  readonly dashboard: Dashboard;
  /** Indexes into `dashboard.panels`. The default is all panels. */
  readonly panels?: readonly number[];
  /** An age, a time or `all`. The default is the dashboard's. */
  readonly since?: string;
  readonly until?: string;
  readonly tz?: string;
  /** A search that applies to all panels. */
  readonly filter?: string;
  /** The selected value of each variable, by name. */
  readonly variables?: Readonly<Record<string, string>>;
  /** A duration such as `1d`. Each panel is computed again for the range that is this much earlier. */
  readonly compare?: string;
}

/** The first event. */
export interface RangeEvent {
  readonly type: "range";
  readonly range: Interval;
  /** The width of `$time`. A row's time is the start of its bucket. The last bucket may end after the range. */
  readonly stepMs: number;
  /** Set if a relative range counts back from the newest record, because that is old or in the future. */
  readonly logsEndMs: number | null;
}

export interface PanelEvent {
  readonly type: "panel";
  readonly index: number;
  readonly table: ChartTable;
  /** The role of each column in a chart. Its filter does not repeat `search`, but its `rows` do. */
  readonly shape: ChartShape;
  /** The result for the earlier range, with its own times. For a stat without `compare`, that is a day earlier. */
  readonly earlier?: { readonly shiftMs: number; readonly table: ChartTable };
  /** Gives `table` when it is run over `inputs` and `range`. It includes the filter, and has no `$time`. */
  readonly sql: string;
  /** The range that was read. Unlike the one that is shown, it ends with a whole bucket if it reaches the present. */
  readonly range: Interval;
  readonly inputs: readonly string[];
  /** For a link to Explore: the panel's search, the filter and the variables, without the ignored terms. */
  readonly search: string;
  /** Whether the query skipped lines that do not parse. */
  readonly skipsLines: boolean;
  /** Whether some values did not fit their column's type, and became NULL. */
  readonly dropsValues: boolean;
  /** The fields of the filter and the variables that the panel's logs lack. Their terms are ignored. */
  readonly ignoredFields: readonly string[];
  /** The panel is partial if `missing` or `absentNodes` is not empty. */
  readonly coverage: Coverage;
}

/** One panel failed. The others still follow. */
export interface PanelErrorEvent {
  readonly type: "panel-error";
  readonly index: number;
  readonly code: string;
  readonly message: string;
}

/** The most frequent values of a variable in the range, under the filter and the other variables. */
export interface ValuesEvent {
  readonly type: "values";
  readonly variable: string;
  readonly values: readonly string[];
  readonly hasMore: boolean;
}

/** The values of the dashboard's `markers` field that first appear within the range, oldest first. */
export interface MarkersEvent {
  readonly type: "markers";
  readonly markers: readonly { readonly timeMs: number; readonly value: string }[];
}

export type PanelsEvent = RangeEvent | PanelEvent | PanelErrorEvent | ValuesEvent | MarkersEvent;
