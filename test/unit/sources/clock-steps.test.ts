/** The order of the lines dates the second hour of an autumn night, and the earlier years of a syslog. */

import { appendFileSync, mkdtempSync, realpathSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../src/base/time-units.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { requestInZone, stepsOf } from "../../../src/engine/front/formats.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { OpenArchives } from "../../../src/sources/archives/open-archives.js";
import { FileTable } from "../../../src/sources/table/file-table.js";
import { directReads } from "../../../src/sources/table/slow-reads.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { pythonLine, syslogLine, TRACEBACK } from "../../support/logs/local-lines.js";
import { RandomStream } from "../../support/random-stream.js";

const root = realpathSync(temporaryDirectory("clock-steps"));
afterAll(() => removeDirectory(root));

const SET_BACKS = {
  "Europe/Berlin": Date.parse("2025-10-26T01:00Z"),
  "America/New_York": Date.parse("2025-11-02T06:00Z"),
  "Australia/Sydney": Date.parse("2025-04-05T16:00Z"),
} as const;

function write(text: string, mtimeMs: number, name = "app.log"): string {
  const path = join(mkdtempSync(join(root, "logs-")), name);
  writeFileSync(path, name.endsWith(".gz") ? gzipSync(text) : text);
  utimesSync(path, mtimeMs / 1000, mtimeMs / 1000);
  return path;
}

/** Returns whole seconds from `fromMs` to `toMs`, about `stepMs` apart. */
function timesBetween(random: RandomStream, fromMs: number, toMs: number, stepMs: number): number[] {
  const times: number[] = [];
  for (let ms = fromMs; ms < toMs; ms += random.between(0.5, 1.5) * stepMs) times.push(Math.floor(ms / 1000) * 1000);
  return times;
}

async function expectTimes(path: string, zone: string, times: readonly number[], sinceMs: number): Promise<void> {
  const format = requestInZone(undefined, zone) ?? "";
  const { table, notes } = await runLocalQuery({ files: [path], format, sql: "SELECT _time", threads: 1 });
  const read = table.rows.map(([time]) => Number(time) / 1000);
  expect([read.length, read.findIndex((ms, row) => ms !== times[row])]).toEqual([times.length, -1]);
  expect(notes.filter(({ code }) => code === "repeated-hour" || code === "several-years")).toEqual([]);
  let count = 0;
  const onRecords = ({ length }: readonly unknown[]): void => {
    count += length;
  };
  await searchLogs({ inputs: [path], format, threads: 1 }, { search: parseSearch("order"), sinceMs }, { onRecords });
  expect(count).toBe(times.filter((ms) => ms >= sinceMs).length);
}

test.each([1, 2, 3, 4, 5, 6])("Each record of an autumn night has its own time (seed %i)", async (seed) => {
  const random = new RandomStream(seed, "autumn");
  const [zone, setBackMs] = random.pick(Object.entries(SET_BACKS));
  const [fromMs, toMs] = [setBackMs - random.between(0.5, 3) * HOUR_MS, setBackMs + random.between(0.1, 3) * HOUR_MS];
  const times = timesBetween(random, fromMs, toMs, [MINUTE_MS, 5000, 500][seed % 3] ?? 0);
  const text = times.map((ms) => pythonLine(ms, zone) + (random.chance(0.05) ? TRACEBACK : "")).join("");
  for (const name of ["app.log", "app.log.2.gz"])
    await expectTimes(write(text, toMs, name), zone, times, setBackMs + MINUTE_MS);
});

test.each([
  [14, "UTC"],
  [18, "+09:00"],
  [40, "UTC"],
])("Each line of a syslog of %i months has its own year, in %s", async (months, zone) => {
  const toMs = Date.parse("2025-10-20T10:00Z");
  const times = timesBetween(new RandomStream(months, "years"), toMs - months * 30 * DAY_MS, toMs, 4 * HOUR_MS);
  const text = times.map((ms) => syslogLine(ms, zone === "UTC" ? zone : "Asia/Tokyo")).join("");
  await expectTimes(write(text, toMs), zone, times, toMs - 400 * DAY_MS);
});

test("A node finds the step in a growing file with the first line of the second hour", async () => {
  const [zone, setBackMs] = ["Europe/Berlin", SET_BACKS["Europe/Berlin"]];
  const before = timesBetween(new RandomStream(1, "live"), setBackMs - 2 * HOUR_MS, setBackMs, 2000);
  const text = before.map((ms) => pythonLine(ms, zone)).join("");
  const path = write(text, setBackMs - 1000);
  const table = new FileTable(
    root,
    { generations: "generations.json", arrivals: "arrivals.json" },
    directReads(new OpenArchives(root)),
  );
  const steps = async () => {
    const scope = { directory: join(path, ".."), linkTargets: [], pinned: new Set<string>() };
    const request = {
      glob: "**",
      detail: "sizes",
      wallMs: Date.now(),
      format: requestInZone(undefined, zone) ?? "",
    } as const;
    const { files, loan } = await table.describe({ ...scope, ...request });
    if (loan !== undefined) table.release(loan.id);
    return files.flatMap(({ format }) => stepsOf(format));
  };
  expect(await steps()).toEqual([]);
  appendFileSync(path, pythonLine(setBackMs + 1000, zone));
  utimesSync(path, setBackMs / 1000 + 1, setBackMs / 1000 + 1);
  expect(await steps()).toEqual([{ start: text.length, setBackSeconds: setBackMs / 1000 }]);
});
