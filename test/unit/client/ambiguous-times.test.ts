/** A timestamp that only its neighbors could resolve gets a note if a query depends on it, and their order is not applied. */

import { utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { requestInZone } from "../../../src/engine/front/formats.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import type { Note } from "../../../src/job/note.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("ambiguous-times");
afterAll(() => removeDirectory(directory));

const MODIFIED = new Date("2025-10-28T10:00:00Z");
const BY_HOUR = "SELECT date_trunc('hour', _time), count(*) GROUP BY 1";

function write(name: string, lines: readonly string[]): string {
  const [path, text] = [join(directory, name), `${lines.join("\n")}\n`];
  writeFileSync(path, name.endsWith(".gz") ? gzipSync(text) : text);
  utimesSync(path, MODIFIED, MODIFIED);
  return path;
}

const codesOf = (notes: readonly Note[]): readonly string[] =>
  notes.map(({ code }) => code).filter((code) => code === "repeated-hour" || code === "several-years");

/** The time steps back twice, so the order of the lines decides nothing. */
const AUTUMN = ["01:30", "02:10", "02:50", "02:10", "02:50", "02:10", "03:10"].map((time) => `2025-10-26 ${time}:00`);

test.each([
  ["both occurrences", AUTUMN, "Europe/Berlin", {}, true],
  ["a range in the second", AUTUMN, "Europe/Berlin", { sinceMs: Date.parse("2025-10-26T01:00Z") }, true],
  ["a later range", AUTUMN, "Europe/Berlin", { sinceMs: Date.parse("2025-10-27T00:00Z") }, false],
  ["an earlier range", AUTUMN, "Europe/Berlin", { untilMs: Date.parse("2025-10-25T00:00Z") }, false],
  ["offsets", AUTUMN.map((time) => `${time}+02:00`), "Europe/Berlin", {}, false],
  ["no record in that hour", ["2025-10-26 01:59:59", "2025-10-26 03:00:00"], "Europe/Berlin", {}, false],
  ["the spring", ["2025-03-30 01:59:59", "2025-03-30 03:00:00"], "Europe/Berlin", {}, false],
  ["another zone", AUTUMN, "America/New_York", {}, false],
  ["a fixed offset", AUTUMN, "+02:00", {}, false],
])("The repeated hour with %s", async (_, times, zone, range, hasNote) => {
  const lines = times.map((time) => JSON.stringify({ time, level: "info", msg: "placed" }));
  const options = { files: [write("app.log.gz", lines)], format: requestInZone(undefined, zone) ?? "", threads: 1 };
  expect(codesOf((await runLocalQuery({ ...options, ...range, sql: BY_HOUR })).notes)).toEqual(
    hasNote ? ["repeated-hour"] : [],
  );
  expect(codesOf((await runLocalQuery({ ...options, sql: "SELECT count(msg)" })).notes)).toEqual([]);
});

/** Returns ten lines for each of the last days. */
const syslogOf = (days: number): string[] =>
  Array.from({ length: 10 * days }, (_, line) => {
    const [, day, month, , time] = new Date(+MODIFIED - (10 * days - line) * 8_640_000).toUTCString().split(" ");
    return `${month} ${day?.replace(/^0/, " ")} ${time} web-1 backup[7]: finished without errors`;
  });

const RESET = "Jan  1 00:00:07 web-1 kernel: finished booting";
const DATED = `${new Date(+MODIFIED - 60_000).toISOString()} web-1 backup[7]: finished without errors`;

test.each([
  ["18 months", "syslog", syslogOf(546), false],
  ["26 months", "syslog", syslogOf(790), false],
  ["18 compressed months", "syslog.gz", syslogOf(546), true],
  ["9 months", "syslog", syslogOf(270), false],
  ["a clock that was reset", "syslog", syslogOf(30).toSpliced(100, 0, RESET, RESET), false],
  ["a clock that was reset at the end", "syslog", [...syslogOf(130).slice(0, 100), RESET, RESET], false],
  ["a first record with a year", "syslog", [DATED, ...syslogOf(290).slice(0, 100)], false],
  ["18 months with few lines", "syslog", syslogOf(546).filter((_, line) => line % 600 === 0), true],
  ["files in the wrong order", "syslog", [...syslogOf(7), ...syslogOf(60).slice(0, 70)], false],
])("A syslog of %s", async (_, name, lines, hasNote) => {
  const [files, expected] = [[write(name, lines)], hasNote ? ["several-years"] : []];
  expect(codesOf((await runLocalQuery({ files, sql: BY_HOUR, threads: 1 })).notes)).toEqual(expected);
  const request = { search: parseSearch("finished"), sinceMs: Date.parse("2025-06-01") };
  const { notes } = await searchLogs({ inputs: files, threads: 1 }, request, { onRecords: () => undefined });
  expect(codesOf(notes)).toEqual(expected);
});
