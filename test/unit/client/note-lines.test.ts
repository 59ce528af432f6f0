import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { noteLines } from "../../../src/client/note-lines.js";
import { queryFactsOf } from "../../../src/engine/front/sql.js";
import { NOTE_IMPORTANCE, type NoteCode, noteOf } from "../../../src/job/note.js";
import { isWorded } from "../../../src/job/note-wording.js";
import { wordedNote } from "../../../src/planner/canonical-notes.js";
import { query } from "./query-lines.js";

const CODES = Object.keys(NOTE_IMPORTANCE) as NoteCode[];
const GUESSES = CODES.filter((code) => NOTE_IMPORTANCE[code] === "guess");

test("the manual lists every code with its kind, and every guess has a wording", () => {
  const page = readFileSync(join(packageRoot(), "docs/notes.md"), "utf8");
  const rows = [...page.matchAll(/^\| `([\w-]+)` \| (\w+) \|/gm)].map(([, code, kind]) => [code, kind]);
  expect(rows).toEqual(Object.entries(NOTE_IMPORTANCE));
  expect(GUESSES.filter((code) => !isWorded(code))).toEqual([]);
});

describe("the lines for a reader", () => {
  test("start with missing data, omit what is normal, and count the guesses that do not fit", () => {
    const notes = [
      ...(["read-as-plain", "level-optional", "csv-title", "no-level", "year-guessed"] as const).flatMap((code) =>
        wordedNote(code, ["a.log"]),
      ),
      noteOf("clock-skew", "skew"),
      ...wordedNote("no-time", ["b.log"], { cause: "no-date" }),
      ...wordedNote("no-time", ["c.log"], { cause: "no-column" }),
      noteOf("node-skipped", "gone"),
    ];
    expect(noteLines(notes)).toEqual({
      shown: [
        "gone",
        expect.stringContaining("no usable timestamps were found in b.log, c.log"),
        "skew",
        expect.stringContaining("have no year"),
        expect.stringMatching(/^_level is NULL/),
        expect.stringContaining("CSV header"),
      ],
      more: [expect.stringContaining("no known format")],
    });
    expect(noteLines(notes, "unlimited").more).toEqual([]);
  });

  test("have two names, of which a rotated log is one", () => {
    const files = ["syslog.1", "syslog", "syslog.2.gz", "auth.log", "kern.log", "kern.log.1"];
    expect(noteLines(wordedNote("year-guessed", files)).shown).toEqual([
      expect.stringContaining("in syslog (+2 rotated), auth.log and 1 more have no year"),
    ]);
  });

  test("stay within 1,000 characters for any guesses about long paths", () => {
    const files = Array.from(
      { length: 12 },
      (_, index) => `/${"directory/".repeat(20)}${"n".repeat(9 * index)}.log`,
    ).reverse();
    const worded = CODES.filter(isWorded);
    for (const first of worded.keys()) {
      const { shown } = noteLines(
        worded.slice(first).flatMap((code) => wordedNote(code, files, { remedy: "pattern" })),
      );
      expect(shown.length).toBeLessThanOrEqual(4);
      expect(
        [...shown, "20 more notes; --verbose prints all."].map((line) => `logmr: ${line}\n`).join("").length,
      ).toBeLessThanOrEqual(1000);
    }
  });
});

describe("the facts of a query come from its syntax", () => {
  test.each([
    ["SELECT count(_time) WHERE _raw NOT LIKE '%records(%'", true],
    ["SELECT count(_time) -- records()", true],
    ["SELECT count(*) WHERE _raw NOT LIKE '% _time %'", false],
    ["SELECT count(*) AS _time", false],
    ["SELECT count(_time) FROM records ()", false],
  ])("%s has a note on a log without dates: %s", async (sql, isNoted) => {
    const { notes } = await query(["10:15:30 INFO up", "10:15:31 INFO down"], sql);
    expect(notes.includes("_time is NULL")).toBe(isNoted);
  });

  test.each([
    ["SELECT 1 WHERE '2026-03-02' <= \"@timestamp\"", true, false],
    ["WITH a AS (SELECT 1 WHERE ts BETWEEN 1 AND 2) SELECT * FROM a", true, false],
    ["SELECT now()", true, false],
    ["SELECT current_timestamp", true, false],
    ["SELECT 1 WHERE request_time > 1 AND time <> '2026-03-02'", false, false],
    ["SELECT 'time > now() ORDER BY _time' /* max(_time) */", false, false],
    ["SELECT max( l._time ) FROM logs l", false, true],
    ["SELECT 1 ORDER BY host, _time", false, true],
    ["SELECT lag(a) OVER w WINDOW w AS (ORDER BY _time)", false, true],
  ])("%s filters by time: %s; orders by time: %s", (sql, filtersByTime, ordersByTime) => {
    expect(queryFactsOf(sql)).toMatchObject({ filtersByTime, ordersByTime });
  });
});

test.each([
  ["text", ["2026-03-02 10:15:30 started"], /--format 're:…'/],
  ["JSON", ['{"time":"2026-03-02T10:15:30Z","msg":"up"}'], /describe it with --formats FILE\.$/],
  ["syslog", ["May 31 23:15:30 box cron[1]: done"], /normal for the format of \S+$/],
])("the advice on missing levels in %s fits the format", async (_, lines, advice) => {
  expect((await query(lines, "SELECT _level")).notes).toMatch(advice);
});
