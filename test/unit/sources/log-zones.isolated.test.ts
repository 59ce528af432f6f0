/** The zone that a log without offsets gets from its file. The tests change the zone of their process. */

import { appendFileSync, existsSync, mkdtempSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, afterEach, describe, expect, test, vi } from "vitest";
import { HOUR_MS, MINUTE_MS } from "../../../src/base/time-units.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { splitZone, wallClockOf } from "../../../src/engine/front/formats.js";
import { inspectInputs } from "../../../src/sources/local/inputs.js";
import { withLogZone } from "../../../src/sources/zones/log-zone.js";
import { rememberZonesIn } from "../../../src/sources/zones/remembered-zones.js";
import { zoneByModification } from "../../../src/sources/zones/zone-evidence.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { localClock, pythonLine, syslogLine, TRACEBACK } from "../../support/logs/local-lines.js";
import { until } from "../../support/polling.js";
import { tarOf } from "./tar-archive.js";

const root = temporaryDirectory("log-zones");
afterAll(() => removeDirectory(root));
afterEach(() => vi.unstubAllEnvs());

const [BERLIN, NEW_YORK, LONDON] = ["Europe/Berlin", "America/New_York", "Europe/London"];
const [WINTER, SUMMER] = [Date.parse("2026-01-15T10:00:00Z"), Date.parse("2025-07-15T10:00:00Z")];

const newDirectory = (): string => mkdtempSync(join(root, "logs-"));

/** Returns lines a minute apart, of which the last is written at `lastMs`. */
const linesUntil = (lastMs: number, zone: string, count = 5, lineAt = pythonLine): string =>
  Array.from({ length: count }, (_, line) => lineAt(lastMs - (count - 1 - line) * MINUTE_MS, zone)).join("");

function write(path: string, text: string, mtimeMs?: number): string {
  writeFileSync(path, path.endsWith(".gz") ? gzipSync(text) : text);
  if (mtimeMs !== undefined) utimesSync(path, mtimeMs / 1000, mtimeMs / 1000);
  return path;
}

async function zonesOf(machine: string, path: string): Promise<readonly string[]> {
  vi.stubEnv("TZ", machine);
  const inputs = await inspectInputs([path]);
  return inputs.map(({ format, zoneReason }) => `${splitZone(format).zone ?? "UTC"} ${zoneReason}`);
}

test.each([
  ["the machine's own offset", BERLIN, linesUntil(WINTER, BERLIN), 0, `${BERLIN} modified`],
  ["a negative one", NEW_YORK, linesUntil(WINTER, NEW_YORK, 5, syslogLine), 1, `${NEW_YORK} modified`],
  ["another offset", "UTC", linesUntil(WINTER, "Asia/Kathmandu"), 3, "+05:45 modified"],
  ["no distance", BERLIN, linesUntil(WINTER, "UTC"), 0, "UTC modified"],
  ["a later modification", NEW_YORK, linesUntil(WINTER, NEW_YORK), 90, "UTC none"],
  ["an offset that no zone has", "UTC", linesUntil(WINTER - 75 * MINUTE_MS, "UTC"), 0, "UTC none"],
  ["a time in the future", "UTC", linesUntil(WINTER + 47 * MINUTE_MS, "UTC"), 0, "UTC none"],
  ["a crash five hours later", NEW_YORK, linesUntil(WINTER - 5 * HOUR_MS, "UTC") + TRACEBACK, 0, "UTC none"],
  ["a stack trace in the machine's future", BERLIN, linesUntil(WINTER, BERLIN) + TRACEBACK, 0, `${BERLIN} modified`],
  [
    "a line that is an hour late",
    "UTC",
    linesUntil(WINTER, "UTC") + pythonLine(WINTER - HOUR_MS, "UTC"),
    0,
    "UTC none",
  ],
  ["offsets of its own", BERLIN, "2026-01-15T11:00:00Z INFO up\n", 0, "UTC own"],
  ["Unix times", BERLIN, `{"ts":${WINTER / 1000 + 3600},"level":"info","msg":"up"}\n`, 0, "UTC own"],
])("A log with %s, on a machine in %s", async (_, machine, text, delaySeconds, expected) => {
  const path = write(join(newDirectory(), "app.log"), text, WINTER + delaySeconds * 1000);
  expect(await zonesOf(machine, path)).toEqual([expected]);
});

test("A file that was written at once is a copy, whose time proves nothing", async () => {
  const path = write(join(newDirectory(), "app.log"), linesUntil(Date.now(), NEW_YORK));
  expect(await zonesOf(NEW_YORK, path)).toEqual(["UTC none"]);
});

test("A file whose first line matches its birth time is in the machine's zone", async ({ skip }) => {
  const path = write(join(newDirectory(), "app.log"), pythonLine(Date.now(), NEW_YORK));
  skip(statSync(path).birthtimeMs === 0, "the file system has no birth times");
  appendFileSync(path, TRACEBACK);
  expect(await zonesOf(NEW_YORK, path)).toEqual([`${NEW_YORK} created`]);
  expect(await zonesOf("America/Denver", path)).toEqual(["UTC none"]);
});

