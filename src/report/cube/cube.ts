/**
 * The cube embedded in the HTML page: request counts by time, status, bot flag, directory and each panel's member.
 * A filtered panel is the sum of the selected cells. The cube is plain JSON, built by logmr and read in the browser.
 */

import type { InputSummary } from "../report-model.js";
import type { SlotGrid } from "../time-slots.js";
import type { Verdict } from "../verdict/verdict.js";

/** The cells of one panel, as parallel columns. */
export interface CubeTable {
  /** SQL for the member and the table's condition, used in the commands that the page shows. */
  readonly sql: string;
  readonly where?: string;
  /** The largest and the notable members. All others have the index `names.length`. */
  readonly names: readonly string[];
  /** Total number of distinct members. */
  readonly distinct: number;
  /** Whole-log visitor counts of the largest members, if the report has them. */
  readonly visitors?: readonly (readonly [name: string, visitors: number])[];
  /** Ascending indexes into `names`, delta-encoded. */
  readonly members: readonly number[];
  readonly slots: readonly number[];
  /** Twice the first digit of the status (0 if there is none), plus 1 for bots. */
  readonly kinds: readonly number[];
  /** Indexes into {@link Cube.sections}. */
  readonly sections: readonly number[];
  readonly hits: readonly number[];
  /** Bytes sent, to three significant digits. Absent if the log lacks them or the page does not show them. */
  readonly bytes?: readonly number[];
  /** Response time buckets. See {@link bucketSeconds}. */
  readonly buckets?: readonly number[];
}

/** One entry per distinct combination of visitor and dimensions, sorted by visitor. */
export interface CubeVisitors extends Pick<CubeTable, "slots" | "kinds" | "sections"> {
  /** Fraction of visitors included, from 0 to 1. Large logs are sampled. */
  readonly share: number;
  readonly visitors: readonly number[];
  /** Indexes into the names of each table that counts visitors, or -1. */
  readonly members: Readonly<Partial<Record<TableName, readonly number[]>>>;
}

/** `total` has one member. `hour` has the hours of the day, and exists only if slots exceed an hour. */
export type TableName =
  | "total"
  | "page"
  | "file"
  | "route"
  | "status"
  | "site"
  | "client"
  | "browser"
  | "system"
  | "bot"
  | "host"
  | "node"
  | "country"
  | "hour";

export interface Cube extends SlotGrid, Pick<InputSummary, "logBytes" | "lines" | "unparsed"> {
  /** Display name of the input. */
  readonly name: string;
  /** The first unparsed lines. */
  readonly unparsedLines: readonly string[];
  /** Time zone of all times in the cube. Absent for UTC. */
  readonly timeZone?: string;
  /** Seconds since 1970 in that zone. */
  readonly firstTime: number;
  /** The directories that requests are grouped by. The first is `/`. */
  readonly sections: readonly string[];
  /** The fields of the logs. */
  readonly fields: readonly string[];
  /** Whole-log count, exact up to a size limit. */
  readonly visitors: number;
  readonly bots: number;
  readonly areVisitorsEstimated: boolean;
  /** The input arguments of a `logmr query` command. */
  readonly arguments: string;
  /**
   * The `--since` and `--until` flags, each with a leading space. They are separate because unparsed lines have no
   * time.
   */
  readonly range?: string;
  /** The report's `--where` condition. */
  readonly where?: string;
  /** The verdict on the whole log. */
  readonly verdict: Pick<Verdict, "findings" | "missing" | "notes" | "compared" | "changes">;
  readonly tables: Readonly<Partial<Record<TableName, CubeTable>>>;
  readonly who: CubeVisitors;
}

/** Decodes {@link CubeTable.members}. */
export function memberIndexes({ members }: Pick<CubeTable, "members">): readonly number[] {
  let index = 0;
  return members.map((distance) => (index += distance));
}

/** Response time buckets start at 1 ms and grow by 10% each. */
export const SHORTEST_SECONDS = 0.001;
export const BUCKET_GROWTH = 1.1;
export const BUCKET_COUNT = 128;
/** The bucket of requests without a response time. */
export const NO_BUCKET = 128;
export const bucketSeconds = (bucket: number): number => SHORTEST_SECONDS * BUCKET_GROWTH ** bucket;

/** Matches the paths of static files by their extension. */
export const FILE_PATTERN = "[.](css|m?js|map|png|jpe?g|gif|svg|ico|webp|avif|woff2?|ttf|eot|otf|mp4|webm|mp3)$";
