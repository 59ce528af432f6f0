/** The events that the Explore routes send. Times are milliseconds since 1970 UTC. */

import type { Shortfall } from "../../analysis/shortfall.js";
import type { RecordPosition } from "../../engine/front/search.js";
import type { ContainerNames } from "../../job/containers.js";
import type { NoteLines } from "../../job/note.js";

export interface Interval {
  /** Inclusive. */
  readonly sinceMs: number;
  /** Exclusive. */
  readonly untilMs: number;
}

export type LinePosition = Pick<RecordPosition, "node" | "file" | "offset">;

/** A record, prepared for one row of a list. Long texts are truncated. */
export interface Line extends LinePosition {
  readonly container?: ContainerNames;
  readonly timeMs: number | null;
  readonly level: string | null;
  /** The first line of the message. For a request, its method, URL and status. */
  readonly message: string;
  /** The root cause in its stack trace, such as `KeyError: 'currency'`, unless the message already names it. */
  readonly exception?: string;
  /** The other fields, as `name=value` if they have names. */
  readonly details: string;
  /** The number of further lines, such as those of a stack trace. */
  readonly folded: number;
  readonly raw: string;
  /** The substrings that the search matched. */
  readonly marks: readonly string[];
  /** The values of its fields as text, without the time, the level and the message. Only a table requests them. */
  readonly fields?: readonly (readonly [name: string, value: string])[];
  /** Whether `details` consists of `fields`, as in JSON and logfmt. */
  readonly hasKeys?: boolean;
}

export interface Coverage extends Shortfall {
  readonly bytes: number;
  readonly skippedBytes: number;
  readonly notes: readonly string[];
  readonly noteLines: NoteLines;
}

export interface Histogram {
  readonly startMs: number;
  readonly stepMs: number;
  readonly buckets: number;
  /** Lines per bucket, by level. The key `none` has the lines without a level. */
  readonly levels: Readonly<Record<string, readonly number[]>>;
}

export interface FacetValue {
  readonly value: string;
  /** The search term that selects exactly these lines. */
  readonly term: string;
  readonly lines: number;
  /** Lines with the level error or fatal. */
  readonly errors: number;
  readonly firstMs: number | null;
}

/** The most frequent values of a column. They are counted without the search's own filters on that column. */
export interface Facet {
  readonly column: string;
  readonly distinct: number;
  readonly values: readonly FacetValue[];
}

export interface Counts {
  readonly lines: number;
  /** The keys are those of {@link Histogram.levels}. */
  readonly levels: Readonly<Record<string, number>>;
  /** Null if no match has a timestamp and there is no time range. */
  readonly histogram: Histogram | null;
  readonly facets: readonly Facet[];
  /** Set if some matches have no timestamp, and the time range applies to their neighbors. SQL excludes them from a range. */
  readonly hasUndated?: true;
  /** Set while only the newest part of the range has been counted. */
  readonly partialSinceMs?: number;
}

/** A change to a search without matches, and the number of lines that it would find. */
export type Relaxation = { readonly lines: number } & (
  | { readonly term: string; readonly text: string }
  | { readonly since: string }
);

export interface StartEvent {
  readonly type: "start";
  /** Null for all time. */
  readonly range: Interval | null;
  /** Set if a relative range counts back from the newest record, because that is old or in the future. */
  readonly logsEndMs: number | null;
  /** Set if the range was shortened to start at the first line of the logs. */
  readonly isFitted?: boolean;
  readonly hasTimes: boolean;
  /** The local files. */
  readonly paths: readonly string[];
}

export interface LinesEvent {
  readonly type: "lines";
  readonly lines: readonly Line[];
  /** Continues with the next lines. Null if there are none. */
  readonly cursor: string | null;
  readonly coverage: Coverage;
  /** The number of all matches, if it was requested. */
  readonly total?: number;
  /** With `total`: the SQL of the search alone, that of the search within its time range, and the ORDER BY clause. */
  readonly sql?: Readonly<Record<"condition" | "where" | "orderBy", string>>;
}

/** The 95th percentile in milliseconds for each bucket of the histogram. It is null without a timed request. */
export type Percentiles = readonly (number | null)[];

export interface DurationsEvent {
  readonly type: "durations";
  readonly startMs: number;
  readonly stepMs: number;
  readonly all: Percentiles;
  readonly routes: readonly { readonly value: string; readonly percentiles: Percentiles }[];
  readonly coverage: Coverage;
}

export interface CountsEvent {
  readonly type: "counts";
  readonly counts: Counts;
  readonly coverage: Coverage;
  /** The SQL of the search, without its time range. */
  readonly condition: string;
  /** The SQL by which the Patterns tab groups: the signature of an exception where the cluster has that, or else the pattern. */
  readonly identity: string;
}

/** A mistake at an offset in the search text. */
export interface MistakeEvent {
  readonly type: "mistake";
  readonly position: number;
  readonly message: string;
}

export interface ColumnsEvent {
  readonly type: "columns";
  readonly names: readonly string[];
  readonly durations: readonly string[];
  /** The columns with a numeric type. */
  readonly numbers: readonly string[];
}

/** What has arrived while a cluster is slow. A `lines` or `counts` event follows. */
export interface PreviewEvent {
  readonly type: "preview";
  readonly of: LinesEvent | CountsEvent;
}

export type SearchEvent =
  | PreviewEvent
  | StartEvent
  | LinesEvent
  | MistakeEvent
  | { readonly type: "progress"; readonly doneBytes: number; readonly totalBytes: number }
  | ColumnsEvent
  | CountsEvent
  | { readonly type: "relaxations"; readonly relaxations: readonly Relaxation[] };

export interface RecordEvent {
  readonly type: "record";
  readonly raw: string;
  /** Only a field with a term can be searched for. */
  readonly fields: readonly { readonly name: string; readonly value: string; readonly term: string | null }[];
  /** The term that selects the lines with the same exception, or else the same pattern. */
  readonly patternTerm: string | null;
  /** The ID of the record's trace or request. */
  readonly traceId: string | null;
  /** The field that has this ID, unless it was found in the text. */
  readonly traceField: string | null;
}

/** A break in a live tail. `skipped` is the time of lines that were too many to show. */
export interface Notice {
  readonly tone: "good" | "warn" | "bad";
  readonly message: string;
  readonly skipped?: Interval;
}

export type TailEvent =
  | { readonly type: "following" }
  | { readonly type: "lines"; readonly lines: readonly Line[]; readonly isLive: boolean }
  | { readonly type: "notice"; readonly notice: Notice };
