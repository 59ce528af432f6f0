import fc from "fast-check";
import { expect, test } from "vitest";
import { matchOf } from "../../../src/analysis/search/matches.js";
import { SortedMatches } from "../../../src/client/search/sorted-matches.js";
import { compareRecords, recordOf } from "../../../src/engine/front/search.js";

test("Matches that spill in several runs are merged in order", () => {
  const times = fc.array(fc.bigInt(0n, 50n), { maxLength: 60, size: "max" });
  const matchesOf = (file: string, all: readonly bigint[]) =>
    all.map((time, offset) => matchOf(recordOf([null, null, file, offset, `line ${offset}`]), time));
  const property = fc.property(times, times, (addedTimes, otherTimes) => {
    const [added, others] = [matchesOf("a", addedTimes), matchesOf("b", otherTimes).sort(compareRecords)];
    const sorted = new SortedMatches(1000);
    for (const match of added) sorted.add(match);
    expect([...sorted.mergedWith(others)]).toEqual([...added, ...others].sort(compareRecords));
    sorted.close();
  });
  fc.assert(property, { seed: 1, numRuns: 50 });
});
