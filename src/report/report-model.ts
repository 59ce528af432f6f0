/** The model of a report, before rendering. Nothing in it is escaped or rounded. */

import type { CustomPanel } from "./custom-panels.js";
import type { Verdict } from "./verdict/verdict.js";

export interface PanelRow {
  /** Null if the log had no value. */
  readonly label: string | null;
  readonly hits: number;
  /** Fraction of the report's requests, from 0 to 1. */
  readonly share: number;
  /** Body bytes sent, if the log has them. */
  readonly bytes?: bigint;
  /** A description of the label, such as the name of a status code. */
  readonly note?: string;
  /** Hits in each of the 24 hours of the row's day. */
  readonly hours?: readonly number[];
  /** Distinct visitors. A visitor is a combination of address, user agent and day. */
  readonly visitors?: number;
  /** Number of visitors that are bots. */
  readonly bots?: number;
  /** Requests with a status from 400 to 499. */
  readonly clientErrors?: number;
  /** Requests with a status of 500 or higher. */
  readonly serverErrors?: number;
  /** Response times. */
  readonly averageSeconds?: number;
  readonly p95Seconds?: number;
  readonly longestSeconds?: number;
  /** Error and warning counts of a message log. */
  readonly errors?: number;
  readonly warnings?: number;
  /** Set if the label names an exception. */
  readonly exception?: {
    readonly signature: string;
    /** The template of the exception's message. Absent unless the signature also occurs with other messages. */
    readonly exceptionTemplate?: string;
    /** The most frequent template of its records. */
    readonly messageTemplate: string;
  };
  /** Level of a message template. */
  readonly level?: "error" | "warning" | "other";
  /** ISO 8601 in UTC. */
  readonly firstSeen?: string;
  readonly example?: Example;
}

/** The order of a ranking: the most hits first, and then by label. */
export const byHits = (one: PanelRow, other: PanelRow): number =>
  other.hits - one.hits || ((one.label ?? "") < (other.label ?? "") ? -1 : 1);

/** A raw log line with its context. */
export interface Example {
  readonly file: string;
  readonly line: string;
  readonly before: readonly string[];
  readonly after: readonly string[];
}

export interface Panel {
  readonly id:
    | "requests"
    | "status"
    | "urls"
    | "hosts"
    | "not-found"
    | "visitors"
    | "browsers"
    | "systems"
    | "bots"
    | "referrers"
    | "methods"
    | "errors"
    | "slowest"
    | "countries"
    | "virtual-hosts"
    | "nodes"
    | "hours"
    // Panels of message logs.
    | "levels"
    | "error-messages"
    | "new-messages"
    | "messages"
    | "apps"
    | "workloads"
    | "clients"
    | "users"
    | "files";
  readonly title: string;
  /** `timeline` and `table` list every row in label order. A `ranking` lists the largest first. */
  readonly kind: "timeline" | "table" | "ranking";
  readonly rows: readonly PanelRow[];
  /** Total number of distinct labels. `rows` may be truncated. */
  readonly distinct: number;
}

/** What every report states about its input. */
export interface InputSummary {
  readonly files: readonly string[];
  readonly logBytes: number;
  readonly lines: number;
  readonly unparsed: number;
  /** Unix microseconds. Null for a log without timestamps. */
  readonly firstTime: bigint | null;
  readonly lastTime: bigint | null;
  /** Time zone of the panels' days and hours. Absent for UTC. */
  readonly timeZone?: string;
}

export interface ReportSummary extends InputSummary {
  readonly requests: number;
  /** Requests that have a timestamp. */
  readonly timed: number;
  /** Requests by status class: `2xx`, `3xx`, … */
  readonly statusClasses: Readonly<Record<string, number>>;
  /** Body bytes sent, if the log has them. */
  readonly transferred: bigint;
  /** Distinct client addresses. */
  readonly hosts: number;
  readonly urls: number;
  /** As in {@link PanelRow}, summed over all days. */
  readonly visitors: number;
  /** Undefined if the log has no user agents. */
  readonly bots?: number;
  /** Whether visitor counts are estimates, accurate to about 2%. */
  readonly areVisitorsEstimated: boolean;
  /** Sites treated as the log's own and excluded from the referrers. */
  readonly ownSites: readonly string[];
}

export interface ReportOf<Summary> {
  readonly verdict: Verdict;
  readonly summary: Summary;
  readonly panels: readonly Panel[];
  /** User-defined panels. */
  readonly ownPanels?: readonly CustomPanel[];
}

export type AccessReport = ReportOf<ReportSummary>;
