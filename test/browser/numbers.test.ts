/** Clicks seeded numbers on all pages. The view, its download and its command must have the lines that the generator says. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type RunningConsole, startConsole } from "../support/console-process.js";
import { Processes } from "../support/node-process.js";
import { RandomStream } from "../support/random-stream.js";
import { describeInChromium, downloaded, type Tab } from "./chromium.js";
import { checkLooks, copied } from "./console.js";

const CLICKS = 100;
const START_MS = Date.parse("2026-03-02T10:00:00Z");
const RANGE = { since: "2026-03-02T10:00:00Z", until: "2026-03-02T11:00:00Z" };
const USERS = ["ada", "Ada", `o'k "x"`, "*", "a OR b"];
const PATHS = ["/cart", "/cart/x", "/it's"];
/** web-2 fails from the end of this second on, and web-3 stops logging at the other one. */
const [ONSET_SECOND, SILENT_SECOND] = [3299, 2400];

const generator = new RandomStream(1, "logs");
const LINES = Array.from({ length: 3 * 3600 }, (_, id) => {
  const [second, node] = [Math.floor(id / 3), `web-${1 + (id % 3)}`];
  const isError = node === "web-2" && second >= ONSET_SECOND;
  const status = isError ? 503 : generator.pick([200, 200, 200, 302, 404]);
  return { id, second, node, isError, status, user: generator.pick(USERS), path: generator.pick(PATHS) };
}).filter(({ node, second }) => node !== "web-3" || second < SILENT_SECOND);

type Line = (typeof LINES)[number];
type Test = (line: Line) => boolean;

const timeOf = ({ second }: Line): Date => new Date(START_MS + 1000 * second + 700);
const jsonOf = (line: Line): string => {
  const { id, isError, status, user, path } = line;
  const [level, msg] = isError ? ["error", "upstream failed"] : ["info", "served"];
  return `${JSON.stringify({ time: timeOf(line), level, msg, status, user, route: path, id: `n${id}z` })}\n`;
};
const accessOf = (line: Line): string =>
  `10.0.0.${line.id % 5} - - [02/Mar/2026:${timeOf(line).toISOString().slice(11, 19)} +0000] ` +
  `"GET ${line.path}?n${line.id}z HTTP/1.1" ${line.status} 12 "-" "curl/8"\n`;

interface Grouping {
  readonly sql: string;
  labelOf(line: Line): string;
  readonly counts?: Test;
}

const GROUPINGS: readonly Grouping[] = [
  { sql: "SELECT status_class(status), count(*) GROUP BY 1", labelOf: ({ status }) => `${String(status)[0]}xx` },
  { sql: "SELECT user, count(*) GROUP BY 1", labelOf: ({ user }) => user },
  {
    sql: "SELECT upper(user) AS u, count_if(status > 300) GROUP BY u",
    labelOf: ({ user }) => user.toUpperCase(),
    counts: ({ status }) => status > 300,
  },
  {
    sql: "SELECT route, count(*) WHERE length(user) = 3 GROUP BY 1",
    labelOf: ({ path }) => path,
    counts: ({ user }) => user.length === 3,
  },
  {
    sql: "SELECT status, count(*) WHERE user = 'ada' GROUP BY 1",
    labelOf: ({ status }) => String(status),
    counts: ({ user }) => user === "ada",
  },
];

