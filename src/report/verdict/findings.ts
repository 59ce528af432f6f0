/** Finds what needs attention in the comparison period, and what changed. */

import { fraction, sum } from "../../analysis/series/statistics.js";
import { formatCount, formatSeconds, formatShare } from "../figures.js";
import { HOUR, type SlotGrid } from "../time-slots.js";
import type { SlotRange } from "./periods.js";
import { clockText, dayText } from "./times.js";

export interface Finding {
  readonly tone: "bad" | "warn";
  readonly subject: string;
  readonly text: string;
  /** ID of the panel with the details. */
  readonly panel: string;
  /** The affected time range, in seconds since 1970 in the report's time zone. */
  readonly time?: readonly [from: number, to: number];
  /** For an anomaly: its mean and its normal range, in records per minute or, for latency, in milliseconds. */
  readonly observed?: number;
  readonly expected?: Readonly<Record<"low" | "typical" | "high", number>>;
  /** The field values that set the anomaly's records apart, as `logmr why` ranks them. */
  readonly values?: readonly { field: string; value: string; share: number; baselineShare: number }[];
}

/** Request totals of a period. */
export interface Totals {
  readonly hits: number;
  readonly clientErrors: number;
  readonly serverErrors: number;
  /** The 95th percentile of the response time, if the log has one. */
  readonly p95Seconds?: number | undefined;
}

/** An endpoint with server errors. */
export interface FailingRoute extends Pick<Totals, "hits" | "serverErrors"> {
  readonly name: string;
  /** The server errors by slot. */
  readonly errors: ReadonlyMap<number, number>;
}

/** The input for findings. */
export interface Traffic {
  readonly grid: SlotGrid;
  /** Names the current period, as in `the last hour`. Undefined if that is the whole log or the selection. */
  readonly period: string | undefined;
  readonly now: Totals;
  /** Undefined if the log is too short to compare. */
  readonly before: Totals | undefined;
  /** Endpoints with server errors in the current period. */
  readonly routes: readonly FailingRoute[];
  readonly lines: number;
  readonly unparsed: number;
  /** Requests in the whole log. Absent if the reader selected a time range. */
  readonly requests?: number;
}

/** Below these counts, an error rate is not meaningful. */
export const MIN_SERVER_ERRORS = 10;
const MIN_OTHER_ERRORS = 20;
export const MAX_SERVER_ERROR_SHARE = 0.01;
/** A steady share of errors below this is background, not an incident. */
export const MAX_USUAL_ERROR_SHARE = 0.05;
const MAX_CLIENT_ERROR_SHARE = 0.05;
const MAX_ROUTE_ERROR_SHARE = 0.1;
const MAX_UNPARSED_SHARE = 0.01;
/** A period with less than one in this many requests is not representative of the log. */
const MIN_SHARES = 100;
/** Growth factors of an error rate and of the response time that are worth reporting. */
const MUCH_MORE = 1.5;
const MUCH_SLOWER = 1.4;
const NEVER_SLOW_SECONDS = 0.1;
/** More failing endpoints than this are combined into one finding. */
const MAX_LISTED_ROUTES = 3;
/** Minimum errors of an endpoint in one slot to count toward its time range. */
const SEVERAL = 3;

export const findingsOf = (traffic: Traffic): readonly Finding[] => [
  ...sparseEnd(traffic.now.hits, traffic.requests, "requests"),
  ...serverErrors(traffic),
  ...failingRoutes(traffic),
  ...clientErrors(traffic),
  ...slowness(traffic),
  ...unparsedLines(traffic),
];

export const areServerErrorsFrequent = (errors: number, hits: number): boolean =>
  fraction(errors, hits) >= (errors < MIN_SERVER_ERRORS ? MAX_ROUTE_ERROR_SHARE : MAX_SERVER_ERROR_SHARE);

