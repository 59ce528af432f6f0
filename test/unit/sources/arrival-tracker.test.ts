/** Seeded histories of an undated log that grows and is rotated, against a ledger of when each line was written. */

import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import type { FileDescription } from "../../../src/ports/source-catalog.js";
import { ArrivalTracker } from "../../../src/sources/arrivals/arrival-tracker.js";
import { exactStat, identityOf } from "../../../src/sources/files/file-identity.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const EVERY_MS = 10_000;
const parent = temporaryDirectory("arrivals");
afterAll(() => removeDirectory(parent));

function describeFiles(directory: string): readonly FileDescription[] {
  return readdirSync(directory).map((path) => {
    const stats = exactStat(join(directory, path));
    const { size, mtimeMs } = stats;
    const file = { path, size, mtimeMs, format: "plain", scanSize: size, sealedSize: size, leafDigests: [] };
    return {
      ...file,
      identity: identityOf(stats),
      ...(path.endsWith(".gz") && { encoding: "gzip" }),
    };
  });
}

/** Returns each line that has an arrival, with the tick that counts it first. */
function countedLines(directory: string, { path, encoding, arrivals = [] }: FileDescription): readonly string[] {
  const bytes = readFileSync(join(directory, path));
  const text = encoding === undefined ? bytes : gunzipSync(bytes);
  return arrivals.flatMap(({ start, end, timeMs }) =>
    (text.subarray(start, end).toString().match(/.+/g) ?? []).map(
      (line) => `${line} at ${Math.floor(timeMs / EVERY_MS) + 1}`,
    ),
  );
}

function rotate(log: string, rotated: string, method: number): void {
  const { mtime } = exactStat(log);
  if (method === 0) renameSync(log, rotated);
  else if (method === 1) copyFileSync(log, rotated);
  else {
    writeFileSync(`${rotated}.gz`, gzipSync(readFileSync(log)));
    rmSync(log);
  }
  utimesSync(existsSync(rotated) ? rotated : `${rotated}.gz`, mtime, mtime);
  writeFileSync(log, "");
  utimesSync(log, mtime, mtime);
}

test.each(Array.from({ length: 30 }, (_, seed) => seed))("Each appended line arrives once, in history %i", (seed) => {
  const [random, directory] = [new SeededRandom(seed), join(parent, `${seed}`)];
  const log = join(directory, "job.out");
  mkdirSync(directory);
  writeFileSync(log, "from before the rule\n");
  const tracker = new ArrivalTracker(join(parent, `${seed}.json`));
  const firstTick = Math.ceil(Date.now() / EVERY_MS);
  const ledger: string[] = [];
  const append = (tick: number, secondsBefore: number): void => {
    for (let count = random.below(3); count > 0; count -= 1) {
      appendFileSync(log, `line ${ledger.length}\n`);
      ledger.push(`line ${ledger.length} at ${tick}`);
      const seconds = (tick * EVERY_MS) / 1000 - secondsBefore;
      utimesSync(log, seconds, seconds);
    }
  };
  for (let tick = firstTick; tick < firstTick + 25; tick += 1) {
    if (tick > firstTick) {
      append(tick, 6);
      if (random.below(4) === 0) rotate(log, `${log}.${tick - firstTick}`, random.below(3));
      append(tick, 3);
    }
    const arrivals = { sinceMs: firstTick * EVERY_MS, tickMs: tick * EVERY_MS };
    const listing = { directory, glob: "job.out", arrivals, wallMs: tick * EVERY_MS + 2000 };
    const files = tracker.observe(describeFiles(directory), listing, (path) => openSync(join(directory, path), "r"));
    expect(files.flatMap((file) => countedLines(directory, file)).sort()).toEqual(ledger.toSorted());
  }
});
