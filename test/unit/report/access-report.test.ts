import { describe, expect, it } from "vitest";
import { displayWidth } from "../../../src/base/safe-text.js";
import { renderJson } from "../../../src/report/json-report.js";
import type { AccessReport } from "../../../src/report/report-model.js";
import { tableOfRows } from "../../../src/report/report-tables.js";
import { renderTerminal } from "../../../src/report/terminal/terminal-report.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../support/logs/generator/log-generator.js";
import { reportOf } from "./report-of.js";

const LOG = `10.0.0.1 - - [02/Mar/2026:00:00:08 +0000] "GET / HTTP/1.1" 200 1500 "-" "Firefox/128.0 (Windows)"
10.0.0.1 - - [02/Mar/2026:00:10:00 +0000] "GET /a HTTP/1.1" 200 500 "-" "Firefox/128.0 (Windows)"
10.0.0.2 - - [02/Mar/2026:01:00:00 +0000] "GET /a HTTP/1.1" 304 - "-" "Firefox/128.0 (Windows)"
10.0.0.3 - - [02/Mar/2026:03:30:00 +0000] "GET /\u001b[2J\u202e HTTP/1.1" 404 20 "-" "Firefox/128.0 (Windows)"
10.0.0.3 - - [02/Mar/2026:03:59:59 +0000] "\\x16\\x03" 400 0 "-" "-"
this line is broken
`;

const report = async (text: string, top = 10): Promise<AccessReport> => await reportOf(text, { top });

