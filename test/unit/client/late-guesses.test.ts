/** A record has the same values and notes wherever it is, whichever other records the sample of its file has. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { noteLines } from "../../../src/client/note-lines.js";
import { formatByName } from "../../../src/engine/front/formats.js";
import { indexNeedlesOf } from "../../../src/engine/front/sql.js";
import { guessNotes } from "../../../src/job/guess-notes.js";
import { compileStage } from "../../../src/planner/compile-stage.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { recordedTrace } from "../engine/traces/recorded-traces.js";
import { PINO } from "./query-lines.js";

const SERVED = `served ${"x".repeat(200)}`;
const JSON_RECORD = `{"time":"2026-03-02T10:00:00Z","level":"info","status":200,"msg":"${SERVED}"}`;
const TEXT_RECORD = `2026-03-02 10:00:00,000 - shop - INFO - ${SERVED}`;
const ERROR = '{"time":"2026-03-05T08:00:00Z","level":"error","msg":"no cart"}';
const UNUSUAL = "WHERE _raw NOT LIKE '%served%'";

/** Queries a log with `lines` within its sample and after it. `first` starts the log in both cases. */
function queryBoth(usual: string, lines: readonly string[], sql: string, first: readonly string[] = []) {
  const directory = temporaryDirectory("guesses");
  onTestFinished(() => removeDirectory(directory));
  const queryAt = async (place: number) => {
    const path = join(directory, `${place}.log`);
    const all = Array.from({ length: 2000 }, () => usual).toSpliced(place, 0, ...lines);
    writeFileSync(path, `${[usual, ...first, ...all].join("\n")}\n`);
    const { table, notes } = await runLocalQuery({ sql, files: [path], threads: 1, countsNearMisses: true });
    return { rows: table.rows.map((row) => row.map(String).join("|")), codes: notes.map(({ code }) => code) };
  };
  return Promise.all([queryAt(5), queryAt(700)]);
}

test.each([
  ["JSON in text with another layout", `shop: Mar 22 2026 10:15:30 (INFO) ${SERVED}`, [ERROR], "05|error|no cart"],
  ["JSON in text without timestamps", SERVED, [ERROR], "05|error|no cart"],
  ["OpenStack in JSON", JSON_RECORD, ["2026-03-05 10:15:30.123 7 ERROR shop.cart no cart"], "05|error|no cart"],
  ["a sentence after a level", JSON_RECORD, ["2026-03-05 10:15:30.123 7 ERROR no cart"], "05|error|no cart"],
])("%s has the same values everywhere", async (_, usual, lines, row) => {
  const answers = await queryBoth(usual, lines, `SELECT strftime(_time, '%d'), _level, _message ${UNUSUAL}`);
  expect(answers.map(({ rows }) => rows)).toEqual([[row], [row]]);
});

test.each([
  ["a line of a script", "entrypoint.sh: served the disk", ERROR],
  ["color codes", TEXT_RECORD.replace("shop", "\x1b[1mshop\x1b[0m"), "\x1b[31m2026/03/05 08:00:00 ERROR no cart"],
])("another program's record is read although the sample has %s", async (_, first, line) => {
  const sql = `SELECT strftime(_time, '%d'), _level, _message ${UNUSUAL}`;
  const answers = await queryBoth(TEXT_RECORD, [line], sql, [first]);
  expect(answers.map(({ rows }) => rows)).toEqual([["05|error|no cart"], ["05|error|no cart"]]);
});

test("another program's line is not a request of Caddy in a container", async () => {
  const cri = (line: string): string => `2026-03-02T10:00:00Z stdout F ${line}`;
  const request = cri(String(formatByName("caddy").sample));
  const answers = await queryBoth(request, [cri("2026-03-02T10:15:30Z ERROR no cart")], "SELECT count(*)");
  expect(answers.map(({ rows }) => rows)).toEqual([["2001"], ["2001"]]);
});

