import { describe, expect, it } from "vitest";
import { CubeSums } from "../../../src/report/page/sums.js";
import { memberChanges, trafficOf } from "../../../src/report/page/traffic.js";
import { type Change, changesOf, findingsOf } from "../../../src/report/verdict/findings.js";
import { periodsOf } from "../../../src/report/verdict/periods.js";
import type { Verdict } from "../../../src/report/verdict/verdict.js";
import { pageOf, reportOf } from "./report-of.js";

const MINUTES = 2 * 24 * 60;

/** Two days with one request per minute. `line` gives each request and its response. */
function logOf(line: (minute: number) => readonly [url: string, status: number, host?: string]): string {
  const lines = Array.from({ length: MINUTES }, (_, minute) => {
    const time = new Date(Date.UTC(2026, 2, 2, 0, minute)).toISOString();
    const [url, status, host = "10.0.0.1"] = line(minute);
    const stamp = `${time.slice(8, 10)}/Mar/2026:${time.slice(11, 19)} +0000`;
    return `${host} - - [${stamp}] "GET ${url} HTTP/1.1" ${status} 100 "-" "Firefox/128.0 (Windows)"\n`;
  });
  return lines.join("");
}

const verdictOn = async (log: string, timeZone?: string): Promise<Verdict> =>
  (await reportOf(log, timeZone === undefined ? {} : { timeZone })).verdict;

/** Three hours before the end, `/cart` begins to fail. */
const BROKEN_CART = logOf((minute) => {
  const isBroken = minute >= MINUTES - 180;
  return minute % 3 === 0 ? [`/cart/${minute}`, isBroken ? 500 : 200] : [isBroken ? "/new" : "/", 200];
});

describe("the verdict on an access log", () => {
  it("warns about a few server errors in a short log", async () => {
    const lines = [200, 502, 200, 200].map(
      (status) => `::1 - - [02/Mar/2026:00:00:00 +0000] "GET / HTTP/1.1" ${status} 1\n`,
    );
    expect(await verdictOn(lines.join(""))).toMatchObject({ tone: "warn", findings: [{ subject: "Server errors" }] });
  });

  it("judges a short log as a whole, however far apart its lines are", async () => {
    const lines = [2020, 2023, 2026].map((year) => `::1 - - [02/Mar/${year}:00:00:00 +0000] "GET / HTTP/1.1" 200 1\n`);
    expect(await verdictOn(lines.join(""))).toMatchObject({ tone: "ok", findings: [], compared: null });
  });

  it("is that nothing looks wrong for a healthy log", async () => {
    const verdict = await verdictOn(logOf((minute) => [`/${minute % 5}`, minute % 500 === 0 ? 404 : 200]));
    expect(verdict).toEqual({
      tone: "ok",
      headline: "Nothing looks wrong.",
      missing: [],
      notes: [],
      findings: [],
      compared: "the last 24 hours vs. the previous 24 hours",
      changes: [],
    });
  });

  it("names a failing endpoint, when it started, and what changed with it", async () => {
    const { headline, findings, changes } = await verdictOn(BROKEN_CART);
    expect(headline).toBe("Two things need attention.");
    expect(findings.map(({ subject, text }) => `${subject} ${text}`)).toEqual([
      "Server errors rose to 0.3 per minute since 21:00 (expected 0 to 0.1), and are 4.2% of requests in the last 24 hours",
      "/cart/:id failed on 12.5% of 480 requests in the last 24 hours, with 60 failures since 21:00",
    ]);
    expect(changes.slice(0, 2)).toMatchObject([
      { what: "page", name: "/new", before: 0, now: 120 },
      { what: "status", name: "500", before: 0, now: 60 },
    ]);
  });

  it("is not determined by one line with a wrong date", async () => {
    const stray = '192.0.2.1 - - [02/Mar/2036:10:00:00 +0000] "GET / HTTP/1.1" 200 5 "-" "-"\n';
    const { headline, findings } = await verdictOn(BROKEN_CART + stray);
    expect(headline).toBe("Two things need attention.");
    expect(findings[0]).toMatchObject({
      tone: "bad",
      subject: "Server errors",
      text: expect.stringContaining("21:00"),
    });
    expect(findings[1]).toMatchObject({
      subject: "The end of the log",
      text: expect.stringMatching(/^has only 1 of /),
    });
  });

  it("gives times in the report's zone", async () => {
    const { findings } = await verdictOn(BROKEN_CART, "Asia/Tokyo");
    expect(findings.at(-1)?.text).toMatch(/since 06:00$/);
  });

  it("is the same when computed from a page's cells", async () => {
    const { report, cube } = await pageOf(BROKEN_CART);
    if (cube === undefined) throw new Error("expected timestamps");
    const whole = { from: 0, to: cube.slotCount, classes: new Set<number>(), who: "", section: "", find: "" } as const;
    const sums = new CubeSums(cube, whole);
    const periods = periodsOf(cube);
    if (periods === undefined) throw new Error("expected periods to compare");
    const traffic = trafficOf(sums, periods);
    // The page has no series to find anomalies in, so its first finding has only the share.
    const [{ subject, text, panel }, ...others] = report.verdict.findings;
    expect(findingsOf(traffic)).toEqual([{ tone: "warn", subject, text: text.split(", and ")[1], panel }, ...others]);
    const hits = { now: traffic.now.hits, before: traffic.before?.hits ?? 0 };
    expect(changesOf(memberChanges(sums, periods), hits)).toEqual(report.verdict.changes);
  });
});

describe("changesOf", () => {
  const move = (before: number, now: number): Change => ({ panel: "pages", what: "page", name: "/", before, now });

  it.each([
    ["grew while other traffic was constant", move(10, 60), { before: 1000, now: 1000 }, true],
    ["grew with overall traffic", move(100, 200), { before: 1000, now: 2000 }, false],
    ["was constant while other traffic fell", move(100, 101), { before: 1000, now: 500 }, false],
    ["is too rare", move(0, 11), { before: 1000, now: 1000 }, false],
  ])("reports a page that %s: %#", (_, found, all, isTold) => {
    expect(changesOf([found], all)).toEqual(isTold ? [found] : []);
  });
});
