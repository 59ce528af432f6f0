/** What the commands print on a terminal. */

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { builtFile } from "../../../src/base/package-root.js";
import { displayWidth } from "../../../src/base/safe-text.js";
import { shellWord } from "../../../src/base/shell-word.js";
import { Processes, runClient } from "../../support/node-process.js";
import { environment } from "../../support/spawn-node.js";

const processes = new Processes();
afterAll(() => processes.close());

/** ESC and BEL, the one-character CSI, DEL, and a right-to-left override. */
const CODES = ["\u001b", "\u0007", "\u009b", "\u007f", "\u202e"];
const MESSAGE = "marker\u001b]0;title\u0007\u009b2J\u007f\u202e";
const log = join(processes.directory, "app.log");
writeFileSync(
  log,
  `${JSON.stringify({ time: "2026-03-02T10:00:00Z", level: "error", message: MESSAGE })}\n`.repeat(30),
);

function onTerminal(flags: readonly string[], { rows = 24, columns = 80, code = 0 } = {}): string {
  const command = [process.execPath, builtFile("bin/logmr.js"), ...flags].map(shellWord).join(" ");
  const env = { ...environment(), NO_COLOR: "1", TERM: "dumb" };
  const { status, stdout } = spawnSync(
    "script",
    ["-qec", `stty rows ${rows} cols ${columns}; ${command}`, "/dev/null"],
    {
      encoding: "utf8",
      env,
    },
  );
  expect(status).toBe(code);
  return stdout;
}

const hasScript = spawnSync("script", ["--version"]).status === 0;

