/**
 * The cube that a page holds: requests counted by time, status, who asked, directory, and the member of each panel. All panels
 * follow one selection by adding up its cells. Plain JSON data, made beside the log and read in a browser.
 */

import type { Verdict } from "../verdict/verdict.js";

/** Cells of one panel, a column each, all of one length. */
export interface CubeTable {
  /** A member in SQL, and the condition for a request to be counted; for the commands that the page shows. */
  readonly sql: string;
  readonly where?: string;
  /** The largest and the notable members; a cell of any other has the place behind the last of them. */
  readonly names: readonly string[];
  /** Members that the log has in all. */
  readonly distinct: number;
  /** Visitors of the largest members in the whole log, where the report has counted them. */
  readonly visitors?: readonly (readonly [name: string, visitors: number])[];
  /** Places in `names`, ascending, each as its distance from the one before. */
  readonly members: readonly number[];
  readonly slots: readonly number[];
  /** The first digit of the status, 0 for none, times 2; plus 1 for bots. */
  readonly kinds: readonly number[];
  /** Places in {@link Cube.sections}. */
  readonly sections: readonly number[];
  readonly hits: readonly number[];
  /** Bytes sent, to three digits; absent where the log does not tell, or the page does not show them. */
  readonly bytes?: readonly number[];
  /** Numbers of response time buckets; see {@link bucketSeconds}. */
  readonly buckets?: readonly number[];
}

/** What visitors did, one entry for each different thing, ordered by visitor. */
export interface CubeVisitors {
  /** Part of all visitors that are listed, 0 to 1: beyond some size others are left out by chance. */
  readonly share: number;
  readonly visitors: readonly number[];
  readonly slots: readonly number[];
  readonly kinds: readonly number[];
  readonly sections: readonly number[];
  /** Places in the names of the tables that count visitors; -1 for none. */
  readonly members: Readonly<Partial<Record<TableName, readonly number[]>>>;
}

/** `total` has one member; `hour` has the hours of the day, where slots are longer. */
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

export interface Cube {
  /** The files, as one name. */
  readonly name: string;
  readonly logBytes: number;
  readonly lines: number;
  readonly unparsed: number;
  /** The first of the lines that are no rows. */
  readonly unparsedLines: readonly string[];
  /** Of all times here; absent for UTC. */
  readonly timeZone?: string;
  /** Seconds since 1970 in that zone. */
  readonly firstTime: number;
  readonly lastTime: number;
  /** When the first slot begins, in seconds since 1970 in that zone. */
  readonly start: number;
  readonly slotSeconds: number;
  readonly slotCount: number;
  /** Directories by which requests are told apart, the first of which is `/`. */
  readonly sections: readonly string[];
  /** Fields that the logs have. */
  readonly fields: readonly string[];
  /** Of the whole log, counted exactly up to some size. */
  readonly visitors: number;
  readonly bots: number;
  readonly areVisitorsEstimated: boolean;
  /** How the logs are named in a command, behind the query. */
  readonly arguments: string;
  /** `--since` and `--until` in a command, each behind a space; lines that are no rows have no time. */
  readonly range?: string;
  /** The source that the query names, where the logs are a cluster's. */
  readonly from?: string;
  /** A condition that all requests of the report fulfil. */
  readonly where?: string;
  /** What is said of the whole log. */
  readonly verdict: Pick<Verdict, "findings" | "changes">;
  readonly tables: Readonly<Partial<Record<TableName, CubeTable>>>;
  readonly who: CubeVisitors;
}

const MINUTE = 60;
const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;
const WEEK = 7 * DAY;

/** Widths of slots in seconds, and up to which length of a log each is used: a few hundred slots at most. */
const SLOTS: readonly { readonly seconds: number; readonly upTo: number }[] = [
  { seconds: MINUTE, upTo: 3 * HOUR },
  { seconds: 5 * MINUTE, upTo: 12 * HOUR },
  { seconds: 15 * MINUTE, upTo: 2 * DAY },
  { seconds: HOUR, upTo: 11 * DAY },
  { seconds: 6 * HOUR, upTo: 65 * DAY },
  { seconds: DAY, upTo: 430 * DAY },
  { seconds: WEEK, upTo: Number.POSITIVE_INFINITY },
];

export const slotSecondsOf = (spanSeconds: number): number =>
  SLOTS.find(({ upTo }) => spanSeconds <= upTo)?.seconds ?? WEEK;

/** The next wider slots; undefined for the widest. */
export const widerSlots = (seconds: number): number | undefined =>
  SLOTS[SLOTS.findIndex((slot) => slot.seconds === seconds) + 1]?.seconds;

/** Buckets of response times begin at a millisecond, and each is a tenth longer than the one before. */
export const SHORTEST_SECONDS = 0.001;
export const BUCKET_GROWTH = 1.1;
export const BUCKET_COUNT = 128;
/** Of requests without a response time: the number behind the last bucket. */
export const NO_BUCKET = 128;
export const bucketSeconds = (bucket: number): number => SHORTEST_SECONDS * BUCKET_GROWTH ** bucket;

/** URLs of what pages are made of, by the ends of their paths. */
export const FILE_PATTERN = "[.](css|m?js|map|png|jpe?g|gif|svg|ico|webp|avif|woff2?|ttf|eot|otf|mp4|webm|mp3)$";