describe("The files of a rotated log", () => {
  test("share the zone that one of them shows, even if a query names only another", async () => {
    const directory = newDirectory();
    write(join(directory, "auth.log.1"), linesUntil(WINTER, BERLIN, 5, syslogLine), WINTER);
    const old = write(join(directory, "auth.log.2.gz"), linesUntil(SUMMER, BERLIN, 5, syslogLine), SUMMER + 5e6);
    const other = write(join(directory, "cron.log"), linesUntil(WINTER, BERLIN, 5, syslogLine), WINTER + 5e6);
    expect(await zonesOf(BERLIN, old)).toEqual([`${BERLIN} rotated`]);
    expect(await zonesOf(BERLIN, other)).toEqual(["UTC none"]);
  });

  test.each([
    ["UTC", BERLIN, ["+01:00 modified", "+02:00 modified"]],
    [LONDON, LONDON, ["UTC modified", `${LONDON} modified`]],
  ])(
    "keep their own offsets on a machine in %s, also if they are long and compressed",
    async (machine, zone, zones) => {
      const directory = newDirectory();
      write(join(directory, "app.log"), linesUntil(WINTER, zone), WINTER);
      write(join(directory, "app.log.9.gz"), linesUntil(SUMMER, zone, 4000), SUMMER);
      expect(await zonesOf(machine, directory)).toEqual(zones);
    },
  );

  test("share it inside a tar archive", async () => {
    const mtimeMs = 0o14700000000 * 1000;
    const archive = tarOf([
      { name: "app.log", text: linesUntil(mtimeMs, "Asia/Tokyo") },
      { name: "app.log.1", text: linesUntil(mtimeMs - 1e8, "Asia/Tokyo") },
    ]);
    const path = join(newDirectory(), "logs.tar");
    writeFileSync(path, archive);
    expect(await zonesOf("UTC", path)).toEqual(["+09:00 modified", "+09:00 rotated"]);
  });
});

test("Each of many small files gets its own zone", async () => {
  const directory = newDirectory();
  const names = Array.from({ length: 104 }, (_, index) => `${String(index).padStart(3, "0")}x.log`);
  for (const [index, name] of names.entries())
    write(join(directory, name), linesUntil(WINTER, BERLIN, 2), WINTER + (index % 2) * 5e6);
  expect(await zonesOf(BERLIN, directory)).toEqual(
    names.map((_, index) => (index % 2 ? "UTC none" : `${BERLIN} modified`)),
  );
});

test.each([
  ["Asia/Shanghai", "Asia/Shanghai", "CST"],
  ["UTC", "Asia/Shanghai", "CST"],
  ["Asia/Shanghai", "America/Chicago", "CST"],
  ["Asia/Jerusalem", "Asia/Jerusalem", "IST"],
  ["UTC", "Asia/Kolkata", "IST"],
])("On a machine in %s, a log from %s gives %s its meaning", async (machine, zone, name) => {
  vi.stubEnv("TZ", machine);
  const text = `${localClock(WINTER, zone)}.000 ${name} [77] ERROR:  no such table\n`;
  const files = [write(join(newDirectory(), "postgresql.log"), text, WINTER)];
  const { table, notes } = await runLocalQuery({ files, sql: "SELECT _time", threads: 1 });
  expect([table.rows, notes]).toEqual([[[BigInt(WINTER) * 1000n]], []]);
});

test.each([
  ["Sun Oct 26 01:30:00 2025 +0200 INFO up", "2025-10-25T23:30:00Z"],
  ["Sun Oct 26 01:30:00 2025 -03:30 INFO up", "2025-10-26T05:00:00Z"],
  ["Sun Oct 26 01:30:00 2025 -1234 INFO items", "2025-10-26T01:30:00Z"],
])("The offset after the year in %s applies to its own line", async (line, time) => {
  const files = [write(join(newDirectory(), "app.log"), `Sun Oct 26 04:00:00 2025 +0100 INFO up\n${line}\n`)];
  const { table } = await runLocalQuery({ files, sql: "SELECT _time", threads: 1 });
  expect(table.rows.flat()).toEqual(["2025-10-26T03:00:00Z", time].map((iso) => BigInt(Date.parse(iso)) * 1000n));
});

test("A file that spans a change of the clocks gets a zone with that change", () => {
  const bytes = Buffer.from(pythonLine(SUMMER, NEW_YORK) + pythonLine(WINTER, NEW_YORK));
  const clock = wallClockOf("python", { bytes, isWhole: true });
  const times = { createdMs: SUMMER, mtimeMs: WINTER };
  expect(clock && zoneByModification(clock, times, { machine: undefined })?.zone).toBe(NEW_YORK);
});

test("A node remembers a zone through a stack trace and a restart, and follows a change of the clocks", async () => {
  vi.stubEnv("TZ", "UTC");
  const directory = newDirectory();
  const state = join(directory, "zones.json");
  const zoneAt = (mtimeMs: number, text: string): string | undefined => {
    const origin = { location: join(directory, "app.log"), times: { mtimeMs } };
    return splitZone(withLogZone("python", { bytes: Buffer.from(text), isWhole: true, origin }).format).zone;
  };
  rememberZonesIn(state);
  expect(zoneAt(SUMMER, linesUntil(SUMMER, BERLIN))).toBe("+02:00");
  await until(
    () => existsSync(state),
    () => state,
  );
  rememberZonesIn(state);
  expect(zoneAt(SUMMER + HOUR_MS, linesUntil(SUMMER, BERLIN) + TRACEBACK)).toBe("+02:00");
  const setBackMs = Date.parse("2025-10-26T01:00:30Z");
  expect(zoneAt(setBackMs, linesUntil(setBackMs, BERLIN))).toBe(BERLIN);
  expect(zoneAt(WINTER, linesUntil(WINTER, BERLIN))).toBe(BERLIN);
});