describe.skipIf(!hasScript)("on a terminal (skipped without script from util-linux)", () => {
  test.each(
    [
      ...["table", "json", "ndjson", "csv", "markdown"].map((form) => ["query", "SELECT message", "--output", form]),
      ...["terminal", "json", "csv", "md"].map((form) => ["report", "--output", form]),
      ...["text", "raw", "ndjson"].map((form) => ["search", "marker", "--output", form]),
      ...["table", "json"].map((form) => ["detect", "--output", form]),
    ].map((flags) => [flags]),
  )("%j escapes control codes", (flags) => {
    const shown = onTerminal([...flags, log, "--quiet"]);
    expect(shown).toContain("marker");
    expect(CODES.filter((code) => shown.includes(code))).toEqual([]);
  });

  test("report -o ends by naming the file, unless it is quiet", () => {
    const file = join(processes.directory, "report.md");
    expect(onTerminal(["report", log, "-o", file]).trimEnd().split("\n").at(-1)).toContain(
      `Wrote the report to ${file}.`,
    );
    expect(onTerminal(["report", log, "-o", file, "--quiet"])).toBe("");
  });

  test("a screenful of long records fits, wraps between words, and its cursor continues it", () => {
    const long = join(processes.directory, "long.log");
    const lineOf = (second: number) =>
      `2026-03-02T10:00:${second}Z ERROR number${second} ${"payment refused ".repeat(9)}\n`;
    writeFileSync(long, Array.from({ length: 40 }, (_, index) => lineOf(10 + index)).join(""));
    const shown = onTerminal(["search", "payment", long]);
    const records = shown.match(/(?:10:00:\d\d\.000|^ {8}).*/gm) ?? [];
    expect(records.length).toBeGreaterThan(12);
    expect(records.length).toBeLessThan(24);
    expect(records.filter((line) => line.length > 80 || !/(payment|refused) ?$/.test(line))).toEqual([]);
    const oldest = Number(/number(\d+)/.exec(shown)?.[1]);
    expect(shown).toContain(`Newest ${50 - oldest} of 40 matches`);
    expect(shown).not.toContain("--cursor");
    const page = onTerminal(["search", "payment", long, "-n", `${50 - oldest}`]);
    const older = onTerminal([
      "search",
      "payment",
      long,
      "-n",
      "1",
      "--cursor",
      /--cursor (\S+)/.exec(page)?.[1] ?? "",
    ]);
    expect(older).toContain(`number${oldest - 1} `);
  });

  describe("of 60 columns and 20 rows", () => {
    const incident = join(processes.directory, "incident.log");
    const recordOf = (second: number): string => {
      const fails = second > 2_700 && second % 3 === 0;
      const time = new Date(Date.UTC(2026, 2, 2, 10, 0, second)).toISOString();
      const message = fails ? `接続 ✅ ${"connection pool exhausted ".repeat(4)}` : "request served";
      const details = { region: fails ? "europe-north" : "america-west", build: "2026.03.02-1", team: "payments-api" };
      return `${JSON.stringify({ time, level: fails ? "error" : "info", message, ...details })}\n`;
    };
    writeFileSync(incident, Array.from({ length: 3_600 }, (_, second) => recordOf(second)).join(""));
    const linesOf = (flags: readonly string[], code = 0): readonly string[] =>
      onTerminal(flags, { rows: 20, columns: 60, code })
        .replace(/.*\r(?!\n)(?:\p{Cc}\[\d?K)?/gu, "")
        .trimEnd()
        .split("\r\n");

    test.each([
      [["search", "pool", incident, "--quiet"], 14],
      [["search", "pool", incident, "-C", "1", "--quiet"], 14],
      [["search", "pool", incident, "--fields", "time,message", "--quiet"], 14],
      [["patterns", incident], 19],
      [["query", "SELECT * LIMIT 1", incident], 19],
      [["why", incident], 60],
      [["formats"], 200],
      [["--help"], 200],
      [["query", "--help"], 300],
    ])("%j fits the width, in at most %i rows", (flags, rows) => {
      const lines = linesOf(flags);
      expect(lines.filter((line) => displayWidth(line) > 60)).toEqual([]);
      expect(lines.length).toBeGreaterThan(3);
      expect(lines.length).toBeLessThanOrEqual(rows);
    });

    test("why ends with its verdict on a screen that is too short", () => {
      const lines = onTerminal(["why", incident, "--quiet"], { rows: 12, columns: 60 }).split("\r\n");
      expect(lines.length).toBeGreaterThan(12);
      expect(lines.slice(-8).join("\n")).toContain("Errors began at 10:45");
    });

    test("the caret stays below the mistake in a long query", () => {
      const sql = "SELECT '日本語', level, count(*) WHERE region <> 'asia' AND bulid > '1' GROUP BY level ORDER BY 3";
      const [quoted = "", caret = ""] = linesOf(["query", sql, incident], 2).slice(-2);
      expect(displayWidth(quoted)).toBeLessThanOrEqual(60);
      expect(displayWidth(quoted.slice(0, quoted.indexOf("bulid")))).toBe(caret.indexOf("^"));
    });
  });

  test("a report that is longer than the screen ends with its verdict", () => {
    const lines = onTerminal(["report", log, "--quiet"]).split("\r\n");
    const headline = lines.find((line) => /^[●?◆■*!] /.test(line)) ?? "";
    expect(lines.length).toBeGreaterThan(24);
    expect(lines.slice(-8)).toContain(headline);
  });

  test("JSON keeps its value", () => {
    expect(JSON.parse(onTerminal(["query", "SELECT message LIMIT 1", "--output", "json", "--quiet", log]))).toEqual([
      { message: MESSAGE },
    ]);
  });
});

test.each([
  ["query", "SELECT count(*)"],
  ["search", "marker", "--quiet"],
  ["patterns", "level:error"],
  ["why"],
  ["report"],
  ["detect"],
])("%s takes text, table and terminal as the same output", async (...command) => {
  const runs = ["text", "table", "terminal"].map((output) => runClient([...command, log, "--output", output]));
  const [text, ...others] = (await Promise.all(runs)).map(({ code, stdout }) => ({ code, stdout }));
  expect(text).toEqual({ code: 0, stdout: expect.stringMatching(/^[^[{]/) });
  expect(others).toEqual([text, text]);
});

test("CSV in a pipe has the original text", async () => {
  const { stdout } = await runClient(["query", "SELECT message LIMIT 1", "--output", "csv", log]);
  expect(stdout).toBe(`message\r\n${MESSAGE}\r\n`);
});
