/** Turns the time range of a request into fixed times, so that every count of a view covers the same lines. */

import { sqlTimestamp } from "../../analysis/search/matches.js";
import { HOUR_MS, MINUTE_MS, msOf } from "../../base/time-units.js";
import { microsOf } from "../../base/unix-time.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import type { ClientOptions, Snapshot } from "../../client/query-client.js";
import { searchLabel, withReachableLogs } from "../../client/search/search-logs.js";
import { type TimeFlags, timesOf } from "../../client/time-range.js";
import { covers, type Extent, extentOf } from "../../job/extent.js";
import { isJournalName } from "../../sources/journal/journal-name.js";
import { isUrl } from "../../sources/model/object-url.js";
import type { StartEvent } from "./model.js";
import { gridOf } from "./time-grid.js";

/** A log in local time that is read as UTC is at most this far ahead. Later timestamps are mistakes. */
const MAX_AHEAD_MS = 15 * HOUR_MS;
/** Finding the first record takes a scan. */
const MAX_FITTED_BYTES = 128 * 1024 * 1024;
const END_BYTES = 64 * 1024;

/** Enough for a page of lines from a single file. */
const PAGE_BYTES = 256 * 1024;

interface Resolved extends Pick<StartEvent, "range" | "logsEndMs" | "isFitted"> {
  /** A time from which the range has {@link RangeRequest.lines} lines, if the ends of the files show one. */
  readonly recentMs?: number | undefined;
}

interface RangeRequest extends TimeFlags {
  readonly text?: string;
  /** How many of the newest lines the caller will read, if it does not filter them. */
  readonly lines?: number | undefined;
  /** Whether to shorten a range of which local files fill less than half. */
  readonly fit?: boolean | undefined;
}

/**
 * Calls `use` with the resolved range, and with a snapshot that has all records in it. `text` is the search that names a
 * cluster's jobs. Throws what a query throws.
 */
export async function withRange<Output>(
  options: ClientOptions,
  { since = "1h", text = "", fit, lines, ...flags }: RangeRequest,
  use: (snapshot: Snapshot, resolved: Resolved) => Promise<Output>,
): Promise<Output> {
  // The range must end before the files are listed, or the snapshot would lack its last lines. Those of the current second are
  // still being written.
  const nowMs = Math.floor(Date.now() / 1000) * 1000;
  // The margins cover the start of the histogram's first bucket, and an age in `until`, which is evaluated again.
  const extentFrom = ({ sinceMs, untilMs }: Extent): Extent | undefined =>
    extentOf({ sinceMs, untilMs: flags.until === undefined ? undefined : untilMs }, HOUR_MS, HOUR_MS);
  const attempt = async (extent: Extent | undefined): Promise<Output> => {
    const outcome = await withReachableLogs({ ...options, extent }, searchLabel("explore", text), async (snapshot) => {
      if (extent !== undefined && snapshot.bytes === 0 && flags.until === undefined) return { wider: undefined };
      const resolved = await resolveRange(snapshot, { since, ...flags }, nowMs, lines);
      if (!covers(extent, resolved.range ?? {})) return { wider: extentFrom(resolved.range ?? {}) };
      return { output: await use(snapshot, fit && isComplete ? await fitted(snapshot, resolved) : resolved) };
    });
    return "output" in outcome ? outcome.output : await attempt(outcome.wider);
  };
  // Local files are complete in any case, and would be inspected twice if they ended before the range.
  const isComplete = options.node === undefined && !options.inputs.some((name) => isJournalName(name) || isUrl(name));
  return await attempt(isComplete || since === "all" ? undefined : extentFrom(timesOf({ ...flags, since })));
}

/** Narrows the range to the records, if they fill less than half of it. A pause before or after them stays visible. */
async function fitted(snapshot: Snapshot, resolved: Resolved): Promise<Resolved> {
  const { range } = resolved;
  if (range === null || snapshot.bytes === 0 || snapshot.bytes > MAX_FITTED_BYTES) return resolved;
  const { rows } = (await snapshot.query({ sql: "SELECT min(_time), max(_time) FROM records()" })).table;
  const [[first, last] = []] = rows;
  if (typeof first !== "bigint" || typeof last !== "bigint" || msOf(first) < range.sinceMs) return resolved;
  const pauseMs = Math.max(MINUTE_MS, (msOf(last) - msOf(first)) / 3);
  const untilMs = Math.min(range.untilMs, Math.ceil((msOf(last) + pauseMs) / 1000) * 1000);
  const firstMs = Math.min(msOf(first), untilMs - MINUTE_MS);
  if (2 * (untilMs - firstMs) > range.untilMs - range.sinceMs) return resolved;
  return { ...resolved, isFitted: true, range: { sinceMs: gridOf({ sinceMs: firstMs, untilMs }).startMs, untilMs } };
}

