/** Chooses the patterns to exclude, so that one row of each failure remains. */

import { sum } from "../series/statistics.js";
import { TITLE } from "./fold-lines.js";

/** The patterns of the rows of one failure. */
type Event = readonly string[];

/** `events` are a sample, and `totals` count the rows of each pattern in the whole logs. Returns the most frequent first. */
export function uncountedPatterns(events: readonly Event[], totals: ReadonlyMap<string, number>): readonly string[] {
  // A vote, because the sample can start within an event, and processes can interleave their lines.
  const votes = new Map<string, number>();
  for (const event of events) {
    for (const [index, pattern] of event.entries())
      votes.set(pattern, (votes.get(pattern) ?? 0) + (index === 0 ? -3 : 1));
  }
  const excluded = new Set([...votes].flatMap(([pattern, lead]) => (lead > 0 ? pattern : [])));
  const totalOf = (patterns: readonly string[]): number =>
    sum([...new Set(patterns)].map((one) => totals.get(one) ?? 0));
  // If only some tracebacks have a heading, their title would count those a second time.
  for (const title of [...votes.keys()].filter((pattern) => TITLE.test(pattern) && !excluded.has(pattern))) {
    const headings = events.flatMap(([first = "", second]) => (second === title && !excluded.has(first) ? first : []));
    if (headings.length === 0) continue;
    const others = events.filter(([first]) => first !== title);
    const elsewhere = new Set(others.flat());
    const exceptions = events.flatMap((event) => (event[0] === title ? event.slice(-1) : []));
    if (exceptions.every((one) => !elsewhere.has(one)) && totalOf([...exceptions, ...headings]) >= totalOf([title])) {
      excluded.add(title);
      for (const exception of exceptions) excluded.delete(exception);
    } else if (totalOf(headings) < totalOf([title])) {
      const alone = new Set(others.flatMap(([first, second]) => (second === title ? [] : first)));
      for (const heading of headings) if (!alone.has(heading)) excluded.add(heading);
    }
  }
  return [...excluded].sort((left, right) => (votes.get(right) ?? 0) - (votes.get(left) ?? 0));
}
