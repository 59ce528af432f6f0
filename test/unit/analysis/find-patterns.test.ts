import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { MAX_GROUPS } from "../../../src/analysis/patterns/count-patterns.js";
import type { Pattern } from "../../../src/analysis/patterns/pattern-model.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { logPatterns } from "../../../src/client/log-patterns.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { searchPredicate } from "../../../src/engine/search/search-sql.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("patterns");
afterAll(() => removeDirectory(directory));

function write(name: string, lines: readonly string[]): string {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  writeFileSync(join(directory, name), `${lines.join("\n")}\n`);
  return join(directory, name);
}

const msAt = (minute: number): number => Date.UTC(2026, 2, 2, 10) + minute * 60_000;
const line = (minute: number, message: string, level = "info"): string =>
  JSON.stringify({ time: new Date(msAt(minute)).toISOString(), level, message });
const range = (from: number, to: number): readonly number[] =>
  Array.from({ length: to - from }, (_, index) => from + index);
/** A word that masking does not recognize. */
const word = (index: number): string => `${index}x`.replace(/\d/g, (digit) => "qrstuvwxyz".charAt(Number(digit)));

const patternsOf = async (inputs: readonly string[], request = {}): Promise<readonly Pattern[]> =>
  (await logPatterns({ inputs, threads: 1 }, request)).value.patterns;
const newIn = async (inputs: readonly string[], request = {}): Promise<readonly string[]> =>
  (await patternsOf(inputs, request)).flatMap((found) => (found.new ? found.pattern : []));

async function expectSearchesToMatch(files: readonly string[], patterns: readonly Pattern[]): Promise<void> {
  const counts = patterns.map(({ search }) => `count(*) FILTER (WHERE ${searchPredicate(parseSearch(search ?? ""))})`);
  const { table } = await runLocalQuery({ sql: `SELECT ${counts.join(", ")} FROM records()`, files, threads: 1 });
  expect(table.rows[0]?.map(Number)).toEqual(patterns.map(({ lines }) => lines));
}

const STEADY = range(0, 120).map((minute) => line(minute, `order ${minute} of ${word(minute)} was taken`));

test("every line of mixed formats is counted, and found by the search of its pattern", async () => {
  const app = write("mixed.log", [
    ...STEADY,
    ...[line(5, "order 1 of ada was taken", "warn"), line(110, "Disk full", "error"), line(1, "disk full", "error")],
    ...[line(2, 'it\'s "50%_" \\ /'), line(3, "user ada left"), line(4, "user bob left"), "panic: at 0x1f"],
  ]);
  const access = write("access.log", [
    '10.0.0.1 - - [02/Mar/2026:10:00:03 +0000] "GET /a/1 HTTP/1.1" 503 0 "-" "curl"',
  ]);
  const patterns = await patternsOf([app, access]);
  expect(patterns.map(({ pattern, level, lines }) => [pattern, level, lines])).toEqual([
    ["Disk full", "error", 1],
    ["at <*>", "fatal", 1],
    ["GET <path> 503", "error", 1],
    ["disk full", "error", 1],
    ["order <*> of <*> was taken", "warn", 1],
    ["order <*> of <*> was taken", "info", 120],
    ["user <*> left", "info", 2],
    ['it\'s "<*>" <*> /', "info", 1],
  ]);
  expect(patterns[5]).toMatchObject({
    ...{ firstSeen: "2026-03-02T10:00:00Z", lastSeen: "2026-03-02T11:59:00Z", counts: new Array(12).fill(10) },
    first: { node: null, file: app, offset: 0, raw: STEADY[0] },
  });
  await expectSearchesToMatch([app, access], patterns);
});

describe("new patterns", () => {
  const app = write("app.log", [
    ...STEADY,
    ...[line(10, "early"), line(60, "once in the middle"), line(100, "late")],
    ...range(50, 80).map((minute) => line(minute, "frequent from the middle")),
  ]);
  const NEW = ["frequent from the middle", "late"];

  test("are late, or too frequent to have been absent by chance", async () => {
    expect(await newIn([app])).toEqual(NEW);
  });

  test("do not depend on stray timestamps", async () => {
    expect(await newIn([app, write("app.log.1", [line(-1e7, "early"), line(1e7, "early")])])).toEqual(NEW);
  });

  test("are those that the time before the range lacks, whatever their variables", async () => {
    const request = { sinceMs: msAt(55), untilMs: msAt(90) };
    expect(await patternsOf([app], request)).toMatchObject([
      { pattern: "once in the middle", lines: 1, new: true },
      { pattern: "order <*> of <*> was taken", lines: 35, new: false },
      { pattern: "frequent from the middle", lines: 25, new: false, firstSeen: "2026-03-02T10:50:00Z" },
    ]);
    expect(await newIn([app], { sinceMs: msAt(-60) })).toEqual(NEW);
  });

  test("include only the errors of a log that starts late", async () => {
    const late = write("worker.log", [line(110, "polling"), line(110, "queue is gone", "error")]);
    expect(await newIn([app, late])).toEqual(["queue is gone", ...NEW]);
  });

  test("exclude those of a machine whose log of the same name starts late", async () => {
    expect(await newIn([app, write("web-2/app.log", [line(110, "polling")])])).toEqual(NEW);
  });

  test("include those of a log that continues in the directory of the next day", async () => {
    const days = [write("2026-03-01/app.log", STEADY), write("2026-03-02/app.log", [line(120, "polling")])];
    expect(await newIn(days)).toEqual(["polling"]);
  });
});

describe("with more values of _pattern than a scan returns", () => {
  const count = MAX_GROUPS + 2000;

  test("the counts are exact, and a rare message is found", async () => {
    const noise = range(0, count).map((index) => line(index % 100, `token ${word(index)} was renewed`));
    const file = write("tokens.log", [
      ...noise,
      ...range(0, 20).map((index) => line(99, `${word(index)} is gone${" now".repeat(index)}`)),
    ]);
    const patterns = await patternsOf([file]);
    expect(patterns).toHaveLength(21);
    expect(patterns.at(-1)).toMatchObject({ pattern: "token <*> was renewed", lines: count, new: false });
    await expectSearchesToMatch([file], patterns.slice(-2));
  });

  test("the last row counts what has no template", async () => {
    const patterns = await patternsOf([
      write(
        "noise.log",
        range(0, count).map((index) => line(index % 120, word(index))),
      ),
    ]);
    expect(patterns).toHaveLength(MAX_GROUPS + 1);
    expect(patterns.at(-1)).toMatchObject({ pattern: "<*>", lines: 2000, remainder: true });
    expect(patterns.at(-1)?.counts.reduce((sum, one) => sum + one)).toBe(2000);
  });
});