/**
 * `since` is `all`, an age or a time. An age counts back from the current time, or from the newest record if the logs ended
 * before the range. If they are ahead of the clock, the range extends to the newest record. Throws a {@link CommandError}.
 */
async function resolveRange(
  snapshot: Snapshot,
  { since, ...flags }: TimeFlags,
  nowMs: number,
  lines: number | undefined,
): Promise<Resolved> {
  if (since === "all" || (snapshot.bytes > 0 && !snapshot.fields.has("_time"))) return { range: null, logsEndMs: null };
  const { sinceMs = 0, untilMs } = timesOf({ ...flags, since, nowMs });
  const isAge = untilMs === undefined && timesOf({ ...flags, since, nowMs: nowMs + 1 }).sinceMs === sinceMs + 1;
  if (!isAge) {
    if (sinceMs >= (untilMs ?? nowMs)) throw new CommandError(EXIT.usage, "the time range must start before it ends");
    return { range: { sinceMs, untilMs: untilMs ?? nowMs }, logsEndMs: null };
  }
  const timesMs = await newestTimes(snapshot, nowMs, lines ?? 1);
  const logsEndMs = await endOfLogs(snapshot, Math.min(sinceMs, nowMs - HOUR_MS), nowMs, {
    guessMs: timesMs[0] ?? null,
  });
  const endMs = logsEndMs === null ? nowMs : Math.floor(logsEndMs / 1000) * 1000 + 1000;
  const { startMs } = gridOf({ sinceMs: Math.min(endMs, nowMs) - (nowMs - sinceMs), untilMs: endMs });
  const recentMs = lines && timesMs.filter((ms) => ms >= startMs && ms < endMs)[lines - 1];
  return { range: { sinceMs: startMs, untilMs: endMs }, logsEndMs, recentMs };
}

/** A bound that rarely changes lets a repeated request use cached groups, which need a plan of their own for each seek. */
const boundOf = (nowMs: number): string =>
  sqlTimestamp(microsOf(Math.ceil((nowMs + MAX_AHEAD_MS) / HOUR_MS) * HOUR_MS));

/** Returns the newest times at the ends of the files, newest first, without those that are about to enter the range. */
async function newestTimes(snapshot: Snapshot, nowMs: number, count: number): Promise<readonly number[]> {
  const [now, soon] = [nowMs, nowMs + MINUTE_MS].map((ms) => sqlTimestamp(microsOf(ms)));
  const sql = `SELECT _time FROM records() WHERE _time < ${boundOf(nowMs)} AND _time NOT BETWEEN ${now} AND ${soon}
    ORDER BY _time DESC LIMIT ${count}`;
  const { table } = await snapshot.query({ sql, seek: { newestBytes: PAGE_BYTES } });
  return table.rows.map(([time]) => msOf(time));
}

/**
 * Returns the time of the newest record, or null if that is between `sinceMs` and the current time. `repeats` is that of the
 * snapshot's client. `guessMs` is the newest time at the ends of the files, if the caller has read them.
 */
export async function endOfLogs(
  snapshot: Snapshot,
  sinceMs: number,
  nowMs: number,
  { repeats = false, guessMs }: { readonly repeats?: boolean; readonly guessMs?: number | null },
): Promise<number | null> {
  const newest = async (seek: { readonly newestBytes: number } | { readonly sinceMs: number }) => {
    const sql = `SELECT max(_time)${"sinceMs" in seek ? ", count(*)" : ""} FROM records() WHERE _time < ${boundOf(nowMs)}`;
    // A cluster caches nothing of a growing file in which it seeks.
    const readsAll = "sinceMs" in seek && repeats && snapshot.traits.hasNodes;
    const [[time] = []] = (await snapshot.query(readsAll ? { sql } : { sql, seek })).table.rows;
    return typeof time === "bigint" ? msOf(time) : null;
  };
  const guess = guessMs === undefined ? await newest({ newestBytes: END_BYTES }) : guessMs;
  // The ends of the files do not include large archives.
  const endMs = guess !== null && guess >= sinceMs ? guess : await newest({ sinceMs: guess ?? 0 });
  return endMs !== null && (endMs < sinceMs || endMs > nowMs + MINUTE_MS) ? endMs : null;
}
