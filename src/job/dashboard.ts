/** Dashboards and saved views. The keys are those of the YAML format, which `docs/dashboards.md` describes. */

export const PANEL_CHARTS = ["line", "bars", "bar", "stat", "table"] as const;
export const PANEL_UNITS = ["count", "ms", "s", "bytes", "percent"] as const;
export const PANEL_SCALES = ["linear", "log"] as const;

/** A panel has `text`, `sql`, or `search` with an optional `by`. */
export interface Panel {
  readonly title: string;
  /** Identifies the panel across edits. The default is its title. */
  readonly id?: string;
  /** Plain text, in which web addresses are links. */
  readonly text?: string;
  /** `$time` is a time bucket that fits the range. */
  readonly sql?: string;
  /** The zone of the calendar functions in `sql`. The default is that of the viewer. */
  readonly tz?: string;
  /** Counts the matches. An empty search matches every line. */
  readonly search?: string;
  /** A field, `node`, `level` or `pattern`. */
  readonly by?: string;
  /** Overrides the dashboard's sources. */
  readonly sources?: readonly string[];
  /** `line` and `bars` have a time axis, and `bar` has one bar per label. By default, the result's columns decide. */
  readonly chart?: (typeof PANEL_CHARTS)[number];
  /** The number of series, bars or rows to show. */
  readonly top?: number;
  readonly unit?: (typeof PANEL_UNITS)[number];
  /** Values that a chart over time marks with a line, in the unit of its data. */
  readonly thresholds?: readonly number[];
  /** The interval to which the thresholds of a count or a sum refer, such as `1m`. The default is one bucket. */
  readonly per?: string;
  /** The scale of the value axis. `log` implies a line chart. */
  readonly scale?: (typeof PANEL_SCALES)[number];
  /** In twelfths of the page. The default is 6, or 3 for a stat. */
  readonly width?: number;
}

export interface Dashboard {
  readonly name: string;
  readonly title?: string;
  /** Sources such as `api` or `web:access*.log`, or local files. Without them, a panel reads all inputs of the console. */
  readonly sources?: readonly string[];
  /** The initial time range, as an age such as `6h`. The default is `1h`. */
  readonly since?: string;
  /** Fields with a menu of their values. */
  readonly variables?: readonly string[];
  /** A field whose values are flagged where they first appear. */
  readonly markers?: string;
  readonly panels: readonly Panel[];
}

/** A saved state of the Explore page. */
export interface View {
  readonly name: string;
  readonly title?: string;
  readonly sources?: readonly string[];
  readonly search?: string;
  /** An age, a time or `all`. */
  readonly since?: string;
  readonly until?: string;
  readonly columns?: readonly string[];
  /** A column, after `-` for descending order. */
  readonly sort?: string;
}

/** The definition of each kind of saved item. */
export interface Definitions {
  readonly dashboard: Dashboard;
  readonly view: View;
}

export type SavedKind = keyof Definitions;

export const isSavedKind = (kind: unknown): kind is SavedKind => kind === "dashboard" || kind === "view";

export interface Item<Kind extends SavedKind = SavedKind> {
  readonly kind: Kind;
  readonly definition: Definitions[Kind];
}

export interface Saved<Kind extends SavedKind = SavedKind> extends Item<Kind> {
  /** Opaque. A save or a deletion names the version that it is based on. */
  readonly version: string;
  /** Who made the last change. Absent for a local file, and without credentials. */
  readonly changedBy?: string;
  /** Unix milliseconds. Absent for a local file. */
  readonly changedMs?: number;
}

/** A chart with more series could not be read. */
export const MAX_SERIES = 30;
