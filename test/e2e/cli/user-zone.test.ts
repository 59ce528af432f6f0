/** People type and read times in the zone of their machine, and programs get UTC. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { runClient } from "../../support/node-process.js";

const directory = temporaryDirectory("user-zone");
afterAll(() => removeDirectory(directory));

const log = join(directory, "app.log");
writeFileSync(log, "2026-03-01T23:30:00Z ERROR no cart\n2026-03-02T13:05:00Z ERROR no stock\n");

const BERLIN = { TZ: "Europe/Berlin" };
const BY_DAY = "SELECT date_trunc('day', _time) AS day, count(*) AS n GROUP BY 1";

async function outputOf(words: readonly string[], variables: NodeJS.ProcessEnv = BERLIN): Promise<string> {
  const { code, stdout, stderr } = await runClient(words, variables);
  expect(code, stderr).toBe(0);
  return stdout;
}

test.each([
  [["--since", "2026-03-02 14:00", "--until", "2026-03-02 14:30"], BERLIN, "1\n"],
  [["--since", "2026-03-02"], BERLIN, "2\n"],
  [["--since", "2026-03-02", "--tz", "UTC"], BERLIN, "1\n"],
  [["--since", "2026-03-02"], { ...BERLIN, LOGMR_TZ: "UTC" }, "1\n"],
  [["--since", "2026-03-02", "--tz", "local"], { ...BERLIN, LOGMR_TZ: "UTC" }, "2\n"],
])("The range %j with %j has the count %j", async (range, variables, count) => {
  expect(await outputOf(["search", "-c", "no", log, ...range], variables)).toBe(count);
});

test.each([
  ["csv", BERLIN, "2026-03-01T23:00:00Z,2"],
  ["json", BERLIN, '"2026-03-01T23:00:00Z"'],
  ["table", BERLIN, "2026-03-02T00:00:00+01:00  2"],
  ["csv", { TZ: "UTC", LOGMR_TZ: "Europe/Berlin" }, "2026-03-02T00:00:00+01:00,2"],
])("As %s with %j, the local day is %s", async (output, variables, row) => {
  expect(await outputOf(["query", BY_DAY, log, "--output", output], variables)).toContain(row);
});

test("A search names the zone once for people, and has UTC for programs", async () => {
  const text = await outputOf(["search", "no", log, "--output", "text"], { TZ: "Asia/Kolkata" });
  expect(text).toMatch(/^2026-03-02 Asia\/Kolkata\n05:00:00.*\n18:35:00.*\n$/);
  expect(await outputOf(["search", "stock", log, "--output", "ndjson"])).toContain('"2026-03-02T13:05:00');
});

test("A report is in local time, except as JSON", async () => {
  expect(await outputOf(["report", log, "--output", "md"])).toContain("Europe/Berlin");
  expect(await outputOf(["report", log, "--output", "json"])).not.toContain("Europe/Berlin");
});

test("An unknown zone in LOGMR_TZ is an error that names the variable", async () => {
  const { code, stderr } = await runClient(["query", BY_DAY, log], { LOGMR_TZ: "Mars/Olympus" });
  expect([code, stderr]).toEqual([2, expect.stringContaining('LOGMR_TZ "Mars/Olympus" is not a known time zone')]);
});

test.each([
  ["+09:00", ["--since", "2026-03-02 14:00"], true],
  ["+02:00", ["--since", "2026-03-02 14:00"], false],
  ["+09:00", ["--since", "2026-03-02T14:00Z"], false],
  ["+09:00", ["--since", "2026-03-02 14:00", "--tz", "Europe/Berlin"], false],
])("In Berlin, a log at %s and the range %j get a note on the zone: %s", async (offset, range, hasNote) => {
  const path = join(directory, "offset.log");
  writeFileSync(path, `2026-07-02T14:05:00${offset} ERROR no cart\n`);
  const { stderr } = await runClient(["query", "SELECT count(*)", path, ...range], BERLIN);
  expect(stderr.includes("is read in Europe/Berlin")).toBe(hasNote);
});
