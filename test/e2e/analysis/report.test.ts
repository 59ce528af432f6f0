/** Runs `logmr report` on a generated log, and compares it with figures computed in plain JavaScript. */

import { type SpawnSyncReturns, spawn, spawnSync } from "node:child_process";
import {
  appendFileSync,
  existsSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { builtFile } from "../../../src/base/package-root.js";
import { renderHtml } from "../../../src/report/html-report.js";
import { renderTerminal } from "../../../src/report/terminal/terminal-report.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../support/logs/generator/log-generator.js";
import { eventually } from "../../support/polling.js";
import { countedReport } from "../../unit/report/counted-report.js";
import { reportOf } from "../../unit/report/report-of.js";

let directory: string;
let log: string;
let text: string;

beforeAll(() => {
  directory = temporaryDirectory("report");
  log = join(directory, "access.log");
  const options = { ...DEFAULT_LOG_OPTIONS, brokenRate: 0.002, length: { lines: 20_000 } };
  const bytes = Buffer.concat([...generateLog(options)]);
  writeFileSync(log, bytes);
  text = bytes.toString("latin1");
});

afterAll(() => removeDirectory(directory));

function report(args: readonly string[], input = ""): SpawnSyncReturns<string> {
  return spawnSync(process.execPath, [builtFile("bin/logmr.js"), "report", ...args], { encoding: "utf8", input });
}

describe("logmr report", () => {
  it("writes JSON that matches the counts computed in JavaScript", () => {
    const { summary, panels } = countedReport(text, 10);
    const { status, stdout } = report([log, "--output", "json"]);
    const found = JSON.parse(stdout);
    expect(found.summary).toMatchObject({ files: [log], ...summary });
    for (const [id, rows] of Object.entries(panels)) {
      expect(found.panels.find((panel: { id: string }) => panel.id === id).rows).toMatchObject(rows);
    }
    expect(status).toBe(0);
  });

  it("chooses the format by the file's extension", () => {
    const folder = mkdtempSync(join(directory, "forms-"));
    const written = (name: string, ...args: readonly string[]): string => {
      expect(report([log, "--quiet", "-o", join(folder, name), ...args])).toMatchObject({ status: 0, stderr: "" });
      return readFileSync(join(folder, name), "utf8");
    };
    expect(JSON.parse(written("report.json"))).toHaveProperty("panels");
    expect(written("report.html")).toMatch(/^<!doctype html>/);
    expect(written("report.csv")).toMatch(/^panel,label,hits,share,bytes,/);
    expect(written("report.md")).toMatch(/^# Access report: `.*access\.log`\n/);
    expect(written("report.txt")).toMatch(/^Access report /);
    expect(written("report.md", "--output", "csv")).toMatch(/^panel,label,/);
  });

  it("reports that a log has no lines in the requested time range", () => {
    const { status, stderr } = report([log, "--until", "2001-01-01", "--output", "json"]);
    expect(stderr).toMatch(/^logmr: no line matches --until; omit it to report on the whole log\n$/m);
    expect(status).toBe(0);
  });

  it("rejects the extension of an unsupported format", () => {
    const { status, stderr } = report([log, "-o", "report.pdf"]);
    expect(stderr).toMatch(/a report cannot be written as \.pdf; use \.html/);
    expect(status).toBe(2);
  });

  it("rejects an invalid condition, and gives the position", () => {
    const { status, stderr } = report([log, "--where", "statu >= 500"]);
    expect(stderr).toMatch(/unknown column "statu"; did you mean "status"\?\n {2}statu >= 500\n {2}\^\n$/);
    expect(status).toBe(2);
  });

  it.each([
    ["status = 404 OR", /^logmr: expected an expression, but the query ends here\n {2}status = 404 OR\n/],
    ["status = 404) OR (status = 500", /^logmr: expected the end of the condition, found \)\n/],
    [
      "url IN (SELECT url WHERE status = 404)",
      /^logmr: a report's condition cannot contain a subquery; list the values/,
    ],
  ])("rejects %j as a condition, and quotes only that", (condition, message) => {
    const { status, stderr } = report([log, "--where", condition]);
    expect(stderr).toMatch(message);
    expect(status).toBe(2);
  });

  it("names the condition that may explain an empty report", () => {
    const { stderr } = report([log, "--where", "url = '/static/*'", "--output", "json"]);
    expect(stderr).toContain("logmr: url = '/static/*' compares whole strings; write url LIKE '/static/%'\n");
  });

  it("writes the terminal format to a pipe, 80 columns wide and without colors", async () => {
    const model = await reportOf(Buffer.from(text, "latin1"), { files: [log], top: 3 });
    const { status, stdout, stderr } = report([log, "--top", "3", "--quiet"]);
    expect(stdout).toBe(renderTerminal(model, { width: 80, colors: false }));
    expect(stderr).toBe("");
    expect(status).toBe(0);
  });

  it("writes a page", async () => {
    const model = await reportOf(Buffer.from(text, "latin1"), { files: [log] });
    const { status, stdout } = report([log, "--output", "html"]);
    // Without scripts, the page still has the report's tables.
    const [tables = "none"] = /<main>.*<\/main>/s.exec(renderHtml(model)) ?? [];
    expect(stdout).toContain(`<noscript>\n${tables}\n</noscript>`);
    expect(stdout).toMatch(/<script type="text\/plain" id="cube">[\w+/=]+<\/script>/);
    expect(stdout.length).toBeLessThan(1_000_000);
    expect(status).toBe(0);
  });

  it("reads standard input", async () => {
    const model = await reportOf(Buffer.from(text, "latin1"), { files: ["-"] });
    const { status, stdout } = report(["-"], text);
    expect(stdout).toBe(renderTerminal(model, { width: 80, colors: false }));
    expect(status).toBe(0);
  });

  it("writes to a file and leaves no temporary file", () => {
    const folder = mkdtempSync(join(directory, "out-"));
    const { status, stdout } = report([log, "--output", "json", "-o", join(folder, "report.json")]);
    expect({ status, stdout }).toEqual({ status: 0, stdout: "" });
    expect(readdirSync(folder)).toEqual(["report.json"]);
    expect(JSON.parse(readFileSync(join(folder, "report.json"), "utf8"))).toHaveProperty("panels");
  });

  it("writes through a link and into a pipe, and replaces neither", async () => {
    const folder = mkdtempSync(join(directory, "link-"));
    const target = join(folder, "report.json");
    const link = join(folder, "link.json");
    writeFileSync(target, "old");
    symlinkSync(target, link);
    expect(report([log, "--output", "json", "-o", link, "--quiet"])).toMatchObject({ status: 0, stderr: "" });
    expect(lstatSync(link).isSymbolicLink()).toBe(true);
    expect(JSON.parse(readFileSync(target, "utf8"))).toHaveProperty("panels");
    const pipe = join(folder, "pipe");
    expect(spawnSync("mkfifo", [pipe]).status).toBe(0);
    const reader = spawn("cat", [pipe], { stdio: ["ignore", "pipe", "ignore"] });
    const read = new Promise<string>((resolve) => {
      let got = "";
      reader.stdout.setEncoding("utf8").on("data", (part: string) => {
        got += part;
      });
      reader.once("close", () => resolve(got));
    });
    expect(report([log, "--output", "json", "-o", pipe, "--quiet"])).toMatchObject({ status: 0, stderr: "" });
    expect(lstatSync(pipe).isFIFO()).toBe(true);
    expect(await read).toBe(readFileSync(target, "utf8"));
  });

  it.each(["no-such-folder/report.json", "."])("rejects the output %s before reading anything", (name) => {
    const folder = mkdtempSync(join(directory, "refused-"));
    const { status, stdout, stderr } = report(["no-such.log", "-o", join(folder, name)]);
    expect(stderr).toMatch(/^logmr: cannot write ".*": .*; choose another -o/);
    expect({ status, stdout, left: readdirSync(folder) }).toEqual({ status: 2, stdout: "", left: [] });
  });

  it("refuses to overwrite an input, even through a link", () => {
    const folder = mkdtempSync(join(directory, "same-"));
    const source = join(folder, "access.log");
    writeFileSync(source, text.slice(0, text.indexOf("\n") + 1));
    symlinkSync(source, join(folder, "link"));
    for (const output of [source, join(folder, "link")]) {
      const { status, stdout, stderr } = report([folder, "-o", output]);
      expect(stderr).toMatch(/it is one of the input files; choose another -o/);
      expect({ status, stdout }).toEqual({ status: 2, stdout: "" });
    }
    expect(readFileSync(source, "utf8")).toBe(text.slice(0, text.indexOf("\n") + 1));
  });

  describe("with user-defined panels", () => {
    const PANELS = `- title: Shop & cart
  sql: SELECT status, count(*) AS hits, min(time) AS first_time FROM logs GROUP BY status ORDER BY hits DESC LIMIT 2
- title: Latest
  sql: SELECT url LIMIT 1
  chart: table
`;
    const reportWith = (panels: string, ...args: readonly string[]): SpawnSyncReturns<string> => {
      const file = join(directory, "panels.yaml");
      writeFileSync(file, panels);
      return report([log, "--quiet", "--panels", file, ...args]);
    };

    it("shows their results in every format", () => {
      const { panels } = JSON.parse(reportWith(PANELS, "--output", "json").stdout);
      const status = panels.find(({ id }: { id: string }) => id === "status");
      const largest = status.rows.reduce((a: { hits: number }, b: { hits: number }) => (b.hits > a.hits ? b : a));
      const own = panels.find(({ id }: { id: string }) => id === "own-1");
      expect(own).toMatchObject({ title: "Shop & cart", kind: "own", distinct: 2 });
      expect(own.rows[0]).toMatchObject({ status: Number(largest.label), hits: largest.hits });
      expect(own.rows[0].first_time).toMatch(/^2026-.*Z$/);
      expect(reportWith(PANELS).stdout).toMatch(
        /\nShop & cart ─+\nstatus +hits +first_time\n +200 +\d+ +2026-\S+ +█+\n/,
      );
      expect(reportWith(PANELS, "--output", "html").stdout).toContain("<h2>Shop &amp; cart</h2>");
      expect(reportWith(PANELS, "--output", "md").stdout).toContain("## Shop \\& cart\n\n| status |");
    });

    it.each([
      { what: "a query", from: "count(*)", to: "cout(*)", line: 2, message: /unknown function/ },
      {
        what: "a key",
        from: "chart:",
        to: "charts:",
        line: 5,
        message: /unknown key "charts"; a panel has title, sql/,
      },
      {
        what: "a chart",
        from: "table",
        to: "pie",
        line: 5,
        message: /unknown chart "pie"; the charts are bars, table/,
      },
      { what: "YAML", from: "- title: Latest", to: "- title: Latest: one", line: 3, message: /Nested mappings/ },
    ])("rejects a mistake in $what, and gives its location", ({ from, to, line, message }) => {
      const { status, stdout, stderr } = reportWith(PANELS.replace(from, to));
      expect(stderr).toMatch(message);
      expect(stderr).toContain(`panels.yaml:${line}: `);
      expect({ status, stdout }).toEqual({ status: 2, stdout: "" });
    });

    it("rejects them in an anonymized report, and rejects a missing file", () => {
      expect(reportWith(PANELS, "--anonymize").stderr).toMatch(/cannot be used with --panels/);
      expect(report([log, "--panels", "no-such.yaml"])).toMatchObject({
        status: 2,
        stderr: expect.stringContaining("no-such.yaml"),
      });
    });
  });

  it.each(["access.log*", "access.log"])("follows %s across a rotation, and keeps the last report", async (name) => {
    const folder = mkdtempSync(join(directory, "live-"));
    const [lines, file] = [text.split("\n").slice(0, 60), join(folder, "access.log")];
    const write = (path: string, from: number, to: number): void =>
      appendFileSync(
        path,
        lines
          .slice(from, to)
          .map((line) => `${line}\n`)
          .join(""),
        "latin1",
      );
    write(file, 0, 20);
    const output = join(folder, "report.json");
    const args = [builtFile("bin/logmr.js"), "report", join(folder, name), "--live", "-o", output];
    const child = spawn(process.execPath, args, { stdio: "ignore" });
    const ended = new Promise((resolve) => child.once("exit", resolve));
    const linesReported = async (count: number): Promise<void> => {
      await eventually(async () => {
        const seen = existsSync(output) ? JSON.parse(readFileSync(output, "utf8")).summary.lines : 0;
        return seen === count ? { found: true, seen } : { seen };
      });
    };
    await linesReported(20);
    write(file, 20, 30);
    await linesReported(30);
    renameSync(file, `${file}.1`);
    write(file, 30, 60);
    await linesReported(60);
    child.kill();
    await ended;
    expect(JSON.parse(readFileSync(output, "utf8")).summary.lines).toBe(60);
  });

  it.each([
    ["SIGHUP", 129],
    ["SIGINT", 130],
    ["SIGTERM", 143],
  ] as const)("leaves no copy of standard input after %s", async (signal, code) => {
    const folder = mkdtempSync(join(directory, "spool-"));
    const child = spawn(process.execPath, [builtFile("bin/logmr.js"), "report", "-"], {
      stdio: ["pipe", "ignore", "ignore"],
      env: { ...process.env, TMPDIR: folder },
    });
    const ended = new Promise((resolve) => child.once("exit", resolve));
    child.stdin.write(text.slice(0, 1000));
    await eventually(async () => (readdirSync(folder).length > 0 ? { found: true, seen: 1 } : { seen: 0 }));
    child.kill(signal);
    expect(await ended).toBe(code);
    expect(readdirSync(folder)).toEqual([]);
  });

  it("reports on an empty file", () => {
    const empty = join(directory, "empty.log");
    writeFileSync(empty, "");
    const { status, stdout } = report([empty, "--format", "combined"]);
    expect(stdout).toContain("Requests        0");
    expect(status).toBe(0);
  });

  it.each([
    { what: "a missing file", args: ["no-such.log"], exit: 3, message: /no-such\.log/ },
    { what: "to follow logs in a pipe", args: ["a.log", "--live"], exit: 2, message: /--live needs a terminal/ },
    { what: "to follow standard input", args: ["-", "--live"], exit: 2, message: /--live rereads its input/ },
    { what: "no file", args: [], exit: 2, message: /no input; name files/ },
    { what: "an output that there is not", args: ["a.log", "--output", "pdf"], exit: 2, message: /pdf/ },
    { what: "a number of rows that is none", args: ["a.log", "--top", "many"], exit: 2, message: /many/ },
  ])("refuses $what", ({ args, exit, message }) => {
    const { status, stdout, stderr } = report(args);
    expect(stderr).toMatch(message);
    expect({ status, stdout }).toEqual({ status: exit, stdout: "" });
  });

  it("reports on IIS logs, which have no byte counts by default", () => {
    const log = join(directory, "iis.log");
    const fields = "date time cs-method cs-uri-stem cs-uri-query c-ip sc-status";
    writeFileSync(log, `#Fields: ${fields}\n2024-01-15 10:00:00 GET /a - ::1 200\n`);
    const { status, stdout } = report([log, "--output", "json"]);
    expect(status).toBe(0);
    expect(JSON.parse(stdout).summary).toMatchObject({ requests: 1, transferred: 0, urls: 1 });
  });

  it("counts a request without a timestamp, and omits it from the timeline", () => {
    const log = join(directory, "timeless.json");
    const request = { status: 200, url: "/", remote_addr: "::1", bytes: 5 };
    const lines = [{ ...request, time: "2024-01-15T10:00:00Z" }, request].map((line) => JSON.stringify(line));
    writeFileSync(log, lines.join("\n"));
    const { status, stdout } = report([log, "--output", "json"]);
    expect(status).toBe(0);
    const { summary, panels } = JSON.parse(stdout);
    expect(summary).toMatchObject({ requests: 2, transferred: 10, lastTime: "2024-01-15T10:00:00.000Z" });
    expect(panels[0].rows).toMatchObject([{ label: "2024-01-15 10:00", hits: 1 }]);
  });

  it("reports on the messages of a file that is not an access log, in every format", () => {
    const other = join(directory, "other.log");
    const line = "2026-03-02 10:15:30,123 [main] ERROR com.example.Pay - payment 17 failed\n";
    writeFileSync(other, line.repeat(3));
    const { status, stdout } = report([other, "--output", "json"]);
    expect(status).toBe(0);
    const { summary, panels } = JSON.parse(stdout);
    expect(summary).toMatchObject({ files: [other], records: 3, errors: 3 });
    expect(panels.find(({ id }: { id: string }) => id === "messages").rows).toMatchObject([
      { label: "payment <*> failed", hits: 3 },
    ]);
    const piped = JSON.parse(report(["-", "--output", "json"], readFileSync(other, "utf8")).stdout);
    expect(piped.panels.find(({ id }: { id: string }) => id === "messages").rows[0].example.file).toBe("-");
    expect(report([other]).stdout).toMatch(/^Log report /);
    expect(report([other, "--output", "html"]).stdout).toContain("<title>Log report: ");
    expect(report([other, "--output", "md"]).stdout).toMatch(/^# Log report: /);
    expect(report([other, "--output", "csv"]).stdout).toMatch(/^panel,label,hits,share,errors,warnings\r\n/);
  });

  it("reads the access logs among other files, and names the skipped ones", () => {
    const folder = mkdtempSync(join(directory, "mixed-"));
    writeFileSync(join(folder, "access.log"), text.split("\n").slice(0, 100).join("\n"));
    writeFileSync(join(folder, "access.log.1"), "");
    const alone = report([join(folder, "access.log"), "--output", "json"]);
    const error = '2024/01/15 10:00:00 [error] 7#7: *1 open() "/srv/a" failed (2: No such file or directory)\n';
    writeFileSync(join(folder, "error.log"), error.repeat(50));
    writeFileSync(join(folder, "notes.txt"), "service started\nservice stopped\n");
    const { status, stdout, stderr } = report([folder, "--output", "json"]);
    const withNote = (json: string, file: string): unknown => {
      const { verdict, ...rest } = JSON.parse(json);
      return { ...rest, verdict: { ...verdict, notes: [expect.stringContaining(`: ${file} (nginx-error)`)] } };
    };
    expect(status).toBe(0);
    expect(JSON.parse(stdout)).toEqual(
      withNote(alone.stdout.replace(join(folder, "access.log"), folder), join(folder, "error.log")),
    );
    expect(stderr).toBe(
      `logmr: skipped 2 files that are not access logs: ${join(folder, "error.log")} (nginx-error), ` +
        `${join(folder, "notes.txt")} (plain)\n`,
    );
    expect(report([folder, "--quiet"]).stderr).toBe("");
    const piped = report(["-", log, "--output", "json"], error);
    expect(piped.stderr).toMatch(/skipped 1 file that is not an access log: - \(nginx-error\)/);
    expect(JSON.parse(piped.stdout)).toEqual(withNote(report([log, "--output", "json"]).stdout, "-"));
  });
});