/** Whether they rose is decided by the incidents. */
function serverErrors({ now, before, period }: Traffic): readonly Finding[] {
  if (!areServerErrorsFrequent(now.serverErrors, now.hits)) return [];
  const rate = fraction(now.serverErrors, now.hits);
  const isMinor = now.serverErrors < MIN_SERVER_ERRORS || (before !== undefined && rate < MAX_USUAL_ERROR_SHARE);
  const text = `are ${formatShare(rate)} of requests${during(period)}`;
  return [{ tone: isMinor ? "warn" : "bad", subject: "Server errors", text, panel: "errors" }];
}

function clientErrors({ now, before, period }: Traffic): readonly Finding[] {
  const rate = fraction(now.clientErrors, now.hits);
  const past = before === undefined ? 0 : fraction(before.clientErrors, before.hits);
  const isMuch = rate >= MAX_CLIENT_ERROR_SHARE && now.clientErrors >= MIN_OTHER_ERRORS && rate > past * MUCH_MORE;
  if (!isMuch) return [];
  const text =
    before === undefined
      ? `are ${formatShare(rate)} of requests`
      : `rose from ${formatShare(past)} to ${formatShare(rate)}${during(period)}`;
  return [{ tone: "warn", subject: "Client errors (4xx)", text, panel: "errors" }];
}

function slowness({ now, before, period }: Traffic): readonly Finding[] {
  const [time, past] = [now.p95Seconds, before?.p95Seconds];
  if (time === undefined || past === undefined) return [];
  if (time <= past * MUCH_SLOWER || time <= NEVER_SLOW_SECONDS) return [];
  const text = `rose from ${formatSeconds(past)} to ${formatSeconds(time)}${during(period)}`;
  return [{ tone: "warn", subject: "The p95 response time", text, panel: "slowest" }];
}

/** Reports a nearly empty comparison period: either one line has a much later date, or logging has stopped. */
export function sparseEnd(now: number, all: number | undefined = 0, panel: string): readonly Finding[] {
  if (now >= MIN_OTHER_ERRORS || now * MIN_SHARES >= all) return [];
  // The period can be empty because it excludes a last slot that has just begun.
  const lines = now === 0 ? "lines after a gap" : `only ${formatCount(now)} of ${formatCount(all)} lines`;
  const text = `has ${lines}; if their timestamps are wrong, exclude them with --until`;
  return [{ tone: "warn", subject: "The end of the log", text, panel }];
}

/** Reports a high fraction of unparsed lines. */
export function unparsedLines({ lines, unparsed }: Pick<Traffic, "lines" | "unparsed">): readonly Finding[] {
  const part = fraction(unparsed, lines);
  if (part <= MAX_UNPARSED_SHARE) return [];
  return [{ tone: "warn", subject: `${formatShare(part)} of lines`, text: "could not be parsed", panel: "unparsed" }];
}

function failingRoutes({ routes, grid, period }: Traffic): readonly Finding[] {
  const failing = routes
    .filter((route) => {
      return (
        route.serverErrors >= MIN_OTHER_ERRORS && fraction(route.serverErrors, route.hits) >= MAX_ROUTE_ERROR_SHARE
      );
    })
    .sort((one, other) => other.serverErrors - one.serverErrors || (one.name < other.name ? -1 : 1));
  const finding = (subject: string, extent: string, some: readonly FailingRoute[]): Finding => {
    const errors = some.flatMap((route) => [...route.errors]);
    const slots = around(errors.flatMap(([slot, count]) => (count >= SEVERAL ? [slot, slot + 1] : [])));
    const count = sum(errors.map(([slot, own]) => (slots && slot >= slots[0] && slot < slots[1] ? own : 0)));
    const peak = slots === undefined ? "" : `, with ${formatCount(count)} failures${whenText(grid, slots)}`;
    const text = `failed on ${extent} requests${during(period)}${peak}`;
    return { tone: "bad", subject, text, panel: "errors", ...timeOf(grid, slots) };
  };
  return failing.length > MAX_LISTED_ROUTES
    ? [finding(`${failing.length} endpoints`, "at least 10% of their", failing)]
    : failing.map((one) =>
        finding(one.name, `${formatShare(fraction(one.serverErrors, one.hits))} of ${formatCount(one.hits)}`, [one]),
      );
}

