/** A result that could mislead gets a note, one that could not gets none, and the remedy of each note works. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { explainedQuery } from "../../../src/client/explain-result.js";
import { openClient } from "../../../src/client/open-client.js";
import type { TimeRange } from "../../../src/client/query-client.js";
import { emptyRangeNotes } from "../../../src/client/search/empty-range.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { nearMissesOf } from "../../../src/job/near-miss-notes.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("explained");
afterAll(() => removeDirectory(directory));

function write(name: string, lines: readonly string[]): string {
  const [path, text] = [join(directory, name), `${lines.join("\n")}\n`];
  writeFileSync(path, name.endsWith(".gz") ? gzipSync(text) : text);
  return path;
}

/** A code is followed by the number of records that its note counts. */
async function run(path: string, sql: string, range: TimeRange = {}) {
  const options = { inputs: [path], threads: 1 };
  return await explainedQuery(await openClient(options), options, { sql, ...range }, async ({ table, notes }) => ({
    rows: [...table.rows],
    texts: notes.map(({ text }) => text),
    codes: notes.map((note) => `${note.code} ${nearMissesOf(note) ?? ""}`.trim()),
  }));
}

const record = (level: string, user: string, upstream = "a"): string =>
  JSON.stringify({ time: "2026-03-02T10:00:00Z", level, user, upstream, msg: "paid, late" });
const USUAL = Array.from({ length: 3000 }, () => record("info", "bob"));
const UNUSUAL = [
  record("error", "ada"),
  record("ERROR", "ada", "b, a"),
  record("Error", "Bob", "bb, b c"),
  record("INFO", "ada", "ab,ba"),
];
const APP = [...USUAL, ...UNUSUAL, ...USUAL];

test.each([
  ["count(*) WHERE level = 'error'", ["other-case 2"]],
  ["count(*) WHERE level IN ('warn', 'error')", ["other-case 2"]],
  ["count(*) WHERE level IN ('error', 'ERROR', 'Error')", []],
  ["count(*) WHERE level = 'error' OR level = 'ERROR'", ["other-case 1"]],
  ["count(*) WHERE level = 'error' AND user = 'ada'", ["other-case 1"]],
  ["count(*) WHERE level = 'error' AND user = 'eve'", []],
  ["count(*) WHERE level = 'error' AND user = 'bob'", ["other-case 1", "other-case 1"]],
  ["count(*) WHERE level = 'error' OR upstream LIKE '%b%'", []],
  ["count(*) WHERE level <> 'info'", ["other-case 1"]],
  ["count(*) WHERE level NOT IN ('info', 'debug')", ["other-case 1"]],
  ["count(*) WHERE lower(level) = 'error'", []],
  ["count(*) WHERE _level = 'error'", []],
  ["count_if(level = 'error')", ["other-case 2"]],
  ["count(*) FILTER (WHERE level = 'error') WHERE user LIKE 'a%'", ["other-case 1"]],
  ["user WHERE level = 'error'", ["other-case 2"]],
  ["count(*) WHERE upstream = 'b'", ["value-in-list 1"]],
  ["count(*) WHERE upstream = 'b, a'", []],
  ["count(*) WHERE upstream = 'bb'", []],
])("SELECT %s has the notes %j", async (sql, codes) => {
  for (const name of ["app.log", "app.log.gz"])
    expect((await run(write(name, APP), `SELECT ${sql}`)).codes).toEqual(codes);
});

const AUTH = [
  "sshd[7]: Failed password for root",
  "sshd[7]: message repeated 5 times: [ Failed password for root]",
  "sshd[7]: Accepted password for ada",
  "sshd[7]: message repeated 1 times: [ Accepted password for ada]",
  "cron[8]: session opened",
].map((rest) => `2026-03-02T10:00:00Z gate ${rest}`);

test.each([
  ["count(*)", ["repeated-lines 1"]],
  ["count(*) WHERE message LIKE 'Failed%'", ["repeated-lines 1"]],
  ["count(*) WHERE message = 'Failed password for root'", ["repeated-lines 1"]],
  ["count(*) WHERE message LIKE 'Accepted%'", []],
  ["count(*) WHERE app = 'cron'", []],
  ["count(*) FILTER (WHERE message LIKE 'Accepted%')", []],
  ["count(*) FILTER (WHERE app = 'cron'), count(*) FILTER (WHERE message LIKE 'Failed%')", ["repeated-lines 1"]],
  ["count(*) FILTER (WHERE app = 'cron'), count(*)", ["repeated-lines 1"]],
  ["max(time)", []],
  ["message", []],
])("SELECT %s of a syslog has the notes %j", async (sql, codes) => {
  expect((await run(write("auth.log", AUTH), `SELECT ${sql}`)).codes).toEqual(codes);
});

test("The remedy of each note gives the intended answer", async () => {
  const [app, auth] = [write("app.log", APP), write("auth.log", AUTH)];
  const remedyOf = async (path: string, sql: string, pattern: RegExp): Promise<string> =>
    pattern.exec((await run(path, sql)).texts.join())?.[1] ?? "";
  const lower = await remedyOf(app, "SELECT count(*) WHERE level = 'error'", /compare (lower\S+)/);
  const elements = await remedyOf(app, "SELECT count(*) WHERE upstream = 'b'", /write (.*)$/);
  const lines = await remedyOf(auth, "SELECT count(*)", /use (.*)$/);
  expect(await run(app, `SELECT count(*) WHERE ${lower} = 'error'`)).toMatchObject({ rows: [[3n]], codes: [] });
  expect(await run(app, `SELECT count(*) WHERE ${elements.replace("VALUE", "'a'")}`)).toMatchObject({
    rows: [[6002n]],
    codes: [],
  });
  expect(await run(auth, `SELECT ${lines} WHERE message LIKE '%Failed%'`)).toMatchObject({ rows: [[6n]], codes: [] });
});

test.each([
  ["after the log", { sinceMs: Date.parse("2026-03-03") }, ["no-records-in-range"]],
  ["before the log", { untilMs: Date.parse("2026-03-01") }, ["no-records-in-range"]],
  ["with other records", { sinceMs: Date.parse("2026-03-01") }, []],
])("A count of zero in a range %s", async (_, range, codes) => {
  const path = write("app.log", UNUSUAL);
  expect((await run(path, "SELECT count(*) WHERE user = 'eve'", range)).codes).toEqual(codes);
  const request = { search: parseSearch("eve-1"), limit: 0, countsAll: true, ...range };
  const events = { onRecords: () => undefined, onCounts: () => undefined };
  const { notes } = await searchLogs({ inputs: [path], threads: 1 }, request, events);
  expect(notes.map(({ code }) => code)).toEqual(codes);
});

test("An empty range of a large input is explained by the ends of its files, also in compressed files", async () => {
  const asked: (object | undefined)[] = [];
  const sinceMs = Date.parse("2026-03-03");
  const inputs = [write("old.log", UNUSUAL.slice(0, 1)), write("new.log.gz", ["2026-03-02T23:00:00Z INFO served"])];
  const notes = await (await openClient({ inputs, threads: 1 })).snapshot("test", (snapshot) => {
    const query: typeof snapshot.query = (request) => {
      asked.push(request.seek);
      return snapshot.query(request);
    };
    return emptyRangeNotes({ ...snapshot, bytes: 2 ** 30, query }, { sinceMs });
  });
  expect(asked).toEqual([{ sinceMs }, { newestBytes: 4 * 2 ** 20 }]);
  expect(notes.map(({ parameters }) => parameters.last)).toEqual(["2026-03-02 23:00:00"]);
});
