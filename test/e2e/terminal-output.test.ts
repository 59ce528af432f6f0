/** Control codes in a log never reach a terminal, whatever the command and the output format. */

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { builtFile } from "../../src/base/package-root.js";
import { shellWord } from "../../src/base/shell-word.js";
import { environment, Processes, runClient } from "./node-process.js";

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

function onTerminal(flags: readonly string[]): string {
  const command = [process.execPath, builtFile("bin/logmr.js"), ...flags].map(shellWord).join(" ");
  const env = { ...environment(), NO_COLOR: "1", TERM: "dumb" };
  const { status, stdout } = spawnSync("script", ["-qec", command, "/dev/null"], { encoding: "utf8", env });
  expect(status).toBe(0);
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

  test("JSON keeps its value", () => {
    expect(JSON.parse(onTerminal(["query", "SELECT message LIMIT 1", "--output", "json", "--quiet", log]))).toEqual([
      { message: MESSAGE },
    ]);
  });
});

test("CSV in a pipe has the original text", async () => {
  const { stdout } = await runClient(["query", "SELECT message LIMIT 1", "--output", "csv", log]);
  expect(stdout).toBe(`message\r\n${MESSAGE}\r\n`);
});
