/** The charts of the Query page and of `logmr query`, over a local file. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { type RunningConsole, startConsole } from "../support/console-process.js";
import { Processes } from "../support/node-process.js";
import { attributes, boxOf, describeInChromium, drag, type Tab } from "./chromium.js";
import { checkLooks } from "./console.js";

const START_MS = Date.parse("2026-03-02T10:00:00Z");
const MINUTES = 180;
const HOSTILE = '<img src=x onerror=alert(1)> "a" OR *';
/** The first is the most frequent. Together, they give more than 1,000 rows. */
const ROUTES = [HOSTILE, "/b", "/c", "/d", "/e", "/f", "/g"];
const SQL = "SELECT time_bucket('1 minute', _time) AS t, route, count(*) AS n WHERE status < 500 GROUP BY ALL";

const linesOf = (minute: number, route: number): number => ROUTES.length - route + (minute % 3);

const LOG = Array.from({ length: MINUTES }, (_, minute) =>
  ROUTES.flatMap((route, index) =>
    Array.from({ length: linesOf(minute, index) + 1 }, (_, line) => {
      const time = new Date(START_MS + minute * 60_000 + index * 1000 + line).toISOString();
      return `${JSON.stringify({ time, level: "info", route, status: line === 0 ? 503 : 200, msg: "done" })}\n`;
    }),
  ),
).flat();

describeInChromium("A chart", ({ visit }) => {
  const processes = new Processes();
  const file = join(processes.directory, "app.json");
  let ui: RunningConsole;
  let tab: Tab;
  let page: Page;

  const plot = () => page.getByRole("slider", { name: "n by route over time" });
  const readings = async (): Promise<number[]> =>
    (await attributes(page.locator(".readings data"), "value")).map(Number);
  async function open(values: Readonly<Record<string, string>> = {}): Promise<void> {
    await page.goto(`${ui.url.split("#")[0]}#/query?${new URLSearchParams({ sql: SQL, ...values })}`);
    await page.locator(".plot canvas").waitFor();
  }

  beforeAll(async () => {
    writeFileSync(file, LOG.join(""));
    ui = await startConsole(processes, [file, "--dashboards", join(processes.directory, "saved.yaml")]);
    tab = await visit(ui.url);
    page = tab.page;
    await page.getByRole("navigation").waitFor();
  });
  afterEach(() => expect(tab.errors).toEqual([]));
  afterAll(() => processes.close());

  it("has the values of the whole result, and leads by keyboard to exactly their lines", async () => {
    await open();
    await plot().press("End");
    const counts = ROUTES.map((_, route) => linesOf(MINUTES - 1, route));
    await expect.poll(readings).toEqual([...counts.slice(0, 5), (counts[5] ?? 0) + (counts[6] ?? 0)]);
    expect(await plot().getAttribute("aria-valuetext")).toContain(`12:59 to 13:00: ${HOSTILE} ${counts[0]}, /b`);
    await plot().press("Enter");
    await page.locator("a:focus", { hasText: "Show these lines" }).waitFor();
    await checkLooks(page, "pinned-chart");
    expect(await page.locator("img").count()).toBe(0);
    const fields = await page.locator(".query-helpers .mono").allTextContents();
    expect(fields.filter((name) => !name.startsWith("_"))).toEqual(["time", "level", "route", "status", "msg"]);
    await page.keyboard.press("Enter");
    await page.locator(".timeline", { hasText: new RegExp(`(?<!\\d)${counts[0]} lines`) }).waitFor();
  });

  it("zooms on a drag, compares with an earlier period, and goes back", async () => {
    await open({ compare: "1h" });
    const { x, y, width } = await boxOf(plot());
    await drag(page, x + (width * 120.5) / MINUTES, x + (width * 149.5) / MINUTES, y + 20);
    await page.getByText("210 rows").waitFor();
    expect(decodeURIComponent(page.url())).toContain("since=2026-03-02T12:00:00Z&until=2026-03-02T12:30:00Z");
    await page.getByRole("columnheader", { name: "An hour earlier" }).waitFor();
    expect(await page.getByRole("row", { name: "/b" }).getByRole("cell").allTextContents()).toEqual([
      "6",
      "8",
      "8",
      "8",
      "0%",
    ]);
    await page.goBack();
    await page.getByText("1,260 rows").waitFor();
  });

  it("becomes a panel that keeps its interval", async () => {
    await open();
    await page.getByRole("button", { name: "Add to dashboard" }).click();
    await page.getByRole("dialog").getByText(SQL).waitFor();
    await page.getByLabel("Name").fill("Shop API");
    await page.getByRole("button", { name: "Add panel" }).click();
    await page.getByRole("region", { name: "N by route" }).getByRole("slider").press("Home");
    await expect.poll(async () => (await readings())[0]).toBe(linesOf(0, 0));
  });

  it("is drawn in a terminal, where a result without one is a table", async () => {
    const { stdout } = await ui.run(`logmr query "${SQL}" ${file} --output chart`);
    expect(stdout).toMatch(/^n by route {2}per minute, UTC.* 11:00 .* 2 others +3 +7 +7\n$/s);
    const zoned = await ui.run(`logmr query "${SQL}" ${file} --output chart --tz Asia/Tokyo`);
    expect(zoned.stdout).toMatch(/^n by route {2}per minute, Asia.Tokyo.* 20:00 /s);
    const table = await ui.run(`logmr query "SELECT status LIMIT 1" ${file} --output chart`);
    expect(table).toMatchObject({ code: 0, stdout: expect.stringMatching(/^status\n/) });
    expect(table.stderr).toContain("a chart needs a numeric aggregate");
  });
});
