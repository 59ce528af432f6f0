/** Compares the context of many matches with a model that walks over the lines. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import type { SearchRequest } from "../../../src/client/search/search-request.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const LINES = 30_000;
const START_MS = Date.UTC(2026, 2, 2);
const directory = temporaryDirectory("context");

afterAll(() => removeDirectory(directory));

interface Line {
  readonly text: string;
  /** That of the preceding line, if this one has none. */
  readonly timeMs: number;
  readonly isMatch: boolean;
}

/** One line in `rarity` matches. Times are unique among all logs, and step back now and then. Some matches have no time. */
function writeLog(name: string, seed: number, rarity: number, stepsBack: boolean): readonly Line[] {
  let state = seed;
  const random = (count: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return (state >>> 8) % count;
  };
  let timeMs = 0;
  const lines = Array.from({ length: LINES }, (_, index): Line => {
    const isMatch = random(rarity) === 0;
    const message = `${isMatch ? "needle" : "hay"} ${name} ${index}`;
    if (index > 0 && isMatch && random(3) === 0) return { text: JSON.stringify({ message }), timeMs, isMatch };
    timeMs = START_MS + index * 100 + seed - (stepsBack && random(50) === 0 ? 20_050 : 0);
    return { text: JSON.stringify({ time: new Date(timeMs).toISOString(), message }), timeMs, isMatch };
  });
  const text = lines.map((line) => `${line.text}\n`).join("");
  writeFileSync(join(directory, name), name.endsWith(".gz") ? gzipSync(text) : text);
  return lines;
}

const LOGS: Readonly<Record<string, readonly Line[]>> = {
  "ordered.log": writeLog("ordered.log", 1, 12, false),
  "packed.log.gz": writeLog("packed.log.gz", 2, 20, true),
  "sparse.log": writeLog("sparse.log", 3, 1000, true),
};

function expectedHunks(names: readonly string[], { before = 0, after = 0, sinceMs = 0 }: Partial<SearchRequest>) {
  const hunks: { readonly timeMs: number; readonly texts: string[] }[] = [];
  for (const lines of names.map((name) => LOGS[name] ?? [])) {
    const isShown = ({ isMatch, timeMs }: Line): boolean => isMatch && timeMs >= sinceMs;
    let end = -1;
    for (const [index, line] of lines.entries()) {
      if (!isShown(line)) continue;
      const start = Math.max(0, index - before);
      if (start > end) hunks.push({ timeMs: line.timeMs, texts: [] });
      const added = lines.slice(Math.max(start, end), index + after + 1);
      hunks.at(-1)?.texts.push(...added.map((one) => `${isShown(one)} ${one.text}`));
      end = index + after + 1;
    }
  }
  return hunks.sort((left, right) => left.timeMs - right.timeMs).map(({ texts }) => texts.join("\n"));
}

test.each([
  [["ordered.log"], { before: 2, after: 1 }],
  [["ordered.log"], { before: 0, after: 3, sinceMs: START_MS + 1_000_000 }],
  [["ordered.log"], { before: 300, after: 300 }],
  [["packed.log.gz"], { before: 3, after: 0 }],
  [Object.keys(LOGS), { before: 1, after: 1 }],
])("The hunks of %j with %j are those of the model", async (names, request) => {
  const hunks: string[][] = [];
  await searchLogs(
    { inputs: names.map((name) => join(directory, name)), threads: 1 },
    { search: parseSearch("needle"), ...request },
    {
      onRecords(records, continues) {
        if (continues !== true) hunks.push([]);
        hunks.at(-1)?.push(...records.map(({ match, raw }) => `${match} ${raw}`));
      },
    },
  );
  expect(hunks.map((texts) => texts.join("\n"))).toEqual(expectedHunks(names, request));
});