export const during = (period: string | undefined): string => (period === undefined ? "" : ` in ${period}`);

const timeOf = ({ start, slotSeconds }: SlotGrid, slots: SlotRange | undefined): Pick<Finding, "time"> =>
  slots === undefined ? {} : { time: [start + slots[0] * slotSeconds, start + slots[1] * slotSeconds] };

/** Returns the minimum and maximum, or undefined for an empty list. */
const around = (numbers: readonly number[]): SlotRange | undefined =>
  numbers.length === 0
    ? undefined
    : [numbers.reduce((a, b) => Math.min(a, b)), numbers.reduce((a, b) => Math.max(a, b))];

/** For example, ` since 10:05` or ` between 10:05 and 10:20`. Empty without slots. */
function whenText(grid: SlotGrid, slots: SlotRange | undefined): string {
  const { slotSeconds, slotCount } = grid;
  const { time } = timeOf(grid, slots);
  if (slots === undefined || time === undefined) return "";
  const [from, to] = time;
  const text = slotSeconds > HOUR ? dayText : clockText;
  if (slots[1] === slotCount && slots[1] - slots[0] > 1) return ` since ${text(from)}`;
  if (slotSeconds > HOUR && text(from) === text(to - 1)) return ` on ${text(from)}`;
  return ` between ${text(from)} and ${text(slotSeconds > HOUR ? to - 1 : to)}`;
}

/** A member's counts in the two compared periods. */
export interface Change {
  /** ID of the panel that lists it. */
  readonly panel: string;
  /** The kind of member, such as `page`. */
  readonly what: string;
  readonly name: string;
  readonly before: number;
  readonly now: number;
}

const MIN_COMPARED = 12;
const MIN_DISTANCE = 2.6;
const MAX_CHANGES = 5;
const MAX_OF_A_PANEL = 2;

/** Returns the largest statistically significant changes, relative to the overall trend. */
export function changesOf<Found extends Change>(
  moves: readonly Found[],
  all: { readonly now: number; readonly before: number },
): readonly Found[] {
  const growth = all.before === 0 ? 1 : Math.min(3, Math.max(1 / 3, all.now / all.before));
  const distanceOf = (move: Change): number => distance(move, growth);
  const taken = new Map<string, number>();
  return moves
    .filter((move) => move.now + move.before >= MIN_COMPARED && distanceOf(move) > MIN_DISTANCE)
    .sort((one, other) => distanceOf(other) - distanceOf(one))
    .filter(({ panel }) => {
      taken.set(panel, (taken.get(panel) ?? 0) + 1);
      return (taken.get(panel) ?? 0) <= MAX_OF_A_PANEL;
    })
    .slice(0, MAX_CHANGES);
}

/**
 * Returns the smaller of two z-scores: against the previous count, and against that count scaled by the overall growth.
 */
function distance({ now, before }: Change, growth: number): number {
  const [moved, beyond] = [before, before * growth].map((expected) => (now - expected) / Math.sqrt(now + expected + 1));
  if (moved === undefined || beyond === undefined || moved * beyond <= 0) return 0;
  return Math.min(Math.abs(moved), Math.abs(beyond));
}

/** The tables that are searched for changes. */
export const CHANGING = [
  { table: "page", panel: "pages", what: "page" },
  { table: "status", panel: "status", what: "status" },
  { table: "site", panel: "sites", what: "referring site" },
  { table: "bot", panel: "bots", what: "bot" },
  { table: "host", panel: "hosts", what: "host" },
  { table: "node", panel: "nodes", what: "node" },
  { table: "client", panel: "clients", what: "address" },
] as const;
