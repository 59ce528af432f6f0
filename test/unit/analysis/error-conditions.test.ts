import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { whyLogs } from "../../../src/client/why-logs.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { logReportOf } from "../report/report-of.js";

const root = temporaryDirectory("error-words");
afterAll(() => removeDirectory(root));

const timeOf = (second: number) => new Date(Date.UTC(2026, 2, 2, 10, 0, second)).toISOString();
const anHourOf = (line: (second: number) => string) =>
  Array.from({ length: 3600 }, (_, second) => `${line(second)}\n`).join("");
/** A log without levels whose last 400 lines have this message. */
const burstOf = (message: string) =>
  anHourOf((second) => `${timeOf(second)} web app[7]: ${second < 3200 ? "job done" : message}`);

async function onsetIn(files: Record<string, string>) {
  const directory = mkdtempSync(join(root, "case-"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return (await whyLogs({ inputs: [directory], threads: 1 }, {})).value.onset;
}

test.each([
  ["worker crashed, access denied", true],
  ["upstream timeout", true],
  ["caught java.lang.NullPointerException in handler", true],
  ["served /docs/error.html", false],
])("why and report agree on whether %j is an error", async (message, isError) => {
  const { summary } = await logReportOf(burstOf(message), "syslog-iso");
  expect(summary.errors).toBe(isError ? 400 : 0);
  expect(await onsetIn({ syslog: burstOf(message) })).toBe(isError ? timeOf(3200) : null);
});

test.each([
  ["GET /cart status=503", true],
  ['GET /cart {"status":500,"ms":3}', true],
  ['"GET /cart HTTP/1.1" 502 17', true],
  ["GET /cart 500 3 ms", true],
  ["GET /cart status=500\uff0cms=3", true],
  ["GET /cart status=5031", false],
  ["GET /cart status=200 bytes=512", false],
])("why counts %j at the level info as a failure: %s", async (message, isFailure) => {
  const log = anHourOf((second) => `${timeOf(second)} INFO ${second < 3200 ? "job done" : message}`);
  expect(await onsetIn({ "app.log": log })).toBe(isFailure ? timeOf(3200) : null);
});

test("why finds a burst in a log without levels next to a calm log with levels", async () => {
  const calm = anHourOf((second) => JSON.stringify({ time: timeOf(second), level: "info", msg: "served" }));
  expect(await onsetIn({ syslog: burstOf("worker crashed"), "app.json": calm })).toBe(timeOf(3200));
  expect(await onsetIn({ syslog: burstOf("job done"), "app.json": calm })).toBeNull();
});