test.each([
  ["text", `1774174530123 WARN ${SERVED}`, ""],
  ["JSON", JSON_RECORD, ""],
  ["a container", JSON_RECORD, "2026-03-02T10:00:00Z stdout F "],
])("a fatal error of PHP in %s is fatal everywhere", async (_, usual, wrapper) => {
  const lines = recordedTrace("php-memory").trim().split("\n");
  const answers = await queryBoth(
    wrapper + usual,
    lines.map((line) => wrapper + line),
    `SELECT _level ${UNUSUAL}`,
  );
  expect(answers.map(({ rows }) => rows)).toEqual([["fatal"], ["fatal"]]);
});

test.each(["", "2026-03-02T10:00:00Z stdout F "])(
  "a last line of color codes is not part of a message after %j",
  async (wrapper) => {
    const lines = ["2026-03-02 10:00:01,000 - shop - ERROR - no cart", "  for ada", "\x1b[0m"].map(
      (line) => wrapper + line,
    );
    const sql = `SELECT message, _raw LIKE '%' || chr(10) ${UNUSUAL}`;
    const answers = await queryBoth(wrapper + TEXT_RECORD, lines, sql);
    expect(answers.map(({ rows }) => rows)).toEqual([["no cart\n  for ada|false"], ["no cart\n  for ada|false"]]);
  },
);

test.each([
  ["ruby-joined", "JSON::ParserError"],
  ["ruby-logger", "NoMethodError"],
])("the unindented backtrace of %s belongs to its record among JSON", async (name, type) => {
  const lines = recordedTrace(name).trim().split("\n");
  const answers = await queryBoth(JSON_RECORD, lines, `SELECT _exception, _raw ${UNUSUAL}`);
  const row = `${type}|${lines.join("\n")}`;
  expect(answers.map(({ rows }) => rows)).toEqual([[row], [row]]);
});

test.each([
  ["SELECT count(status)", JSON_RECORD, "2026-03-02 10:15:30,123 - shop - ERROR - no cart", ["mixed-formats"]],
  ["SELECT count(logger)", TEXT_RECORD, PINO, ["mixed-formats"]],
  ["SELECT count(*), max(_time)", TEXT_RECORD, PINO, []],
  ["SELECT count(*) WHERE _level = 'error'", JSON_RECORD, '{"time":"2026-03-02T10:00:00Z"}', ["no-level"]],
  ["SELECT max(_time)", JSON_RECORD, '{"level":"info"}', ["partial-time"]],
  ["SELECT count(status)", JSON_RECORD, "{}", []],
])("%s has the same notes for an early and a late record", async (sql, usual, line, codes) => {
  const answers = await queryBoth(usual, [line], sql);
  expect(answers.map((answer) => answer.codes)).toEqual([codes, codes]);
});

test("a late record that the filter excludes causes no note", async () => {
  const [, late] = await queryBoth(
    JSON_RECORD,
    ['{"status":404}'],
    "SELECT _level, max(_time) WHERE status = 200 GROUP BY 1",
  );
  expect(late.codes).toEqual([]);
});

test("a note of a scan over several files names none", () => {
  const dropped = [{ cause: "foreign", column: "json", count: 1, example: "" }] as const;
  const { shown } = noteLines(guessNotes({ bytes: 2 ** 20, dropped }, [], undefined));
  expect(shown).toEqual([expect.stringMatching(/^Several formats are mixed in the logs\..*--format json\.$/)]);
});

test.each([
  ["message", [["margaret"]]],
  ["_message", undefined],
])("an index of syslog covers %s only if no template can fill it", (column, clauses) => {
  const formats = ["syslog:2026-06"];
  const { plan } = compileStage({
    request: { sql: `SELECT _raw FROM records() WHERE contains(${column}, 'margaret')` },
    nowMs: 0,
    formats,
    traitsOf: () => ({ name: "a.log", isEmpty: false, hasUnlistedKeys: false }),
    filesByFrom: undefined,
    lookups: new Map(),
    results: new Map(),
  });
  expect(indexNeedlesOf(plan.map, formats)?.clauses).toEqual(clauses);
});
