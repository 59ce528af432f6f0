/** The last lines of a search whose matches rose: when that began, and the command that explains it. */

import { clockOf, riseSentence } from "../../analysis/causes/summary.js";
import { findOnset } from "../../analysis/series/find-onset.js";
import { MAX_SPAN_MS } from "../../analysis/series/timeline.js";
import { printableCommand, shellWord } from "../../base/shell-word.js";
import { MINUTE_MS } from "../../base/time-units.js";
import type { MatchCount } from "../../client/search/histogram.js";
import type { SearchRequest } from "../../client/search/search-request.js";
import { commandFor, wrappedFor } from "../output/print-message.js";
import { standardError } from "../output/standard-streams.js";
import { flagWords, inputWords, type SearchFlags } from "./search-arguments.js";

/** Returns an empty string unless the rise lasts until the last match. It uses only the counts that the search already has. */
export function riseFooter(
  counts: readonly MatchCount[],
  request: SearchRequest,
  inputs: readonly string[],
  flags: Omit<SearchFlags, "output">,
): string {
  const timed = counts.flatMap(([time, count]) =>
    time === null ? [] : { minute: Math.floor(Number(time) / 1000 / MINUTE_MS), count },
  );
  const last = timed.reduce((found, { minute }) => Math.max(found, minute), Number.NEGATIVE_INFINITY);
  const recent = timed.filter(({ minute }) => last - minute < MAX_SPAN_MS / MINUTE_MS);
  const first = recent.reduce((found, { minute }) => Math.min(found, minute), last);
  const matches = new Array<number>(last - first + 1).fill(0);
  for (const { minute, count } of recent) matches[minute - first] = (matches[minute - first] ?? 0) + count;
  const rise = findOnset({ startMs: first * MINUTE_MS, stepMs: MINUTE_MS, matches });
  if (rise?.isOngoing !== true) return "";
  const { since, until, tz } = flags;
  const words = ["-e", request.search.text, ...flagWords({ since, until, tz })].map(shellWord);
  const sentence = riseSentence("matches", rise, rise.fromMs, clockOf(last * MINUTE_MS, request.timeZone));
  const command = printableCommand(["logmr why", ...words, ...inputWords(inputs, flags)].join(" "));
  return `${wrappedFor(standardError(), sentence)}\n${commandFor(standardError(), `Next: ${command}`)}\n`;
}
