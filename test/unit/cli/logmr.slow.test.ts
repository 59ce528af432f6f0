/** Tests the built client as a process: streams, exit codes and closed pipes. */

import { spawnSync } from "node:child_process";
import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { builtFile, packageRoot } from "../../../src/base/package-root.js";
import { zipOf } from "../../support/zip-file.js";

const CLIENT = builtFile("bin/logmr.js");
const LOG = join(packageRoot(), "test/query-cases/inputs/shop.log");

function run(arguments_: readonly string[], environment: Readonly<Record<string, string>> = {}, input = "") {
  const { status, stdout, stderr } = spawnSync(process.execPath, [CLIENT, ...arguments_], {
    encoding: "utf8",
    env: { ...process.env, ...environment },
    input,
  });
  return { status, stdout, stderr };
}

describe.skipIf(!existsSync(CLIENT))("logmr (skipped without a build)", () => {
  it("prints NDJSON to a pipe, and only the note on unparsed lines to stderr", () => {
    const result = run(["query", "SELECT status, count(*) AS n GROUP BY status LIMIT 2", LOG]);
    expect(result).toMatchObject({ status: 0, stdout: '{"status":200,"n":3}\n{"status":302,"n":1}\n' });
    expect(result.stderr).toMatch(
      /^logmr: skipped 1 of 9 lines that did not parse.*\n {2}To see them, run: logmr query .*\n$/,
    );
  });

  it("ends stderr with the statistics", () => {
    const { stderr, status } = run(["query", "--stats", "--threads", "1", "SELECT count(*)", LOG]);
    const stats = JSON.parse(stderr.trimEnd().split("\n").at(-1) ?? "");
    expect(status).toBe(0);
    expect(Object.keys(stats)).toEqual(
      "lines bytes unparsed malformedFields skippedBytes elapsedMs threads groups spilledBytes coverage notes".split(
        " ",
      ),
    );
    expect(stats).toMatchObject({ lines: 9, unparsed: 1, groups: 1, threads: 1, coverage: 1, spilledBytes: 0 });
    expect(stats.notes).toEqual([
      { code: "unparsed-lines", text: expect.stringMatching(/^skipped 1 of 9 lines/), files: [LOG] },
    ]);
  });

  it.skipIf(!existsSync("/proc/version"))("rejects a file that reports no size, but not an empty one", () => {
    const refused = run(["query", "SELECT count(*) AS n", "/proc/version"]);
    expect(refused).toMatchObject({ status: 3, stderr: expect.stringMatching(/does not report its size.*- < \/proc/) });
    expect(run(["query", "SELECT count(*) AS n", devNull])).toMatchObject({ status: 0, stdout: '{"n":0}\n' });
  });

  it("shows a report when given a file instead of a command", () => {
    const queried = run([LOG, "--output", "json"]);
    expect(queried).toEqual(run(["report", LOG, "--output", "json"]));
    expect(queried.stdout).toMatch(/^\{/);
  });

  it("treats - as standard output", () => {
    expect(run(["report", LOG, "--output", "json", "-o", "-"]).stdout).toMatch(/^\{/);
  });

  it.each([
    [
      "no line parses in the requested format",
      LOG,
      ["--format", "squid"],
      /skipped 9 of 9 lines.* read as squid: .*\n {2}To check the format, run: logmr detect /,
    ],
    [
      "--until is not later than --since",
      LOG,
      ["--since", "2026-03-02", "--until", "2026-03-02"],
      /the time range is empty/,
    ],
    [
      "a file has no known format",
      join(packageRoot(), "LICENSE"),
      [],
      /LICENSE" has no known format and is read as plain/,
    ],
  ])("notes that %s", (_, file, flags, note) => {
    const outcome = run(["query", "SELECT count(*) AS n", file, ...flags]);
    expect(outcome.status).toBe(0);
    expect(outcome.stderr).toMatch(note);
    expect(run(["query", "SELECT count(*) AS n", file, ...flags, "--quiet"])).toEqual({ ...outcome, stderr: "" });
  });

  it("widens a type for a late value on standard input, unless --format declares it", () => {
    const text = `${'{"took":1}\n'.repeat(20_000)}{"took":2.5}\n`;
    const longest = ["query", "SELECT max(took) AS longest", "-"];
    expect(run(longest, {}, text)).toEqual({ status: 0, stdout: '{"longest":2.5}\n', stderr: "" });
    const typed = run([...longest, "--format", 'json:[["took","i64"]]'], {}, text);
    expect(typed).toMatchObject({ status: 0, stdout: '{"longest":1}\n' });
    expect(typed.stderr).toMatch(/^logmr: 1 value of \w+ does not fit .* --explain .* --format/);
    const unkept = run(longest, { TMPDIR: "/nowhere" }, text);
    expect(unkept).toMatchObject({
      stdout: '{"longest":1}\n',
      stderr: expect.stringMatching(/1 value of \w+ does not fit/),
    });
  });

  it("ignores $LOGMR_NODE if files are given", () => {
    expect(run(["query", "SELECT count(*) AS n", LOG], { LOGMR_NODE: "localhost:1" }).stdout).toBe('{"n":8}\n');
  });

  it.each([
    ["a misspelled column", ["query", "SELECT statsu, count(*) GROUP BY 1", LOG], 2, /did you mean "status"/],
    ["--node together with files", ["query", "--node", "localhost:1", "SELECT count(*)", LOG], 2, /--node/],
    ["--id together with files", ["query", "--id", "k", "SELECT count(*)", LOG], 2, /--id applies only to a cluster/],
    ["--deadline together with files", ["query", "--deadline", "1m", "SELECT count(*)", LOG], 2, /--deadline applies/],
    [
      "--durability together with files",
      ["query", "--durability", "2", "SELECT count(*)", LOG],
      2,
      /--durability applies/,
    ],
    [
      "--expect-holders together with files",
      ["query", "--expect-holders", "2", "SELECT 1", LOG],
      2,
      /--expect-holders applies/,
    ],
    ["--priority together with files", ["query", "--priority", "low", "SELECT count(*)", LOG], 2, /--priority applies/],
    ["--id with files in FROM", ["query", "--id", "k", `SELECT 1 FROM '${LOG}'`], 2, /query a source with --node/],
    ["an unknown flag", ["query", "--bogus", "SELECT count(*)", LOG], 2, /--bogus/],
    ["an unknown command", ["frob"], 2, /frob/],
    ["a misspelled command", ["submitt", "SELECT 1"], 2, /Did you mean submit\?/],
    ["an unknown format", ["query", "--format", "combind", "SELECT count(*)", LOG], 2, /combind/],
    ["an unknown output format", ["query", "--output", "xml", "SELECT count(*)", LOG], 2, /csv/],
    ["an invalid time", ["query", "--since", "soon", "SELECT count(*)", LOG], 2, /--since "soon"/],
    ["a file instead of the query", ["query", LOG], 2, /is a file, but a query is expected first/],
    ["no files", ["query", "SELECT count(*)"], 2, /no input/],
    ["a missing file", ["query", "SELECT count(*)", `${LOG}.missing`], 3, /shop\.log\.missing/],
    ["a name that is not UTF-8", ["query", "SELECT count(*)", "caf\ufffd.log"], 3, /not UTF-8: rename it/],
    ["a missing file without a command", [`${LOG}.missing`], 3, /No such file: ".*shop\.log\.missing"/],
    ["a missing file to detect", ["detect", `${LOG}.missing`], 3, /shop\.log\.missing/],
  ])("refuses %s", (_, arguments_, status, message) => {
    const outcome = run(arguments_, { LOGMR_NODE: "" });
    expect(outcome.stderr).toMatch(message);
    expect(outcome).toMatchObject({ status, stdout: "" });
  });

  it.each([
    ["the query first", ["SELECT count(*) AS n", LOG]],
    ["the file first", [LOG, "SELECT count(*) AS n"]],
  ])("runs SQL without the query command, %s", (_, arguments_) => {
    expect(run(arguments_)).toEqual(run(["query", ...arguments_]));
    expect(run(arguments_).stdout).toMatch(/^\{"n":\d+\}\n$/);
  });

  it("exits quietly when its output pipe is closed", () => {
    const command = `"$NODE" "$CLIENT" query "SELECT _raw, url, count(*) GROUP BY 1, 2" "$LOG" --quiet | head -c 1; echo " \${PIPESTATUS[0]}"`;
    const { stdout, stderr } = spawnSync("bash", ["-c", command], {
      encoding: "utf8",
      env: { ...process.env, NODE: process.execPath, CLIENT, LOG },
    });
    expect({ stdout, stderr }).toEqual({ stdout: "{ 0\n", stderr: "" });
  });

  it.skipIf(!existsSync("/dev/full"))("reports a write error in one line", () => {
    const full = openSync("/dev/full", "w");
    const arguments_ = [CLIENT, "query", "SELECT count(*) AS n", LOG];
    const { stderr, status } = spawnSync(process.execPath, arguments_, {
      encoding: "utf8",
      stdio: ["ignore", full, "pipe"],
    });
    closeSync(full);
    expect(stderr).toMatch(/^logmr: cannot write the output: ENOSPC.*\n$/);
    expect(status).toBe(1);
  });

  it("prints its result even if stderr is closed", () => {
    const command = `exec 3>&1; { "$NODE" "$CLIENT" query "SELECT count(*) AS n" "$NOTED" >&3; echo "status $?" >&3; } 2>&1 | true`;
    const { stdout } = spawnSync("bash", ["-c", command], {
      encoding: "utf8",
      env: { ...process.env, NODE: process.execPath, CLIENT, NOTED: CLIENT },
    });
    expect(stdout).toMatch(/^\{"n":\d+\}\nstatus 0\n$/);
  });

  it("treats the null device as an empty file", () => {
    expect(run(["query", "SELECT count(*) AS n", devNull])).toEqual({ status: 0, stdout: '{"n":0}\n', stderr: "" });
    expect(run(["query", "SELECT count(*) AS n", devNull, LOG, "--quiet"])).toEqual({
      status: 0,
      stdout: '{"n":8}\n',
      stderr: "",
    });
  });

  it("reads standard input", () => {
    const arguments_ = [CLIENT, "query", "--stats", "SELECT count(*) AS n", "-"];
    const { stdout, status } = spawnSync(process.execPath, arguments_, { encoding: "utf8", input: readFileSync(LOG) });
    expect({ stdout, status }).toEqual({ stdout: '{"n":8}\n', status: 0 });
  });

  it.each([
    ["gzip", "query", gzipSync("a\nb\n")],
    ["gzip", "search", gzipSync("a\nb\n")],
    ["gzip", "tail", gzipSync("a\nb\n")],
    ["UTF-16", "query", Buffer.from("\ufeffa\nb\n", "utf16le")],
    ["ZIP", "query", zipOf([{ name: "a.log", content: "a\nb\n" }])],
  ])("reads %s on standard input in %s", (_, command, input) => {
    const words = command === "query" ? ["SELECT _raw WHERE _raw > (SELECT min(_raw) FROM logs)"] : ["-e", "b"];
    const { status, stdout } = spawnSync(process.execPath, [CLIENT, command, ...words, "-"], {
      encoding: "utf8",
      input,
    });
    expect({ status, stdout }).toEqual({ status: 0, stdout: command === "query" ? '{"_raw":"b"}\n' : "b\n" });
  });

  it.each([
    ["lz4", Buffer.from([0x04, 0x22, 0x4d, 0x18]), /lz4-compressed.*lz4cat/],
    ["truncated gzip", gzipSync("a\nb\n").subarray(0, -6), /ends in the middle of its gzip data/],
  ])("rejects %s on standard input, and says what to do", (_, input, message) => {
    const arguments_ = [CLIENT, "query", "SELECT count(*)", "-"];
    const { status, stderr } = spawnSync(process.execPath, arguments_, { encoding: "utf8", input });
    expect(stderr).toMatch(message);
    expect(status).toBe(3);
  });

  it("explains the counts of detect if the sample is smaller than the file", () => {
    const log = "2026-03-02 10:00:00,000 [main] INFO  shop.Cart - started\n".repeat(150);
    expect(run(["detect", "-"], {}, log).stdout).toMatch(
      /150 +150 +parses 100 of 100 .*\n\n"lines" and "parsed" count the whole file/,
    );
  });

  it("detects formats and lists them", () => {
    expect(JSON.parse(run(["detect", "--output", "json", LOG]).stdout)).toEqual([
      {
        ...{ file: LOG, format: "combined", lines: 9, parsed: 8, fieldsInText: [] },
        canonical: {
          _time: ["time"],
          _level: ["status"],
          _message: [],
          _client: ["remote_addr"],
          _user: ["remote_user"],
        },
        columns: expect.arrayContaining([
          { name: "time", type: "timestamp", example: expect.stringMatching(/^2.*Z$/) },
          { name: "status", type: "i64", example: 200 },
        ]),
      },
    ]);
    const fields = JSON.parse(run(["formats", "--output", "json"]).stdout);
    expect(fields).toContainEqual(expect.objectContaining({ format: "combined", field: "status", type: "i64" }));
  });

  it("lists the fields of one format, including a template", () => {
    const template = "$remote_addr [$time_local] $status";
    for (const name of ["COMMON", "syslog", template]) {
      const { status, stdout } = run(["formats", name, "--output", "json"]);
      expect(status).toBe(0);
      expect(JSON.parse(stdout)).toContainEqual(expect.objectContaining({ field: "time", type: "timestamp" }));
    }
    expect(run(["formats", "json"]).stderr).toContain("logmr detect FILE");
    expect(run(["formats", "combind"])).toMatchObject({ status: 2, stderr: expect.stringContaining('"combined"') });
  });

  it("lists its commands with examples", () => {
    const { stdout, status } = run(["--help"]);
    expect(status).toBe(0);
    expect(stdout).toContain("Examples:");
    for (const name of ["query", "report", "submit", "members"]) expect(stdout).toContain(name);
  });
});