describeInChromium("A number in the console", ({ visit }) => {
  const processes = new Processes();
  const random = new RandomStream(1, "clicks");
  const sites = new Map<"app" | "access", { readonly ui: RunningConsole; readonly tab: Tab }>();
  let ui: RunningConsole;
  let page: Page;

  afterAll(() => processes.close());
  beforeAll(async () => {
    const [logs, access] = ["logs", "access.log"].map((name) => join(processes.directory, name)) as [string, string];
    for (const node of new Set(LINES.map((line) => line.node))) {
      mkdirSync(join(logs, node), { recursive: true });
      writeFileSync(
        join(logs, node, "app.log"),
        LINES.flatMap((line) => (line.node === node ? jsonOf(line) : [])).join(""),
      );
    }
    writeFileSync(access, LINES.map(accessOf).join(""));
    for (const [name, input] of [
      ["app", logs],
      ["access", access],
    ] as const) {
      const flags = [input, "--dashboards", join(processes.directory, "saved.yaml")];
      // The server and the copied commands run in another zone than the browser.
      const started = await startConsole(processes, flags, { TZ: "America/New_York", LOGMR_TZ: undefined });
      sites.set(name, { ui: started, tab: await visit(started.url, { timezoneId: "Asia/Kolkata" }) });
    }
    const panels = GROUPINGS.map(({ sql }, index) => ({ title: `Panel ${index}`, sql, chart: "bar", width: 4 }));
    await sites.get("app")?.ui.call("dashboards/save", { definition: { name: "all", panels } });
  });

  async function open(path: string, values: Readonly<Record<string, string>> = {}, site: "app" | "access" = "app") {
    const found = sites.get(site);
    if (found === undefined) throw new Error(`${site} has not started`);
    [ui, page] = [found.ui, found.tab.page];
    await page.goto("about:blank");
    await page.goto(`${ui.url.split("#")[0]}#/${path}?${new URLSearchParams({ ...RANGE, ...values })}`);
  }
  const button = (name: string | RegExp): Locator => page.getByRole("button", { name }).first();

  /** Clicks the bar of a random group, and returns the test for its lines. */
  async function clickBar(
    within: Locator,
    { labelOf, counts = () => true }: Grouping,
    filter: Test = () => true,
  ): Promise<Test> {
    const label = labelOf(random.pick(LINES.filter((line) => counts(line) && filter(line))));
    const test: Test = (line) => counts(line) && filter(line) && labelOf(line) === label;
    const bar = within.locator(".label-bars").getByTitle(label, { exact: true });
    expect(Number(await bar.locator("data").getAttribute("value"))).toBe(LINES.filter(test).length);
    await bar.click();
    return test;
  }

  /** Each opens a page, clicks a number, and returns the test for the lines behind it. */
  const STEPS: Readonly<Record<string, () => Promise<Test>>> = {
    async facet() {
      const user = random.pick(USERS);
      await open("explore", random.chance(0.5) ? { sort: "-status" } : {});
      await page
        .locator("[data-column=user] .value")
        .filter({ has: page.getByText(user, { exact: true }) })
        .click();
      return (line) => line.user === user;
    },
    async query() {
      const grouping = random.pick(GROUPINGS);
      await open("query", { sql: grouping.sql });
      return await clickBar(page.locator("main"), grouping);
    },
    async interval() {
      const [place, isComputed] = [random.integer(0, 5), random.chance(0.5)];
      await open("query", {
        sql: `SELECT time_bucket('5 minutes', _time), count(*) WHERE ${isComputed ? "status % 100 = 4" : "status = 404"} GROUP BY 1`,
      });
      for (const key of ["Home", ...Array<string>(place).fill("ArrowRight"), "Enter"])
        await page.getByRole("slider").press(key);
      await page.getByRole("link", { name: "Show these lines" }).click();
      return ({ status, second }) => status === 404 && Math.floor(second / 300) === place;
    },
    async panel() {
      const index = random.integer(0, GROUPINGS.length - 1);
      await open("dashboards", { name: "all", q: "-status:302" });
      const panel = page.getByRole("region", { name: `Panel ${index}` });
      return await clickBar(panel, GROUPINGS[index] as Grouping, ({ status }) => status !== 302);
    },
    async accessRow() {
      const [path, id] = [random.pick(PATHS), random.pick(["pages", "errors"])];
      await open("report", {}, "access");
      const panel = page.frameLocator("iframe").locator(`#panel-${id}`);
      await panel.getByTitle(path, { exact: true }).click();
      await panel.getByRole("button", { name: "Show its lines" }).click();
      return (line) => line.path === path && (id === "pages" || line.status >= 400);
    },
    async messageRow() {
      const [id, text] = random.pick([
        ["error-messages", "upstream failed"],
        ["files", "web-3"],
      ] as const);
      await open("report");
      await page
        .frameLocator("iframe")
        .locator(`#${id} tr`, { hasText: text })
        .getByRole("button", { name: "Show its lines" })
        .click();
      return (line) => (id === "files" ? line.node === "web-3" : line.isError);
    },
    async incident() {
      await open("explore");
      await button(/^Errors began/).click();
      await page.locator(".narrowing", { hasText: /\d errors/ }).waitFor();
      const next = random.pick(["Open as SQL", "What’s different", "Lines"]);
      await page.getByRole("button", { name: next, exact: true }).click();
      if (next === "What’s different") await button("Show these errors").click();
      return ({ isError }) => isError;
    },
    async finding() {
      const isExcluded = random.chance(0.5);
      await open("explore", { tab: "why" });
      await button(/^Errors began/).click();
      await button(`${isExcluded ? "Exclude" : "Only"} node web-2`).click();
      await page.locator(".tab", { hasText: "Lines" }).click();
      return ({ node }) => (node === "web-2") !== isExcluded;
    },
  };

  const idsIn = (text: string): readonly number[] =>
    text
      .split("\n")
      .flatMap((line) => /n(\d+)z/.exec(line)?.[1] ?? [])
      .map(Number)
      .sort((left, right) => left - right);

  async function expectLines(test: Test): Promise<void> {
    const ids = LINES.filter(test).map(({ id }) => id);
    const count = ids.length.toLocaleString("en-US");
    const shown = page.locator(".query-foot b, .explore[data-phase=done] :is(.total, .narrowing b)").last();
    await expect
      .poll(() => shown.textContent(), { timeout: 60_000 })
      .toMatch(new RegExp(`^${count} (?:row|line|error)`));
    const isQuery = page.url().includes("#/query");
    if (!isQuery) await page.getByText("Download", { exact: true }).click();
    const { text } = await downloaded(button(isQuery ? "Download CSV" : /^Text/));
    const { stdout } = await ui.run(`${await copied(page, "Copy command")} --output ndjson`);
    // The SQL of a search selects the message, which has no ID.
    if (decodeURIComponent(page.url()).includes("_message")) {
      expect([text, stdout].map((rows) => rows.match(/upstream failed/g)?.length)).toEqual([ids.length, ids.length]);
    } else expect({ download: idsIn(text), command: idsIn(stdout) }).toEqual({ download: ids, command: ids });
  }

  const names = Object.keys(STEPS);
  const clicks = Array.from({ length: CLICKS }, (_, index) => [index, names[index] ?? random.pick(names)] as const);
  it.each(clicks)("leads to its own lines, in click %i on: %s", async (_, name) => {
    await expectLines(await (STEPS[name] as () => Promise<Test>)());
    expect([...sites.values()].flatMap(({ tab }) => tab.errors)).toEqual([]);
  });

  it("charts only the selected incident", async () => {
    await open("explore", { tab: "chart" });
    await button(/^Errors began/).click();
    await page.locator(".narrowing", { hasText: /\d errors/ }).waitFor();
    await page.setViewportSize({ width: 1280, height: 800 });
    const isCut = (cards: Element[]) => cards.some(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth);
    expect(await page.locator(".incident :is(b, small)").evaluateAll(isCut)).toBe(false);
    await checkLooks(page, "incident-chart");
    await page.getByRole("link", { name: "Open in Query" }).click();
    await page.locator(".query-foot").waitFor();
    const rows = (await downloaded(button("Download CSV"))).text.trim().split("\n").slice(1);
    expect(rows.reduce((sum, row) => sum + Number(row.split(",")[1]), 0)).toBe(
      LINES.filter(({ isError }) => isError).length,
    );
  });

  it("omits lines without a timestamp behind a chart that did, and masks secrets only in a saved report", async () => {
    const file = join(processes.directory, "undated.log");
    const secret = "cannot use postgres://shop:hunterhunter@db";
    const undated = `${JSON.stringify({ level: "error", msg: secret, user: "ada" })}\n`;
    const dated = LINES.slice(0, 60);
    writeFileSync(file, [...dated.slice(0, 30).map(jsonOf), undated, ...dated.slice(30).map(jsonOf)].join(""));
    const own = await startConsole(processes, [file]);
    const tab = await visit(own.url);
    page = tab.page;
    const go = (path: string, values = {}) =>
      page.goto(`${own.url.split("#")[0]}#/${path}?${new URLSearchParams(values)}`);
    await go("query", { ...RANGE, sql: "SELECT user, count(*) GROUP BY 1" });
    await page.locator(".label-bars").getByTitle("ada", { exact: true }).click();
    await expect.poll(() => page.url(), { timeout: 60_000 }).toContain("_time%3A*");
    const count = dated.filter(({ user }) => user === "ada").length;
    await page.locator(".total", { hasText: new RegExp(`^${count} lines`) }).waitFor();
    await go("report");
    await page.frameLocator("iframe").getByText("hunterhunter").first().waitFor({ state: "attached" });
    const { text } = await downloaded(button("Save"));
    expect([text.includes("postgres://shop:"), text.includes("hunterhunter")]).toEqual([true, false]);
    expect(tab.errors).toEqual([]);
    await page.close();
    await own.stop();
  });

  it("keeps the selected incident on the way from a pattern to its lines", async () => {
    await open("explore", { tab: "patterns" });
    await page.locator(".incident", { hasText: "web-3" }).click();
    await page.locator(".narrowing", { hasText: "The last lines of" }).waitFor();
    const test: Test = ({ node }) => node === "web-3";
    await page.locator(".pattern", { hasText: LINES.filter(test).length.toLocaleString("en-US") }).click();
    await button("Show these lines").click();
    await expectLines(test);
  });

  it("counts the patterns that it marks as new, even without earlier lines", async () => {
    await open("explore", { tab: "patterns" });
    await page.locator(".pattern .pill").waitFor();
    await page.getByText("1 new in this time range").waitFor();
  });

  it("keeps a zoom across tabs and an open range across zones, and drops the counts of an invalid view", async () => {
    await open("explore");
    await page.locator(".explore[data-phase=done]").waitFor();
    for (const key of ["Home", "Shift+PageDown", "Enter"]) await page.getByRole("slider").press(key);
    await button("Zoom out").waitFor();
    const zoomed = page.url();
    for (const tab of ["What’s different", "Lines"]) await page.locator(".tab", { hasText: tab }).click();
    expect(page.url()).toBe(zoomed);
    await page.goto(`${zoomed.split("?")[0]}?since=2026-03-02 16:00`);
    await page
      .getByRole("navigation")
      .getByText(/^Times are in Asia/)
      .click();
    await expect.poll(() => decodeURIComponent(page.url())).toMatch(/\?tz=UTC&since=2026-03-02T10:30:00Z$/);
    for (const invalid of ["since=never", "since=all&q=(open"]) {
      await page.goto(`${zoomed.split("?")[0]}?since=all`);
      await page.locator(".total", { hasText: "lines" }).waitFor();
      await page.goto(`${zoomed.split("?")[0]}?${invalid}`);
      await page.getByText("Not counted").waitFor();
      expect([await page.locator(".total").textContent(), await page.locator(".row").count()]).toEqual(["", 0]);
      expect(await page.locator("button:disabled", { hasText: "the original lines" }).count()).toBe(1);
    }
  });

  it("keeps the report's filters in the URL, and its times in the console's zone", async () => {
    await open("report", { tz: "UTC" }, "access");
    const report = page.frameLocator("iframe");
    await report.getByRole("button", { name: "5xx", exact: true }).first().click();
    await expect.poll(() => page.url()).toContain("filters=status%3D5");
    await page.reload();
    await report.locator("[data-class='5'][aria-pressed=true]").waitFor();
    await report.getByText("Times are in UTC.").waitFor();
    await report.locator("#panel-errors [data-open]").first().click();
    await checkLooks(page, "report-row");
    await open("report");
    await page.frameLocator("iframe").locator("button.lines").first().scrollIntoViewIfNeeded();
    await checkLooks(page, "report-messages");
  });

  it("starts a line with Enter after a complete word, and signs out on a phone", async () => {
    await open("query");
    const editor = page.getByRole("textbox", { name: "SQL" });
    await page.getByRole("button", { name: /^_level/ }).waitFor();
    await editor.fill("SELECT ");
    await editor.pressSequentially("status");
    await page.getByRole("option", { name: "status_class" }).waitFor();
    await editor.press("Enter");
    await editor.pressSequentially("LIMIT 1");
    expect(await editor.locator(".cm-line").allTextContents()).toEqual(["SELECT status", "LIMIT 1"]);
    await page.setViewportSize({ width: 390, height: 844 });
    await button("Sign out").click();
    await page.getByRole("heading", { name: "Sign in" }).waitFor();
  });
});
