/** Merges two IP-to-country tables. The second fills the gaps in the first. */

import { CountryRanges } from "../../../src/engine/countries/country-table.js";
import { wordsOfAddress } from "../../../src/engine/functions/scalar/addresses.js";

const WORDS = 2 ** 32;

/** Parses lines of `first address,last address,code`, sorted by address with IPv4 first. Other lines are ignored. */
export function rangesOfCsv(lines: Iterable<string>): CountryRanges {
  const ranges = new CountryRanges();
  let next: readonly [high: number, low: number] = [0, 0];
  for (const line of lines) {
    const [first = "", last = "", code = ""] = line.split(",");
    const [from, to] = [wordsOfAddress(first), wordsOfAddress(last)];
    if (from === undefined || to === undefined) continue;
    if (from[0] !== next[0] || from[1] !== next[1]) ranges.add(...next, "");
    ranges.add(...from, code);
    next = to[1] === WORDS - 1 ? [to[0] + 1, 0] : [to[0], to[1] + 1];
  }
  ranges.add(...next, "");
  return ranges;
}

export function fillGaps(known: CountryRanges, more: CountryRanges): CountryRanges {
  const filled = new CountryRanges();
  const from = (ranges: CountryRanges, isKnown: boolean) => [...ranges].map((range) => ({ ...range, isKnown }));
  const all = [...from(known, true), ...from(more, false)];
  all.sort((one, other) => one.high - other.high || one.low - other.low);
  let [first, second] = ["", ""];
  for (const [index, { high, low, code, isKnown }] of all.entries()) {
    if (isKnown) first = code;
    else second = code;
    const following = all[index + 1];
    const isLastHere = following === undefined || following.high !== high || following.low !== low;
    if (isLastHere) filled.add(high, low, first === "" ? second : first);
  }
  return filled;
}
