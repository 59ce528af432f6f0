/** Runs a search in this process as `logmr search`, `logmr tail` and `logmr alerts test` do. */

import { Readable } from "node:stream";
import { backtestLogs } from "../../../src/client/backtest-logs.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { noteTexts } from "../../../src/job/note.js";
import { followStream } from "../../../src/tail/stdin-feed.js";
import { ruleOf } from "../analysis/rule-logs.js";

export interface Found {
  readonly records: readonly { readonly time?: bigint | null | undefined; readonly raw: string }[];
  readonly notes: readonly string[];
}

export async function searched(text: string, inputs: readonly string[]): Promise<Found> {
  const records: Found["records"][number][] = [];
  const onRecords = (found: Found["records"]): void => void records.push(...found);
  const { notes } = await searchLogs({ inputs, threads: 1 }, { search: parseSearch(text) }, { onRecords });
  return { records, notes: noteTexts(notes) };
}

/** `writes` arrive one after the other. */
export async function tailed(search: string, writes: readonly string[]): Promise<Found> {
  const input = Readable.from(writes.map((text) => Buffer.from(text)));
  const batches = [];
  for await (const batch of followStream(input, { search, inputs: ["-"], before: 0, after: 0 })) batches.push(batch);
  return {
    records: batches.flatMap(({ records }) => records),
    notes: batches.flatMap(({ notes }) => notes?.notes ?? []).map(({ text }) => text),
  };
}

/** Returns for each search the minutes, as Unix milliseconds, in which a rule counts a match. */
export async function ruleMatches(searches: readonly string[], inputs: readonly string[]): Promise<number[][]> {
  const rules = searches.map((search) => ruleOf({ search, above: 0, every: "1m", window: "1m" }));
  const { backtests } = await backtestLogs({ inputs, threads: 1 }, rules, {});
  return backtests.map(({ points, error }) => {
    if (error !== null) throw new Error(error);
    return points.flatMap(({ time, value }) => (value ? [Date.parse(time) - 60_000] : []));
  });
}