// biome-ignore lint/suspicious/noControlCharactersInRegex: colours are made of them
const COLOR = /\u001b\[\d+m/g;

describe("renderTerminal", () => {
  it("shows the whole report of a small log", async () => {
    const text = renderTerminal(await report(LOG), { width: 72, colors: false });
    expect(text).toBe(`Access report access.log ──────────────────────────────────────────────
2026-03-02 00:00:08 UTC to 2026-03-02 03:59:59 UTC

◆ One thing is worth a look.
  ◆ 16.7% of lines could not be parsed

What changed
  The log is too short to compare.

Requests        5                    Visitors        4
People          3                    Bots            1
Transferred     2.0 KiB              Hosts           3
URLs            3                    Client errors   2 (40.0%)
Server errors   0 (0.0%)             Log size        482 B
Unparsed lines  1 of 6

Requests per hour ─────────────────────────────────────────────────────
hits        %    bytes
   2    40.0%  2.0 KiB  2026-03-02 00:00  ██████████████████████████████
   1    20.0%      0 B  2026-03-02 01:00  ███████████████
   0     0.0%      0 B  2026-03-02 02:00
   2    40.0%     20 B  2026-03-02 03:00  ██████████████████████████████

Status codes 2xx 40.0% · 3xx 20.0% · 4xx 40.0% ────────────────────────
hits        %    bytes
   2    40.0%  2.0 KiB  200 OK            ██████████████████████████████
   1    20.0%      0 B  304 Not Modified  ███████████████
   1    20.0%      0 B  400 Bad Request   ███████████████
   1    20.0%     20 B  404 Not Found     ███████████████

Most requested URLs ───────────────────────────────────────────────────
hits        %    bytes
   2    40.0%    500 B  ██████████  /a
   1    20.0%  1.5 KiB  █████       /
   1    20.0%     20 B  █████       /\\u{1b}[2J\\u{202e}
   1    20.0%      0 B  █████       (none)

Busiest hosts ─────────────────────────────────────────────────────────
hits        %    bytes
   2    40.0%  2.0 KiB  ██████████  10.0.0.1
   2    40.0%     20 B  ██████████  10.0.0.3
   1    20.0%      0 B  █████       10.0.0.2

Not found (404) ───────────────────────────────────────────────────────
hits        %  bytes
   1    20.0%   20 B  ██████████  /\\u{1b}[2J\\u{202e}

URLs with errors 1 of 2 ───────────────────────────────────────────────
hits  4xx  5xx
   1    1    0  ██████████  /\\u{1b}[2J\\u{202e}
   1    1    0  ██████████  (none)

Visitors per day ──────────────────────────────────────────────────────
hits        %  visitors  bots    bytes
   5   100.0%         4     1  2.0 KiB  2026-03-02  ████████████████████

Browsers (excluding bots) ─────────────────────────────────────────────
hits        %  visitors    bytes
   4    80.0%         3  2.0 KiB  ██████████  Firefox

Operating systems (excluding bots) ────────────────────────────────────
hits        %  visitors    bytes
   4    80.0%         3  2.0 KiB  ██████████  Windows

Bots ──────────────────────────────────────────────────────────────────
hits        %  visitors  bytes
   1    20.0%         1    0 B  ██████████  No user agent

Methods 1 of 2 ────────────────────────────────────────────────────────
hits        %    bytes
   4    80.0%  2.0 KiB  ██████████  GET
   1    20.0%      0 B  ██▌         (none)
`);
  });

  it("reports an empty log, without panels", async () => {
    expect(
      renderTerminal(await report(""), { width: 80, colors: false }),
    ).toBe(`Access report access.log ──────────────────────────────────────────────────────

? There are no requests.

What changed
  The log is too short to compare.

Requests        0                        Visitors        0
People          0                        Bots            0
Hosts           0                        URLs            0
Client errors   0                        Server errors   0
Log size        0 B                      Unparsed lines  0 of 0
`);
  });

  it("shows no sizes if the log has none", async () => {
    const text = renderTerminal(await report(LOG.replace(/ \d+ "-"/g, ' - "-"')), { width: 80, colors: false });
    expect(text).toContain("Most requested URLs");
    expect(text).not.toMatch(/Transferred|bytes/);
  });

  it.each([60, 72, 80, 97, 147, 148, 240])("fits %i cells in every line", async (width) => {
    const text = Buffer.concat([...generateLog({ ...DEFAULT_LOG_OPTIONS, length: { lines: 3_000 } })]).toString(
      "latin1",
    );
    const lines = renderTerminal(await report(text), { width, colors: true })
      .replace(COLOR, "")
      .split("\n");
    const widest = Math.max(...lines.map(displayWidth));
    // Blocks side by side have equal widths, which may leave a cell or two.
    expect(widest).toBeLessThanOrEqual(width);
    expect(widest).toBeGreaterThan(width - 3);
    expect(lines.length).toBeGreaterThan(50);
  });

  it("falls back to ASCII on a terminal without Unicode", async () => {
    const drawn = renderTerminal(await report(LOG.replace("/a", "/caf\u00e9")), {
      width: 80,
      colors: false,
      isAscii: true,
    });
    expect(drawn).toMatch(/^[\n -~]+$/);
    expect(drawn).toContain("##########  /caf?");
  });

  it("has the same text with and without colors", async () => {
    const colored = renderTerminal(await report(LOG), { width: 80, colors: true });
    const plain = renderTerminal(await report(LOG), { width: 80, colors: false });
    expect(colored).not.toBe(plain);
    expect(plain).not.toContain("\u001b");
    const trimmed = colored
      .replace(COLOR, "")
      .split("\n")
      .map((line) => line.trimEnd());
    expect(trimmed.join("\n")).toBe(plain);
  });

  it("counts the files if there are several", async () => {
    const { summary, ...rest } = await report(LOG);
    const several = { ...rest, summary: { ...summary, files: ["a.log", "b.log"] } };
    expect(renderTerminal(several, { width: 80, colors: false })).toMatch(/^Access report 2 files ─/);
  });
});

describe("renderJson", () => {
  it("gives every figure of the summary and the rows of every panel", async () => {
    const { summary, panels } = JSON.parse(renderJson(await report(LOG, 2)));
    expect(summary).toEqual({
      files: ["access.log"],
      timed: 5,
      logBytes: Buffer.byteLength(LOG),
      lines: 6,
      unparsed: 1,
      requests: 5,
      statusClasses: { "2xx": 2, "3xx": 1, "4xx": 2 },
      transferred: 2020,
      hosts: 3,
      urls: 3,
      firstTime: "2026-03-02T00:00:08.000Z",
      lastTime: "2026-03-02T03:59:59.000Z",
      visitors: 4,
      bots: 1,
      areVisitorsEstimated: false,
      ownSites: [],
    });
    expect(panels.map((panel: { id: string; rows: unknown[]; distinct: number }) => panel.id)).toEqual([
      "requests",
      "status",
      "urls",
      "hosts",
      "not-found",
      "errors",
      "visitors",
      "browsers",
      "systems",
      "bots",
      "referrers",
      "methods",
      "hours",
    ]);
    expect(panels[2]).toMatchObject({
      distinct: 3,
      rows: [
        { label: "/a", hits: 2, share: 0.4, bytes: 500 },
        { label: "/", hits: 1, share: 0.2, bytes: 1500 },
      ],
    });
  });

  it("keeps all digits of large sums", async () => {
    const { summary, ...rest } = await report(LOG);
    const large = { ...rest, summary: { ...summary, transferred: 9_007_199_254_740_993n } };
    expect(renderJson(large)).toContain('"transferred": 9007199254740993,');
  });

  it("is valid JSON for a log without requests", async () => {
    const { summary, panels } = JSON.parse(renderJson(await report("")));
    expect(summary).toMatchObject({ requests: 0, firstTime: null });
    expect(panels.every((panel: { rows: unknown[] }) => panel.rows.length === 0)).toBe(true);
  });
});

/** People and bots on two days, with referrals from the site itself and from another. */
const VISITS = [
  ["10.0.0.1", "02/Mar/2026:10:00:00", "/", 200, "https://search.example/?q=a", "Firefox/128.0 (Windows)"],
  ["10.0.0.1", "02/Mar/2026:10:00:01", "/page.css", 200, "https://own.example/", "Firefox/128.0 (Windows)"],
  ["10.0.0.1", "03/Mar/2026:11:00:00", "/", 200, "-", "Firefox/128.0 (Windows)"],
  ["10.0.0.2", "03/Mar/2026:11:00:00", "/a", 500, "-", "Googlebot/2.1"],
  ["10.0.0.2", "03/Mar/2026:11:00:05", "/a", 404, "-", "-"],
]
  .map(
    ([host, time, url, status, from, agent]) =>
      `${host} - - [${time} +0000] "GET ${url} HTTP/1.1" ${status} 10 "${from}" "${agent}"\n`,
  )
  .join("");

describe("collectReport", () => {
  const rowsOf = ({ panels }: AccessReport, id: string): readonly unknown[] =>
    panels.find((panel) => panel.id === id)?.rows ?? [];

  it("defines a visitor by address, user agent and day, and distinguishes people from bots", async () => {
    const found = await report(VISITS);
    expect(found.summary).toMatchObject({ visitors: 4, bots: 2 });
    expect(rowsOf(found, "visitors")).toMatchObject([
      { label: "2026-03-02", hits: 2, visitors: 1, bots: 0 },
      { label: "2026-03-03", hits: 3, visitors: 3, bots: 2 },
    ]);
    expect(rowsOf(found, "browsers")).toMatchObject([{ label: "Firefox", hits: 3, visitors: 2 }]);
    expect(rowsOf(found, "bots")).toMatchObject([
      { label: "Googlebot", hits: 1 },
      { label: "No user agent", hits: 1 },
    ]);
  });

  it("counts requests and visitors by country, with or without anonymization", async () => {
    const text = VISITS.replaceAll("10.0.0.1", "91.0.0.1");
    for (const isAnonymous of [false, true]) {
      const found = await reportOf(text, { isAnonymous });
      expect(rowsOf(found, "countries")).toMatchObject([
        { label: "DE", note: "Germany", hits: 3, visitors: 2 },
        { label: null, note: "private or unknown", hits: 2, visitors: 2 },
      ]);
    }
    expect(rowsOf(await report(VISITS), "countries")).toEqual([]);
  });

  it("excludes the site itself from its referrers", async () => {
    expect(rowsOf(await report(VISITS), "referrers")).toMatchObject([{ label: "search.example", hits: 1 }]);
  });

  it("distinguishes client errors from server errors", async () => {
    expect(rowsOf(await report(VISITS), "errors")).toMatchObject([
      { label: "/a", hits: 2, clientErrors: 1, serverErrors: 1 },
    ]);
  });

  it("reports only on the requests that match a condition", async () => {
    const found = await reportOf(VISITS, { where: "status >= 400 -- errors" });
    expect(found.summary).toMatchObject({ requests: 2, urls: 1, visitors: 2 });
  });

  it("starts days in another time zone", async () => {
    const found = await reportOf(VISITS, { timeZone: "Pacific/Auckland" });
    expect(rowsOf(found, "visitors")).toMatchObject([
      { label: "2026-03-02", hits: 2 },
      { label: "2026-03-03", hits: 0 },
      { label: "2026-03-04", hits: 3 },
    ]);
    expect(renderTerminal(found, { width: 80, colors: false })).toContain("2026-03-02 23:00:00 Pacific/Auckland to");
    expect(found.summary.firstTime).toBe(BigInt(Date.UTC(2026, 2, 2, 10)) * 1000n);
  });

  it("marks estimated visitors", async () => {
    const found = await reportOf(VISITS, { areVisitorsEstimated: true });
    expect(found.summary.visitors).toBe(4);
    expect(renderTerminal(found, { width: 80, colors: false })).toContain("\u2248 4");
  });
});

describe("tableOfRows", () => {
  it("has every row of every panel, with the figures that its panel has", async () => {
    const found = await report(VISITS);
    const { columns, rows } = tableOfRows(found);
    const names = columns.map(({ name }) => name);
    const errors = rows.filter(([panel]) => panel === "errors");
    expect(errors.map((row) => Object.fromEntries(names.map((name, index) => [name, row[index]])))).toMatchObject([
      { label: "/a", hits: 2n, share: 0.4, bytes: 20n, visitors: null, client_errors: 1n, server_errors: 1n },
    ]);
    expect(rows).toHaveLength(found.panels.reduce((sum, panel) => sum + panel.rows.length, 0));
  });
});
