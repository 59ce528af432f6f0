import { describe, expect, it } from "vitest";
import { renderHtml } from "../../../src/report/html-report.js";
import type { LogReport } from "../../../src/report/logs/log-model.js";
import type { PanelRow } from "../../../src/report/report-model.js";
import { renderTerminal } from "../../../src/report/terminal/terminal-report.js";
import { logReportOf } from "./report-of.js";

const MINUTES = 2 * 60;
const BROKEN_FROM = 100;

/** Two hours with one message per minute. At the end, payments fail. */
const LOG = Array.from({ length: MINUTES }, (_, minute) => {
  const time = new Date(Date.UTC(2026, 2, 2, 10, minute)).toISOString().slice(0, 19).replace("T", " ");
  if (minute >= BROKEN_FROM)
    return `${time},000 [worker-${minute % 4}] ERROR pay.Bank - payment ${minute} <b>refused</b>\n`;
  return `${time},000 [worker-${minute % 4}] INFO  shop.Cart - order ${minute} of ${["ada", "alan", "grace", "linus"][minute % 4]} was taken\n`;
}).join("");

const rowsOf = ({ panels }: LogReport, id: string): readonly PanelRow[] =>
  panels.find((panel) => panel.id === id)?.rows ?? [];

describe("the report of a message log", () => {
  it("counts every line of a template whose variable is not masked", async () => {
    const word = (index: number): string => `${index}`.replace(/\d/g, (digit) => "qrstuvwxyz".charAt(Number(digit)));
    const log = Array.from({ length: 11_000 }, (_, index) => `token ${word(index)} was renewed\n`).join("");
    const rows = rowsOf(await logReportOf(log, "plain"), "messages");
    expect(rows).toMatchObject([{ label: "token <*> was renewed", hits: 11_000 }]);
  });

  it("counts levels, and groups messages by template", async () => {
    const report = await logReportOf(LOG, "logback");
    expect(report.summary).toMatchObject({ records: 120, errors: 20, warnings: 0, messages: 2, unparsed: 0 });
    expect(rowsOf(report, "messages")).toMatchObject([
      { label: "order <*> of <*> was taken", hits: 100, level: "other" },
      { label: "payment <*> <b>refused</b>", hits: 20, level: "error", firstSeen: "2026-03-02T11:40:00.000Z" },
    ]);
    expect(rowsOf(report, "apps")).toMatchObject([
      { label: "shop.Cart", hits: 100, errors: 0 },
      { label: "pay.Bank", hits: 20, errors: 20 },
    ]);
    const levels = rowsOf(report, "levels");
    expect(levels.reduce((sum, { hits }) => sum + hits, 0)).toBe(120);
    expect(levels.findIndex(({ errors = 0 }) => errors > 0)).toBe(
      levels.findIndex(({ label }) => label === "2026-03-02 11:40"),
    );
  });

  it("shows what is new since the previous period, and what needs attention", async () => {
    const { verdict, ...report } = await logReportOf(LOG, "logback");
    expect(verdict).toMatchObject({ tone: "bad", compared: "the last hour vs. the previous hour" });
    expect(verdict.findings.map(({ subject, text }) => `${subject} ${text}`)).toEqual([
      "Errors rose to 1 per minute since 11:40 (expected 0 to 0.4), and are 33.3% of messages in the last hour",
      "payment <*> <b>refused</b> is a new error, seen 20 times",
    ]);
    expect(rowsOf({ verdict, ...report }, "new-messages").map(({ label }) => label)).toEqual([
      "payment <*> <b>refused</b>",
    ]);
  });

  it("gives the number of warnings if there are many", async () => {
    const { verdict } = await logReportOf(LOG.replaceAll("INFO ", "WARN "), "logback");
    expect(verdict.findings.at(-1)).toMatchObject({
      subject: "Warnings",
      text: "are 66.7% of messages in the last hour",
    });
  });

  it("shows a message's latest line with its context", async () => {
    const lines = LOG.split("\n");
    const [order] = rowsOf(await logReportOf(LOG, "logback"), "messages");
    expect(order?.example).toMatchObject({
      line: lines[99],
      before: lines.slice(97, 99),
      after: lines.slice(100, 102),
    });
  });

  it("infers levels from keywords, and works without timestamps", async () => {
    const report = await logReportOf("service started\nconnection refused\n", "plain");
    expect(report.summary).toMatchObject({ records: 2, errors: 1, firstTime: null });
    expect(rowsOf(report, "error-messages")).toMatchObject([{ label: "connection refused" }]);
    expect(report.verdict.findings).toMatchObject([{ subject: "Errors", text: "are 50.0% of messages" }]);
  });

  it("shows the context of a line in a log without timestamps", async () => {
    const report = await logReportOf("a\nb\nc\nconnection refused\nd\n", "plain");
    const example = { line: "connection refused", before: ["b", "c"], after: ["d"] };
    expect(rowsOf(report, "error-messages")).toMatchObject([{ example }]);
  });

  const healthy = "2026-03-02 10:00:00,000 [main] INFO  shop.Cart - started\n";
  it.each([
    ["ok", [], healthy, "logback"],
    ["unknown", ["time", "level"], "started\n", "re:(?<message>.*)"],
    ["unknown", ["level"], "2026-03-02T10:00:00Z started\n", "re:(?<time>\\S+) (?<message>.*)"],
    ["unknown", ["time"], "INFO started\n", "re:(?<level>\\S+) (?<message>.*)"],
    ["unknown", ["lines"], `${"2026-03-02 10:00:00,000 cut\n".repeat(2)}${healthy}`, "logback"],
    ["warn", [], `2026-03-02 10:00:00,000 cut\n${healthy.repeat(2)}`, "logback"],
    ["unknown", ["time", "level"], "Killed: 0\n", "re:(?<message>.*)"],
    ["warn", ["time"], "ERROR stopped\n", "re:(?<level>\\S+) (?<message>.*)"],
  ])("has the tone %s if it lacks %j", async (tone, missing, log, format) => {
    const report = await logReportOf(log, format);
    expect(report.verdict.tone).toBe(tone);
    expect(report.verdict.missing.map(({ evidence }) => evidence)).toEqual(missing);
    expect(renderTerminal(report, { width: 200, colors: false }).includes("--format")).toBe(missing.length > 0);
  });

  it("has no messages for an empty log", async () => {
    expect((await logReportOf("", "plain")).verdict.headline).toBe("There are no messages.");
  });

  it("renders for a terminal and as a page that treats log content as text", async () => {
    const report = await logReportOf(LOG, "logback");
    const drawn = renderTerminal(report, { width: 80, colors: false });
    expect(drawn).toMatch(
      /^Log report access\.log .*\n2026-03-02 10:00:00 UTC to 2026-03-02 11:59:00 UTC\n\n■ Two things/,
    );
    expect(drawn).toContain("20    16.7%  ■ payment <*> <b>refused</b>");
    expect(drawn).toMatch(/\n> 2026-03-02 11:59:00,000 \[worker-3\] ERROR/);
    const page = renderHtml(report);
    expect(page).toContain("payment &lt;*&gt; &lt;b&gt;refused&lt;/b&gt;");
    expect(page).not.toContain("<b>refused");
  });
});
